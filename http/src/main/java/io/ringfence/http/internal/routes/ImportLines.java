package io.ringfence.http.internal.routes;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.ringfence.api.internal.codec.JsonSource;
import io.ringfence.entity.internal.Repair;
import io.ringfence.http.internal.message.Json;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;

/**
 * The commands in the body of an import. They end before the first bad line, so that nothing after
 * it is imported. A line is parsed only when its turn comes. Not thread-safe.
 */
final class ImportLines implements Iterator<Repair.Import> {
    private final ImportFields.Options options;
    private final byte[] body;

    /** For each command so far, how many lines are before its own. */
    private final List<Integer> linesBefore = new ArrayList<>();

    private int position;
    private int lines;
    private Repair.Import next;
    private Optional<String> problem = Optional.empty();

    ImportLines(ImportFields.Options options, byte[] body) {
        this.options = options;
        this.body = body;
    }

    @Override
    public boolean hasNext() {
        while (next == null && problem.isEmpty() && position < body.length) readLine();
        return next != null;
    }

    @Override
    public Repair.Import next() {
        if (!hasNext()) throw new NoSuchElementException();
        Repair.Import command = next;
        next = null;
        return command;
    }

    /** How many lines are finished once that many commands are, including blank ones. */
    int linesDone(int commands) {
        return commands < linesBefore.size() ? linesBefore.get(commands) : lines;
    }

    /** What is wrong with the line after that many commands. */
    Optional<String> problemAfter(int commands) {
        return problem.filter(any -> commands == linesBefore.size());
    }

    private void readLine() {
        int start = position;
        while (position < body.length && body[position] != '\n') position++;
        try {
            String line = text(Arrays.copyOfRange(body, start, position++));
            if (!line.isBlank()) {
                next = command(line);
                linesBefore.add(lines);
            }
            lines++;
        } catch (IllegalArgumentException e) {
            problem = Optional.of(e.getMessage());
        }
    }

    /** Files that were joined have a byte order mark in the middle. */
    static String text(byte[] bytes) {
        try {
            return Json.decode(bytes);
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(
                    "it is not UTF-8: send JSON in UTF-8, without compression", e);
        }
    }

    private Repair.Import command(String line) {
        try (JsonParser json = JsonSource.parser(new StringReader(line))) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw ImportFields.malformed("it is not an object");
            }
            ImportFields fields = new ImportFields(options);
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String field = json.currentName();
                json.nextToken();
                fields.read(field, json);
            }
            if (json.nextToken() != null) {
                throw ImportFields.malformed("it has more than one object");
            }
            return fields.command();
        } catch (IOException e) {
            throw notJson(e);
        }
    }

    /** The current value as it was written, so that no number is rounded. */
    static String source(JsonParser json) throws IOException {
        return new String(JsonSource.value(json), StandardCharsets.UTF_8);
    }

    /**
     * Throws {@link IllegalArgumentException} unless the state is one JSON value, in whose objects
     * no name occurs twice.
     */
    static String checked(String state) {
        try (JsonParser json = JsonSource.parser(new StringReader(state))) {
            String value = json.nextToken() == null ? null : source(json);
            if (value != null && json.nextToken() == null) return value;
            throw new IllegalArgumentException("it must be one JSON value");
        } catch (IOException e) {
            throw notJson(e);
        }
    }

    private static IllegalArgumentException notJson(IOException e) {
        return new IllegalArgumentException(
                e instanceof JsonProcessingException json
                        ? JsonSource.problem(json)
                        : e.getMessage(),
                e);
    }
}
