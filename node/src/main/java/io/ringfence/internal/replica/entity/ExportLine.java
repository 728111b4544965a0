package io.ringfence.internal.replica.entity;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.RevisedJson;
import io.ringfence.entity.internal.WholeState;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Writes the line of one entity in an export (ADR 0089). The command relies on the first field,
 * which is the key, and on the last one, which is the state or the reason why it is unreadable.
 */
public record ExportLine(Kind<?, ?, ?, ?> kind, EntityRange.Item entity) {
    /**
     * Calls the user's constructors.
     *
     * @param effects has the times of the timers in the heap
     * @param bytesMax a line that would be longer has the state as stored, without its blank fields
     */
    public byte[] bytes(PendingEffects effects, int bytesMax) {
        SortedMap<String, Long> timers = timers(effects);
        int last = kind.states().last();
        if (entity.state().length == 0) return Frames.bytes(start(last, "", timers) + "}");
        WholeState<?> whole = WholeState.of(kind, id(), entity.state());
        int stored = RevisedJson.of(entity.state()).revision();
        if (whole.unreadable().isPresent()) {
            return unreadable(start(stored, "", timers), whole.json(), whole.unreadable().get());
        }
        String start = start(last, stored == last ? "" : whole.json(), timers);
        byte[] line = Frames.bytes(start + state(whole.json()) + "}");
        if (line.length <= bytesMax) return line;
        String json = Frames.text(RevisedJson.of(entity.state()).json());
        return Frames.bytes(asStored(start(stored, "", timers), json) + "}");
    }

    /** For an entity whose line is too long. */
    byte[] withoutContent(String why) {
        return unreadable(start(kind.states().last(), "", new TreeMap<>()), "null", why);
    }

    private String id() {
        return EntityIds.of(kind.name(), entity.key());
    }

    private SortedMap<String, Long> timers(PendingEffects effects) {
        SortedMap<String, Long> timers = new TreeMap<>(entity.stored().timers());
        timers.replaceAll(
                (name, atMillis) ->
                        atMillis == StoredEntity.IN_HEAP
                                ? effects.timer(EntityIds.timer(id(), name))
                                        .map(ScheduledTimer::atMillis)
                                        .orElse(atMillis)
                                : atMillis);
        // Only a timer that is still in the heap can fire.
        timers.values().removeIf(atMillis -> atMillis == StoredEntity.IN_HEAP);
        return timers;
    }

    private String start(int revision, String converted, SortedMap<String, Long> timers) {
        long sequence = entity.stored().sequence();
        return "{\"key\":"
                + quoted(entity.key())
                + ",\"revision\":"
                + revision
                + (sequence == 0 ? "" : ",\"sequence\":" + sequence)
                + ",\"digest\":\""
                + LineDigest.of(entity.stored(), converted, timers).text()
                + "\",\"timers\":"
                + timers.entrySet().stream()
                        .map(
                                t ->
                                        quoted(t.getKey())
                                                + ":\""
                                                + Instant.ofEpochMilli(t.getValue())
                                                + '"')
                        .collect(joining(",", "{", "}"));
    }

    /** The field {@code asStored} remains when an operator removes {@code unreadable}. */
    private static byte[] unreadable(String start, String json, String why) {
        return Frames.bytes(asStored(start, json) + ",\"unreadable\":" + quoted(why) + "}");
    }

    private static String asStored(String start, String json) {
        return start + ",\"asStored\":true" + state(json);
    }

    /** Only a raw value of the user's serializer can contain a line break, and only as space. */
    private static String state(String json) {
        return ",\"state\":" + json.replace('\n', ' ').replace('\r', ' ');
    }

    private static String quoted(String text) {
        return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
    }
}
