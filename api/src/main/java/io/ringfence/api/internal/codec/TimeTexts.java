package io.ringfence.api.internal.codec;

import com.ethlo.time.DateTime;
import com.ethlo.time.ITU;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.function.Function;

/**
 * The JDK's texts of the most common times, converted by ITU, which is several times as fast. ITU
 * knows only the years 0 to 9999, and accepts some texts that the JDK rejects. So ITU gets only the
 * usual forms, and the JDK gets the others and all that ITU rejects.
 */
final class TimeTexts {
    private static final long YEAR_10000 = Instant.parse("+10000-01-01T00:00:00Z").getEpochSecond();

    private TimeTexts() {}

    /** Equals {@link Instant#toString}. */
    static String of(Instant time) {
        if (time.getEpochSecond() < 0 || time.getEpochSecond() >= YEAR_10000) {
            return time.toString();
        }
        int nanos = time.getNano();
        int digits = nanos == 0 ? 0 : nanos % 1_000_000 == 0 ? 3 : nanos % 1_000 == 0 ? 6 : 9;
        return ITU.formatUtc(time.atOffset(ZoneOffset.UTC), digits);
    }

    static Instant instant(String text) {
        boolean usual = hasSeconds(text) && text.endsWith("Z");
        return usual ? parse(text, DateTime::toInstant, Instant::parse) : Instant.parse(text);
    }

    static LocalDate localDate(String text) {
        return text.length() == "2000-01-01".length()
                ? parse(text, DateTime::toLocalDate, LocalDate::parse)
                : LocalDate.parse(text);
    }

    static LocalDateTime localDateTime(String text) {
        if (!hasMinutes(text)) return LocalDateTime.parse(text);
        return parse(
                text,
                time ->
                        time.getOffset().isEmpty()
                                ? time.toLocalDatetime()
                                : LocalDateTime.parse(text),
                LocalDateTime::parse);
    }

    static OffsetDateTime offsetDateTime(String text) {
        return hasMinutes(text)
                ? parse(text, DateTime::toOffsetDatetime, OffsetDateTime::parse)
                : OffsetDateTime.parse(text);
    }

    private static boolean hasMinutes(String text) {
        return text.startsWith("T", 10) && text.startsWith(":", 13);
    }

    private static boolean hasSeconds(String text) {
        return hasMinutes(text) && text.startsWith(":", 16);
    }

    private static <T> T parse(
            String text, Function<DateTime, T> convert, Function<String, T> jdk) {
        try {
            return convert.apply(ITU.parseLenient(text));
        } catch (DateTimeException rejected) {
            return jdk.apply(text);
        }
    }
}
