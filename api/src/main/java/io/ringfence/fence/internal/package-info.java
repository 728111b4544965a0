/** How what is kept comes to the disk. No API: it changes without notice. */
package io.ringfence.fence.internal;
