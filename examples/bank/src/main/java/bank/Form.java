package bank;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.Map;

/** The fields of a request. An invalid one throws {@link Invalid}, with a message for the user. */
record Form(Map<String, String> fields) {
    private static final int BYTES_MAX = 4_096;

    static final class Invalid extends RuntimeException {
        Invalid(String message) {
            super(message);
        }
    }

    static Form read(InputStream body) throws IOException {
        byte[] bytes = body.readNBytes(BYTES_MAX + 1);
        if (bytes.length > BYTES_MAX) throw new Invalid("the request is too long");
        Map<String, String> fields = new HashMap<>();
        for (String field : new String(bytes, UTF_8).split("&", -1)) {
            String[] parts = field.split("=", 2);
            try {
                if (parts.length == 2) fields.put(parts[0], URLDecoder.decode(parts[1], UTF_8));
            } catch (IllegalArgumentException e) {
                throw new Invalid("'" + parts[0] + "' must be URL-encoded: write % as %25");
            }
        }
        return new Form(fields);
    }

    String text(String field) {
        return fields.getOrDefault(field, "").strip();
    }

    /** The key of an entity. Ringfence accepts any text, so it needs no escaping. */
    String key(String field) {
        if (text(field).matches("\\P{Cc}{1,100}")) return text(field);
        throw new Invalid("'" + field + "' must have 1 to 100 printable characters");
    }

    long number(String field, long max) {
        long number = text(field).matches("[0-9]{1,18}") ? Long.parseLong(text(field)) : 0;
        if (number >= 1 && number <= max) return number;
        throw new Invalid("'" + field + "' must be a whole number from 1 to " + max);
    }
}
