package io.ringfence.app.internal.support;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.ringfence.api.internal.codec.JsonSource;
import java.io.IOException;
import java.nio.charset.CodingErrorAction;

/** The JSON values of a file as editors and shells save it, in UTF-8 or UTF-16. */
public final class JsonFile implements AutoCloseable {
    /**
     * @param line where the value starts
     * @param element its number in an array, or 0
     * @param json on one line in UTF-8
     */
    public record Value(int line, long element, byte[] json) {
        /** Names the value in messages. */
        public String place() {
            return JsonFile.place(line, element);
        }
    }

    /** The next value is not JSON, or is too large. */
    public static final class Malformed extends Exception {
        private static final long serialVersionUID = 1;
        private final String place;

        Malformed(String place, String problem, Throwable cause) {
            super(problem, cause);
            this.place = place;
        }

        public String place() {
            return place;
        }
    }

    private final String name;
    private final JsonParser in;
    private long elements;

    /** Throws a {@link CommandFailure} if the file cannot be read. */
    public JsonFile(String file) {
        name = Input.name(file);
        try {
            // JSON has no NUL, so the parser names the line of bytes that are not text.
            in = JsonSource.parser(Input.text(file, CodingErrorAction.REPLACE));
        } catch (IOException e) {
            throw Input.unreadable(name, e);
        }
    }

    /** The next value, or the next element if that is an array; null after the last. */
    public Value nextItem() throws Malformed {
        return next(true);
    }

    /** The next value; null after the last. */
    public Value next() throws Malformed {
        return next(false);
    }

    private Value next(boolean ofArrays) throws Malformed {
        int line = 0;
        try {
            boolean inArray = in.getParsingContext().inArray();
            if (inArray) elements++;
            JsonToken token = nextToken();
            while (ofArrays && token == (inArray ? JsonToken.END_ARRAY : JsonToken.START_ARRAY)) {
                inArray = !inArray;
                elements = inArray ? 1 : 0;
                token = nextToken();
            }
            if (token == null) return null;
            line = in.currentTokenLocation().getLineNr();
            return new Value(line, elements, JsonSource.value(in));
        } catch (JsonProcessingException e) {
            throw malformed(e, line);
        } catch (IOException e) {
            throw Input.unreadable(name, e);
        }
    }

    /** Files that were joined have byte order marks between their values. */
    private JsonToken nextToken() throws IOException {
        while (true) {
            try {
                return in.nextToken();
            } catch (JsonProcessingException e) {
                boolean isMark = e.getOriginalMessage().contains("0xfeff");
                if (!isMark || !in.getParsingContext().inRoot()) throw e;
            }
        }
    }

    /** The line where the value starts is 0 if no value starts there. */
    private Malformed malformed(JsonProcessingException e, int line) {
        int failed = in.currentLocation().getLineNr();
        boolean isText = !e.getOriginalMessage().contains("CTRL-CHAR, code 0)");
        String problem = isText ? JsonSource.problem(e) : "it is not UTF-8";
        if (line != 0 && line != failed) problem += ", in line " + failed;
        if (line == 0 || !isText) problem += ". The file must be JSON in UTF-8, and not compressed";
        return new Malformed(place(line == 0 ? failed : line, elements), problem, e);
    }

    private static String place(int line, long element) {
        return element == 0 ? "line " + line : "element %d (line %d)".formatted(element, line);
    }

    @Override
    public void close() {
        try {
            in.close();
        } catch (IOException e) {
            throw Input.unreadable(name, e);
        }
    }
}
