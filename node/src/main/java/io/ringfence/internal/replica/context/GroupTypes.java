package io.ringfence.internal.replica.context;

import io.ringfence.api.Codec;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.MachineFormats;
import io.ringfence.api.internal.codec.AwaitsUpgrade;
import io.ringfence.api.internal.codec.MappedSnapshots;
import io.ringfence.api.internal.codec.MissingFields;
import io.ringfence.api.internal.codec.ReleaseTypes;
import io.ringfence.api.internal.codec.StoredDefaults;
import io.ringfence.api.internal.codec.TypeGate;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.message.Local.GroupRelease;
import io.ringfence.protocol.internal.types.Rollback;
import io.ringfence.protocol.internal.types.TypeComparison;
import io.ringfence.protocol.internal.types.TypeReaders;
import io.ringfence.protocol.internal.values.Program;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** The release that this node runs, and the shape in its replica's log (ADR 0072). Thread-safe. */
public final class GroupTypes {
    /** A status has to fit into one message. */
    private static final int REFUSED_MAX = 8;

    private record Stored(TypeShape shape, TypeGate gate) {}

    private final Program program;
    private final ReleaseTypes release;

    /** The types of the replica's data: those of the release, except in a placement table. */
    private final ReleaseTypes data;

    /** The same, as the codecs of {@link #bound} write them. */
    private volatile ReleaseTypes written;

    private final Optional<Supplier<GroupRelease>> group;
    private final CompletableFuture<String> refusal = new CompletableFuture<>();
    private final CompletableFuture<Void> checked = new CompletableFuture<>();
    private volatile Stored stored;
    private volatile boolean rolledBack;
    private final Set<String> refusedEntities = new LinkedHashSet<>();

    /**
     * The state machine with codecs that follow {@link #missing}; null unless its types have
     * defaults.
     */
    private volatile StateMachine<?, ?, ?> bound;

    private volatile MissingFields missing = MissingFields.UNSHAPED;

    /** The shape that {@link #missing} comes from. */
    private TypeShape defaultsOf = TypeShape.NONE;

    private TypeShape seenInLog = TypeShape.NONE;
    private TypeShape seenInGroup = TypeShape.NONE;

    private GroupTypes(
            Program program,
            ReleaseTypes release,
            ReleaseTypes data,
            Optional<Supplier<GroupRelease>> group) {
        this.program = program;
        this.release = release;
        this.data = data;
        this.written = data;
        this.group = group;
        this.stored = new Stored(TypeShape.NONE, data.gate(List.of()));
    }

    /** For a replica that reports nothing. */
    public static GroupTypes none() {
        return new GroupTypes(
                Program.VOTER, ReleaseTypes.NONE, ReleaseTypes.NONE, Optional.empty());
    }

    public static GroupTypes of(StateMachine<?, ?, ?> machine, boolean manual) {
        ReleaseTypes types = MachineFormats.types(machine);
        Program program =
                new Program(
                        false, machine.version(), Feature.HIGHEST_FORMAT, types.shape(), manual);
        return new GroupTypes(program, types, types, Optional.empty());
    }

    /** The table has a replica on every node, so it activates the release for all partitions. */
    public GroupTypes forTable() {
        return new GroupTypes(program, release, ReleaseTypes.NONE, Optional.empty());
    }

    public GroupTypes forPartition(Supplier<GroupRelease> activated) {
        return new GroupTypes(program, release, release, Optional.of(activated));
    }

    public ReleaseTypes release() {
        return release;
    }

    /** The state machine version of this release. */
    public int version() {
        return program.version();
    }

    /** What the replica reports to its leader. */
    public Program program(boolean reader) {
        return new Program(
                reader, program.version(), program.format(), program.shape(), program.manual());
    }

    /** What the whole group has activated; empty unless the replica belongs to a partition. */
    public Optional<GroupRelease> groupRelease() {
        return group.map(Supplier::get);
    }

    /** The newest shape in the replica's log. */
    public TypeShape stored() {
        return stored.shape();
    }

    /**
     * The state machine with codecs that know the defaults which the group has stored (ADR 0073).
     */
    public <S, C, R> StateMachine<S, C, R> withDefaults(StateMachine<S, C, R> machine) {
        if (!release.followsGroup()) return machine;
        StateMachine<S, C, R> following = MachineFormats.with(() -> missing, machine);
        if (data.hasDefaults()) bound = following;
        return following;
    }

    /** The state machine for the data of a replica with that shape, which has not started. */
    public <S, C, R> StateMachine<S, C, R> withDefaults(
            StateMachine<S, C, R> machine, TypeShape shape) {
        MissingFields then = release.missingFields(shape);
        return MachineFormats.with(() -> then, machine);
    }

    /** The codec for a snapshot with that shape, which the replica's log does not have yet. */
    public <S> SnapshotCodec<S> withDefaults(SnapshotCodec<S> codec, TypeShape shape) {
        if (bound == null || newest(shape).isEmpty()) return codec;
        MissingFields then = release.missingFields(newest(shape));
        return StoredDefaults.with(() -> then, codec);
    }

    /** Either a partition's replica or its node's table may be behind the other. */
    private TypeShape newest(TypeShape own) {
        TypeShape all = groupRelease().map(GroupRelease::shape).orElse(TypeShape.NONE);
        if (all.isEmpty() || all.hasTypesOf(own)) return own;
        return own.isEmpty()
                        || (Rollback.is(release.shape(), all) && !Rollback.follows(own, all))
                        || release.additions(all).size() < release.additions(own).size()
                ? TypeComparison.followed(all, own)
                : own;
    }

    /**
     * Takes the defaults from the newest shape. Returns true if data that was read so far has
     * another meaning by them, which happens only to a replica that is catching up.
     */
    @SuppressWarnings("ReferenceEquality") // each write passes here, and the log keeps its instance
    public boolean followDefaults(TypeShape own) {
        if (!release.followsGroup()) return false;
        TypeShape all = groupRelease().map(GroupRelease::shape).orElse(TypeShape.NONE);
        if (own == seenInLog && all == seenInGroup) return false;
        seenInLog = own;
        seenInGroup = all;
        TypeShape shape = newest(own);
        if (shape.equals(defaultsOf)) return false;
        MissingFields before = release.missingFields(defaultsOf);
        MissingFields after = release.missingFields(shape);
        defaultsOf = shape;
        missing = shape.isEmpty() ? MissingFields.UNSHAPED : after;
        rolledBack = Rollback.is(release.shape(), shape);
        if (bound != null) {
            // Which fields the JSON leaves out depends on the defaults.
            written = MachineFormats.types(bound);
            stored = new Stored(stored.shape(), written.gate(List.of(stored.shape())));
        }
        return data.followsGroup() && !before.readsLike(after);
    }

    /** Whether the group has activated a later release than this one (ADR 0081). */
    public boolean isRolledBack() {
        return rolledBack;
    }

    /** What the later release has added, such as "the field Order.note". */
    public List<String> laterNames() {
        return missing.later().described();
    }

    /** Remembers the entity of a request that a rollback holds up. */
    public synchronized void refused(AwaitsUpgrade failure) {
        if (rolledBack) failure.entity().ifPresent(refusedEntities::add);
        if (refusedEntities.size() > REFUSED_MAX) {
            refusedEntities.remove(refusedEntities.iterator().next());
        }
    }

    /** Takes erased entities out of {@link #refusedEntities}. */
    public synchronized void forget(Set<String> ids) {
        refusedEntities.removeAll(ids);
    }

    /** The ids of the last few entities that this replica has {@link #refused}. */
    public synchronized List<String> refusedEntities() {
        return List.copyOf(refusedEntities);
    }

    /** Whether this release can read the data of a group with that shape. */
    public boolean reads(TypeShape shape) {
        return release.refusals(shape).isEmpty();
    }

    /** The replica's log has that shape and version. Returns false if the release is refused. */
    @SuppressWarnings("ReferenceEquality") // each write passes here, and the log keeps its instance
    public boolean follow(TypeShape shape, int version) {
        if (shape != stored.shape()) {
            stored = new Stored(shape, written.gate(List.of(shape)));
            whyRefused(shape, version).ifPresent(this::refuse);
        }
        checked.complete(null);
        return !refusal.isDone();
    }

    private Optional<String> whyRefused(TypeShape shape, int version) {
        boolean rollback = Rollback.is(release.shape(), shape);
        if (rollback && version > program.version()) {
            return Optional.of(
                    ("this is a rollback to version %d of the state machine, but the group has"
                         + " activated version %d. Start the later release again. To undo its"
                         + " behavior, deploy the earlier rules with the later version() and types")
                            .formatted(program.version(), version));
        }
        List<String> reasons = release.refusals(shape);
        if (reasons.isEmpty()) return Optional.empty();
        String otherwise = ". If this is a rollback, start the later release again";
        return Optional.of(String.join("; ", reasons) + (rollback ? "" : otherwise));
    }

    /** Refuses the release, and returns true, if it may have retired what it cannot decode. */
    public boolean refusesUnreadable(String what) {
        if (release.retired().isEmpty()) return false;
        refuse(
                what
                        + ". If a name in retired() is still stored, go back to the previous"
                        + " release, and follow \"Retiring a name\" in docs/use/releases.md");
        return true;
    }

    /** Whether this release reads that shape only because it has retired some of its names. */
    public boolean retires(TypeShape shape) {
        return release.retires(shape) && reads(shape);
    }

    /** See {@link ReleaseTypes#absentFrom}. */
    public List<String> absentFrom(List<?> events) {
        return written.absentFrom(events);
    }

    /** Stops the replica, or keeps it from starting. */
    public void refuse(String why) {
        refusal.complete(
                "this release is refused, because it cannot read what the group may have stored: "
                        + why);
    }

    /** Completes with the reason if the replica has to stop, at its start or later. */
    public CompletionStage<String> refusal() {
        return refusal;
    }

    /** The replica has stopped, so nothing waits for it to read its journal. */
    public void stopped() {
        checked.complete(null);
    }

    /** Completes once the replica has read its journal, with the reason if it is refused. */
    public CompletionStage<Optional<String>> verdict() {
        if (program.shape().isEmpty()) return CompletableFuture.completedFuture(Optional.empty());
        return checked.thenApply(done -> Optional.ofNullable(refusal.getNow(null)));
    }

    /** What a leader with those readers may commit. */
    public TypeLimits limits(TypeReaders readers) {
        return new TypeLimits(
                readers,
                written.gate(readers.shapes()),
                readers.shapes().stream().anyMatch(release::retires));
    }

    /** See {@link ReleaseTypes#commonReplies}. */
    public <R> Optional<Function<R, byte[]>> commonReplies(Codec<?, R> codec, TypeShape active) {
        return data.commonReplies(codec, active);
    }

    /** Why the reply to a query has to wait for the upgrade. */
    public Optional<String> unreadableReply(Object reply) {
        return stored.gate()
                .unreadable(ReleaseTypes.REPLIES, reply)
                .map(
                        what ->
                                "the reply has "
                                        + what
                                        + ", which not all nodes can read yet: ringfence status"
                                        + " names the nodes");
    }

    /** Throws {@link IllegalStateException} if another node could not read the state's snapshot. */
    public <S> void requireReadable(SnapshotCodec<S> codec, S state) {
        TypeGate gate = stored.gate();
        if (gate.isOpen(ReleaseTypes.STATE)) return;
        Object written =
                codec instanceof MappedSnapshots<S, ?> mapped
                        ? mapped.stored().apply(state)
                        : state;
        Optional<String> what = gate.unreadable(ReleaseTypes.STATE, written);
        if (what.isEmpty()) return;
        throw new IllegalStateException(
                "the state has "
                        + what.get()
                        + ", which the previous release cannot read, so this replica takes no"
                        + " snapshot until its release is active. Finish the rollout, or roll it"
                        + " back");
    }
}
