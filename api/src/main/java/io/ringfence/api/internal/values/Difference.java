package io.ringfence.api.internal.values;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * Finds where a value that was read back differs from the value that was written. Unlike {@code
 * equals}, it sees the order of maps and sets, and looks into arrays and into classes that do not
 * override {@code equals}.
 */
public final class Difference {
    /** Cycles are looked for only below this depth, which few values reach. */
    private static final int CYCLES_FROM_DEPTH = 50;

    private static final int PATH_STEPS_MAX = 12;

    private final boolean ordered;
    private BiPredicate<Object, Object> compared = (a, b) -> false;

    /** The path from the root to the difference, which is filled in once one is found. */
    private final Deque<String> path = new ArrayDeque<>(0);

    private String found = "";
    private int depth;
    private IdentityHashMap<Object, Object> visited;

    private Difference(boolean ordered) {
        this.ordered = ordered;
    }

    /** The path of the first difference with both values, abbreviated; empty when there is none. */
    public static Optional<String> between(Object written, Object read) {
        if (isSimple(written) && written.equals(read)) return Optional.empty();
        return new Difference(true).describe(written, read);
    }

    /** Like {@link #between}, but ignores the order of maps and sets. */
    public static Optional<String> ignoringOrder(Object written, Object read) {
        return new Difference(false).describe(written, read);
    }

    /** Throws {@link ReadBackFailure} with the difference, if there is one. */
    public static void require(Object written, Object read) {
        Optional<String> difference = between(written, read);
        if (difference.isPresent()) throw new ReadBackFailure(difference.get(), null);
    }

    /**
     * Like {@link #require(Object, Object)}.
     *
     * @param compared whether two maps or collections are known to be the same
     */
    public static void require(Object written, Object read, BiPredicate<Object, Object> compared) {
        Difference comparison = new Difference(true);
        comparison.compared = compared;
        Optional<String> difference = comparison.describe(written, read);
        if (difference.isPresent()) throw new ReadBackFailure(difference.get(), null);
    }

    private Optional<String> describe(Object written, Object read) {
        if (same(written, read)) return Optional.empty();
        String root = written == null ? "the value" : ValueText.typeOf(written);
        List<String> steps = new ArrayList<>(path);
        if (steps.size() > PATH_STEPS_MAX) {
            steps.subList(PATH_STEPS_MAX / 2, steps.size() - PATH_STEPS_MAX / 2).clear();
            steps.add(PATH_STEPS_MAX / 2, "...");
        }
        return Optional.of(root + String.join("", steps) + " " + found);
    }

    private boolean same(Object a, Object b) {
        if (a == b) return true;
        if (a == null || b == null) return differ(a, b);
        if (isSimple(a)) return a.equals(b) || differ(a, b);
        if (depth >= CYCLES_FROM_DEPTH && isVisited(a, b)) return true;
        depth++;
        boolean same = sameContent(a, b);
        depth--;
        return same;
    }

    private static boolean isSimple(Object value) {
        return value instanceof String || value instanceof Integer || value instanceof Long;
    }

    @SuppressWarnings("ReferenceEquality") // a cycle returns to the same objects
    private boolean isVisited(Object a, Object b) {
        if (visited == null) visited = new IdentityHashMap<>();
        return visited.put(a, b) == b;
    }

    private boolean sameContent(Object a, Object b) {
        if (a instanceof Record && a.getClass() == b.getClass()) return sameObject(a, b);
        if (a instanceof Map<?, ?> x && b instanceof Map<?, ?> y) {
            return compared.test(a, b) || sameMap(x, y);
        }
        if (a instanceof Collection<?> x && b instanceof Collection<?> y) {
            return compared.test(a, b) || sameElements(x, y);
        }
        if (a instanceof Optional<?> x && b instanceof Optional<?> y) {
            return same(x.orElse(null), y.orElse(null));
        }
        if (a instanceof Map.Entry<?, ?> x && b instanceof Map.Entry<?, ?> y) {
            return (same(x.getKey(), y.getKey()) || at(".key"))
                    && (same(x.getValue(), y.getValue()) || at(".value"));
        }
        if (a.getClass() != b.getClass()) return a.equals(b) || differ(a, b);
        if (a instanceof Enum) return differ(a, b);
        return a.getClass().isArray() ? sameArray(a, b) : sameObject(a, b);
    }

    /** Trusts {@code equals} if it returns true, except for records. */
    private boolean sameObject(Object a, Object b) {
        Fields fields = Fields.of(a.getClass());
        boolean byFields = a instanceof Record && fields.accessible();
        if (!byFields && fields.hasEquals() && a.equals(b)) return true;
        if (!fields.accessible() || a.getClass().getName().startsWith("java.")) {
            return (!fields.hasEquals() && a.toString().equals(b.toString())) || differ(a, b);
        }
        for (Field field : fields.stored()) {
            if (!same(Fields.get(field, a), Fields.get(field, b))) return at("." + field.getName());
        }
        return true;
    }

    private boolean sameArray(Object a, Object b) {
        if (!(a instanceof Object[]) && Objects.deepEquals(a, b)) return true;
        if (Array.getLength(a) != Array.getLength(b)) return differ(a, b);
        for (int i = 0; i < Array.getLength(a); i++) {
            if (!same(Array.get(a, i), Array.get(b, i))) return at("[" + i + "]");
        }
        return true;
    }

    private boolean sameMap(Map<?, ?> a, Map<?, ?> b) {
        if (a.size() != b.size()) return differ(a, b);
        if (!sameComparator(a, b)) return otherComparator(a, b);
        boolean inOrder = ordered && Order.isDefined(a);
        Iterator<? extends Map.Entry<?, ?>> others = b.entrySet().iterator();
        for (Map.Entry<?, ?> entry : a.entrySet()) {
            Object key = entry.getKey();
            Object read;
            if (inOrder) {
                Map.Entry<?, ?> other = others.next();
                if (!same(key, other.getKey())) return otherKeys(a.keySet(), b.keySet());
                read = other.getValue();
            } else {
                read = b.get(key);
                if (read == null && !b.containsKey(key)) return otherKeys(a.keySet(), b.keySet());
            }
            if (!same(entry.getValue(), read)) return at("[" + ValueText.of(key) + "]");
        }
        return true;
    }

    private boolean sameElements(Collection<?> a, Collection<?> b) {
        if (a.size() != b.size() || !sameKind(a, b)) return differ(a, b);
        if (!sameComparator(a, b)) return otherComparator(a, b);
        boolean set = a instanceof Set;
        if (!Order.isDefined(a) || (set && !ordered)) return sameInAnyOrder(a, b);
        Iterator<?> others = b.iterator();
        int index = 0;
        for (Object element : a) {
            if (!same(element, others.next())) {
                boolean moved = set && b.contains(element);
                return moved ? otherKeys(a, b) : at("[" + index + "]");
            }
            index++;
        }
        return true;
    }

    private boolean sameInAnyOrder(Collection<?> a, Collection<?> b) {
        Map<Object, List<Object>> unmatched = new HashMap<>();
        for (Object each : b) unmatched.computeIfAbsent(each, e -> new ArrayList<>(1)).add(each);
        for (Object element : a) {
            List<Object> equal = unmatched.getOrDefault(element, List.of());
            if (equal.isEmpty()) return differ(a, b);
            if (!same(element, equal.remove(equal.size() - 1))) return at("[]");
        }
        return true;
    }

    /** Whether a container that is read back behaves as the one written, whatever they hold. */
    public static boolean behaveAlike(Object written, Object read) {
        return sameKind(written, read)
                && sameComparator(written, read)
                && (!Order.isDefined(written) || Order.isDefined(read));
    }

    private static boolean sameKind(Object a, Object b) {
        if (a instanceof Set || b instanceof Set) return a instanceof Set && b instanceof Set;
        return !(a instanceof Queue)
                || (Order.comparator(a) == null) == (Order.comparator(b) == null);
    }

    /** A sorted map may come back as a plain one, in the same order, where that is declared. */
    private static boolean sameComparator(Object a, Object b) {
        Comparator<?> x = Order.comparator(a);
        Comparator<?> y = Order.comparator(b);
        return x == null || y == null || x.getClass() == y.getClass();
    }

    private boolean otherComparator(Object a, Object b) {
        found =
                "is written with a comparator that is not read back: "
                        + ValueText.of(a)
                        + " becomes "
                        + ValueText.of(b)
                        + ", and later keys are sorted differently";
        return false;
    }

    private boolean otherKeys(Collection<?> a, Collection<?> b) {
        found =
                "is written with the keys "
                        + ValueText.elements(a)
                        + " and read back with "
                        + ValueText.elements(b);
        return false;
    }

    private boolean differ(Object a, Object b) {
        found = "is written as " + ValueText.contrast(a, b) + " and read back as ";
        found += ValueText.contrast(b, a);
        return false;
    }

    private boolean at(String step) {
        path.addFirst(step);
        return false;
    }
}
