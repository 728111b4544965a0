package io.ringfence.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.MachineFormats;
import io.ringfence.api.internal.codec.MissingFields;
import io.ringfence.api.internal.codec.ReleaseTypes;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.types.KindMarks;
import io.ringfence.protocol.internal.types.KindMarks.Change;
import io.ringfence.protocol.internal.types.KindMarks.Step;
import io.ringfence.protocol.internal.types.Rollback;
import io.ringfence.protocol.internal.types.TypeComparison;
import io.ringfence.protocol.internal.types.TypeComparison.Gap;
import io.ringfence.protocol.internal.types.TypeGraph;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Compares the types of this release with the shape in a history, as a node does with its log. */
final class HistoryTypes {
    private static final String HEADER =
            "# The types that the next release must read. MachineCheck writes this file: commit"
                    + " it.";
    private static final String DEFAULT = "default: ";

    /** The user writes such a line, because a missing kind may as well be a mistake. */
    private static final String REMOVED = "removed: ";

    private final Path file;
    private final boolean mayWrite;
    private final ReleaseTypes release;
    private final TypeShape stored;
    private final List<Gap> added;

    /** The commands that an operator has to run before this release. */
    private final List<String> rewrites = new ArrayList<>();

    HistoryTypes(HistoryFolder folder, StateMachine<?, ?, ?> machine) {
        Object named =
                machine instanceof EventSourcedMachine<?, ?, ?, ?> sourced
                        ? sourced.definition()
                        : machine;
        this.file = folder.types(named.getClass());
        this.mayWrite = folder.mayWrite();
        this.release = MachineFormats.types(machine);
        this.stored = read();
        this.added = TypeComparison.of(release.shape(), stored).gaps();
    }

    private TypeShape read() {
        StringBuilder text = new StringBuilder();
        SortedMap<String, String> defaults = new TreeMap<>();
        Set<String> removed = new TreeSet<>();
        try {
            for (String line : HistoryFile.read(file)) {
                if (line.startsWith(DEFAULT)) {
                    JsonText.values(line.substring(DEFAULT.length()))
                            .forEach(
                                    (k, v) ->
                                            defaults.put(k, new String(JsonText.bytes(v), UTF_8)));
                } else if (line.startsWith(REMOVED)) {
                    removed.add(line.substring(REMOVED.length()).strip());
                } else if (!line.isBlank() && !line.startsWith("#")) {
                    text.append(line).append('\n');
                }
            }
            return rewritten(
                    new TypeShape(TypeGraph.parse(text.toString()).text(), defaults), removed);
        } catch (IllegalArgumentException e) {
            throw new AssertionError(
                    file
                            + " is damaged ("
                            + e.getMessage()
                            + "): restore that of your last release",
                    e);
        }
    }

    /** The shape after the rewrites that this release needs. */
    private TypeShape rewritten(TypeShape shape, Set<String> removed) {
        TypeGraph before = TypeGraph.parse(shape.text());
        TypeGraph now = TypeGraph.parse(release.shape().text());
        KindMarks marks = KindMarks.of(shape);
        for (String kind : before.kinds()) {
            List<Integer> own = now.revisions(kind);
            if (own.isEmpty() && removed.contains(kind)) {
                marks = marks.after(new Change(Step.REMOVED, kind, 1));
                rewrites.add(kind + " --remove");
            } else if (!own.isEmpty() && before.revisions(kind).indexOf(own.get(0)) > 0) {
                marks = marks.after(new Change(Step.REWRITTEN, kind, own.get(0)));
                rewrites.add(kind);
            }
        }
        return marks.in(shape);
    }

    private String adviceOnRemoval() {
        List<String> kinds = new ArrayList<>(TypeGraph.parse(stored.text()).kinds());
        kinds.removeAll(TypeGraph.parse(release.shape().text()).kinds());
        return kinds.stream()
                .filter(kind -> !KindMarks.of(stored).isRemoved(kind))
                .map(
                        kind ->
                                "\n  If you remove %s on purpose, add the line \"%s\" to %s"
                                        .formatted(kind, REMOVED + kind, file))
                .collect(Collectors.joining());
    }

    TypeShape stored() {
        return stored;
    }

    /** Fails if a node would refuse this release, or some of the entities. */
    void requireAccepted() {
        List<String> refusals = release.refusals(stored);
        if (refusals.isEmpty() && !Rollback.is(release.shape(), stored)) return;
        String problem =
                refusals.isEmpty()
                        ? "this release has the types of an earlier one, so a node would start it"
                                + " as a rollback, and refuse all that contains:\n"
                                + "  "
                                + String.join(
                                        "\n  ", release.missingFields(stored).later().described())
                                + "\n  To undo only the behavior, keep the later types"
                        : "a node would refuse this release, because it cannot read what the group"
                                + " may have stored:\n"
                                + "  "
                                + String.join("\n  ", refusals);
        throw new AssertionError(
                problem
                        + adviceOnRemoval()
                        + "\n  If no release has these names yet, restore "
                        + file
                        + " and the history beside it as your last release had them, or delete them"
                        + " if there is no release: the next run records the new names");
    }

    /** The state machine with the codecs of a group that has stored this shape and its defaults. */
    <S, C, R> StateMachine<S, C, R> inGroup(StateMachine<S, C, R> machine) {
        if (!release.followsGroup()) return machine;
        MissingFields missing = release.missingFields(stored);
        return MachineFormats.with(() -> missing, machine);
    }

    /** Whether a recorded line may contain a name that need not be read any more. */
    boolean mayBeRetired(String line) {
        return release.retired().stream()
                .anyMatch(
                        name ->
                                !name.contains(".")
                                        || line.contains(name.replaceAll(".*[.=]", "")));
    }

    /** A new field of that role which the JSON of an old entry's result has only now. */
    Optional<String> filled(String role, String before, String now) {
        return added.stream()
                .filter(gap -> gap.role().equals(role) && gap.read().isEmpty())
                .filter(gap -> count(gap, now) > count(gap, before))
                .map(Gap::subject)
                .findFirst();
    }

    private static long count(Gap gap, String json) {
        String field = Pattern.quote(JsonText.quoted(gap.member()) + ":");
        return Pattern.compile(field).matcher(json).results().count();
    }

    /** Stores this release's shape, and prints what waits for its rollout. */
    void record() {
        if (release.shape().hasTypesOf(stored)) return;
        for (String each : rewrites) {
            System.err.println(
                    "MachineCheck: a group refuses this release until ringfence rewrite "
                            + each
                            + " has succeeded");
        }
        List<String> additions = release.additions(stored);
        if (!additions.isEmpty()) {
            System.err.println(
                    "MachineCheck: this release adds "
                            + String.join(", ", additions)
                            + ". What uses that waits until all nodes run this release");
        }
        if (mayWrite) {
            HistoryFile.write(file, lines(TypeComparison.activated(release.shape(), stored)));
        } else {
            System.err.println(
                    "MachineCheck: "
                            + file
                            + " lacks the types of this release, so the next one cannot be compared"
                            + " with them. Run this test on your own machine, and commit that"
                            + " file");
        }
    }

    private List<String> lines(TypeShape shape) {
        List<String> lines = new ArrayList<>(List.of(HEADER));
        lines.addAll(shape.text().lines().toList());
        for (Map.Entry<String, String> each : shape.defaults().entrySet()) {
            String json = JsonText.of(each.getValue().getBytes(UTF_8));
            lines.add(DEFAULT + JsonText.object(Map.of(each.getKey(), json)));
        }
        return lines;
    }
}
