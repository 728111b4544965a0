package io.ringfence.persistence.snapshot;

import io.ringfence.persistence.codec.EffectsCodec;
import io.ringfence.persistence.codec.SessionCodec;
import io.ringfence.protocol.effects.PendingEffects;
import io.ringfence.protocol.session.Sessions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;

/**
 * The content of a snapshot: the sessions, the timers, the outboxes and the machine's state at the
 * same entry.
 *
 * @param state as records, made when they are asked for; the same for equal states
 */
public record SnapshotRecords(Sessions sessions, PendingEffects effects, Iterator<byte[]> state) {
    /** Without timers, and with empty outboxes. */
    public SnapshotRecords(Sessions sessions, Iterator<byte[]> state) {
        this(sessions, PendingEffects.NONE, state);
    }

    /** A snapshot has the earliest version that can express it. */
    String word() {
        if (!effects.isEmpty()) return RecordStream.WORD_WITH_EFFECTS;
        return sessions.isEmpty() ? RecordStream.WORD : RecordStream.WORD_WITH_SESSIONS;
    }

    Iterator<byte[]> all() {
        if (sessions.isEmpty() && effects.isEmpty()) return state;
        Deque<Iterator<byte[]>> parts = new ArrayDeque<>();
        parts.add(SessionCodec.encode(sessions));
        if (!effects.isEmpty()) parts.addAll(EffectsCodec.encode(effects));
        parts.add(state);
        return new Parts(parts);
    }

    /** One iterator after the other. */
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
