package io.ringfence.http.internal.routes;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.ringfence.api.internal.DecisionEffects;
import io.ringfence.api.internal.codec.PostgresTimes;
import io.ringfence.api.internal.values.ValueText;
import io.ringfence.entity.internal.GivenState;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.Repair;
import io.ringfence.entity.internal.Repair.Replaces;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.internal.replica.entity.LineDigest;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Collects the fields of one line of an import (ADR 0089). Its methods throw {@link
 * IllegalArgumentException} with what is wrong with the line.
 */
final class ImportFields {
    private static final String FORM = "{\"key\":\"17\",\"state\":{...}}";
    private static final Pattern REVISION = Pattern.compile("[1-9][0-9]{0,8}");
    private static final Pattern SEQUENCE = Pattern.compile("0|[1-9][0-9]{0,17}");
    private static final String TIME = "\"2027-01-31T12:00:00Z\"";

    /**
     * What a request says about all its lines.
     *
     * @param revision that of the lines which name none
     * @param forces whether their digests are ignored
     */
    record Options(Kind<?, ?, ?, ?> kind, int revision, boolean replaces, boolean forces) {}

    private final Options options;
    private String key;
    private Optional<String> state = Optional.empty();
    private Optional<SortedMap<String, Long>> timers = Optional.empty();
    private int revision;
    private String digest = "";
    private long sequence;
    private boolean asStored;

    ImportFields(Options options) {
        this.options = options;
        this.revision = options.revision();
    }

    /** Reads the current value. */
    void read(String field, JsonParser json) throws IOException {
        switch (field) {
            case "key" -> key = key(json);
            case "state" -> state = Optional.of(ImportLines.source(json));
            case "revision" -> revision = revision(json.getText());
            case "digest" -> digest = digest(json.getText());
            case "sequence" -> sequence = sequence(json.getText());
            case "timers" -> timers = Optional.of(timers(json));
            case "asStored" -> asStored = flag(json);
            case "unreadable" ->
                    throw new IllegalArgumentException(
                            "its state was unreadable when it was exported: check or correct the"
                                    + " state, and remove the field unreadable");
            default -> throw malformed("it has the field " + ValueText.of(field));
        }
    }

    Repair.Import command() {
        if (key == null) throw malformed("it has no key");
        if (state.isEmpty() && timers.map(Map::isEmpty).orElse(true)) {
            throw malformed("it has no state");
        }
        String id = EntityIds.of(options.kind().name(), key);
        timers.ifPresent(all -> Repair.Import.checkNames(id, all));
        Optional<GivenState> given = state.map(json -> new GivenState(json, revision, !asStored));
        given.ifPresent(one -> options.kind().states().check(id, one));
        boolean guarded = options.replaces() && !options.forces();
        Replaces replaces = options.replaces() ? Replaces.ALWAYS : Replaces.NEVER;
        return new Repair.Import(id, given, timers, replaces, guarded ? digest : "", sequence);
    }

    /** Databases export an id as a number. */
    private static String key(JsonParser json) throws IOException {
        if (json.hasToken(JsonToken.VALUE_STRING) || json.hasToken(JsonToken.VALUE_NUMBER_INT)) {
            return json.getText();
        }
        throw malformed("its key is not a text");
    }

    static int revision(String text) {
        if (REVISION.matcher(text).matches()) return Integer.parseInt(text);
        throw new IllegalArgumentException("its revision is not a whole number from 1 on");
    }

    private static long sequence(String text) {
        if (SEQUENCE.matcher(text).matches()) return Long.parseLong(text);
        throw new IllegalArgumentException(
                "its sequence is not a whole number from 0 on, with at most 18 digits");
    }

    private static String digest(String text) {
        if (LineDigest.parse(text).isPresent()) return text;
        throw new IllegalArgumentException("its digest is not one that an export has written");
    }

    private static boolean flag(JsonParser json) {
        if (json.currentToken().isBoolean()) return json.hasToken(JsonToken.VALUE_TRUE);
        throw new IllegalArgumentException("its field asStored is not true or false");
    }

    private static SortedMap<String, Long> timers(JsonParser json) throws IOException {
        if (!json.isExpectedStartObjectToken()) {
            throw new IllegalArgumentException("its timers are not like {\"expiry\":" + TIME + "}");
        }
        SortedMap<String, Long> timers = new TreeMap<>();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            json.nextToken();
            try {
                Instant time = Instant.parse(PostgresTimes.iso(Instant.class, json.getText()));
                timers.put(name, DecisionEffects.millis(time));
            } catch (DateTimeParseException e) {
                throw new IllegalArgumentException(
                        "the timer " + ValueText.of(name) + " has no time like " + TIME, e);
            }
        }
        return timers;
    }

    static IllegalArgumentException malformed(String why) {
        return new IllegalArgumentException(why + ". Each line must be like " + FORM);
    }
}
