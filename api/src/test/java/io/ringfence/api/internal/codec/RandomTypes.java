package io.ringfence.api.internal.codec;

import static io.ringfence.api.internal.codec.Samples.text;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.ringfence.api.HashTrieMap;
import io.ringfence.api.internal.codec.Samples.Booking;
import io.ringfence.api.internal.codec.Samples.Cancellation;
import io.ringfence.api.internal.codec.Samples.Circle;
import io.ringfence.api.internal.codec.Samples.Color;
import io.ringfence.api.internal.codec.Samples.Either;
import io.ringfence.api.internal.codec.Samples.Guest;
import io.ringfence.api.internal.codec.Samples.GuestId;
import io.ringfence.api.internal.codec.Samples.Hold;
import io.ringfence.api.internal.codec.Samples.Left;
import io.ringfence.api.internal.codec.Samples.Operator;
import io.ringfence.api.internal.codec.Samples.Pair;
import io.ringfence.api.internal.codec.Samples.Right;
import io.ringfence.api.internal.codec.Samples.Seat;
import io.ringfence.api.internal.codec.Samples.Shape;
import io.ringfence.api.internal.codec.Samples.Square;
import io.ringfence.api.internal.values.Order;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pcollections.AmortizedPQueue;
import org.pcollections.ConsPStack;
import org.pcollections.HashTreePBag;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.OrderedPMap;
import org.pcollections.OrderedPSet;
import org.pcollections.PBag;
import org.pcollections.PCollection;
import org.pcollections.PMap;
import org.pcollections.PQueue;
import org.pcollections.PSequence;
import org.pcollections.PSet;
import org.pcollections.PStack;
import org.pcollections.PVector;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/** Generates arbitrarily nested types, and extreme values of them. */
final class RandomTypes {
    private static final TypeFactory TYPES = TypeFactory.defaultInstance();

    /**
     * @param supported whether every value has to be read back; others may be rejected
     * @param change derives a value that shares most of the given one, or changes that in place
     */
    record Drawn(
            JavaType type,
            Supplier<Object> values,
            boolean supported,
            UnaryOperator<Object> change) {
        Drawn(JavaType type, Supplier<Object> values, boolean supported) {
            this(type, values, supported, old -> values.get());
        }

        Drawn changing(UnaryOperator<Object> how) {
            return new Drawn(
                    type, values, supported, old -> old == null ? values.get() : how.apply(old));
        }
    }

    private final Random random;
    private final int elementsMax;

    RandomTypes(long seed) {
        this(seed, 4);
    }

    /** With up to that many elements in each container. */
    RandomTypes(long seed, int elementsMax) {
        this.elementsMax = elementsMax;
        random = new Random(new SplittableRandom(seed).nextLong());
    }

    /** The same seed repeats the values and changes that follow. */
    void reseed(long seed) {
        random.setSeed(new SplittableRandom(seed).nextLong());
    }

    /** A record, as commands, events and states are. */
    Drawn root() {
        return pair(any(random.nextInt(4)), any(random.nextInt(3)));
    }

    private Drawn any(int depth) {
        if (depth == 0) return random.nextInt(12) == 0 ? unsupported() : scalar();
        Drawn inner = any(depth - 1);
        return switch (random.nextInt(9)) {
            case 0 -> pair(inner, any(depth - 1));
            case 1 -> either(inner, any(depth - 1));
            case 2 -> optional(inner);
            case 3, 4 -> sequence(inner);
            case 5 -> set(key(depth));
            default -> map(key(depth), inner);
        };
    }

    private Drawn key(int depth) {
        if (depth == 1 || random.nextBoolean()) return scalar();
        return random.nextBoolean() ? pair(scalar(), scalar()) : either(scalar(), scalar());
    }

    private Drawn scalar() {
        List<Drawn> all = new ArrayList<>();
        all.add(new Drawn(TYPES.constructType(String.class), this::text, true));
        all.add(new Drawn(TYPES.constructType(GuestId.class), () -> new GuestId(text()), true));
        all.add(new Drawn(TYPES.constructType(Seat.class), () -> new Seat(0, text()), true));
        all.add(new Drawn(TYPES.constructType(Double.class), this::anyDouble, true));
        all.add(of(Guest.class, List.of(new Guest("", 0, List.of()), new Guest(text(), -1, null))));
        all.add(of(Shape.class, List.of(new Circle(0), new Square(0), new Circle(-1))));
        all.add(of(Color.class, List.of(Color.values())));
        all.add(of(Operator.class, List.of(Operator.values())));
        all.add(of(UUID.class, List.of(new UUID(0, 0), new UUID(-1, random.nextLong()))));
        all.add(of(Boolean.class, List.of(true, false)));
        all.add(of(Character.class, List.of('\0', 'a', '"', '\uD83C', '\uFFFF')));
        all.addAll(numbers());
        all.addAll(times());
        return pick(all);
    }

    private List<Drawn> numbers() {
        BigInteger huge = BigInteger.TEN.pow(2_000).add(BigInteger.ONE);
        return List.of(
                of(Byte.class, List.of(Byte.MIN_VALUE, (byte) 0, Byte.MAX_VALUE)),
                of(Short.class, List.of(Short.MIN_VALUE, (short) 0, Short.MAX_VALUE)),
                of(Integer.class, List.of(Integer.MIN_VALUE, 0, Integer.MAX_VALUE)),
                of(Long.class, List.of(Long.MIN_VALUE, 0L, 5L, Long.MAX_VALUE)),
                of(Float.class, List.of(Float.NaN, -0f, Float.MIN_VALUE, Float.MAX_VALUE, 0.1f)),
                of(BigInteger.class, List.of(BigInteger.ZERO, huge, huge.negate())),
                of(
                        BigDecimal.class,
                        Stream.of("0", "0.00", "1.0", "1.00", "1E+2000", "-1E-2000", huge + ".50")
                                .map(BigDecimal::new)
                                .toList()));
    }

    private List<Drawn> times() {
        ZonedDateTime twice = ZonedDateTime.parse("2020-10-25T02:30+02:00[Europe/Berlin]");
        return List.of(
                of(Instant.class, List.of(Instant.MIN, Instant.ofEpochSecond(-1, 1), Instant.MAX)),
                of(
                        Duration.class,
                        List.of(
                                Duration.ZERO,
                                Duration.ofNanos(-1),
                                Duration.ofSeconds(Long.MAX_VALUE, 999_999_999))),
                of(Period.class, List.of(Period.ZERO, Period.of(1, -14, 40))),
                of(LocalDate.class, List.of(LocalDate.MIN, LocalDate.EPOCH, LocalDate.MAX)),
                of(LocalTime.class, List.of(LocalTime.MIN, LocalTime.MAX)),
                of(LocalDateTime.class, List.of(LocalDateTime.MIN, LocalDateTime.MAX)),
                of(OffsetTime.class, List.of(OffsetTime.MIN, OffsetTime.MAX)),
                of(OffsetDateTime.class, List.of(OffsetDateTime.MIN, OffsetDateTime.MAX)),
                of(ZonedDateTime.class, List.of(twice, twice.withLaterOffsetAtOverlap())),
                of(Year.class, List.of(Year.of(5), Year.of(Year.MIN_VALUE))),
                of(YearMonth.class, List.of(YearMonth.of(-1, 1), YearMonth.of(12_345, 6))),
                of(MonthDay.class, List.of(MonthDay.of(2, 29), MonthDay.of(1, 1))),
                of(ZoneId.class, List.of(ZoneId.of("Asia/Tokyo"), ZoneOffset.MIN)));
    }

    private Drawn unsupported() {
        TreeSet<String> byLength = new TreeSet<>(Comparator.comparingInt(String::length));
        byLength.addAll(List.of("zoe", "maximilian"));
        Drawn drawn =
                pick(
                        List.of(
                                of(Object.class, List.of(5L, 5, "a", 0.1f, new Seat(1, "a"))),
                                of(Number.class, List.of(5L, 5, BigDecimal.ONE)),
                                of(
                                        Cancellation.class,
                                        List.of(new Hold.Cancelled(7), new Booking.Cancelled(7))),
                                of(Comparable.class, List.of(new GuestId("ann"), Color.RED)),
                                of(TreeSet.class, List.of(byLength)),
                                of(
                                        OptionalInt.class,
                                        List.of(OptionalInt.empty(), OptionalInt.of(0)))));
        return new Drawn(drawn.type(), drawn.values(), false);
    }

    private String text() {
        if (random.nextInt(60) == 0) return "k".repeat(elementsMax > 4 ? 300 : 50_001);
        if (elementsMax > 4 && random.nextBoolean()) return "],\"ü}" + random.nextLong();
        return pick(
                List.of(
                        "",
                        "zoe",
                        "al",
                        "AL",
                        "Aa",
                        "BB",
                        "tea🍵",
                        "tea\uD83C",
                        "\uDF75",
                        "{\"a\":1}",
                        "[",
                        "null",
                        "\0\n\\\u2028\uFFFD",
                        "GuestId[name=ann]",
                        " a "));
    }

    private double anyDouble() {
        if (random.nextBoolean()) return Double.longBitsToDouble(random.nextLong());
        return pick(
                List.of(
                        Samples.TWO_E23,
                        -0.0,
                        0.0,
                        Double.NaN,
                        Double.NEGATIVE_INFINITY,
                        4.9e-324));
    }

    private Drawn pair(Drawn a, Drawn b) {
        return generic(Pair.class, () -> new Pair<>(orNull(a), orNull(b)), a, b)
                .changing(
                        old -> {
                            Pair<?, ?> pair = (Pair<?, ?>) old;
                            return random.nextBoolean()
                                    ? new Pair<>(a.change().apply(pair.first()), pair.second())
                                    : new Pair<>(pair.first(), b.change().apply(pair.second()));
                        });
    }

    private Object orNull(Drawn drawn) {
        boolean optional = drawn.type().hasRawClass(Optional.class);
        return !optional && random.nextInt(10) == 0 ? null : drawn.values().get();
    }

    private Drawn either(Drawn a, Drawn b) {
        Supplier<Object> values =
                () -> random.nextBoolean() ? new Left<>(orNull(a)) : new Right<>(orNull(b));
        return generic(Either.class, values, a, b)
                .changing(
                        old ->
                                old instanceof Left<?, ?> left
                                        ? new Left<>(a.change().apply(left.value()))
                                        : values.get());
    }

    private Drawn optional(Drawn content) {
        Drawn drawn = generic(Optional.class, () -> Optional.ofNullable(orNull(content)), content);
        boolean nested = content.type().hasRawClass(Optional.class);
        return new Drawn(drawn.type(), drawn.values(), drawn.supported() && !nested)
                .changing(
                        old ->
                                Optional.of(
                                        content.change().apply(((Optional<?>) old).orElse(null))));
    }

    private record Kind<T>(Class<?> declared, Function<T, Object> make) {}

    private Drawn sequence(Drawn element) {
        List<Kind<List<Object>>> kinds =
                List.of(
                        new Kind<>(List.class, List::copyOf),
                        new Kind<>(List.class, ConsPStack::from),
                        new Kind<>(ArrayList.class, ArrayList::new),
                        new Kind<>(Collection.class, ArrayList::new),
                        new Kind<>(Deque.class, ArrayDeque::new),
                        new Kind<>(PVector.class, TreePVector::from),
                        new Kind<>(PSequence.class, TreePVector::from),
                        new Kind<>(PSequence.class, ConsPStack::from),
                        new Kind<>(PStack.class, ConsPStack::from),
                        new Kind<>(PQueue.class, all -> AmortizedPQueue.empty().plusAll(all)));
        return collection(kinds, element);
    }

    private Drawn collection(List<Kind<List<Object>>> kinds, Drawn element) {
        Kind<List<Object>> kind = pick(kinds);
        UnaryOperator<Object> change =
                old -> {
                    @SuppressWarnings("unchecked") // of that element type
                    Collection<Object> own = (Collection<Object>) old;
                    List<Object> elements = new ArrayList<>(own);
                    if (!Order.isDefined(own)) elements.sort(Comparator.comparing(String::valueOf));
                    // An element of a set must not be changed in place.
                    edit(
                            elements,
                            element.values(),
                            own instanceof List ? element.change() : any -> element.values().get());
                    if (!(own instanceof ArrayList || own instanceof HashSet)
                            || random.nextInt(4) > 0) {
                        return like(kind, kinds).make().apply(elements);
                    }
                    own.clear();
                    own.addAll(elements);
                    return own;
                };
        return generic(kind.declared(), () -> kind.make().apply(some(element)), element)
                .changing(change);
    }

    private <T> Kind<T> like(Kind<T> kind, List<Kind<T>> kinds) {
        if (random.nextInt(8) > 0) return kind;
        return pick(kinds.stream().filter(each -> each.declared() == kind.declared()).toList());
    }

    /** At the front, in the middle or at the end. */
    private <T> void edit(List<T> all, Supplier<T> added, UnaryOperator<T> changed) {
        do {
            int at = pick(List.of(0, random.nextInt(all.size() + 1), all.size()));
            int existing = Math.min(at, all.size() - 1);
            switch (all.isEmpty() ? 0 : random.nextInt(12)) {
                case 0, 1, 2 -> all.add(at, added.get());
                case 3, 4 -> all.remove(existing);
                case 5 -> all.add(at, pick(all));
                case 6 -> Collections.shuffle(all, random);
                default -> all.set(existing, changed.apply(all.get(existing)));
            }
        } while (random.nextInt(3) == 0);
    }

    private Drawn set(Drawn element) {
        List<Kind<List<Object>>> kinds = new ArrayList<>();
        for (Class<?> declared : List.of(Set.class, Collection.class)) {
            kinds.add(new Kind<>(declared, Set::copyOf));
            kinds.add(new Kind<>(declared, LinkedHashSet::new));
        }
        kinds.add(
                new Kind<>(
                        Set.class,
                        all ->
                                all.stream()
                                        .distinct()
                                        .collect(Collectors.toMap(each -> each, each -> 1))
                                        .keySet()));
        kinds.add(new Kind<>(HashSet.class, HashSet::new));
        kinds.add(new Kind<>(PSet.class, HashTreePSet::from));
        kinds.add(new Kind<>(PSet.class, OrderedPSet::from));
        kinds.add(new Kind<>(PCollection.class, HashTreePSet::from));
        kinds.add(new Kind<>(PBag.class, HashTreePBag::from));
        if (element.type().isTypeOrSubTypeOf(Comparable.class)) {
            kinds.add(new Kind<>(SortedSet.class, TreeSet::new));
            kinds.add(new Kind<>(NavigableSet.class, all -> new TreeSet<>(all).descendingSet()));
            kinds.add(
                    new Kind<>(PSet.class, all -> TreePSet.from(Collections.reverseOrder(), all)));
        }
        return collection(kinds, element);
    }

    private Drawn map(Drawn key, Drawn value) {
        List<Kind<Map<Object, Object>>> kinds = new ArrayList<>();
        kinds.add(new Kind<>(Map.class, Map::copyOf));
        kinds.add(new Kind<>(Map.class, Collections::unmodifiableMap));
        kinds.add(new Kind<>(Map.class, HashTreePMap::from));
        kinds.add(new Kind<>(Map.class, HashMap::new));
        kinds.add(new Kind<>(HashTrieMap.class, HashTrieMap::from));
        kinds.add(new Kind<>(HashMap.class, HashMap::new));
        kinds.add(new Kind<>(LinkedHashMap.class, LinkedHashMap::new));
        kinds.add(new Kind<>(ConcurrentMap.class, ConcurrentHashMap::new));
        kinds.add(new Kind<>(PMap.class, HashTreePMap::from));
        kinds.add(new Kind<>(PMap.class, OrderedPMap::from));
        if (key.type().isTypeOrSubTypeOf(Comparable.class)) {
            for (Class<?> declared : List.of(Map.class, SortedMap.class)) {
                kinds.add(new Kind<>(declared, TreeMap::new));
                kinds.add(new Kind<>(declared, all -> new TreeMap<>(all).descendingMap()));
            }
            kinds.add(new Kind<>(PMap.class, all -> TreePMap.fromSortedMap(new TreeMap<>(all))));
            kinds.add(
                    new Kind<>(
                            TreePMap.class, all -> TreePMap.from(Collections.reverseOrder(), all)));
        }
        Kind<Map<Object, Object>> kind = pick(kinds);
        Supplier<Object> values =
                () -> {
                    Map<Object, Object> entries = new LinkedHashMap<>();
                    some(key).forEach(each -> entries.put(each, value.values().get()));
                    return kind.make().apply(entries);
                };
        UnaryOperator<Object> change =
                old -> {
                    @SuppressWarnings("unchecked") // of those types
                    Map<Object, Object> own = (Map<Object, Object>) old;
                    List<Map.Entry<Object, Object>> entries = new ArrayList<>();
                    own.forEach((k, v) -> entries.add(Map.entry(k, v)));
                    if (!Order.isDefined(own)) {
                        entries.sort(Comparator.comparing(each -> each.getKey().toString()));
                    }
                    edit(
                            entries,
                            () -> Map.entry(key.values().get(), value.values().get()),
                            each ->
                                    Map.entry(
                                            each.getKey(), value.change().apply(each.getValue())));
                    boolean inPlace = own instanceof HashMap && random.nextInt(4) == 0;
                    Map<Object, Object> edited = inPlace ? own : new LinkedHashMap<>();
                    edited.clear();
                    entries.forEach(each -> edited.put(each.getKey(), each.getValue()));
                    return inPlace ? own : like(kind, kinds).make().apply(edited);
                };
        return generic(kind.declared(), values, key, value).changing(change);
    }

    private List<Object> some(Drawn element) {
        return Stream.generate(element.values()).limit(random.nextInt(elementsMax + 1)).toList();
    }

    private Drawn of(Class<?> type, List<?> values) {
        return new Drawn(TYPES.constructType(type), () -> pick(values), true);
    }

    private static Drawn generic(Class<?> raw, Supplier<Object> values, Drawn... parts) {
        JavaType[] parameters = Stream.of(parts).map(Drawn::type).toArray(JavaType[]::new);
        boolean supported = Stream.of(parts).allMatch(Drawn::supported);
        return new Drawn(TYPES.constructParametricType(raw, parameters), values, supported);
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
