package io.ringfence.testkit;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** A value with a field of each kind, and an encoding that loses nothing. */
record Parcel(
        String name,
        long count,
        BigDecimal price,
        double weight,
        Instant sent,
        List<String> tags,
        Map<String, Integer> stops,
        SortedMap<String, Integer> ranks,
        Size size,
        Payment payment) {
    enum Size {
        SMALL,
        LARGE,
        BULKY
    }

    sealed interface Payment {}

    record Cash() implements Payment {}

    record Card(String number) implements Payment {}

    /** A generator that produces no unusual value. */
    static Parcel tame(RandomGenerator random) {
        return new Parcel(
                "tea",
                random.nextInt(1, 5),
                new BigDecimal("2.5"),
                1.5,
                Instant.ofEpochSecond(1_000),
                List.of("gift"),
                Map.of("rome", 1),
                new TreeMap<>(Map.of("rome", 1)),
                Size.SMALL,
                new Cash());
    }

    byte[] bytes() {
        List<Object> fields = new ArrayList<>();
        fields.addAll(List.of(name, count, price, weight, sent, size, tags.size()));
        fields.addAll(tags);
        fields.add(ranks.comparator() != null);
        for (Map<String, Integer> map : List.of(stops, ranks)) {
            fields.add(map.size());
            map.forEach((key, value) -> fields.addAll(List.of(key, value)));
        }
        if (!(payment instanceof Cash)) fields.addAll(List.of(((Card) payment).number()));
        List<String> texts = fields.stream().map(Object::toString).toList();
        ByteBuffer out =
                ByteBuffer.allocate(texts.stream().mapToInt(text -> 4 + 2 * text.length()).sum());
        for (String text : texts) {
            out.putInt(text.length());
            out.asCharBuffer().put(text.toCharArray());
            out.position(out.position() + 2 * text.length());
        }
        return out.array();
    }

    static Parcel of(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        String name = text(in);
        long count = Long.parseLong(text(in));
        BigDecimal price = new BigDecimal(text(in));
        double weight = Double.parseDouble(text(in));
        Instant sent = Instant.parse(text(in));
        Size size = Size.valueOf(text(in));
        List<String> tags = new ArrayList<>();
        for (int i = Integer.parseInt(text(in)); i > 0; i--) tags.add(text(in));
        SortedMap<String, Integer> ranks =
                Boolean.parseBoolean(text(in))
                        ? new TreeMap<>(Collections.reverseOrder())
                        : new TreeMap<>();
        Map<String, Integer> stops = new LinkedHashMap<>();
        for (Map<String, Integer> map : List.of(stops, ranks)) {
            for (int i = Integer.parseInt(text(in)); i > 0; i--) {
                map.put(text(in), Integer.valueOf(text(in)));
            }
        }
        Payment payment = in.hasRemaining() ? new Card(text(in)) : new Cash();
        return new Parcel(name, count, price, weight, sent, tags, stops, ranks, size, payment);
    }

    private static String text(ByteBuffer in) {
        char[] chars = new char[in.getInt()];
        in.asCharBuffer().get(chars);
        in.position(in.position() + 2 * chars.length);
        return new String(chars);
    }
}
