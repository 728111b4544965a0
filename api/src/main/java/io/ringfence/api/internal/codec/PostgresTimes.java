package io.ringfence.api.internal.codec;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.ZonedDateTime;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rewrites the times and intervals that PostgreSQL prints by default in ISO 8601. */
public final class PostgresTimes {
    private static final Set<Class<?>> WITH_OFFSET =
            Set.of(Instant.class, OffsetDateTime.class, ZonedDateTime.class, OffsetTime.class);
    private static final Pattern SPACE = Pattern.compile("(?<=\\d) (?=\\d\\d:)");
    private static final Pattern OFFSET_IN_HOURS = Pattern.compile("[+-]\\d\\d$");
    private static final Pattern INTERVAL =
            Pattern.compile(
                    "(?:([+-]?\\d+) years? ?)?(?:([+-]?\\d+) mons? ?)?(?:([+-]?\\d+) days? ?)?"
                            + "(?:([+-]?)(\\d+):(\\d\\d):(\\d\\d(?:\\.\\d+)?))?");

    private PostgresTimes() {}

    /** Any other text, and a text for any other type, stays as it is. */
    public static String iso(Class<?> type, String text) {
        if (type == Duration.class || type == Period.class) return interval(type, text);
        if (type != LocalDateTime.class && !WITH_OFFSET.contains(type)) return text;
        if (text.endsWith("Z") && text.indexOf(' ') < 0) return text;
        return OFFSET_IN_HOURS.matcher(SPACE.matcher(text).replaceFirst("T")).replaceFirst("$0:00");
    }

    /** Ends a sentence that names the type. */
    static String example(Class<?> type) {
        return WITH_OFFSET.contains(type) ? " with an offset, such as Z or +01" : "";
    }

    private static String interval(Class<?> type, String text) {
        if (type == Period.class && text.equals("00:00:00")) return "P0D";
        Matcher parts = INTERVAL.matcher(text);
        if (text.isEmpty() || !parts.matches()) return text;
        StringBuilder iso = new StringBuilder("P");
        for (int i = 1; i <= 3; i++) {
            if (parts.group(i) != null) iso.append(parts.group(i)).append("YMD".charAt(i - 1));
        }
        if (parts.group(5) == null) return iso.toString();
        iso.append('T');
        for (int i = 5; i <= 7; i++) {
            iso.append(parts.group(4)).append(parts.group(i)).append("HMS".charAt(i - 5));
        }
        return iso.toString();
    }
}
