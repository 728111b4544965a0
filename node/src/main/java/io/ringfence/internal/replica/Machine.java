package io.ringfence.internal.replica;

import io.ringfence.api.Applied;
import io.ringfence.api.Context;
import io.ringfence.api.Outcome;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.SessionFormat;
import io.ringfence.api.internal.WatchFormat;
import io.ringfence.internal.context.ExceptionText;
import io.ringfence.internal.context.LeaderDecisions;
import io.ringfence.internal.context.ReplicaMetrics;
import io.ringfence.machines.LeaseReply;
import io.ringfence.persistence.snapshot.SnapshotReader;
import io.ringfence.protocol.Digest;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.log.Content;
import io.ringfence.protocol.log.Entry;
import io.ringfence.protocol.log.Snapshot;
import io.ringfence.protocol.log.StateAhead;
import io.ringfence.protocol.session.DecidingState;
import io.ringfence.protocol.session.Remembered;
import io.ringfence.protocol.session.Sessions;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The user's state machine at one position of the log, together with the sessions of clients. An
 * exception of the machine is the answer to the command, on every replica alike. An {@link Error}
 * is not caught.
 */
public final class Machine<S, C, R> {
    private final StateMachine<S, C, R> rules;
    private final int replyBytesMax;
    private final ChangeHistory<R> changes;
    private final LeaderDecisions decisions;
    private final AppliedDigest appliedDigest = new AppliedDigest();
    private S state;
    private Sessions sessions = Sessions.NONE;
    private EntryId applied = EntryId.ZERO;

    /** The replicated time of that entry. */
    private long stampMillis;

    /** By which commands count here; 0 while there is none. */
    private int version;

    /**
     * @param decisions of the leader on this node
     */
    public Machine(
            StateMachine<S, C, R> rules,
            int replyBytesMax,
            ChangeHistory<R> changes,
            LeaderDecisions decisions) {
        this.decisions = decisions;
        this.rules = rules;
        this.replyBytesMax = replyBytesMax;
        this.changes = changes;
        this.state = rules.empty();
    }

    /** The user's state machine. Thread-safe. */
    StateMachine<S, C, R> rules() {
        return rules;
    }

    /** The same machine before its first entry. */
    Machine<S, C, R> anew() {
        changes.begin(EntryId.ZERO);
        return new Machine<>(rules, replyBytesMax, changes, decisions);
    }

    /** The content of a snapshot. */
    record Image<S>(S state, Sessions sessions) {}

    /** The same machine, with what that snapshot holds and after its entry. */
    Machine<S, C, R> at(Image<S> restored, Snapshot snapshot) {
        Machine<S, C, R> machine = anew();
        machine.state = restored.state();
        machine.sessions = restored.sessions();
        machine.applied = snapshot.at();
        machine.stampMillis = snapshot.position().stampMillis();
        machine.version = snapshot.position().version();
        machine.appliedDigest.goOnFrom(snapshot.chain());
        changes.begin(snapshot.at());
        return machine;
    }

    /** What a snapshot at the last applied entry contains. */
    SnapshotContent<S> content() {
        return new SnapshotContent<>(state, sessions, rules.snapshots(), version);
    }

    /**
     * What a leader on this node decides by from here on, if the log has events.
     *
     * @param bytesMax as {@link EventDecider} has it
     */
    Optional<StateAhead> ahead(int bytesMax, ReplicaMetrics metrics) {
        if (!(rules instanceof EventSourcedMachine<S, C, ?, R> machine)) return Optional.empty();
        EventDecider<S, C> decider = new EventDecider<>(machine, bytesMax, metrics);
        return Optional.of(new DecidingState<>(decider, state, sessions));
    }

    /**
     * @throws LaterRelease when what follows that snapshot counts by rules that are not known here
     */
    void checkKnown(Snapshot snapshot) {
        checkKnown(snapshot.position().version());
    }

    private void checkKnown(int version) {
        if (version > rules.version()) throw LaterRelease.ofVersion(version, rules.version());
    }

    /** The version of the state's records. */
    int version() {
        return rules.snapshots().version();
    }

    Image<S> decode(SnapshotReader records) {
        Sessions open = records.sessions();
        return new Image<>(rules.snapshots().decode(records), open);
    }

    /** The running digest over what was applied. */
    Digest chain() {
        return appliedDigest.digest();
    }

    /** The changes that were made here. Thread-safe. */
    public ChangeHistory<R> changes() {
        return changes;
    }

    /**
     * What that watch waits for. Thread-safe.
     *
     * @throws RuntimeException when there is nothing to watch by its query
     */
    public PendingWatch news(WatchFormat.OfChanges watch) {
        C query = rules.codec().decodeCommand(watch.query().toByteArray());
        return new PendingChanges<>(changes, rules.watched(query), watch);
    }

    /** Those who watch may see what was applied. */
    void tellChanges() {
        changes.reach(applied);
    }

    /** The last entry applied. */
    EntryId applied() {
        return applied;
    }

    /**
     * Applies the next entry. Empty when no client waits for it.
     *
     * @throws LaterRelease when this release does not know it, and nothing was applied
     */
    Optional<Reply<R>> apply(Entry entry) {
        Optional<Reply<R>> reply = reply(entry);
        applied = entry.id();
        stampMillis = entry.stampMillis();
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
            return Optional.of(Reply.told(entry.id(), closed));
        }
        if (entry.content() instanceof Content.VersionRaised c) {
            checkKnown(c.version());
            version = c.version();
            return Optional.empty();
        }
        if (entry.content() instanceof Content.Decided c) return Optional.of(decided(entry, c));
        if (!(entry.content() instanceof Content.Command command)) return Optional.empty();
        return Optional.of(
                command.session()
                        .map(session -> once(entry, command.payload(), session))
                        .orElseGet(() -> execute(entry, command.payload())));
    }

    /** What a leader decided on: it was applied before if its session says so. */
    private Reply<R> decided(Entry entry, Content.Decided decided) {
        Remembered what = Remembered.of(entry.id(), decided);
        Optional<DecidingState<?>> computed = decisions.after(entry.id());
        if (decided.session().isEmpty()) {
            change(entry, decided, computed);
            return Reply.told(entry.id(), outcome(what));
        }
        InSession session = decided.session().get();
        Sessions.Verdict verdict = sessions.admit(session, entry.stampMillis());
        if (verdict instanceof Sessions.Verdict.Execute) {
            change(entry, decided, computed);
            sessions = verdict.after().remember(session, what);
            return Reply.told(entry.id(), outcome(what));
        }
        return Reply.told(entry.id(), known(verdict).orElseThrow());
    }

    private void change(Entry entry, Content.Decided decided, Optional<DecidingState<?>> computed) {
        if (decided.events().isEmpty()) return;
        if (!(rules instanceof EventSourcedMachine<S, C, ?, R> machine)) {
            throw new LaterRelease("the log has events, and the state machine here has none");
        }
        change(entry, decided.events(), machine, computed);
    }

    private <E> void change(
            Entry entry,
            List<Payload> encoded,
            EventSourcedMachine<S, C, E, R> machine,
            Optional<DecidingState<?>> computed) {
        Context context = context(entry);
        S before = state;
        try {
            List<E> events = read(entry, encoded, machine);
            S after = computed.map(this::own).orElseGet(() -> machine.fold(before, events));
            state = after;
            changes.add(entry.id(), () -> machine.rules().change(before, context, events, after));
        } catch (RuntimeException e) {
            // The leader could apply them, or they were no entry.
            throw new LaterRelease("an event: " + ExceptionText.plainly(e));
        }
    }

    @SuppressWarnings("unchecked") // the leader on this node had its first state from here
    private S own(DecidingState<?> computed) {
        return (S) computed.state();
    }

    private Context context(Entry entry) {
        return context(entry.id(), entry.stampMillis());
    }

    private Context context(EntryId at, long stampMillis) {
        return new Context(at, stampMillis, Math.max(1, version));
    }

    private Reply<R> opened(Entry entry, Content.OpenSession opening) {
        Sessions.Verdict verdict =
                sessions.open(
                        entry.id(), entry.stampMillis(), opening.limits(), opening.takesRoom());
        sessions = verdict.after();
        if (verdict instanceof Sessions.Verdict.Refuse v) {
            return Reply.told(entry.id(), new Outcome.Rejected<>(v.rejection()));
        }
        Payload terms = SessionFormat.encode(opening.limits());
        return Reply.told(entry.id(), new Outcome.Done<>(terms, entry.id()));
    }

    /** A command of a session. Its outcome is remembered, and given again. */
    private Reply<R> once(Entry entry, Payload payload, InSession session) {
        Sessions.Verdict verdict = sessions.admit(session, entry.stampMillis());
        Optional<Outcome<Payload>> known = known(verdict);
        if (known.isPresent()) return Reply.told(entry.id(), known.get());
        Reply<R> reply = execute(entry, payload);
        Remembered what = toRemember(reply);
        sessions = verdict.after().remember(session, what);
        return new Reply<>(entry.id(), reply.result(), reply.thrown(), Optional.of(outcome(what)));
    }

    /** The outcome of a command that is not executed now; empty when it is. */
    private Optional<Outcome<Payload>> known(Sessions.Verdict verdict) {
        if (verdict instanceof Sessions.Verdict.Execute) return Optional.empty();
        sessions = verdict.after();
        if (verdict instanceof Sessions.Verdict.Refuse v) {
            return Optional.of(new Outcome.Rejected<>(v.rejection()));
        }
        return Optional.of(outcome(((Sessions.Verdict.Repeat) verdict).what()));
    }

    private Reply<R> execute(Entry entry, Payload payload) {
        C command;
        try {
            command = read(entry, payload);
        } catch (RuntimeException e) {
            // Once a version counts, leaders refuse what they cannot read. Before that it has
            // failed, on every replica alike.
            if (version > 0) throw new LaterRelease("a command: " + ExceptionText.plainly(e));
            return Reply.thrown(entry.id(), e);
        }
        return execute(entry, command);
    }

    @SuppressWarnings("unchecked") // the leader on this node reads by the same codec
    private C read(Entry entry, Payload payload) {
        Object read = entry.takeRead();
        return read == null ? rules.codec().decodeCommand(payload.toByteArray()) : (C) read;
    }

    @SuppressWarnings("unchecked") // as above
    private static <E> List<E> read(
            Entry entry, List<Payload> encoded, EventSourcedMachine<?, ?, E, ?> machine) {
        Object read = entry.takeRead();
        return read == null ? machine.decode(encoded) : (List<E>) read;
    }

    private Reply<R> execute(Entry entry, C command) {
        Context context = context(entry);
        try {
            S before = state;
            Applied<S, R> after = rules.apply(before, context, command);
            state = after.state();
            changes.add(entry.id(), () -> rules.change(before, context, command, after));
            return Reply.of(entry.id(), after.reply());
        } catch (RuntimeException e) {
            return Reply.thrown(entry.id(), e);
        }
    }

    /** The same on every replica, because they compare it. */
    private Remembered toRemember(Reply<R> reply) {
        if (reply.thrown().isPresent()) {
            return new Remembered.Failed(ExceptionText.steadily(reply.thrown().get()));
        }
        try {
            byte[] encoded = rules.codec().encodeReply(reply.result(), version);
            return new Remembered.Kept(reply.entry(), Payload.wrap(encoded));
        } catch (RuntimeException e) {
            String why = "applied, but its reply has no bytes: " + ExceptionText.steadily(e);
            return new Remembered.Lost(why);
        }
    }

    private Outcome<Payload> outcome(Remembered what) {
        if (what instanceof Remembered.Kept r) return done(r.reply(), r.at());
        if (what instanceof Remembered.Failed r) return failed(r.message());
        if (what instanceof Remembered.Lost r) return new Outcome.Unknown<>(r.why());
        throw new AssertionError("no outcome of " + what);
    }

    /** The outcome of a command that was applied, for its client. */
    Outcome<Payload> outcome(Reply<R> reply) {
        if (reply.told().isPresent()) return reply.told().get();
        if (reply.thrown().isPresent()) return failed(ExceptionText.plainly(reply.thrown().get()));
        try {
            return done(Payload.wrap(rules.codec().encodeReply(reply.result())), reply.entry());
        } catch (RuntimeException e) {
            String why = "applied, but its reply has no bytes: " + ExceptionText.plainly(e);
            return new Outcome.Unknown<>(why);
        }
    }

    private Outcome<Payload> done(Payload reply, EntryId at) {
        if (reply.size() <= replyBytesMax) return new Outcome.Done<>(reply, at);
        return new Outcome.Unknown<>("applied, but its reply of " + tooLarge(reply));
    }

    /** The answer to a query, from the state as it is. */
    Outcome<Payload> query(Payload query) {
        return answer(query, (now, asked) -> Optional.of(ask(now, asked))).orElseThrow();
    }

    private R ask(S now, C query) {
        return rules instanceof EventSourcedMachine<S, C, ?, R> machine
                ? machine.rules().query(now, context(applied, stampMillis), query)
                : rules.query(now, query);
    }

    /** The same as somebody finds it from the state and the query; empty when he does not yet. */
    Optional<Outcome<Payload>> answer(Payload query, BiFunction<S, C, Optional<R>> finding) {
        try {
            C decoded = rules.codec().decodeCommand(query.toByteArray());
            return finding.apply(state, decoded).map(this::answered);
        } catch (RuntimeException e) {
            return Optional.of(failed(ExceptionText.plainly(e)));
        }
    }

    private Outcome<Payload> answered(R result) {
        Payload encoded = Payload.wrap(rules.codec().encodeReply(result));
        if (encoded.size() <= replyBytesMax) return new Outcome.Done<>(encoded, applied);
        return failed("the answer of " + tooLarge(encoded));
    }

    private String tooLarge(Payload reply) {
        return reply.size() + " bytes is larger than a reply may be, " + replyBytesMax;
    }

    private static Outcome<Payload> failed(String message) {
        return new Outcome.Rejected<>(new Rejection.Failed(message));
    }

    /**
     * The outcome of a command.
     *
     * @param result null when it failed, or was not executed
     * @param thrown by the machine
     * @param told the outcome when the session decided it
     */
    record Reply<R>(
            EntryId entry,
            R result,
            Optional<RuntimeException> thrown,
            Optional<Outcome<Payload>> told) {
        /** Whether it was refused now, for its token does not hold the lease. */
        boolean fencesToken() {
            return result instanceof LeaseReply.Fenced;
        }

        private static <R> Reply<R> of(EntryId entry, R result) {
            return new Reply<>(entry, result, Optional.empty(), Optional.empty());
        }

        private static <R> Reply<R> thrown(EntryId entry, RuntimeException e) {
            return new Reply<>(entry, null, Optional.of(e), Optional.empty());
        }

        private static <R> Reply<R> told(EntryId entry, Outcome<Payload> outcome) {
            return new Reply<>(entry, null, Optional.empty(), Optional.of(outcome));
        }
    }
}
