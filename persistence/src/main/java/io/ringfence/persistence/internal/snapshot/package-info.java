/** Internal: writing and reading snapshots in chunks, which are stored in rows or files. */
package io.ringfence.persistence.internal.snapshot;
