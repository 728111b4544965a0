package io.ringfence;

import io.ringfence.protocol.internal.message.HeapLevel;
import java.util.Optional;

/**
 * How full a node's heap is. {@code docs/operate/memory.md} explains the levels.
 *
 * <p>A later release may add fields, so the constructor is not API.
 *
 * @param level 0 while the node has room, 1 above the warning mark, 2 while it frees its buffers, 3
 *     when it is full, and 4 when its groups also reject commands of unknown effect
 * @param liveBytes the heap in use without garbage. At level 0 it may include old garbage
 * @param maxBytes the size of the heap
 * @param fullBytes the node is full above this live heap; 0 if {@code ringfence.heap.full} is off
 */
public record HeapStatus(int level, long liveBytes, long maxBytes, long fullBytes) {
    /** Whether the node's groups reject commands that grow the state. */
    public boolean isFull() {
        return level >= HeapLevel.FULL.number();
    }

    /** A human-readable sentence about the node of that replica; empty while the node has room. */
    public Optional<String> warning(String replica) {
        if (level == HeapLevel.ROOM.number()) return Optional.empty();
        String used = " has used " + Math.round(100.0 * liveBytes / maxBytes) + " % of its heap";
        return Optional.of(replica + (isFull() ? " is full: it" : "") + used);
    }
}
