package io.ringfence;

import java.util.Optional;

/**
 * The status of a node's process.
 *
 * @param version the Ringfence version; empty when it does not run from a jar
 * @param heapBytes the heap in use, including garbage
 * @param diskFreeBytes the free space on the disk of its data directory; 0 without a directory
 * @param diskBytes the size of that disk
 * @param page the address of its status page; empty when it has none that others can reach
 * @param heap how full its heap is; empty if the node runs an earlier build
 */
public record ProcessStatus(
        String version,
        long uptimeMillis,
        long heapBytes,
        long heapMaxBytes,
        long diskFreeBytes,
        long diskBytes,
        Optional<String> page,
        Optional<HeapStatus> heap) {
    /** Creates a status without {@code heap}. */
    public ProcessStatus(
            String version,
            long uptimeMillis,
            long heapBytes,
            long heapMaxBytes,
            long diskFreeBytes,
            long diskBytes,
            Optional<String> page) {
        this(
                version,
                uptimeMillis,
                heapBytes,
                heapMaxBytes,
                diskFreeBytes,
                diskBytes,
                page,
                Optional.empty());
    }
}
