package io.ringfence.entity.internal.merge;

import io.ringfence.api.internal.codec.JsonTree;
import io.ringfence.api.internal.codec.JsonType;
import io.ringfence.api.internal.values.Difference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Converts a new state back to an earlier revision, and keeps the stored values that the conversion
 * alone would change. That is a three-way merge of the stored state, of the stored state converted
 * forward and back, and of the new state converted back.
 */
public record StateMerge(
        JsonType<Object> former,
        JsonType<Object> last,
        UnaryOperator<Object> forward,
        UnaryOperator<Object> back) {
    /** Each trial converts the whole state, while the leader decides nothing else. */
    private static final int TRIALS_MAX = 32;

    /**
     * The caller checks that the result is converted to the new state. Throws what a conversion
     * throws, and {@link IllegalArgumentException} if the stored values cannot be kept.
     */
    public Object of(Object stored, Object state) {
        Object converted = back.apply(state);
        JsonTree whole = JsonTree.of(former, stored);
        Object migrated;
        try {
            migrated = forward.apply(stored);
        } catch (RuntimeException e) {
            // Only an operator's repair writes to an entity whose migration fails.
            return JsonTree.value(former, repaired(whole, JsonTree.of(former, converted), state));
        }
        Origin old = new Origin(whole, JsonTree.of(former, back.apply(migrated)));
        if (!old.isLossy()) return converted;
        return JsonTree.value(former, merged(old, JsonTree.of(former, converted), state));
    }

    /**
     * A conversion may join fields, such as a street and its number. A write to the joined field
     * replaces them all, although the conversion back changes only one of them.
     */
    private String merged(Origin old, JsonTree written, Object state) {
        Set<JsonTree> superseded = Collections.newSetFromMap(new IdentityHashMap<>());
        TreeMerge first = new TreeMerge(superseded);
        String best = first.of(old, written);
        if (trial(best, read -> Difference.between(state, read).isEmpty()).orElse(false)) {
            return best;
        }
        JsonTree wanted = JsonTree.of(last, state);
        int errors = errors(best, wanted);
        // The elements of a list drop the same field, so one of them is tried for all.
        Set<String> dropped = new HashSet<>();
        for (Origin field : first.kept().subList(0, Math.min(TRIALS_MAX, first.kept().size()))) {
            if (errors == 0) break;
            String label = field.stored().label();
            if (dropped.contains(label) || isDropped(field, old.stored())) {
                dropped.add(label);
                continue;
            }
            superseded.add(field.stored());
            String trial = new TreeMerge(superseded).of(old, written);
            int left = errors(trial, wanted);
            if (left > errors || left == Integer.MAX_VALUE) {
                superseded.remove(field.stored());
                continue;
            }
            best = trial;
            errors = left;
        }
        return best;
    }

    /** Keeps each stored field that the conversion back leaves blank, and the new state lacks. */
    private String repaired(JsonTree stored, JsonTree written, Object state) {
        if (written.form() != JsonTree.Form.RECORD) return written.text();
        JsonTree wanted = JsonTree.of(last, state);
        List<String> fields = written.parts().stream().map(JsonTree::labeled).toList();
        Pairs pairs = Pairs.ofConversion(stored, written);
        for (int i = 0; i < stored.parts().size(); i++) {
            JsonTree old = stored.parts().get(i);
            int at = pairs.successor(i);
            List<String> trial = new ArrayList<>(fields);
            if (at == Pairs.NONE) trial.add(old.labeled());
            else if (written.parts().get(at).isBlank()) trial.set(at, old.labeled());
            if (errors(written.with(trial), wanted) == 0) fields = trial;
        }
        return written.with(fields);
    }

    /** Whether the last revision shows nothing of that value, so that no write can replace it. */
    private boolean isDropped(Origin field, JsonTree stored) {
        return forward(without(field, stored))
                .map(JsonTree::text)
                .equals(forward(stored.text()).map(JsonTree::text));
    }

    @SuppressWarnings("ReferenceEquality") // an equal value may be elsewhere too
    private static String without(Origin field, JsonTree stored) {
        List<String> parts = new ArrayList<>();
        for (JsonTree each : stored.parts()) {
            if (each != field.stored()) parts.add(each.label() + without(field, each));
            else if (field.converted() != null) parts.add(field.converted().labeled());
        }
        return stored.with(parts);
    }

    private int errors(String merged, JsonTree wanted) {
        return forward(merged).map(read -> differences(read, wanted)).orElse(Integer.MAX_VALUE);
    }

    private Optional<JsonTree> forward(String json) {
        return trial(json, read -> JsonTree.of(last, read));
    }

    private <T> Optional<T> trial(String json, Function<Object, T> result) {
        try {
            return Optional.of(result.apply(forward.apply(JsonTree.value(former, json))));
        } catch (RuntimeException e) {
            // The class or the conversion rejects these values, which is the result of the trial.
            return Optional.empty();
        }
    }

    private static int differences(JsonTree one, JsonTree other) {
        if (one.isLike(other)) return 0;
        if (one.parts().size() != other.parts().size()) return 1;
        int sum = 0;
        for (int i = 0; i < one.parts().size(); i++) {
            sum += differences(one.parts().get(i), other.parts().get(i));
        }
        return Math.max(1, sum);
    }
}
