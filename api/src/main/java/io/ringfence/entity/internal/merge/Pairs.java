package io.ringfence.entity.internal.merge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringfence.api.internal.codec.JsonTree;
import io.ringfence.api.internal.codec.JsonTree.Form;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Says which part of one tree has become which part of another. */
final class Pairs {
    static final int NONE = -1;

    private final List<JsonTree> before;
    private final List<JsonTree> after;
    private final int[] successors;
    private final int[] predecessors;
    private int paired;

    Pairs(List<JsonTree> before, List<JsonTree> after) {
        this.before = before;
        this.after = after;
        this.successors = new int[before.size()];
        this.predecessors = new int[after.size()];
        Arrays.fill(successors, NONE);
        Arrays.fill(predecessors, NONE);
    }

    /** A conversion may sort, filter and normalize the elements and the keys. */
    static Pairs ofConversion(JsonTree stored, JsonTree converted) {
        Pairs pairs = new Pairs(stored.parts(), converted.parts());
        if (stored.form() != Form.LIST) pairs.byLabel();
        else if (onlyLacksFields(converted, stored)) pairs.inPlace((one, other) -> true);
        if (stored.form() == Form.RECORD || pairs.isComplete()) return pairs;
        if (stored.form() == Form.MAP) pairs.by(part -> plain(part.label()), Integer::equals);
        Set<String> intact = pairs.intactFields();
        pairs.by(part -> List.of(fields(part, intact), plainName(part)), Integer::equals);
        pairs.by(part -> fields(part, intact), Integer::equals);
        return pairs;
    }

    /** A write may add, remove, move and change the elements. */
    static Pairs ofWrite(JsonTree old, JsonTree written) {
        Pairs pairs = new Pairs(old.parts(), written.parts());
        if (old.form() != Form.LIST) {
            pairs.byLabel();
            return pairs;
        }
        pairs.inPlace(JsonTree::isLike);
        pairs.atBothEnds();
        pairs.by(JsonTree::text, (had, has) -> had <= has);
        if (pairs.isComplete()) return pairs;
        Set<Identity> repeated = repeated(pairs.before);
        repeated.addAll(repeated(pairs.after));
        pairs.by(
                part -> repeated.contains(Identity.of(part)) ? null : Identity.of(part),
                Integer::equals);
        pairs.inPlace((one, other) -> Identity.of(one).equals(Identity.of(other)));
        pairs.by(
                part -> repeated.contains(Identity.of(part)) ? null : Identity.of(part).name(),
                (had, has) -> had == 1 && has == 1);
        return pairs;
    }

    /** Whether the conversion has done nothing but drop fields, which is the usual case. */
    private static boolean onlyLacksFields(JsonTree converted, JsonTree stored) {
        if (converted.isLike(stored)) return true;
        if (stored.form() == Form.PLAIN || !converted.open().equals(stored.open())) return false;
        int spare = stored.parts().size() - converted.parts().size();
        if (spare < 0 || (spare > 0 && stored.form() != Form.RECORD)) return false;
        int found = 0;
        for (JsonTree old : stored.parts()) {
            if (found == converted.parts().size()) break;
            JsonTree part = converted.parts().get(found);
            if (!part.label().equals(old.label())) continue;
            if (!onlyLacksFields(part, old)) return false;
            found++;
        }
        return found == converted.parts().size();
    }

    /** Whether one side has no unpaired part. */
    private boolean isComplete() {
        return paired == Math.min(before.size(), after.size());
    }

    int successor(int index) {
        return successors[index];
    }

    int predecessor(int index) {
        return predecessors[index];
    }

    /** Whether the paired parts have the same order on both sides. */
    boolean isOrdered() {
        int last = NONE;
        for (int each : predecessors) {
            if (each != NONE && each < last) return false;
            last = Math.max(last, each);
        }
        return true;
    }

    /** The parts of an object or a map have different labels. */
    private void byLabel() {
        Map<String, Integer> later = new HashMap<>();
        for (int i = 0; i < after.size(); i++) later.put(after.get(i).label(), i);
        for (int i = 0; i < before.size(); i++) {
            Integer same = later.remove(before.get(i).label());
            if (same != null) pair(i, same);
        }
    }

    /**
     * Pairs the unpaired parts that have the same key, in their order.
     *
     * @param key gives null to leave a part out
     * @param counts tests how many parts have a key before and after
     */
    void by(Function<JsonTree, ?> key, BiPredicate<Integer, Integer> counts) {
        if (isComplete()) return;
        Map<Object, List<Integer>> later = unpaired(after, predecessors, key);
        unpaired(before, successors, key)
                .forEach(
                        (common, had) -> {
                            List<Integer> has = later.getOrDefault(common, List.of());
                            if (!counts.test(had.size(), has.size())) return;
                            for (int i = 0; i < had.size(); i++) pair(had.get(i), has.get(i));
                        });
    }

    private static Map<Object, List<Integer>> unpaired(
            List<JsonTree> parts, int[] partners, Function<JsonTree, ?> key) {
        Map<Object, List<Integer>> byKey = new HashMap<>();
        for (int i = 0; i < partners.length; i++) {
            Object own = partners[i] == NONE ? key.apply(parts.get(i)) : null;
            if (own != null) byKey.computeIfAbsent(own, any -> new ArrayList<>()).add(i);
        }
        return byKey;
    }

    private void inPlace(BiPredicate<JsonTree, JsonTree> same) {
        if (before.size() != after.size()) return;
        for (int i = 0; i < before.size(); i++) {
            if (isFree(i, i) && same.test(before.get(i), after.get(i))) pair(i, i);
        }
    }

    private void atBothEnds() {
        int shorter = Math.min(before.size(), after.size());
        for (int i = 0; i < shorter && isEqual(i, i); i++) pair(i, i);
        for (int i = 1; i <= shorter && isEqual(before.size() - i, after.size() - i); i++) {
            pair(before.size() - i, after.size() - i);
        }
    }

    private boolean isEqual(int from, int to) {
        return isFree(from, to) && before.get(from).isLike(after.get(to));
    }

    private boolean isFree(int from, int to) {
        return successors[from] == NONE && predecessors[to] == NONE;
    }

    private void pair(int from, int to) {
        successors[from] = to;
        predecessors[to] = from;
        paired++;
    }

    private static Set<Identity> repeated(List<JsonTree> parts) {
        Set<Identity> seen = new HashSet<>();
        return parts.stream()
                .map(Identity::of)
                .filter(each -> !seen.add(each))
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** The labels of the elements' fields that have no value which they did not have before. */
    private Set<String> intactFields() {
        Map<String, Integer> unused = new HashMap<>();
        for (JsonTree element : before) {
            element.parts().forEach(f -> unused.merge(f.labeled(), 1, Integer::sum));
        }
        Map<String, Boolean> intact = new HashMap<>();
        for (JsonTree element : after) {
            for (JsonTree field : element.parts()) {
                boolean known = unused.merge(field.labeled(), -1, Integer::sum) >= 0;
                intact.merge(field.label(), known, Boolean::logicalAnd);
            }
        }
        return intact.keySet().stream().filter(intact::get).collect(Collectors.toSet());
    }

    private static List<String> fields(JsonTree element, Set<String> labels) {
        return element.parts().stream()
                .filter(field -> labels.contains(field.label()))
                .map(JsonTree::labeled)
                .toList();
    }

    private static List<String> plainName(JsonTree element) {
        if (element.form() == Form.PLAIN) return List.of(plain(element.text()));
        return Identity.of(element).values().stream()
                .map(value -> value instanceof String text ? normalized(text) : "")
                .toList();
    }

    private static String plain(String json) {
        return normalized(new String(json.getBytes(ISO_8859_1), UTF_8));
    }

    private static String normalized(String text) {
        return text.replace(" ", "").toLowerCase(Locale.ROOT);
    }
}
