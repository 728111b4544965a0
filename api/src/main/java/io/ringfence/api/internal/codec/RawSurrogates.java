package io.ringfence.api.internal.codec;

import java.io.IOException;
import java.io.Reader;
import java.nio.CharBuffer;
import java.util.HexFormat;

/**
 * Replaces each escaped surrogate of a JSON text by the character itself. Jackson escapes half a
 * surrogate pair in a name when it writes, and rejects that escape when it reads.
 */
final class RawSurrogates extends Reader {
    private static final int ESCAPE_LENGTH = 6;

    private final Reader text;

    RawSurrogates(Reader text) {
        this.text = text;
    }

    /** Whether the text may need this reader. */
    static boolean isNeededFor(String text) {
        return text.contains("\\uD");
    }

    @Override
    public int read(char[] into, int offset, int length) throws IOException {
        if (length < ESCAPE_LENGTH) throw new IllegalArgumentException("the buffer is too small");
        int count = text.read(into, offset, length - ESCAPE_LENGTH + 1);
        if (count <= 0) return count;
        int end = offset + count;
        int to = offset;
        int from = offset;
        while (from < end) {
            if (into[from] != '\\') {
                into[to++] = into[from++];
                continue;
            }
            end = complete(into, from, end);
            int escape = Math.min(end - from, lengthOf(into, from, end));
            if (escape == ESCAPE_LENGTH && isSurrogate(into, from)) {
                into[to++] = (char) HexFormat.fromHexDigits(CharBuffer.wrap(into, from + 2, 4));
            } else {
                System.arraycopy(into, from, into, to, escape);
                to += escape;
            }
            from += escape;
        }
        return to - offset;
    }

    /** Reads the rest of the escape that starts there, and returns the new end of the buffer. */
    private int complete(char[] buffer, int start, int end) throws IOException {
        int filled = end;
        while (filled - start < lengthOf(buffer, start, filled)) {
            int next = text.read();
            if (next < 0) break;
            buffer[filled++] = (char) next;
        }
        return filled;
    }

    private static int lengthOf(char[] buffer, int start, int end) {
        return start + 1 < end && buffer[start + 1] == 'u' ? ESCAPE_LENGTH : 2;
    }

    private static boolean isSurrogate(char[] buffer, int start) {
        return buffer[start + 2] == 'D'
                && Character.digit(buffer[start + 3], 16) >= 8
                && HexFormat.isHexDigit(buffer[start + 4])
                && HexFormat.isHexDigit(buffer[start + 5]);
    }

    @Override
    public void close() throws IOException {
        text.close();
    }
}
