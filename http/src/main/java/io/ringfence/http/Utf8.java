package io.ringfence.http;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Text to bytes and back, of which nothing is replaced: what cannot be kept is refused. */
public final class Utf8 {
    private Utf8() {}

    /**
     * @param line the number of the first one
     * @throws IllegalArgumentException with a sentence for people that names the line
     */
    public static String text(byte[] bytes, long line) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer text = CharBuffer.allocate(bytes.length);
        if (StandardCharsets.UTF_8.newDecoder().decode(in, text, true).isUnderflow()) {
            return text.flip().toString();
        }
        long wrong = line;
        for (int i = 0; i < in.position(); i++) if (bytes[i] == '\n') wrong++;
        throw new IllegalArgumentException("line " + wrong + " is not UTF-8: save it as UTF-8");
    }

    /**
     * @param what the text is, for the sentence
     * @throws IllegalArgumentException with a sentence for people when it has half a character, as
     *     JSON can write it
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
