package io.ringfence.http.internal.message;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Decodes names in targets. What is not UTF-8 is refused: another name would be meant. */
public final class PercentEncoding {
    private PercentEncoding() {}

    /**
     * @param what it is called in a {@link Refusal} 400 of what is no percent-encoded UTF-8
     */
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
            throw new Refusal(Problem.badRequest("the " + what + " is not UTF-8"));
        }
    }

    private static int hex(String what, String encoded, int at) {
        int digit = at < encoded.length() ? Character.digit(encoded.charAt(at), 16) : -1;
        if (digit < 0) {
            throw new Refusal(
                    Problem.badRequest(
                            "the "
                                    + what
                                    + " is not percent-encoded: '%' must be followed by two hex"
                                    + " digits"));
        }
        return digit;
    }
}
