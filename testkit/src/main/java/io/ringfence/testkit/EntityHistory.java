package io.ringfence.testkit;

import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.codec.AwaitsUpgrade;
import io.ringfence.api.internal.values.Difference;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.RevisedJson;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.internal.replica.entity.EntityEvent;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.internal.replica.entity.StoredEntity;
import io.ringfence.protocol.internal.types.KindMarks;
import io.ringfence.protocol.internal.types.TypeGraph;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Samples of the states and the keys of all releases. A line has the id of an entity, and either a
 * command for it, or its state as it was stored and with all of its fields.
 */
final class EntityHistory {
    private static final String ENTITY = "entity";
    private static final String COMMAND = "command";
    private static final String STATE = "state";
    private static final String REVISION = "revision";
    private static final String VALUE = "value";
    private static final String VERSION = "version";

    /** How many different values are recorded for a name that the file lacks. */
    private static final int SAMPLES = 16;

    private final Path file;
    private final boolean mayWrite;
    private final HistoryTypes types;
    private final EntityMachine machine;

    /** The same, with the Kotlin defaults that a group with this history has stored. */
    private final EntityMachine inGroup;

    private final List<String> lines;

    /** The fields, kinds and constants of this release. */
    private final Set<String> declared = new HashSet<>();

    private final Set<String> recorded = new HashSet<>();
    private final Map<String, Set<String>> samplesByName = new HashMap<>();
    private final List<String> added = new ArrayList<>();
    private final Set<String> rewritten = new HashSet<>();

    /** For each kind, why the first such state would wait for the rollout of its migration. */
    private final Map<String, String> waiting = new TreeMap<>();

    EntityHistory(HistoryFolder folder, EntityMachine machine) {
        var sourced = new EventSourcedMachine<>(machine);
        this.file = folder.file(EntityMachine.class, "values");
        this.mayWrite = folder.mayWrite();
        this.types = new HistoryTypes(folder, sourced);
        this.machine = machine;
        this.inGroup = EntityMachine.in(types.inGroup(sourced)).orElseThrow();
        this.lines = new ArrayList<>(HistoryFile.read(file));
        for (TypeGraph.Type type :
                TypeGraph.parse(machine.types().shape().text()).types().values()) {
            type.members().keySet().forEach(name -> declared.addAll(List.of(name.split("="))));
        }
    }

    /** Fails unless this release reads what the earlier ones recorded. */
    void replay() {
        types.requireAccepted();
        for (int at = 0; at < lines.size(); at++) {
            if (lines.get(at).isBlank()) continue;
            try {
                Map<String, String> line = JsonText.values(lines.get(at));
                if (Integer.parseInt(line.get(VERSION)) > machine.version()) {
                    throw failure(at, "a released version must never decrease", null);
                }
                String quoted = line.get(ENTITY);
                if (isRewritten(line)) {
                    rewritten.add(lines.get(at));
                    continue;
                }
                if (line.containsKey(COMMAND)) replayCommand(at, line);
                else replayState(at, line, inGroup.kinds().ofId(quoted.substring(1)));
                recorded.addAll(names(line));
            } catch (RuntimeException e) {
                throw failure(
                        at,
                        "a value of an earlier release must stay readable: " + e.getMessage(),
                        e);
            }
        }
    }

    /** Whether the line has a kind or a revision that this release has dropped, as it may. */
    private boolean isRewritten(Map<String, String> line) {
        String kind = EntityIds.kind(line.get(ENTITY).substring(1));
        KindMarks marks = KindMarks.of(types.stored());
        if (marks.isRemoved(kind)) return true;
        return line.containsKey(STATE)
                && Integer.parseInt(line.getOrDefault(REVISION, "1"))
                        < machine.kinds().named(kind).states().first();
    }

    private void replayCommand(int at, Map<String, String> line) {
        Object command;
        try {
            command = inGroup.codec().decodeCommand(JsonText.bytes(line.get(COMMAND)));
        } catch (IllegalArgumentException e) {
            if (types.mayBeRetired(line.get(COMMAND))) return;
            throw e;
        }
        String id = JsonText.quoted(machine.key(command));
        if (id.equals(line.get(ENTITY))) return;
        String what =
                "%s was for the entity %s, and is now for %s: the key of a command cannot change";
        throw failure(at, what.formatted(Result.text(command), line.get(ENTITY), id), null);
    }

    private <S> void replayState(int at, Map<String, String> line, Kind<S, ?, ?, ?> kind) {
        String id = line.get(ENTITY);
        var stored =
                new RevisedJson(
                        Integer.parseInt(line.getOrDefault(REVISION, "1")),
                        JsonText.bytes(line.get(STATE)));
        if (stored.revision() < kind.states().last()) migrate(at, id, stored.stored(), kind);
        String now = value(kind, id, stored);
        if (isKept(line.get(VALUE), now)) return;
        String what =
                "a state of an earlier release is read as another value. If all idle entities"
                        + " should change like this, put the new value into the line.\n"
                        + "  before: %s\n"
                        + "  now: %s";
        throw failure(at, what.formatted(line.get(VALUE), now), null);
    }

    private <S> void migrate(int at, String id, byte[] stored, Kind<S, ?, ?, ?> kind) {
        S state = kind.state(id, stored);
        Optional<String> varies = Difference.between(state, kind.state(id, stored));
        if (varies.isPresent()) {
            throw failure(
                    at,
                    "a migration must depend only on the former state, but two calls differ: "
                            + varies.get(),
                    null);
        }
        writeDuringRollout(kind, id, state);
    }

    private <S> void writeDuringRollout(Kind<S, ?, ?, ?> kind, String id, S state) {
        if (types.stored().isEmpty() || kind.states().last() == 1) return;
        try {
            kind.states().write(id, state, kind.states().lastOf(List.of(types.stored())));
        } catch (AwaitsUpgrade e) {
            waiting.putIfAbsent(kind.name(), e.getMessage());
        }
    }

    private static String value(Kind<?, ?, ?, ?> kind, String id, RevisedJson state) {
        return new String(kind.states().withAllFields(id, state), StandardCharsets.UTF_8);
    }

    /** Whether the JSON is the same, except for fields that were added since. */
    private boolean isKept(String before, String now) {
        if (before.equals(now)) return true;
        if (before.charAt(0) != now.charAt(0) || "{[".indexOf(now.charAt(0)) < 0) return false;
        Map<String, String> parts = JsonText.values(now);
        for (Map.Entry<String, String> each : JsonText.values(before).entrySet()) {
            String part = parts.remove(each.getKey());
            if (part == null || !isKept(each.getValue(), part)) return false;
        }
        return declared.containsAll(parts.keySet());
    }

    private AssertionError failure(int at, String summary, Throwable cause) {
        String where = file + ":" + (at + 1) + ": " + Result.text(lines.get(at));
        return new AssertionError(
                String.join("\n  ", summary, where, HistoryKind.EVENTS.exception()), cause);
    }

    /** Takes samples of the values that use a name which the file lacks. */
    void add(EntitySimulation.Reached reached) {
        for (EntityEvent event : reached.events()) {
            if (event.write() != EntityEvent.Write.PUT) continue;
            byte[] json = StoredEntity.of(event.value()).state();
            Object state = machine.kinds().ofId(event.id()).state(event.id(), json);
            addState(inGroup.kinds().ofId(event.id()), event.id(), state);
        }
        for (Object command : reached.commands()) {
            String json = JsonText.of(inGroup.codec().encodeCommand(command));
            addLine(machine.key(command), Map.of(COMMAND, json));
        }
    }

    @SuppressWarnings("unchecked") // the same kind has read it
    private <S> void addState(Kind<S, ?, ?, ?> kind, String id, Object state) {
        writeDuringRollout(kind, id, (S) state);
        var stored = RevisedJson.of(kind.states().write(id, (S) state, kind.states().last()));
        Map<String, String> fields =
                new HashMap<>(
                        Map.of(STATE, JsonText.of(stored.json()), VALUE, value(kind, id, stored)));
        if (stored.revision() > 1) fields.put(REVISION, String.valueOf(stored.revision()));
        addLine(id, fields);
    }

    private void addLine(String id, Map<String, String> fields) {
        Map<String, String> line = new LinkedHashMap<>(Map.of(ENTITY, JsonText.quoted(id)));
        line.putAll(new TreeMap<>(fields));
        line.put(VERSION, String.valueOf(machine.version()));
        boolean wanted = false;
        for (String name : names(line)) {
            if (recorded.contains(name)) continue;
            Set<String> samples = samplesByName.computeIfAbsent(name, any -> new HashSet<>());
            if (samples.size() < SAMPLES && samples.add(line.get(role(line)))) wanted = true;
        }
        if (wanted) added.add(JsonText.object(line));
    }

    private static String role(Map<String, String> line) {
        return line.containsKey(COMMAND) ? COMMAND : STATE;
    }

    /** The paths of the declared names in the line's JSON. */
    private Set<String> names(Map<String, String> line) {
        Set<String> names = new HashSet<>();
        String root = role(line) + line.get(VERSION) + EntityIds.kind(line.get(ENTITY));
        addNames(root + "@" + line.getOrDefault(REVISION, "1"), line.get(role(line)), names);
        return names;
    }

    private void addNames(String path, String json, Set<String> names) {
        if (json.startsWith("{") || json.startsWith("[")) {
            JsonText.values(json).forEach((name, part) -> addNames(below(path, name), part, names));
        }
        names.add(below(path, json.replace("\"", "")));
    }

    private String below(String path, String name) {
        return declared.contains(name) ? path + "." + name : path;
    }

    /** Appends the samples, deletes those that no group has any more, and stores the types. */
    void record() {
        if (!mayWrite && lines.isEmpty()) throw HistoryFile.missing(file);
        if (mayWrite && (lines.removeAll(rewritten) || !added.isEmpty())) {
            if (!lines.isEmpty() && !added.isEmpty()) lines.add("");
            lines.addAll(added);
            HistoryFile.write(file, lines);
        }
        types.record();
        for (String why : waiting.values()) {
            System.err.println(
                    "MachineCheck: until this release is active, a command waits if " + why);
        }
    }
}
