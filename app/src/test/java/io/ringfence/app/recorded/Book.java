package io.ringfence.app.recorded;

import java.math.BigDecimal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePVector;

/** A state with the common collections and values of the default JSON. */
record Book(
        List<Line> lines,
        Map<String, Integer> linked,
        Map<Integer, String> hashed,
        PMap<String, BigDecimal> persistent,
        Set<String> linkedSet,
        Set<String> hashedSet) {
    static final Book EMPTY =
            new Book(List.of(), Map.of(), Map.of(), HashTreePMap.empty(), Set.of(), Set.of());

    enum Side {
        DEBIT,
        CREDIT
    }

    /** Its fields may be null, zero, false or empty. */
    record Line(
            String name,
            int number,
            boolean odd,
            String note,
            Side side,
            Map<String, Integer> tags) {
        static Line of(String name, int number) {
            boolean odd = number % 2 == 1;
            Map<String, Integer> tags = new LinkedHashMap<>();
            for (int i = number; i > 0; i--) tags.put("tag" + i, i);
            return new Line(
                    name,
                    number,
                    odd,
                    odd ? "\"\u00e9\"" : null,
                    odd ? Side.DEBIT : Side.CREDIT,
                    tags);
        }

        String show() {
            return Stream.of(name, number, odd, note, side, new TreeMap<>(tags))
                    .toList()
                    .toString();
        }
    }

    /** Lines whose names are in neither their natural order nor that of their hashes. */
    static List<Line> linesOf(int round) {
        return List.of(
                Line.of("tea" + round, round),
                Line.of("coffee" + round, 3),
                Line.of("milk" + round, 0));
    }

    Book plus(Line line) {
        var moreLinked = new LinkedHashMap<>(linked);
        moreLinked.put(line.name(), line.number());
        var moreHashed = new HashMap<>(hashed);
        moreHashed.put(100 - 7 * lines.size(), line.name());
        var moreLinkedSet = new LinkedHashSet<>(linkedSet);
        moreLinkedSet.add(line.name());
        var moreHashedSet = new HashSet<>(hashedSet);
        moreHashedSet.add(line.name());
        return new Book(
                TreePVector.from(lines).plus(line),
                moreLinked,
                moreHashed,
                persistent.plus(line.name(), BigDecimal.valueOf(line.number() * 110L, 2)),
                moreLinkedSet,
                moreHashedSet);
    }

    /** Sorted, because snapshots in data format 0 do not keep the order of maps and sets. */
    List<String> show() {
        return Stream.of(
                        lines.stream().map(Line::show).toList(),
                        new TreeMap<>(linked),
                        new TreeMap<>(hashed),
                        new TreeMap<>(persistent),
                        new TreeSet<>(linkedSet),
                        new TreeSet<>(hashedSet))
                .map(Object::toString)
                .toList();
    }
}
