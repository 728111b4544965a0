package io.ringfence.machines;

import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Texts that name something: Unicode, not empty, and not too long. */
final class Names {
    private Names() {}

    /**
     * @throws IllegalArgumentException with a sentence for people when the name is not valid
     */
    static void check(String what, String name, int bytesMax) {
        int bytes = utf8Bytes(what, name);
        if (bytes < 1 || bytes > bytesMax) {
            throw new IllegalArgumentException(
                    "a " + what + " has 1 to " + bytesMax + " bytes of UTF-8, but was " + bytes);
        }
    }

    /** Rejects a lone surrogate in the bounds of a listing, which would arrive as a "?". */
    static void checkBounds(String prefix, String after) {
        utf8Bytes("prefix", prefix);
        utf8Bytes("name to list after", after);
    }

    static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) if (text.charAt(i) > 0x7f) return false;
        return true;
    }

    private static int utf8Bytes(String what, String text) {
        if (isAscii(text)) return text.length();
        try {
            return StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text)).remaining();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("the " + what + " is not Unicode text", e);
        }
    }
}
