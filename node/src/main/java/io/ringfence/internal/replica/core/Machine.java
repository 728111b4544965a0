package io.ringfence.internal.replica.core;

import static java.util.Objects.requireNonNull;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.EventCodec;
import io.ringfence.api.Outcome;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.MachineFormats;
import io.ringfence.api.internal.SizeLimits;
import io.ringfence.api.internal.wire.SessionFormat;
import io.ringfence.api.internal.wire.WatchFormat;
import io.ringfence.internal.legacy.OldFormats;
import io.ringfence.internal.legacy.OldReplay;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.GroupTypes;
import io.ringfence.internal.replica.context.MachineErrors;
import io.ringfence.internal.replica.metrics.ReplicaMetrics;
import io.ringfence.internal.replica.state.DeferredChange;
import io.ringfence.internal.replica.state.SnapshotFeed;
import io.ringfence.internal.replica.state.StateStorage.Image;
import io.ringfence.persistence.internal.snapshot.ChunkNames;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.leader.ReadTime;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.log.SpeculativeState;
import io.ringfence.protocol.internal.session.DecidingState;
import io.ringfence.protocol.internal.session.Remembered;
import io.ringfence.protocol.internal.session.Sessions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The user's state machine at one position of the log, together with the client sessions. An
 * exception from the state machine is the command's result, on every replica alike. An error that
 * another JVM might not throw, such as a {@link StackOverflowError}, halts the replica instead.
 */
public final class Machine<S, C, R> {
    private static final String APPLYING = "applying a command";
    private static final String CHANGING = "computing a change; watches have to start again";

    private final StateMachine<S, C, R> stateMachine;
    private final Codec<C, R> codec;
    private final int replyBytesMax;
    private final ChangeHistory<R> changes;
    private final GroupContext shared;
    private final MachineCalls calls;
    private final AppliedDigest appliedDigest = new AppliedDigest();
    private final MachineQueries<S, C, R> queries;
    private final Consumer<Throwable> changeFailed = this::logChangeFailure;
    private S state;
    private Sessions sessions = Sessions.NONE;
    private PendingEffects effects = PendingEffects.NONE;
    private EntryId applied = EntryId.ZERO;

    /** The replicated time of the last applied entry. */
    private long stampMillis;

    /** The sum of all clock steps up to the last applied entry. */
    private long stepsMillis;

    /** The active state machine version; 0 while there is none. */
    private int version;

    /** The active data format. */
    private int format;

    /** Present until the log activates data format 5. */
    private Optional<OldReplay<S, C, R>> old;

    private Replies<S, C, R> replies;

    public Machine(
            StateMachine<S, C, R> stateMachine,
            int replyBytesMax,
            ChangeHistory<R> changes,
            GroupContext shared) {
        this.shared = shared;
        this.calls = new MachineCalls(shared.errors());
        this.stateMachine = stateMachine;
        this.codec = MachineFormats.ofReplica(stateMachine.codec());
        this.replyBytesMax = replyBytesMax;
        this.changes = changes;
        this.state = shared.storage().empty(stateMachine);
        this.queries = new MachineQueries<>(this, shared.storage().readAhead(stateMachine));
        useFormat(OldFormats.FIRST, TypeShape.NONE);
    }

    private void useFormat(int format, TypeShape shape) {
        this.format = format;
        old = OldReplay.of(stateMachine, format);
        appliedDigest.use(old.flatMap(OldReplay::hash));
        replies =
                new Replies<>(
                        codec,
                        sizes(shared.settings().sizes().commandBytes()),
                        errors(),
                        types().commonReplies(codec, shape),
                        old);
    }

    private SizeLimits sizes(int commandBytesMax) {
        int messageBytes = shared.settings().sizes().messageBytes();
        return new SizeLimits(commandBytesMax, replyBytesMax, messageBytes, format);
    }

    Codec<C, R> codec() {
        return codec;
    }

    private MachineErrors errors() {
        return shared.errors();
    }

    /** The rejection for a request on which the state machine threw. Thread-safe. */
    public Rejection rejection(String call, Throwable thrown) {
        errors().logIfUnexpected(call, thrown);
        return new Rejection.Failed(FailureText.of(thrown));
    }

    /** The user's state machine. Thread-safe. */
    public StateMachine<S, C, R> stateMachine() {
        return stateMachine;
    }

    /** A new instance in the initial state. Also clears the change history. */
    Machine<S, C, R> reset() {
        changes.restartAfter(EntryId.ZERO);
        shared.published().applied(EntryId.ZERO, Sessions.NONE, 0);
        publishState(EntryId.ZERO, null, PendingEffects.NONE);
        return new Machine<>(stateMachine, replyBytesMax, changes, shared);
    }

    private void publishState(EntryId at, S now, PendingEffects pending) {
        boolean isRead = shared.settings().groups().inspector() || shared.storage().isScanned();
        if (isRead) shared.published().state(at, now, pending);
    }

    /** A new instance with the snapshot's content, positioned after its entry. */
    Machine<S, C, R> at(Image<S> restored, Snapshot snapshot) {
        Machine<S, C, R> machine = reset();
        machine.state = restored.state();
        machine.sessions = restored.sessions();
        machine.effects = restored.effects();
        machine.publishEffects(snapshot.index());
        publishState(snapshot.at(), restored.state(), restored.effects());
        machine.applied = snapshot.at();
        machine.stampMillis = snapshot.position().stampMillis();
        machine.stepsMillis = snapshot.position().stepsMillis();
        shared.published()
                .applied(
                        snapshot.at(),
                        restored.sessions(),
                        machine.stampMillis - machine.stepsMillis);
        machine.version = snapshot.position().version();
        machine.useFormat(snapshot.position().format(), snapshot.position().shape());
        machine.appliedDigest.resumeFrom(snapshot.chain());
        changes.restartAfter(snapshot.at());
        return machine;
    }

    /** What a snapshot at the last applied entry contains. */
    SnapshotContent<S> content() {
        EntryId at = applied;
        return new SnapshotContent<>(
                state,
                sessions,
                effects,
                SnapshotFeed.of(effects.feed(), at, shared.published()::awaitLog),
                snapshots(format),
                version,
                types(),
                shared.storage(),
                () -> changes.completeUpTo(at.index()));
    }

    /**
     * The initial speculative state for the local leader; empty unless the machine is
     * event-sourced.
     *
     * @param bytesMax of a command
     */
    Optional<SpeculativeState> speculativeState(int bytesMax, ReplicaMetrics metrics) {
        if (!(stateMachine instanceof EventSourcedMachine<S, C, ?, R> machine)) {
            return Optional.empty();
        }
        EventDecider<S, C> decider =
                new EventDecider<>(machine, sizes(bytesMax), metrics, shared, stepsMillis);
        return Optional.of(
                new DecidingState<>(decider, state, sessions, format, effects, stepsMillis));
    }

    /** Throws {@link CannotApply} if the snapshot's version or data format is unsupported here. */
    void checkKnown(Snapshot snapshot) {
        checkKnown(snapshot.position().version(), snapshot.position().format());
    }

    private void checkKnown(int version, int format) {
        int known = Feature.HIGHEST_FORMAT;
        if (format > known) throw CannotApply.ofFormat(format, known);
        if (version > knownVersion()) throw CannotApply.ofVersion(version, knownVersion());
    }

    /** A placement table has the version of the application. */
    private int knownVersion() {
        return Math.max(stateMachine.version(), shared.types().version());
    }

    GroupContext shared() {
        return shared;
    }

    GroupTypes types() {
        return shared.types();
    }

    /** The codec of snapshots in that data format. Thread-safe. */
    SnapshotCodec<S> snapshots(int format) {
        return OldFormats.snapshots(format, stateMachine.snapshots());
    }

    /** The function reads the snapshot on any thread, and blocks. */
    Function<ChunkStore, Image<S>> reader(Snapshot snapshot) {
        int format = snapshot.position().format();
        return chunks ->
                shared.storage().restore(chunks, ChunkNames.of(snapshot.id()), snapshots(format));
    }

    /** The running digest over the applied entries. */
    Digest chain() {
        return appliedDigest.digest();
    }

    /** Thread-safe. */
    public ChangeHistory<R> changes() {
        return changes;
    }

    /**
     * Starts a watch. Thread-safe.
     *
     * @throws RuntimeException if the query cannot be decoded or watched
     */
    public PendingWatch startWatch(WatchFormat.ChangesWatch watch) {
        C query = codec.decodeCommand(watch.query().toByteArray());
        return new PendingChanges<>(
                changes,
                requireNonNull(stateMachine.watched(query), "watched returned null"),
                watch);
    }

    /** Makes the applied entries visible to watches and outbox handlers. */
    void publishChanges() {
        changes.publishUpTo(applied);
        publishEffects(applied.index());
        publishState(applied, state, effects);
        shared.published().applied(applied, sessions, stampMillis - stepsMillis);
    }

    private void publishEffects(Index at) {
        shared.effects().applied(at, effects);
        shared.effects().stored(shared.storage().timerCount(state), shared.storage().timers(state));
    }

    EntryId applied() {
        return applied;
    }

    /**
     * Applies the next entry. Empty when no client waits for it.
     *
     * @throws CannotApply when the replica has to halt; nothing of the entry was applied
     */
    Optional<Reply<R>> apply(Entry entry) {
        Optional<Reply<R>> reply = reply(entry);
        // An offer for any other kind of entry would block the offer for the next decision.
        if (!(entry.content() instanceof Content.Decided)) shared.decisions().after(entry.id());
        applied = entry.id();
        stampMillis = entry.stampMillis();
        stepsMillis += entry.stepMillis();
        appliedDigest.add(entry);
        return reply;
    }

    private Optional<Reply<R>> reply(Entry entry) {
        if (entry.content() instanceof Content.OpenSession c) {
            return Optional.of(opened(entry, c));
        }
        if (entry.content() instanceof Content.CloseSession c) {
            sessions = sessions.close(c.session());
            Outcome<Payload> closed = new Outcome.Done<>(Payload.EMPTY, entry.id());
            return Optional.of(Reply.outcome(entry.id(), closed));
        }
        if (entry.content() instanceof Content.SnapshotMarker c && c.purges()) {
            sessions = sessions.purged(c.purgesUpTo());
            changes.purge(c.purgesUpTo());
            state = shared.storage().purged(state, entry.stampMillis() - stepsMillis, format);
        }
        if (entry.content() instanceof Content.VersionRaised c) {
            checkKnown(c.version(), c.format());
            if (old.isPresent()) convert(old.get(), c);
            version = c.version();
            useFormat(c.format(), c.shape());
            return Optional.empty();
        }
        if (entry.content() instanceof Content.Decided c) return Optional.of(decided(entry, c));
        if (!(entry.content() instanceof Content.Command command)) return Optional.empty();
        return Optional.of(
                command.session()
                        .map(session -> once(entry, command.payload(), session))
                        .orElseGet(() -> execute(entry, command.payload()).commit()));
    }

    /** Converts what an old data format has left to the format of that activation. */
    private void convert(OldReplay<S, C, R> replay, Content.VersionRaised raised) {
        if (raised.reorders()) state = calls.reorder(replay, state);
        if (OldFormats.include(raised.format())) return;
        state = shared.storage().merged(state);
        if (stateMachine instanceof EventSourcedMachine<S, C, ?, R> machine) {
            effects = effects.mapEvents(machine::published);
        }
    }

    /** Applies a leader's decision, unless its session rejects it or marks it as a duplicate. */
    private Reply<R> decided(Entry entry, Content.Decided decided) {
        Remembered what = Remembered.of(entry.id(), decided);
        Optional<DecidingState<?>> computed = shared.decisions().after(entry.id());
        if (decided.session().isEmpty()) {
            change(entry, decided, computed);
            return Reply.outcome(entry.id(), replies.outcome(what));
        }
        InSession session = decided.session().get();
        Sessions.Verdict verdict = sessions.admit(session, steadyMillis(entry));
        if (verdict instanceof Sessions.Verdict.Execute) {
            change(entry, decided, computed);
            sessions = verdict.after().remember(session, what);
            return Reply.outcome(entry.id(), replies.outcome(what));
        }
        return Reply.outcome(entry.id(), known(verdict).orElseThrow());
    }

    private void change(Entry entry, Content.Decided decided, Optional<DecidingState<?>> computed) {
        effects = effects.after(entry.id(), decided.feed());
        if (decided.events().isEmpty() && decided.effects().isEmpty()) return;
        if (!(stateMachine instanceof EventSourcedMachine<S, C, ?, R> machine)) {
            throw CannotApply.ofEvents();
        }
        if (!decided.events().isEmpty()) {
            change(entry, decided.events(), machine, computed);
        }
        if (decided.effects().isEmpty() && computed.isEmpty()) return;
        UnaryOperator<Payload> published =
                old.isPresent() ? UnaryOperator.identity() : machine::published;
        effects =
                computed.isPresent()
                        ? computed.get().effects()
                        : effects.after(
                                entry.id(),
                                entry.stampMillis(),
                                decided.effects().published(decided.events(), published),
                                decided.effects(),
                                decided.metadata());
    }

    private <E> void change(
            Entry entry,
            List<Payload> encoded,
            EventSourcedMachine<S, C, E, R> machine,
            Optional<DecidingState<?>> computed) {
        Context context = context(entry);
        S before = state;
        EventCodec<E> reader = old.isPresent() ? old.get().events(machine) : machine.events();
        List<E> events = calls.decode(reader, entry, encoded);
        S after =
                computed.isPresent() && shared.storage().isReadable(computed.get().state())
                        ? own(computed.get())
                        : calls.fold(machine, before, events);
        state = after;
        Optional<DeferredChange<R>> deferred = shared.storage().deferredChange(events, after);
        if (deferred.isPresent()) {
            changes.addDeferred(entry.id(), deferred.get(), changeFailed);
        } else {
            addChange(entry, () -> machine.definition().change(before, context, events, after));
        }
    }

    private void logChangeFailure(Throwable cause) {
        errors().log(CHANGING, cause);
    }

    private void addChange(Entry entry, Supplier<Optional<R>> change) {
        changes.add(entry.id(), change, changeFailed);
    }

    @SuppressWarnings("unchecked") // the local leader got its initial state from this machine
    private S own(DecidingState<?> computed) {
        return (S) computed.state();
    }

    private Context context(Entry entry) {
        return new Context(
                entry.id(),
                entry.stampMillis(),
                Math.max(1, version),
                steadyMillis(entry),
                entry.metadata().values());
    }

    /** For an entry that is not itself a step. */
    private long steadyMillis(Entry entry) {
        return entry.stampMillis() - stepsMillis;
    }

    private Reply<R> opened(Entry entry, Content.OpenSession opening) {
        Sessions.Verdict verdict =
                sessions.open(
                        entry.id(), steadyMillis(entry), opening.limits(), opening.evictsIdle());
        sessions = verdict.after();
        if (verdict instanceof Sessions.Verdict.Refuse v) {
            return Reply.outcome(entry.id(), new Outcome.Rejected<>(v.rejection()));
        }
        Payload terms = SessionFormat.encode(opening.limits());
        return Reply.outcome(entry.id(), new Outcome.Done<>(terms, entry.id()));
    }

    /** Executes a session's command at most once, and stores its outcome for retries. */
    private Reply<R> once(Entry entry, Payload payload, InSession session) {
        Sessions.Verdict verdict = sessions.admit(session, steadyMillis(entry));
        Optional<Outcome<Payload>> known = known(verdict);
        if (known.isPresent()) return Reply.outcome(entry.id(), known.get());
        Execution<R> execution = execute(entry, payload);
        Replies.Kept kept = replies.toRemember(execution.reply(), version);
        Reply<R> reply = execution.commit();
        sessions = verdict.after().remember(session, kept.what());
        return new Reply<>(entry.id(), reply.result(), reply.thrown(), kept.first());
    }

    /** The outcome of a duplicate or rejected command; empty if it has to be executed. */
    private Optional<Outcome<Payload>> known(Sessions.Verdict verdict) {
        if (verdict instanceof Sessions.Verdict.Execute) return Optional.empty();
        sessions = verdict.after();
        if (verdict instanceof Sessions.Verdict.Refuse v) {
            return Optional.of(new Outcome.Rejected<>(v.rejection()));
        }
        return Optional.of(replies.outcome(((Sessions.Verdict.Repeat) verdict).what()));
    }

    /** A command's result, which has no effect yet: the replica may still halt before it. */
    private record Execution<R>(Reply<R> reply, Runnable effect) {
        static <R> Execution<R> thrown(Entry entry, Throwable thrown) {
            return new Execution<>(Reply.thrown(entry.id(), thrown), () -> {});
        }

        Reply<R> commit() {
            effect.run();
            return reply;
        }
    }

    private Execution<R> execute(Entry entry, Payload payload) {
        C command;
        try {
            command = read(entry, payload);
        } catch (Throwable e) {
            errors().logIfUnexpected("decoding a command", e);
            // Once a version is active, leaders reject commands that they cannot decode. Before
            // that, such a command fails on every replica alike.
            if (version == 0 && !CannotApply.dependsOnJvm(e)) return Execution.thrown(entry, e);
            throw CannotApply.unreadable("a command", e);
        }
        return execute(entry, command);
    }

    @SuppressWarnings("unchecked") // the leader on this node decodes with the same codec
    private C read(Entry entry, Payload payload) {
        Object read = entry.takeDecoded();
        if (read != null) return (C) read;
        return old.map(OldReplay::commands).orElse(codec).decodeCommand(payload.toByteArray());
    }

    private Execution<R> execute(Entry entry, C command) {
        Context context = context(entry);
        S before = state;
        Applied<S, R> after;
        try {
            after =
                    requireNonNull(
                            stateMachine.apply(before, context, command), "apply returned null");
            if (old.filter(OldReplay::acceptsNullState).isEmpty()) {
                requireNonNull(after.state(), "apply returned a null state");
            }
        } catch (Throwable e) {
            errors().logIfUnexpected(APPLYING, e);
            if (CannotApply.dependsOnJvm(e)) throw CannotApply.ofJvm(APPLYING, e);
            return Execution.thrown(entry, e);
        }
        return new Execution<>(
                Reply.of(entry.id(), after.reply()),
                () -> {
                    state = after.state();
                    addChange(entry, () -> stateMachine.change(before, context, command, after));
                });
    }

    /** The outcome of a command that was applied, for its client. */
    Outcome<Payload> outcome(Reply<R> reply) {
        return replies.outcome(reply);
    }

    MachineQueries<S, C, R> queries() {
        return queries;
    }

    S state() {
        return state;
    }

    Replies<S, C, R> replies() {
        return replies;
    }

    /** A query may run on a later state than it asked for, and is never earlier than that state. */
    Context queryContext(ReadTime time) {
        return new Context(
                applied,
                Math.max(stampMillis, time.timeMillis()),
                Math.max(1, version),
                Math.max(stampMillis - stepsMillis, time.steadyMillis()),
                Map.of());
    }
}
