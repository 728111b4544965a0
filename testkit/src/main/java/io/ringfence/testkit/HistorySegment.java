package io.ringfence.testkit;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.values.Difference;
import io.ringfence.internal.legacy.OldFormats;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One segment of a history file: applies entries in order, starting from the empty state. */
final class HistorySegment<S, C, R> {
    static final String STATE = "state";
    private static final String REPLY = "reply";
    private static final String FAILED = "failed";

    private final StateMachine<S, C, R> machine;
    private final Codec<C, R> codec;
    private final Codec<C, R> reader;
    private final int version;
    private final int format;
    private S state;

    /** The latest state that an earlier release recorded. */
    private String recorded = "";

    private boolean abandoned;

    /**
     * @param version the state machine version at which the entries are applied
     * @param format the data format of the lines that are read
     * @param reader the codec in that format
     */
    HistorySegment(StateMachine<S, C, R> machine, int version, int format, Codec<C, R> reader) {
        this.machine = machine;
        this.codec = machine.codec();
        this.reader = reader;
        this.version = version;
        this.format = format;
        this.state = machine.empty();
    }

    /**
     * The result of an entry, as JSON.
     *
     * @param response the reply or the failure, by field name; empty for an event
     */
    record EntryResult(Map<String, String> response, String state) {
        /** All fields, in the order in which a line lists them. */
        Map<String, String> values() {
            Map<String, String> values = new LinkedHashMap<>(response);
            values.put(STATE, state);
            return values;
        }
    }

    /** The result before the first entry. */
    EntryResult initial() {
        return new EntryResult(Map.of(), text(state));
    }

    C command(byte[] bytes) {
        return reader.decodeCommand(bytes.clone());
    }

    EntryResult apply(LogEntry entry) {
        C command = command(entry.command());
        try {
            Applied<S, R> applied = machine.apply(state, entry.context(), command);
            state = applied.state();
            return new EntryResult(replyField(applied.reply()), text(state));
        } catch (Exception e) {
            String why = JsonText.quoted(FailureText.deterministic(e));
            return new EntryResult(Map.of(FAILED, why), text(state));
        }
    }

    private Map<String, String> replyField(R reply) {
        byte[] bytes = codec.encodeReply(reply, version);
        return bytes.length == 0 ? Map.of() : Map.of(REPLY, JsonText.of(bytes));
    }

    private String text(S state) {
        List<byte[]> records = Digests.records(machine.snapshots(), state, version);
        return JsonText.array(records.stream().map(JsonText::of).toList());
    }

    /**
     * The result that the line records, re-encoded by this release, so that a new field that is
     * null, 0 or false makes no difference.
     *
     * @throws RuntimeException if a codec cannot read the line
     */
    EntryResult recorded(Map<String, String> line) {
        if (line.containsKey(STATE)) {
            recorded =
                    text(state(OldFormats.snapshots(format, machine.snapshots()), line.get(STATE)));
        }
        if (line.containsKey(FAILED)) {
            return new EntryResult(Map.of(FAILED, line.get(FAILED)), recorded);
        }
        if (!line.containsKey(REPLY)) return new EntryResult(Map.of(), recorded);
        R reply = reader.decodeReply(JsonText.bytes(line.get(REPLY)));
        return new EntryResult(replyField(reply), recorded);
    }

    /** Goes on from the state that the line records, as a replica does from a snapshot. */
    void skip(Map<String, String> line) {
        if (!line.containsKey(STATE)) return;
        try {
            state = state(OldFormats.snapshots(format, machine.snapshots()), line.get(STATE));
            recorded = text(state);
        } catch (IllegalArgumentException e) {
            abandoned = true;
        }
    }

    /** Whether a recorded state had a retired name, so that no later entry can be applied. */
    boolean isAbandoned() {
        return abandoned;
    }

    /** The first data format sorted all maps, so its lines say nothing about their order. */
    boolean same(EntryResult before, EntryResult now) {
        if (before.equals(now)) return true;
        if (format != OldFormats.FIRST) return false;
        return Difference.ignoringOrder(decoded(before), decoded(now)).isEmpty();
    }

    private List<Object> decoded(EntryResult result) {
        String reply = result.response().get(REPLY);
        return Arrays.asList(
                result.response().get(FAILED),
                reply == null ? null : codec.decodeReply(JsonText.bytes(reply)),
                state(machine.snapshots(), result.state()));
    }

    private S state(SnapshotCodec<S> snapshots, String text) {
        return snapshots.decode(
                JsonText.values(text).values().stream().map(JsonText::bytes).iterator());
    }
}
