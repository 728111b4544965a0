package io.ringfence.api.internal.values;

import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.concurrent.PriorityBlockingQueue;
import org.pcollections.OrderedPMap;
import org.pcollections.OrderedPSet;

/** Tells whether the order in which a map or a collection iterates is part of its value. */
public final class Order {
    private Order() {}

    /** False where the order depends on hash codes, on the JVM, or on earlier contents. */
    public static boolean isDefined(Object container) {
        if (container instanceof List || container instanceof EnumMap) return true;
        if (container instanceof SortedMap || container instanceof SortedSet) return true;
        if (container instanceof OrderedPMap || container instanceof OrderedPSet) return true;
        if (container instanceof EnumSet) return true;
        if (container instanceof Queue) return comparator(container) == null;
        // The results of Kotlin's buildMap and buildSet keep their order, and do not report it.
        if (container.getClass().getName().startsWith("kotlin.collections.builders.")) return true;
        // Unmodifiable and synchronized views report the order of the collection behind them.
        Collection<?> elements =
                container instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) container;
        return elements.spliterator().hasCharacteristics(Spliterator.ORDERED);
    }

    /** The comparator of a sorted container, also for the natural order; null for any other. */
    public static Comparator<?> comparator(Object container) {
        if (container instanceof SortedMap<?, ?> map) return orNatural(map.comparator());
        if (container instanceof SortedSet<?> set) return orNatural(set.comparator());
        if (container instanceof PriorityQueue<?> queue) return orNatural(queue.comparator());
        if (container instanceof PriorityBlockingQueue<?> q) return orNatural(q.comparator());
        return null;
    }

    private static Comparator<?> orNatural(Comparator<?> comparator) {
        return comparator == null ? Comparator.<String>naturalOrder() : comparator;
    }
}
