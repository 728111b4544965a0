package io.ringfence.testkit;

import static java.util.Map.entry;

import io.ringfence.protocol.Payload;
import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Values of simple types that codecs tend to lose. Each list starts with ordinary values. */
final class EdgeValues {
    /** Overflows a length of one byte, and the stack of a recursive regular expression. */
    private static final List<Integer> STRING_LENGTHS = List.of(300, 20_000, 70_000);

    private static final String DIGITS = "1234567890".repeat(120);
    private static final String TIME = "2031-10-26T02:30:59.123456789";

    private static final List<String> STRINGS =
            List.of(
                    "zoe",
                    "al",
                    "",
                    "null",
                    "Zoe",
                    " a b ",
                    "a,b;c:d|e=f/g.h",
                    "\"'\\{[<&%+\t\r\n\0",
                    "Grüße, İı, 茶, 🍵",
                    "tea🍵".substring(0, 4),
                    "🍵tea".substring(1));

    private static final List<Integer> INTS =
            List.of(
                    7,
                    3,
                    0,
                    -1,
                    1_000,
                    100_000,
                    Integer.MAX_VALUE - 1,
                    Integer.MAX_VALUE,
                    Integer.MIN_VALUE);

    private static final List<Long> LONGS =
            List.of(
                    7L,
                    3L,
                    0L,
                    -1L,
                    1_000L,
                    100_000L,
                    1L << 32,
                    Long.MAX_VALUE - 1,
                    Long.MAX_VALUE,
                    Long.MIN_VALUE);

    private static final List<Double> DOUBLES =
            parsed(
                    Double::valueOf,
                    "7 0.30000000000000004 0 -0 -1 2e23 4.9e-324 1.7976931348623157e308 NaN"
                            + " Infinity -Infinity");

    private static final List<byte[]> BYTES =
            List.of(
                    new byte[] {7},
                    new byte[] {3},
                    new byte[0],
                    new byte[] {0, -1, -128, 10, 0},
                    new byte[70_000]);

    private static final Map<Class<?>, List<?>> VALUES =
            Map.ofEntries(
                    entry(String.class, STRINGS),
                    entry(Boolean.class, List.of(false, true)),
                    entry(Character.class, List.of('z', 'a', '\0', '茶', Character.MIN_SURROGATE)),
                    entry(Byte.class, parsed(Byte::valueOf, "7 3 0 -1 127 -128")),
                    entry(Short.class, parsed(Short::valueOf, "7 3 0 -1 32767 -32768")),
                    entry(Integer.class, INTS),
                    entry(Long.class, LONGS),
                    entry(
                            Float.class,
                            parsed(Float::valueOf, "7 0.1 0 -0 1.4e-45 3.4028235e38 NaN Infinity")),
                    entry(Double.class, DOUBLES),
                    entry(BigInteger.class, parsed(BigInteger::new, "7 3 0 -1 " + DIGITS)),
                    entry(
                            BigDecimal.class,
                            parsed(
                                    BigDecimal::new,
                                    "7 3 0 -1 1.10 0.001 1E+2000 1E-2000 " + DIGITS + ".5")),
                    entry(
                            UUID.class,
                            List.of(
                                    new UUID(7, 1),
                                    new UUID(3, 1),
                                    new UUID(0, 0),
                                    new UUID(-1, -1))),
                    entry(
                            Instant.class,
                            List.of(
                                    Instant.ofEpochSecond(7),
                                    Instant.EPOCH,
                                    Instant.parse(TIME + "Z"),
                                    Instant.ofEpochSecond(-1, 1),
                                    Instant.MIN,
                                    Instant.MAX)),
                    entry(
                            Duration.class,
                            List.of(
                                    Duration.ofSeconds(7),
                                    Duration.ZERO,
                                    Duration.ofNanos(1_123_456_789),
                                    Duration.ofNanos(-1),
                                    Duration.ofSeconds(Long.MAX_VALUE))),
                    entry(
                            Period.class,
                            List.of(Period.ofDays(7), Period.ZERO, Period.of(1, 14, -40))),
                    entry(
                            LocalDate.class,
                            List.of(
                                    LocalDate.of(2032, 2, 29),
                                    LocalDate.EPOCH,
                                    LocalDate.MIN,
                                    LocalDate.MAX)),
                    entry(LocalTime.class, List.of(LocalTime.NOON, LocalTime.MIN, LocalTime.MAX)),
                    entry(
                            LocalDateTime.class,
                            List.of(
                                    LocalDateTime.of(2031, 1, 1, 0, 0),
                                    LocalDateTime.parse(TIME),
                                    LocalDateTime.MIN,
                                    LocalDateTime.MAX)),
                    entry(
                            OffsetDateTime.class,
                            parsed(OffsetDateTime::parse, "2031-01-01T00:00Z " + TIME + "+05:45")),
                    entry(
                            ZonedDateTime.class,
                            parsed(
                                    ZonedDateTime::parse,
                                    "2031-01-01T00:00Z " + TIME + "+01:00[Europe/Paris]")),
                    entry(OptionalInt.class, optional(INTS, OptionalInt::of, OptionalInt.empty())),
                    entry(
                            OptionalLong.class,
                            optional(LONGS, OptionalLong::of, OptionalLong.empty())),
                    entry(
                            OptionalDouble.class,
                            optional(DOUBLES, OptionalDouble::of, OptionalDouble.empty())),
                    entry(byte[].class, BYTES),
                    entry(Payload.class, BYTES.stream().map(Payload::wrap).toList()));

    /** Hash tables keep the values of one bucket in the order of their insertion. */
    private static final Map<Class<?>, List<?>> COLLIDING =
            Map.of(
                    String.class, List.of("an", "bO", "c0"),
                    Integer.class, List.of(64, 128, 192),
                    Long.class, List.of(64L, 128L, (1L << 32) + 65),
                    UUID.class, IntStream.of(1, 2, 3).mapToObj(i -> new UUID(i, i)).toList());

    private EdgeValues() {}

    /** Empty unless the type is a simple one or an enum. */
    static List<?> of(Class<?> type) {
        if (type.isEnum()) return List.of(type.getEnumConstants());
        return VALUES.getOrDefault(boxed(type), List.of());
    }

    /** Values that share a hash bucket; empty for most types. */
    static List<?> colliding(Class<?> type) {
        return COLLIDING.getOrDefault(boxed(type), List.of());
    }

    /** Strings derived from a generated one, which are likely to pass the same validation. */
    static List<String> like(String generated) {
        List<String> strings = new ArrayList<>(List.of(generated.toUpperCase(Locale.ROOT)));
        String unit = generated.isEmpty() ? "a" : generated;
        for (int length : STRING_LENGTHS) {
            strings.add(unit.repeat(length / unit.length() + 1).substring(0, length));
        }
        return strings;
    }

    private static Class<?> boxed(Class<?> type) {
        return MethodType.methodType(type).wrap().returnType();
    }

    private static <T> List<T> parsed(Function<String, T> parse, String words) {
        return Stream.of(words.split(" ")).map(parse).toList();
    }

    private static <T, O> List<O> optional(List<T> values, Function<T, O> present, O empty) {
        return Stream.concat(values.stream().map(present), Stream.of(empty)).toList();
    }
}
