/** Internal: the replicated log, positions in it, and the snapshots that allow its compaction. */
package io.ringfence.protocol.internal.log;
