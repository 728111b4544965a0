/** Takes backups of a running group, and reads their directories. */
package io.ringfence.app.internal.backup;
