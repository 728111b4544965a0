package io.ringfence.testkit;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.StateMachine;
import java.util.Optional;

/** Checks one entry, with the states before and after it. */
final class EntryCheck<S, C, R> {
    /** Enough attempts to detect an intermittent difference. */
    private static final int TRIES = 10;

    private final Subject<S, C, R> subject;
    private final StateMachine<S, C, R> machine;
    private final Codec<C, R> codec;

    EntryCheck(Subject<S, C, R> subject) {
        this.subject = subject;
        this.machine = subject.source().machine();
        this.codec = machine.codec();
    }

    /** Checks the entry, and applies it to the replica, which must have the preceding state. */
    Result check(MachineReplica<S, C, R> copy, LogEntry entry) {
        S before = copy.state();
        C command = subject.originals().apply(entry);
        RoundTrip.requireCommand(codec, entry, command);
        requireStableSnapshot(before, entry);
        requireNoMutation(before, entry);
        Result first = fresh(before).apply(entry);
        Result again = fresh(before).apply(entry);
        require(first, again, before, new Suspicion(Property.REPEATABLE, entry, "again"));
        Result withoutCodec = fresh(before).apply(entry, () -> command);
        String how = "without the codec";
        require(first, withoutCodec, before, new Suspicion(Property.COMMANDS_SURVIVE, entry, how));
        Result applied = copy.apply(entry);
        how = "on a reused state machine instance";
        require(first, applied, before, new Suspicion(Property.STATE_IS_ALL, entry, how));
        RoundTrip.ofStates(machine.snapshots(), machine.version()).require(entry, copy.state());
        boolean same = copy.restored().digest().equals(copy.digest());
        if (!same) requireStableSnapshots(copy.state(), entry);
        require(same, Property.SNAPSHOTS_RESTORE, entry, copy.state());
        return applied;
    }

    private MachineReplica<S, C, R> fresh(S state) {
        return new MachineReplica<>(subject.source().machine(), state);
    }

    /**
     * Rules out nondeterministic snapshots, before a different digest is blamed on anything else.
     */
    private void requireStableSnapshots(S state, LogEntry entry) {
        for (int i = 0; i < TRIES; i++) requireStableSnapshot(state, entry);
    }

    private void requireStableSnapshot(S state, LogEntry entry) {
        String digest = fresh(state).digest();
        boolean stable = digest.equals(fresh(state).digest());
        require(stable, Property.SNAPSHOTS_ARE_STEADY, entry, state);
    }

    /** The entry must not mutate the previous state, which a replica may be writing to disk. */
    private void requireNoMutation(S state, LogEntry entry) {
        Given<S> given = given(state, entry);
        Optional<Applied<S, R>> applied = applied(state, entry);
        requireUnchanged(
                given,
                applied.isPresent() ? Property.STATE_IS_KEPT : Property.EXCEPTIONS_CHANGE_NOTHING);
        applied.map(Applied::reply).ifPresent(r -> RoundTrip.requireReply(codec, entry, r));
        if (entry.query().length == 0) return;
        C query = codec.decodeCommand(entry.query().clone());
        new Call(codec, entry, query).query(() -> machine.query(state, entry.context(), query));
        requireUnchanged(given, Property.QUERIES_CHANGE_NOTHING);
    }

    /** A state that is passed to the state machine, with its digest and text before the call. */
    record Given<S>(S state, LogEntry entry, String digest, String text) {}

    Given<S> given(S state, LogEntry entry) {
        return new Given<>(state, entry, fresh(state).digest(), Result.text(state));
    }

    void requireUnchanged(Given<S> given, Property property) {
        S state = given.state;
        boolean same = given.digest.equals(fresh(state).digest());
        if (!same) requireStableSnapshots(state, given.entry);
        require(same, property, given.entry, given.text, state);
    }

    /** Empty if the command was rejected by an exception, which is a valid outcome. */
    private Optional<Applied<S, R>> applied(S state, LogEntry entry) {
        C command = codec.decodeCommand(entry.command().clone());
        return new Call(codec, entry, command)
                .applyCommand(() -> machine.apply(state, entry.context(), command));
    }

    /** The property that is violated if two results differ, unless there is a simpler reason. */
    private record Suspicion(Property property, LogEntry entry, String how) {}

    private void require(Result first, Result other, S before, Suspicion suspicion) {
        if (first.same(other)) return;
        LogEntry entry = suspicion.entry;
        MachineReplica<S, C, R> after = fresh(before);
        after.apply(entry);
        requireStableSnapshots(after.state(), entry);
        if (agreesWithinAMillisecond(before, entry)) {
            Result later = fresh(before).apply(entry);
            first.requireSame(later, Property.CLOCKLESS, entry, "some milliseconds later");
        }
        first.requireSame(other, suspicion.property, entry, suspicion.how);
    }

    private boolean agreesWithinAMillisecond(S before, LogEntry entry) {
        for (int i = 0; i < TRIES; i++) {
            Ticks.awaitNext();
            if (fresh(before).apply(entry).same(fresh(before).apply(entry))) return true;
        }
        return false;
    }

    /** {@code seen} holds the value before, and optionally the value after. */
    private static void require(boolean holds, Property property, LogEntry at, Object... seen) {
        if (holds) return;
        String first = "first: " + Result.text(seen[0]);
        if (seen.length == 1) throw new Violation(property, at, first);
        throw new Violation(property, at, first, "then: " + Result.text(seen[1]));
    }
}
