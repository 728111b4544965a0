/** Internal: durable storage for fences. May change without notice. */
package io.ringfence.fence.internal;
