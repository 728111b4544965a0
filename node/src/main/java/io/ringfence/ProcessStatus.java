package io.ringfence;

import io.ringfence.protocol.internal.message.HeapLevel;
import java.util.Optional;

/**
 * The status of a node's process.
 *
 * <p>A later release may add fields, so the constructor is not API.
 *
 * @param version the Ringfence version; empty when it does not run from a jar
 * @param heapBytes the heap in use, including garbage
 * @param diskFreeBytes the free space on the disk of its data directory; 0 without a directory
 * @param diskBytes the size of that disk
 * @param page the address of its status page; empty when it has none that others can reach
 * @param heap how full its heap is; empty if the node runs an earlier build
 * @param diskLevel how full the disk of its embedded database and its entities is, like {@link
 *     HeapStatus#level()}; 0 without both
 */
public record ProcessStatus(
        String version,
        long uptimeMillis,
        long heapBytes,
        long heapMaxBytes,
        long diskFreeBytes,
        long diskBytes,
        Optional<String> page,
        Optional<HeapStatus> heap,
        int diskLevel) {
    /** Whether the node's groups reject the commands that add data. */
    public boolean isDiskFull() {
        return diskLevel >= HeapLevel.FULL.number();
    }

    /** A human-readable sentence about the disk of that replica; empty while it has room. */
    public Optional<String> diskWarning(String replica) {
        if (diskLevel == HeapLevel.ROOM.number()) return Optional.empty();
        return Optional.of(
                "the disk of " + replica + (isDiskFull() ? " is full" : " is running out of room"));
    }
}
