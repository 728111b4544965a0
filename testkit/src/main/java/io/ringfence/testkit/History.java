package io.ringfence.testkit;

import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.codec.ReleaseTypes;
import io.ringfence.internal.legacy.OldFormats;
import io.ringfence.protocol.EntryId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;

/** Compares the results of entries with those that earlier releases recorded. */
final class History<S, C, R> {
    private static final String MILLIS = "millis";

    /** The steady time. It is absent until the first step of the clock. */
    private static final String STEADY = "steady";

    /** A field in the line of the empty state. The first data format lacks it. */
    private static final String FORMAT = "format";

    /** The value of that field: the first data format that has the current JSON. */
    private static final int JSON_FORMAT = 1;

    private static final String FILLED =
            "%s is new, and replicas would differ in it: leave it null, 0 or false until an entry"
                    + " that only this release writes fills it";

    /** How much of a long text is shown before the first difference. */
    private static final int SAME_CHARS = 80;

    private final StateMachine<S, C, R> machine;
    private final HistoryFile file;
    private final HistoryTypes types;
    private final IntFunction<Codec<C, R>> readers;

    History(StateMachine<S, C, R> machine, HistoryFile file, HistoryTypes types) {
        this(machine, file, types, format -> OldFormats.commands(format, machine.codec()));
    }

    /** {@code readers} returns the state machine's codec for each data format. */
    History(
            StateMachine<S, C, R> machine,
            HistoryFile file,
            HistoryTypes types,
            IntFunction<Codec<C, R>> readers) {
        this.types = types;
        this.readers = readers;
        this.machine = machine;
        this.file = file;
    }

    /**
     * Replays the file, and appends the log if it uses types or fields that the file lacks. The log
     * starts at the empty state.
     */
    void check(List<LogEntry> log, boolean mayWrite) {
        Set<String> known = replay();
        if (log.stream().allMatch(entry -> known.containsAll(names(entry.command())))) return;
        if (mayWrite) {
            write(log);
        } else if (!file.exists()) {
            throw HistoryFile.missing(file.path());
        }
    }

    private Set<String> names(byte[] command) {
        return UsedFields.names(machine.codec().decodeCommand(command.clone()));
    }

    private void write(List<LogEntry> log) {
        List<String> lines = new ArrayList<>(file.lines());
        if (!lines.isEmpty()) lines.add("");
        HistorySegment<S, C, R> segment = segment(JSON_FORMAT);
        String state = segment.initial().state();
        Map<String, String> first = segment.initial().values();
        first.put(FORMAT, String.valueOf(JSON_FORMAT));
        lines.add(JsonText.object(first));
        for (LogEntry entry : log) {
            Map<String, String> line = new LinkedHashMap<>();
            long millis = entry.context().timeMillis();
            if (millis > 0) line.put(MILLIS, String.valueOf(millis));
            long steady = entry.context().steadyMillis();
            if (steady != millis) line.put(STEADY, String.valueOf(steady));
            line.put(file.kind().content(), JsonText.of(entry.command()));
            HistorySegment.EntryResult result = segment.apply(entry);
            line.putAll(result.values());
            // Omit an unchanged state, so that readers see which entries had no effect.
            if (result.state().equals(state)) line.remove(HistorySegment.STATE);
            state = result.state();
            lines.add(JsonText.object(line));
        }
        HistoryFile.write(file.path(), lines);
    }

    /** Returns the names of the types and fields that the file's entries use. */
    Set<String> replay() {
        Set<String> names = new TreeSet<>();
        HistorySegment<S, C, R> segment = null;
        List<String> lines = file.lines();
        int entry = 0;
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).isBlank()) {
                entry = 0;
            } else {
                Line line = new Line(i + 1, entry++, lines.get(i));
                if (line.entry == 0) segment = segment(format(line));
                names.addAll(replay(segment, line));
            }
        }
        return names;
    }

    private HistorySegment<S, C, R> segment(int format) {
        return new HistorySegment<>(machine, file.version(), format, readers.apply(format));
    }

    private int format(Line line) {
        try {
            String format = JsonText.values(line.text).get(FORMAT);
            return format == null ? OldFormats.FIRST : Integer.parseInt(format);
        } catch (RuntimeException e) {
            throw unreadable(line, e);
        }
    }

    private AssertionError unreadable(Line line, RuntimeException e) {
        String summary = "the codec no longer reads " + name(line) + ": " + e.getMessage();
        return new AssertionError(failureMessage(summary, line, List.of()), e);
    }

    /** A line of the file. {@code entry} counts from the empty state, which is 0. */
    private record Line(int number, int entry, String text) {}

    private Set<String> replay(HistorySegment<S, C, R> segment, Line line) {
        Map<String, String> values = Map.of();
        Set<String> names;
        HistorySegment.EntryResult before;
        if (segment.isAbandoned()) return Set.of();
        try {
            values = JsonText.values(line.text);
            names = line.entry == 0 ? Set.of() : UsedFields.names(segment.command(content(values)));
            before = segment.recorded(values);
        } catch (RuntimeException e) {
            if (values.isEmpty() || !types.mayBeRetired(line.text)) throw unreadable(line, e);
            segment.skip(values);
            return Set.of();
        }
        HistorySegment.EntryResult now =
                line.entry == 0 ? segment.initial() : segment.apply(entry(line.entry, values));
        if (segment.same(before, now)) return names;
        List<String> details = new ArrayList<>(difference(before, now));
        types.filled(ReleaseTypes.STATE, before.state(), now.state())
                .ifPresent(field -> details.add(FILLED.formatted(field)));
        throw new AssertionError(failureMessage(summary(line, before, now), line, details));
    }

    private byte[] content(Map<String, String> values) {
        return JsonText.bytes(values.get(file.kind().content()));
    }

    private LogEntry entry(int number, Map<String, String> values) {
        long millis = Long.parseLong(values.getOrDefault(MILLIS, "0"));
        long steady = values.containsKey(STEADY) ? Long.parseLong(values.get(STEADY)) : millis;
        Context context =
                new Context(EntryId.of(1, number), millis, file.version(), steady, Map.of());
        return new LogEntry(0, number, context, content(values), LogEntry.NO_BYTES);
    }

    // Failure messages.

    private String summary(
            Line line, HistorySegment.EntryResult before, HistorySegment.EntryResult now) {
        if (line.entry == 0) {
            return "the empty state differs from that of the previous release. Keep it unchanged."
                    + " In old snapshots a new field is null, 0 or false, so it must be that"
                    + " in the empty state too.";
        }
        boolean sameState = now.state().equals(before.state());
        return name(line)
                + " results in a different "
                + (sameState && file.kind() != HistoryKind.EVENTS ? "reply" : "state")
                + " than in the previous release"
                + file.kind().remedy(file.version());
    }

    private String name(Line line) {
        return line.entry == 0 ? "the empty state" : file.kind().entry() + " " + line.entry;
    }

    /** The complete failure message. */
    private String failureMessage(String summary, Line line, List<String> details) {
        List<String> lines = new ArrayList<>(List.of(summary));
        lines.add(file.path() + ":" + line.number + ": " + Result.text(line.text));
        lines.addAll(details);
        lines.add(file.kind().exception());
        return String.join("\n  ", lines);
    }

    /** Both results, starting shortly before their first difference. */
    private static List<String> difference(
            HistorySegment.EntryResult before, HistorySegment.EntryResult now) {
        String then = JsonText.object(before.values());
        String today = JsonText.object(now.values());
        int same = Arrays.mismatch(then.toCharArray(), today.toCharArray());
        int skipped = Math.max(0, same - SAME_CHARS);
        return List.of(
                "before: " + Result.text(then.substring(skipped)),
                "now: " + Result.text(today.substring(skipped)));
    }
}
