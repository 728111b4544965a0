package io.ringfence.internal.replica.entity.store;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The result of a recent splice of each entity, which spares a fold. The references are weak, so
 * the arrays count only in the budget of the leader's decoded states, which hold them. Thread-safe.
 */
final class FoldedStates {
    private static final class State extends WeakReference<byte[]> {
        private final String id;
        private final long count;
        private final int checksum;

        State(String id, Splice splice, byte[] state, ReferenceQueue<byte[]> collected) {
            super(state, collected);
            this.id = id;
            this.count = splice.count();
            this.checksum = splice.checksum();
        }
    }

    private final Map<String, State> states = new ConcurrentHashMap<>();
    private final ReferenceQueue<byte[]> collected = new ReferenceQueue<>();

    /** Null if it is not known. A decision that was never committed may have had that count. */
    byte[] get(String id, Splice splice) {
        State known = states.get(id);
        boolean same =
                known != null
                        && known.count == splice.count()
                        && known.checksum == splice.checksum();
        return same ? known.get() : null;
    }

    /** Keeps the result of a later splice, because the leader is ahead of its replica's readers. */
    void put(String id, Splice splice, byte[] state) {
        for (Reference<?> gone = collected.poll(); gone != null; gone = collected.poll()) {
            states.remove(((State) gone).id, gone);
        }
        states.merge(
                id,
                new State(id, splice, state, collected),
                (known, added) ->
                        known.count > added.count && !known.refersTo(null) ? known : added);
    }
}
