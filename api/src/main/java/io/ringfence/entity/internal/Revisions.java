package io.ringfence.entity.internal;

import static java.util.Objects.requireNonNull;

import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.MigrationStep;
import io.ringfence.api.internal.codec.AwaitsUpgrade;
import io.ringfence.api.internal.codec.JsonCommands;
import io.ringfence.api.internal.codec.JsonEvents;
import io.ringfence.api.internal.codec.JsonType;
import io.ringfence.api.internal.codec.KindTypes;
import io.ringfence.api.internal.codec.KnownJson;
import io.ringfence.api.internal.codec.LaterNames;
import io.ringfence.api.internal.codec.MissingFields;
import io.ringfence.api.internal.codec.ReleaseTypes;
import io.ringfence.api.internal.values.Difference;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.entity.internal.merge.StateMerge;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.types.TypeGraph;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads and writes each revision of one kind's state, and converts between them. Thread-safe. */
public final class Revisions<S> {
    /** A client reads a state as it reads a reply, so it ignores the fields of later releases. */
    private record Codecs(JsonEvents<Object> stored, JsonCommands<?, Object> sent) {}

    private final String kind;
    private final int first;
    private final List<MigrationStep> steps;
    private final List<Codecs> codecs = new ArrayList<>();
    private final Supplier<MissingFields> group;
    private volatile JsonEvents<Object> whole;

    @SuppressWarnings("unchecked") // each codec gets only the values of its own revision
    Revisions(
            String kind,
            KindTypes<S, ?, ?, ?> types,
            List<MigrationStep> steps,
            Supplier<MissingFields> group) {
        this.kind = kind;
        this.first = types.first();
        this.steps = steps;
        this.group = group;
        for (JsonType<?> each : types.revisionsOf(ReleaseTypes.STATE)) {
            JsonType<Object> type = (JsonType<Object>) each;
            codecs.add(
                    new Codecs(
                            new JsonEvents<>(type),
                            new JsonCommands<>(types.command(), type, true)));
        }
    }

    /** The earliest revision that this release reads. */
    public int first() {
        return first;
    }

    /** The revision of the kind's own class. */
    public int last() {
        return first + codecs.size() - 1;
    }

    /**
     * The last revision that this release and each of those shapes have, and at least the first.
     */
    public int lastOf(List<TypeShape> readers) {
        int revision = last();
        for (TypeShape each : readers) {
            List<Integer> known = TypeGraph.parse(each.text()).revisions(kind);
            while (revision > first && !known.contains(revision)) revision--;
        }
        return revision;
    }

    private Codecs codecs(int revision) {
        if (revision < first) {
            throw new IllegalArgumentException(
                    ("the state has revision %d of %s, and needs an earlier release: migration()"
                                    + " starts at revision %d in this one")
                            .formatted(revision, kind, first));
        }
        if (revision <= last()) return codecs.get(revision - first);
        throw AwaitsUpgrade.ofUnknown("revision " + revision + " of the state of " + kind, null);
    }

    /** Decodes the stored state of an entity as the class of its revision. */
    public Object decode(String id, RevisedJson state) {
        try {
            JsonType<Object> type = codecs(state.revision()).stored().event();
            return group.get().later().read(ReleaseTypes.STATE, type, state.json());
        } catch (AwaitsUpgrade e) {
            throw e.in(id);
        } catch (IllegalArgumentException e) {
            throw EventSourcedMachine.failure(
                    "this release cannot read the state of the entity " + id, e);
        }
    }

    /** The JSON of a stored state including the fields that are left out. */
    public byte[] withAllFields(String id, RevisedJson state) {
        return new JsonEvents<>(codecs(state.revision()).stored().event().whole())
                .encode(decode(id, state));
    }

    byte[] withAllFields(S state) {
        if (whole == null) whole = new JsonEvents<>(codecs(last()).stored().event().whole());
        return whole.encode(state);
    }

    /**
     * Throws {@link IllegalArgumentException} unless this release can read and migrate an
     * operator's JSON.
     */
    public void check(String id, GivenState given) {
        int revision = revisionOf(given);
        migrated(id, revision, parse(given, revision));
    }

    /**
     * A client's state with all fields, which so means the same with any defaults. Throws unless it
     * is read back as the leader reads it.
     */
    public GivenState given(S state) {
        GivenState given = new GivenState(Frames.text(withAllFields(state)), last(), true);
        Difference.require(state, parse(given, last()));
        return given;
    }

    /** An operator's JSON as the group stores it in its revision. Fails like {@link #check}. */
    public RevisedJson stored(String id, GivenState given) {
        int revision = revisionOf(given);
        Kind.Written<Object> written =
                Kind.written("state", codecs(revision).stored(), parse(given, revision));
        migrated(id, revision, written.read());
        return new RevisedJson(revision, written.json());
    }

    /** The JSON of two revisions may differ only in its meaning, so no revision is guessed. */
    private int revisionOf(GivenState given) {
        if (given.revision() > last()) {
            throw new IllegalArgumentException(
                    ("the state has revision %d of %s, and needs a later release: this one has only"
                                    + " revision %s")
                            .formatted(given.revision(), kind, range()));
        }
        if (given.revision() != GivenState.UNNAMED) return given.revision();
        if (last() == 1) return 1;
        throw new IllegalArgumentException(
                ("the state names no revision, and the kind %1$s has revisions 1 to %2$d: add"
                                + " --revision %2$d if the state has the current class, or the"
                                + " revision of the release that exported it")
                        .formatted(kind, last()));
    }

    private String range() {
        return first == last() ? Integer.toString(first) : first + " to " + last();
    }

    private Object parse(GivenState given, int revision) {
        JsonType<Object> type = codecs(revision).stored().event();
        try {
            Object value = (given.whole() ? type.exported() : type).readExactly(given.json());
            LaterNames later = group.get().later();
            if (!later.isEmpty()) {
                later.requireKnown(ReleaseTypes.STATE, type.whole(), given.json(), value);
            }
            return value;
        } catch (IllegalArgumentException e) {
            String reader =
                    (last() == 1 ? "" : "revision " + revision + " of ") + "the kind " + kind;
            // Without its cause, which would make the sender wait for an upgrade.
            throw new IllegalArgumentException(
                    reader + " cannot read this state: " + FailureText.part(e),
                    e instanceof AwaitsUpgrade ? null : e);
        }
    }

    public S read(String id, RevisedJson state) {
        return migrated(id, state.revision(), decode(id, state));
    }

    /**
     * What the group says about the JSON. A state that was decoded with another object is stale.
     */
    public Object defaults() {
        return group.get();
    }

    /**
     * Empty if the state can only be encoded as a whole.
     *
     * @param state just decoded from those bytes
     */
    @SuppressWarnings("unchecked") // the last revision has the kind's class
    public Optional<KnownJson<S>> known(byte[] stored, S state) {
        if (RevisedJson.of(stored).revision() != last() || !group.get().later().isEmpty()) {
            return Optional.empty();
        }
        byte[] prefix = new RevisedJson(last(), Frames.NONE).stored();
        return KnownJson.of((JsonType<S>) codecs(last()).stored().event(), prefix, stored, state);
    }

    S copy(String id, S state) {
        return read(id, new RevisedJson(last(), codecs(last()).stored().encode(state)));
    }

    /** Keeps the revision, so that the clients of earlier releases read all that they can. */
    byte[] forClient(String id, byte[] stored) {
        RevisedJson state = RevisedJson.of(stored);
        if (group.get().later().isEmpty()
                && !codecs(state.revision()).stored().event().needsGroup()) return stored;
        Object value = decode(id, state);
        return new RevisedJson(state.revision(), codecs(state.revision()).sent().encodeReply(value))
                .stored();
    }

    S received(String id, RevisedJson state) {
        try {
            return migrated(
                    id,
                    state.revision(),
                    codecs(state.revision()).sent().decodeReply(state.json()));
        } catch (AwaitsUpgrade e) {
            throw e.in(id);
        }
    }

    /** Decodes a stored state as the class of that revision, which is not before its own. */
    public Object upTo(int revision, String id, RevisedJson state) {
        Object stored = decode(id, state);
        if (state.revision() <= revision) return converted(id, stored, state.revision(), revision);
        throw new IllegalArgumentException(
                "the entity " + id + " has revision " + state.revision() + ", which is not active");
    }

    /** Converts a value of that revision to the kind's own class. */
    @SuppressWarnings("unchecked") // the last revision has the kind's class
    public S migrated(String id, int revision, Object stored) {
        return (S) converted(id, stored, revision, last());
    }

    private Object converted(String id, Object stored, int from, int to) {
        Object state = stored;
        for (int next = from + 1; next <= to; next++) {
            try {
                state =
                        requireNonNull(
                                steps.get(next - first).forward().apply(state), "it returned null");
            } catch (Throwable e) {
                throw EventSourcedMachine.failure(
                        "the migration of the entity " + id + " to revision " + next + " failed",
                        e);
            }
        }
        return state;
    }

    private Object back(Object state, int from, int to) {
        Object former = state;
        for (int each = from; each > to; each--) {
            former =
                    requireNonNull(
                            steps.get(each - first).back().apply(former), "it returned null");
        }
        return former;
    }

    /** The stored bytes of a state in the last revision, and what is read back from them. */
    @SuppressWarnings("unchecked") // the last revision has the kind's class
    public Kind.Written<S> written(S state) {
        Kind.Written<Object> own = Kind.written("state", codecs(last()).stored(), state);
        return new Kind.Written<>(new RevisedJson(last(), own.json()).stored(), (S) own.read());
    }

    /** Throws {@link AwaitsUpgrade} unless the state is read back from that revision. */
    public byte[] write(String id, S state, int revision) {
        return write(id, state, revision, Frames.NONE);
    }

    /**
     * Also throws {@link AwaitsUpgrade} if the stored values cannot be kept.
     *
     * @param replaced the stored state, which keeps what only the conversion would change; may be
     *     empty
     */
    public byte[] write(String id, S state, int revision, byte[] replaced) {
        byte[] own = written(state).json();
        if (revision == last()) return own;
        try {
            RevisedJson kept = merged(id, state, revision, replaced);
            if (kept.revision() == revision) return kept.stored();
            // A member has been rolled back behind the stored revision.
            Object value = decode(id, kept);
            Object former = back(value, kept.revision(), revision);
            return checked(id, former, revision, value, kept.revision()).stored();
        } catch (Throwable e) {
            throw AwaitsUpgrade.ofOthers(
                    "the new state of the entity %s cannot be converted back to revision %d (%s)"
                            .formatted(id, revision, FailureText.part(e)),
                    e);
        }
    }

    /** The state in that revision, or in the stored one if that is later. */
    private RevisedJson merged(String id, S state, int revision, byte[] replaced) {
        Optional<RevisedJson> old =
                Optional.of(replaced).filter(bytes -> bytes.length > 0).map(RevisedJson::of);
        int common = Math.max(revision, old.map(RevisedJson::revision).orElse(revision));
        if (common >= last()) {
            return checked(id, back(state, last(), revision), revision, state, last());
        }
        StateMerge merge =
                new StateMerge(
                        codecs(common).stored().event(),
                        codecs(last()).stored().event(),
                        former -> converted(id, former, common, last()),
                        later -> back(later, last(), common));
        Object former =
                old.flatMap(stored -> readable(id, stored, common))
                        .map(stored -> merge.of(stored, state))
                        .orElseGet(() -> back(state, last(), common));
        return checked(id, former, common, state, last());
    }

    private Optional<Object> readable(String id, RevisedJson stored, int revision) {
        try {
            return Optional.of(upTo(revision, id, stored));
        } catch (RuntimeException e) {
            // A repair replaces a state that no release reads, and so has nothing to keep.
            return Optional.empty();
        }
    }

    /** Writes the former value, and throws unless it is read as the later one. */
    private RevisedJson checked(String id, Object former, int revision, Object later, int to) {
        Kind.Written<Object> written = Kind.written("state", codecs(revision).stored(), former);
        Difference.require(later, converted(id, written.read(), revision, to));
        return new RevisedJson(revision, written.json());
    }
}
