package io.ringfence.http.internal.message;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Decodes names in URLs. Rejects invalid UTF-8, because replacing it would yield another name. */
public final class PercentEncoding {
    private PercentEncoding() {}

    /** Throws a {@link Refusal} 400 that mentions {@code what} if the input is invalid. */
    public static String decode(String what, String encoded) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(encoded.length());
        for (int i = 0; i < encoded.length(); i++) {
            char c = encoded.charAt(i);
            if (c == '%') {
                bytes.write(hex(what, encoded, i + 1) << 4 | hex(what, encoded, i + 2));
                i += 2;
            } else {
                bytes.write(c);
            }
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes.toByteArray()))
                    .toString();
        } catch (CharacterCodingException e) {
            throw Refusal.badRequest("the " + what + " is not UTF-8");
        }
    }

    private static int hex(String what, String encoded, int at) {
        int digit = at < encoded.length() ? Character.digit(encoded.charAt(at), 16) : -1;
        if (digit < 0) {
            throw Refusal.badRequest(
                    "the "
                            + what
                            + " is not percent-encoded: '%' must be followed by two hex"
                            + " digits");
        }
        return digit;
    }
}
