package io.ringfence.persistence.internal.snapshot;

import io.ringfence.persistence.internal.codec.EffectsCodec;
import io.ringfence.persistence.internal.codec.SessionCodec;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.session.Sessions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;

/**
 * The content of a snapshot: the sessions, the timers, the outboxes and the machine's state at the
 * same entry.
 *
 * @param state the state's records, encoded on demand. Equal states must give equal records
 */
public record SnapshotRecords(Sessions sessions, PendingEffects effects, Iterator<byte[]> state) {
    /** The header of the earliest format version that can express this snapshot. */
    String header() {
        if (!effects.isEmpty()) return RecordStream.HEADER_WITH_EFFECTS;
        return sessions.isEmpty() ? RecordStream.HEADER : RecordStream.HEADER_WITH_SESSIONS;
    }

    Iterator<byte[]> all() {
        if (sessions.isEmpty() && effects.isEmpty()) return state;
        Deque<Iterator<byte[]>> parts = new ArrayDeque<>();
        parts.add(SessionCodec.encode(sessions));
        if (!effects.isEmpty()) parts.addAll(EffectsCodec.encode(effects));
        parts.add(state);
        return new Parts(parts);
    }

    /** Concatenates iterators. */
    private record Parts(Deque<Iterator<byte[]>> left) implements Iterator<byte[]> {
        @Override
        public boolean hasNext() {
            while (!left.isEmpty() && !left.getFirst().hasNext()) left.removeFirst();
            return !left.isEmpty();
        }

        @Override
        public byte[] next() {
            if (!hasNext()) throw new NoSuchElementException();
            return left.getFirst().next();
        }
    }
}
