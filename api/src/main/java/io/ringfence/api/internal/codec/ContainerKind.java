package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.ResolvedRecursiveType;
import io.ringfence.api.HashTrieMap;
import io.ringfence.api.internal.values.Order;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import org.pcollections.AmortizedPQueue;
import org.pcollections.ConsPStack;
import org.pcollections.HashTreePBag;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.IntTreePMap;
import org.pcollections.OrderedPMap;
import org.pcollections.OrderedPSet;
import org.pcollections.PCollection;
import org.pcollections.PMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/**
 * A kind of map or collection that its declared type does not imply, such as a {@code TreePMap} in
 * a field of the type {@code PMap}. The JSON names it: {@code ["sorted",{...}]} for a map, and
 * {@code {"sorted":[...]}} for a collection.
 */
enum ContainerKind {
    /** Not named. */
    PLAIN(
            "",
            () ->
                    List.of(
                            HashTreePMap.empty(),
                            IntTreePMap.empty(),
                            TreePVector.empty(),
                            HashTreePSet.empty(),
                            AmortizedPQueue.empty(),
                            HashTreePBag.empty())),
    SORTED("sorted", () -> List.of(TreePMap.<String, Object>empty(), TreePSet.<String>empty())),
    ORDERED("ordered", () -> List.of(OrderedPMap.empty(), OrderedPSet.empty())),
    STACK("stack", () -> List.of(ConsPStack.empty())),
    DESCENDING("descending", () -> sortedBy(Collections.reverseOrder())),
    IGNORING_CASE("ignoringCase", () -> sortedBy(String.CASE_INSENSITIVE_ORDER)),
    /** A set where any collection is declared. */
    SET("set", () -> List.of(new LinkedHashSet<>(), HashTreePSet.empty())),
    /** A hash map or set of kotlinx, whose other maps and sets keep their order. */
    HASHED("hashed", List::of);

    private final String label;

    /** The empty containers of this kind; the first that fits the declared type is taken. */
    private final Supplier<List<Object>> empties;

    ContainerKind(String label, Supplier<List<Object>> empties) {
        this.label = label;
        this.empties = empties;
    }

    private static List<Object> sortedBy(Comparator<String> comparator) {
        return List.of(
                new TreeMap<>(comparator),
                TreePMap.empty(comparator),
                new ConcurrentSkipListMap<>(comparator),
                new TreeSet<>(comparator),
                TreePSet.empty(comparator),
                new ConcurrentSkipListSet<>(comparator),
                new PriorityQueue<>(comparator));
    }

    /**
     * @param anyCollection whether a set would be read back as a list unless it is named
     */
    static ContainerKind of(Object container, boolean anyCollection) {
        Comparator<?> comparator = Order.comparator(container);
        if (Collections.reverseOrder().equals(comparator)) return DESCENDING;
        if (String.CASE_INSENSITIVE_ORDER.equals(comparator)) return IGNORING_CASE;
        if (container instanceof TreePMap || container instanceof TreePSet) return SORTED;
        if (container instanceof OrderedPMap || container instanceof OrderedPSet) return ORDERED;
        if (container instanceof ConsPStack) return STACK;
        return anyCollection && container instanceof Set ? SET : PLAIN;
    }

    /** Whether the type, or the type of its contents, admits both lists and sets. */
    static boolean admitsAnyCollection(JavaType declared) {
        for (JavaType type = declared; type != null; type = type.getContentType()) {
            Class<?> raw = type.getRawClass();
            if (raw == Collection.class || raw == Iterable.class || raw == PCollection.class) {
                return true;
            }
            // A type such as `class Tree extends ArrayList<Tree>` contains itself.
            if (type instanceof ResolvedRecursiveType) break;
        }
        return false;
    }

    /** Null for a label that no kind has. */
    static ContainerKind named(String label) {
        for (ContainerKind kind : values()) {
            if (kind != PLAIN && kind.label.equals(label)) return kind;
        }
        return null;
    }

    String label() {
        return label;
    }

    /** An empty container of this kind that has the declared type; null when there is none. */
    Object empty(Class<?> declared) {
        if (this == HASHED && KotlinCollections.isDeclared(declared)) {
            return KotlinCollections.empty(declared, true);
        }
        boolean map = Map.class.isAssignableFrom(declared);
        for (Object empty : empties.get()) {
            if (declared.isInstance(empty) && (empty instanceof Map) == map) return empty;
        }
        return null;
    }

    /** What a persistent collection is read as unless a kind is named; null for other types. */
    static Object persistentEmpty(Class<?> declared) {
        if (declared == HashTrieMap.class) return HashTrieMap.empty();
        if (KotlinCollections.isDeclared(declared)) return KotlinCollections.empty(declared, false);
        if (!declared.getPackageName().equals(PMap.class.getPackageName())) return null;
        for (ContainerKind kind : values()) {
            Object empty = kind.empty(declared);
            if (empty != null) return empty;
        }
        return null;
    }
}
