package io.ringfence.api.internal.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The JDK is the reference for each text, each value and each error message. */
class TimeTextsTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int TIMES = Integer.getInteger("times", 1_000);
    private static final String DAMAGE = "00112233456789TtZz::--++.,/; \0\u0130\u0660\uff10";
    private static final List<String> EDGES =
            List.of(
                    "1970-01-01T00:00:00Z",
                    "0000-01-01T00:00:00.000000001Z",
                    "-0001-12-31T23:59:59Z",
                    "9999-12-31T23:59:59.999999999Z",
                    "+10000-01-01T00:00:00Z",
                    "2016-12-31T23:59:60Z",
                    "2017-03-01T23:59:60.5",
                    "2017-01-01T00:59:60+01:00",
                    "2024-02-29T24:00:00Z",
                    "1900-02-28",
                    "2000-02-29T10:00",
                    "2000-04-30T10:00-00:00",
                    "2000-04-30T10:00:00-00:30",
                    "2000-04-30T10:00:00.1+18:00",
                    "2000-04-30T10:00+01:02:03");

    private final Random random = new Random(SEED);

    @Test
    void anInstantIsWrittenAsTheJdkWritesIt() {
        Instant last = Instant.parse("9999-12-31T23:59:59.999999999Z");
        for (Instant edge :
                List.of(Instant.MIN, Instant.MAX, Instant.EPOCH, last, last.plusNanos(1))) {
            assertThat(TimeTexts.of(edge)).isEqualTo(edge.toString());
        }
        for (int i = 0; i < 10 * TIMES; i++) {
            Instant time = randomInstant();
            assertThat(TimeTexts.of(time)).isEqualTo(time.toString());
        }
    }

    @Test
    void randomTextsAreReadAsTheJdkReadsThemEvenIfDamaged() {
        for (int i = 0; i < TIMES; i++) {
            Instant time = randomInstant();
            OffsetDateTime local =
                    time.atOffset(ZoneOffset.ofTotalSeconds(900 * random.nextInt(-72, 73)));
            Object value =
                    List.of(time, local, local.toLocalDateTime(), local.toLocalDate()).get(i % 4);
            String text = i % 5 == 0 ? EDGES.get(random.nextInt(EDGES.size())) : value.toString();
            for (int faults = 0; faults < 4; faults++) {
                isReadAsByTheJdk(text);
                text = damaged(text);
            }
        }
    }

    @Test
    void edgesAndTheirPrefixesAreReadAsTheJdkReadsThem() {
        for (String edge : EDGES) {
            for (int length = 0; length <= edge.length(); length++) {
                isReadAsByTheJdk(edge.substring(0, length));
                isReadAsByTheJdk(edge.substring(0, length) + "Z");
            }
        }
    }

    /** From the year -1200 to 11400, with each precision from minutes to nanoseconds. */
    private Instant randomInstant() {
        long seconds = random.nextLong(-100_000_000_000L, 300_000_000_000L);
        int digits = random.nextInt(-1, 10);
        if (digits < 0) return Instant.ofEpochSecond(seconds / 60 * 60);
        int unit = (int) Math.pow(10, 9 - digits);
        return Instant.ofEpochSecond(seconds, random.nextInt(1_000_000_000 / unit) * (long) unit);
    }

    private String damaged(String text) {
        int at = random.nextInt(text.length() + 1);
        int after = Math.min(text.length(), at + random.nextInt(2));
        String inserted =
                random.nextInt(5) == 0 ? "" : "" + DAMAGE.charAt(random.nextInt(DAMAGE.length()));
        return text.substring(0, at) + inserted + text.substring(after);
    }

    private static void isReadAsByTheJdk(String text) {
        agree(text, TimeTexts::instant, Instant::parse);
        agree(text, TimeTexts::localDate, LocalDate::parse);
        agree(text, TimeTexts::localDateTime, LocalDateTime::parse);
        agree(text, TimeTexts::offsetDateTime, OffsetDateTime::parse);
    }

    private static <T> void agree(String text, Function<String, T> fast, Function<String, T> jdk) {
        assertThat(outcome(text, fast)).as("%s, seed %d", text, SEED).isEqualTo(outcome(text, jdk));
    }

    private static Object outcome(String text, Function<String, ?> parse) {
        try {
            return parse.apply(text);
        } catch (DateTimeException e) {
            return e.toString();
        }
    }
}
