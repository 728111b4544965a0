package io.ringfence.api.internal.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Jackson defines the JSON. Whatever is written or read directly has Jackson's result. */
class FlatRecordsTest {
    private static final ObjectMapper JACKSON =
            JsonMappers.PLAIN.current(JsonForm.WITHOUT_EMPTY, MissingFields.UNSHAPED);
    private static final String CHARACTERS = "ab \"\\/{}:,-019eE.\n\u007f\u00e9\u2028\ud83d\ude00";
    private static final long[] NUMBERS = {
        0,
        1,
        -1,
        10,
        Integer.MAX_VALUE,
        Integer.MIN_VALUE,
        1L << 31,
        999_999_999_999_999_999L,
        Long.MAX_VALUE,
        Long.MIN_VALUE
    };

    sealed interface Command {}

    sealed interface Nested extends Command {}

    record Put(String value, long version, String key, int count, boolean force)
            implements Command {}

    record Clear() implements Nested {}

    record Positive(int a, int aa) implements Nested {
        Positive {
            if (a < 0) throw new IllegalArgumentException("negative");
        }
    }

    record Many(List<String> keys) implements Command {}

    enum Side {
        DEBIT,
        CREDIT
    }

    record Money(BigDecimal amount, Side side) {}

    record Post(Money money, Instant at, Clear nothing, Long limit, Boolean settled)
            implements Command {}

    record Chain(Chain next) {}

    record Holds(Renamed renamed) {}

    record Renamed(@JsonProperty("k") String key) {}

    interface Named {
        @JsonProperty("n")
        String name();
    }

    record Inherits(String name) implements Named {}

    private final SplittableRandom random = new SplittableRandom(1);

    private String text() {
        if (random.nextInt(8) == 0) return null;
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(3); i > 0; i--) text.append(character());
        return text.toString();
    }

    private char character() {
        return CHARACTERS.charAt(random.nextInt(CHARACTERS.length()));
    }

    private long number() {
        return NUMBERS[random.nextInt(NUMBERS.length)];
    }

    private BigDecimal decimal() {
        return BigDecimal.valueOf(number(), random.nextInt(-1, 9));
    }

    private <T> T orNull(T value) {
        return random.nextInt(4) == 0 ? null : value;
    }

    private Command command() {
        return switch (random.nextInt(8)) {
            case 0 -> new Clear();
            case 1 -> new Positive(random.nextInt(3), (int) number());
            case 2 -> new Many(List.of("a"));
            case 3, 4 ->
                    new Post(
                            orNull(new Money(orNull(decimal()), orNull(Side.CREDIT))),
                            orNull(Instant.ofEpochMilli(number() % 4_000_000_000_000L)),
                            orNull(new Clear()),
                            orNull(number()),
                            orNull(random.nextBoolean()));
            default -> new Put(text(), number(), text(), (int) number(), random.nextBoolean());
        };
    }

    /** Inserts, removes or replaces a character, or changes nothing. */
    private String damaged(String json) {
        int at = random.nextInt(json.length());
        return json.substring(0, at)
                + (random.nextBoolean() ? character() : "")
                + json.substring(at + random.nextInt(2));
    }

    @Test
    void randomValuesAndDamagedTextsHaveJacksonsResults() throws IOException {
        for (Class<?> declared : List.of(Command.class, Nested.class, Put.class, Post.class)) {
            FlatRecords flat = FlatRecords.of(declared, JACKSON);
            int written = 0;
            int read = 0;
            for (int i = 0; i < 20_000; i++) {
                Command value = command();
                if (!declared.isInstance(value)) continue;
                byte[] expected = JACKSON.writerFor(declared).writeValueAsBytes(value);
                byte[] direct = flat.write(value);
                if (direct != null) {
                    assertThat(direct).isEqualTo(expected);
                    written++;
                }
                String json = damaged(new String(expected, StandardCharsets.UTF_8));
                byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
                if (random.nextInt(16) == 0) bytes[random.nextInt(bytes.length)] = (byte) 0xC3;
                Object found = flat.read(bytes, false);
                if (found != null) {
                    assertThat(found).as(json).isEqualTo(JACKSON.readValue(bytes, declared));
                    read++;
                }
            }
            assertThat(List.of(written, read))
                    .as(declared.getName())
                    .allMatch(count -> count > 500);
        }
    }

    @Test
    void textsNumbersAndBooleansHaveJacksonsResultsToo() throws IOException {
        int read = 0;
        for (int i = 0; i < 5_000; i++) {
            for (Object value :
                    List.<Object>of(
                            "" + text(),
                            number(),
                            (int) number(),
                            i % 2 == 0,
                            decimal(),
                            Side.DEBIT)) {
                FlatRecords flat = FlatRecords.of(value.getClass(), JACKSON);
                byte[] expected = JACKSON.writeValueAsBytes(value);
                byte[] direct = flat.write(value);
                if (direct != null) assertThat(direct).isEqualTo(expected);
                String json = damaged(new String(expected, StandardCharsets.UTF_8));
                byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
                Object found = flat.read(bytes, false);
                if (found == null) continue;
                assertThat(found).as(json).isEqualTo(JACKSON.readValue(bytes, value.getClass()));
                read++;
            }
        }
        assertThat(read).isGreaterThan(1_000);
    }

    @Test
    void anAnnotatedOrRecursiveRecordIsLeftToJackson() {
        assertThat(FlatRecords.of(Renamed.class, JACKSON).write(new Renamed("a"))).isNull();
        assertThat(FlatRecords.of(Holds.class, JACKSON).write(new Holds(null))).isNull();
        assertThat(FlatRecords.of(Chain.class, JACKSON).write(new Chain(null))).isNull();
        assertThat(
                        FlatRecords.of(Inherits.class, JACKSON)
                                .read("{\"name\":\"a\"}".getBytes(StandardCharsets.UTF_8), false))
                .isNull();
    }

    @Test
    void jacksonReportsAConstructorThatThrows() {
        JsonType<Command> type =
                JsonType.of(JsonMappers.PLAIN, JsonForm.WITHOUT_EMPTY, Command.class);

        assertThatThrownBy(
                        () ->
                                type.read(
                                        "{\"Positive\":{\"a\":-1}}"
                                                .getBytes(StandardCharsets.UTF_8)))
                .hasMessageContaining("negative");
    }
}
