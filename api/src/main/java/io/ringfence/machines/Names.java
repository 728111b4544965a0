package io.ringfence.machines;

import io.ringfence.protocol.EntryId;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Validates the arguments of commands. Throws {@link IllegalArgumentException} if invalid. */
final class Names {
    private Names() {}

    /** A name is valid Unicode, not empty, and not too long. */
    static void check(String what, String name, int bytesMax) {
        int bytes = utf8Bytes(what, name);
        if (bytes < 1 || bytes > bytesMax) {
            throw new IllegalArgumentException(
                    "a " + what + " has 1 to " + bytesMax + " bytes of UTF-8, but was " + bytes);
        }
    }

    static void checkLease(String name, EntryId token) {
        check("lease's name", name, LeaseCommand.NAME_BYTES_MAX);
        if (EntryId.ZERO.equals(token)) {
            throw new IllegalArgumentException("no lease has the token 0/0");
        }
    }

    /** Also rejects a lone surrogate in a bound, which would be encoded as "?". */
    static void checkListing(String prefix, String after, int limit, int limitMax) {
        utf8Bytes("prefix", prefix);
        utf8Bytes("name to list after", after);
        if (limit < 1 || limit > limitMax) {
            throw new IllegalArgumentException(
                    "a listing has a limit of 1 to " + limitMax + ", but was " + limit);
        }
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
