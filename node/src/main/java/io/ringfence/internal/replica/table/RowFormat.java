package io.ringfence.internal.replica.table;

import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.codec.JsonEvents;
import io.ringfence.api.internal.codec.ReleaseTypes;
import io.ringfence.entity.internal.Kind;
import io.ringfence.entity.internal.RevisedJson;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.types.Rollback;
import io.ringfence.protocol.internal.types.TypeGraph;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * How this release writes a kind's states to a table while one shape is active: in the revision and
 * with the fields of that shape, as far as the release has them (ADR 0082).
 */
final class RowFormat<S> {
    /**
     * A state as the table has it.
     *
     * @param json as stored if it cannot be converted to the table's revision
     * @param value for the handler, in the class of this release
     * @param unreadable why the JSON is as stored, or why the handler cannot get the value
     */
    record Row<S>(String json, int revision, Optional<S> value, Optional<String> unreadable) {}

    private static final String NUL = "\\u0000";

    /** In JSON. An escaped backslash starts no further escape. */
    private static final Pattern ESCAPE = Pattern.compile("\\\\(\\\\|u0000)");

    private final Kind<S, ?, ?, ?> kind;
    private final boolean handled;
    private final TypeShape active;
    private final int revision;
    private final JsonEvents<Object> writer;
    private final String layout;

    RowFormat(TableDefinition<S> table, Kind<S, ?, ?, ?> kind, ReleaseTypes own, TypeShape active) {
        this.kind = kind;
        this.handled = table.handler().isPresent();
        this.active = active;
        TypeShape written = Rollback.is(own.shape(), active) ? own.shape() : active;
        this.layout = layout(written).or(() -> layout(own.shape())).orElseThrow();
        this.revision = kind.states().lastOf(active.isEmpty() ? List.of() : List.of(active));
        var type =
                kind.types().revisionsOf(ReleaseTypes.STATE).get(revision - kind.states().first());
        this.writer = own.wholeStates(type, active);
    }

    /**
     * Describes the last revision of the kind's state in that shape, which may lack the kind. Every
     * release computes the same text from the same shape.
     */
    private Optional<String> layout(TypeShape shape) {
        TypeGraph all = TypeGraph.parse(shape.text());
        List<Integer> revisions = all.revisions(kind.name());
        if (revisions.isEmpty()) return Optional.empty();
        int last = revisions.get(revisions.size() - 1);
        TypeGraph.Type states = all.types().get(ReleaseTypes.STATE);
        String root = states.members().get(TypeGraph.revision(kind.name(), last));
        SortedMap<String, String> role = new TreeMap<>();
        role.put(ReleaseTypes.STATE, root);
        SortedMap<String, TypeGraph.Type> part = new TreeMap<>();
        copy(TypeGraph.ROOT, new TypeGraph.Type(TypeGraph.Form.RECORD, role), all, part);
        String id = new TypeShape(new TypeGraph(part).text()).id();
        return Optional.of(prefix(last) + id + (handled ? " with a handler" : ""));
    }

    private String prefix(int ofRevision) {
        return kind.name() + " " + ofRevision + " ";
    }

    /** Copies a type and those that it contains, without the kinds that precede their names. */
    private static void copy(
            String name, TypeGraph.Type type, TypeGraph all, SortedMap<String, TypeGraph.Type> to) {
        var copy = new TypeGraph.Type(type.form(), new TreeMap<>(), new TreeSet<>(type.nonNull()));
        if (to.putIfAbsent(withoutKind(name), copy) != null) return;
        type.members()
                .forEach(
                        (member, of) -> {
                            copy.members().put(member, withoutKind(of));
                            if (all.types().containsKey(of)) copy(of, all.types().get(of), all, to);
                        });
    }

    private static String withoutKind(String name) {
        return name.substring(name.indexOf(':') + 1);
    }

    TypeShape active() {
        return active;
    }

    /** That of the active shape, unless this release was rolled back to, or adds the kind. */
    String layout() {
        return layout;
    }

    /** The revision of a table at that position, if it is known to be that of this format. */
    Optional<Integer> revisionAt(TablePosition found) {
        boolean rewriting = found.refill() != null && found.refill().rewrites();
        return Optional.of(revision)
                .filter(own -> !rewriting && found.layout().startsWith(prefix(own)));
    }

    /** Takes the bytes of a state that is not empty. Calls the user's code. */
    Row<S> row(String key, byte[] stored) {
        String id = EntityIds.of(kind.name(), key);
        RevisedJson shown = RevisedJson.of(stored);
        try {
            Object state = kind.states().upTo(revision, id, shown);
            shown = new RevisedJson(revision, writer.encode(state));
            Optional<S> value =
                    handled
                            ? Optional.of(
                                    kind.states()
                                            .migrated(id, revision, withoutNul(id, shown, state)))
                            : Optional.empty();
            return row(shown, value, Optional.empty());
        } catch (RuntimeException e) {
            return row(shown, Optional.empty(), Optional.of(SqlText.text(FailureText.part(e))));
        }
    }

    /** The handler could not write a NUL, so it gets the texts that the row has. */
    private Object withoutNul(String id, RevisedJson written, Object state) {
        String json = Frames.text(written.json());
        if (!json.contains(NUL)) return state;
        String replaced =
                ESCAPE.matcher(json)
                        .replaceAll(escape -> escape.group().equals(NUL) ? "\uFFFD" : "$0");
        try {
            return kind.states()
                    .upTo(revision, id, new RevisedJson(revision, Frames.bytes(replaced)));
        } catch (RuntimeException requiresItsNul) {
            return state;
        }
    }

    private Row<S> row(RevisedJson state, Optional<S> value, Optional<String> unreadable) {
        String json = SqlText.json(Frames.text(state.json()));
        return new Row<>(json, state.revision(), value, unreadable);
    }
}
