package io.ringfence.internal.replica.table;

/** Turns users' text into text that PostgreSQL accepts, so that no value can stop a table. */
public final class SqlText {
    /** Unicode reserves this character for such uses, so ordinary keys stay as they are. */
    private static final String ESCAPE = "\uFFFF";

    private static final String REPLACEMENT = "\uFFFD";
    private static final int UNICODE_ESCAPE_LENGTH = 6;

    /** A number with more characters, or with a longer exponent, may exceed {@code numeric}. */
    private static final int NUMBER_LENGTH_MAX = 1_000;

    private static final int EXPONENT_DIGITS_MAX = 3;

    private SqlText() {}

    /** Escapes NUL. Different keys stay different. */
    public static String key(String key) {
        return key.replace(ESCAPE, ESCAPE + "1").replace("\0", ESCAPE + "0");
    }

    /** Reverses {@link #key}. */
    static String keyOf(String column) {
        return column.replace(ESCAPE + "0", "\0").replace(ESCAPE + "1", ESCAPE);
    }

    /** Replaces NUL. */
    static String text(String text) {
        return text.replace("\0", REPLACEMENT);
    }

    /** Replaces NUL and half surrogate pairs in valid JSON, and quotes enormous numbers. */
    static String json(String json) {
        StringBuilder out = new StringBuilder(json.length());
        int at = 0;
        while (at < json.length()) {
            char c = json.charAt(at);
            if (c == '"') {
                at = string(json, at, out);
            } else if (c == '-' || (c >= '0' && c <= '9')) {
                at = number(json, at, out);
            } else {
                out.append(c);
                at++;
            }
        }
        return out.toString();
    }

    /** Copies the string that starts there, and returns its end. */
    private static int string(String json, int start, StringBuilder out) {
        int copied = start;
        int at = start + 1;
        while (json.charAt(at) != '"') {
            if (json.charAt(at) != '\\') {
                at++;
            } else if (json.charAt(at + 1) != 'u') {
                at += 2;
            } else if (isPair(json, at)) {
                at += 2 * UNICODE_ESCAPE_LENGTH;
            } else {
                char c = escaped(json, at);
                if (c == 0 || Character.isSurrogate(c)) {
                    out.append(json, copied, at).append(REPLACEMENT);
                    copied = at + UNICODE_ESCAPE_LENGTH;
                }
                at += UNICODE_ESCAPE_LENGTH;
            }
        }
        out.append(json, copied, at + 1);
        return at + 1;
    }

    private static boolean isPair(String json, int at) {
        int second = at + UNICODE_ESCAPE_LENGTH;
        return json.startsWith("\\u", second)
                && Character.isSurrogatePair(escaped(json, at), escaped(json, second));
    }

    private static char escaped(String json, int at) {
        return (char) Integer.parseInt(json, at + 2, at + UNICODE_ESCAPE_LENGTH, 16);
    }

    /** Copies the number that starts there, and returns its end. */
    private static int number(String json, int start, StringBuilder out) {
        int end = start;
        int exponentDigits = 0;
        boolean inExponent = false;
        while (end < json.length() && "0123456789+-.eE".indexOf(json.charAt(end)) >= 0) {
            char c = json.charAt(end++);
            if (inExponent && Character.isDigit(c)) exponentDigits++;
            inExponent |= c == 'e' || c == 'E';
        }
        boolean fits = end - start <= NUMBER_LENGTH_MAX && exponentDigits <= EXPONENT_DIGITS_MAX;
        if (fits) out.append(json, start, end);
        else out.append('"').append(json, start, end).append('"');
        return end;
    }
}
