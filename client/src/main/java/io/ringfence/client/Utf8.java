package io.ringfence.client;

import io.ringfence.internal.client.HttpRequest;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Strict UTF-8 encoding. Replacing invalid characters could map two keys to the same bytes. */
final class Utf8 {
    private Utf8() {}

    /** Percent-encodes the text. Throws {@link IllegalArgumentException} for a lone surrogate. */
    static String escaped(String text) {
        return HttpRequest.escaped(bytes(text));
    }

    /** Throws {@link IllegalArgumentException} if the text contains a lone surrogate. */
    static byte[] bytes(String text) {
        try {
            ByteBuffer encoded = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
            byte[] bytes = new byte[encoded.remaining()];
            encoded.get(bytes);
            return bytes;
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(
                    "a text has one half of a surrogate pair, which is not a valid character", e);
        }
    }
}
