package io.ringfence.app.internal.support;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Strict UTF-8 conversion, which rejects invalid input instead of replacing it. */
public final class Utf8 {
    private Utf8() {}

    /**
     * @throws IllegalArgumentException if the bytes are not UTF-8; the message names the line
     */
    public static String text(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer text = CharBuffer.allocate(bytes.length);
        if (StandardCharsets.UTF_8.newDecoder().decode(in, text, true).isUnderflow()) {
            return text.flip().toString();
        }
        long wrong = 1;
        for (int i = 0; i < in.position(); i++) if (bytes[i] == '\n') wrong++;
        throw new IllegalArgumentException("line " + wrong + " is not UTF-8: save it as UTF-8");
    }

    /**
     * @param what identifies the text in error messages
     * @throws IllegalArgumentException if the text contains an unpaired surrogate, which JSON can
     *     express
     */
    public static byte[] bytes(String what, String text) {
        try {
            ByteBuffer bytes = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
            byte[] exactly = new byte[bytes.remaining()];
            bytes.get(exactly);
            return exactly;
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(
                    what + " has one half of a surrogate pair, which is not a valid character", e);
        }
    }
}
