package io.ringfence.internal.replica.entity.store;

import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.replica.entity.levels.Cursor;
import io.ringfence.internal.replica.entity.levels.Run;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Folds splices into whole values. A chain starts at a whole value in the heap, or else continues
 * the value in the segments. Thread-safe.
 *
 * @param layers the newest comes first
 * @param count that of the state with those layers
 * @param segments reads a key from segments that have all changes before the layers. May block
 */
record SpliceChains(List<ChangeLayer> layers, long count, Function<byte[], Stored> segments) {
    /**
     * @param count that of the segments
     * @param value null or empty if they lack the key
     */
    record Stored(long count, byte[] value) {}

    /**
     * The state after that splice. Null if the chain results in another state, as it does if only
     * the segments have the start of the chain, and they have a later change too.
     */
    byte[] stateAfter(byte[] key, Splice last) {
        List<Splice> splices = new ArrayList<>(List.of(last));
        long hash = ChangeLog.hash(key);
        long later = count - last.count();
        byte[] value = null;
        for (int i = 0; value == null && i < layers.size(); i++) {
            ChangeLayer layer = layers.get(i);
            if (later < layer.size()) {
                value = layer.chain((int) (layer.size() - later), key, hash, splices);
            }
            later = Math.max(0, later - layer.size());
        }
        if (value == null) {
            Stored stored = segments.apply(key);
            splices.removeIf(each -> each.count() < stored.count());
            value = stored.value();
        }
        if (value == null || value.length == 0) return null;
        byte[] state = Pieces.fold(Frames.split(value, 1).get(0), splices);
        return last.resultsIn(state) ? state : null;
    }

    /** Replaces the splices among those changes with whole values. */
    Run folded(Run changes) {
        return new Run() {
            private final Cursor whole = new Cursor();
            private boolean folded;

            @Override
            public Cursor peek() {
                if (folded) return whole;
                Cursor next = changes.peek();
                if (next == null || !next.isSplice()) return next;
                Splice splice = new Splice(next.value());
                byte[] state = stateAfter(next.key(), splice);
                if (state == null) throw wrongBase();
                whole.set(next.key(), splice.value(state));
                folded = true;
                return whole;
            }

            @Override
            public void skip() {
                folded = false;
                changes.skip();
            }
        };
    }

    static StateUnavailable wrongBase() {
        return new StateUnavailable(
                "a logged change does not fit this replica's value of its entity, so the replica's"
                        + " data differs from the leader's: rebuild this replica");
    }
}
