package io.ringfence.protocol.replica;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Founding;
import io.ringfence.protocol.GroupId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.log.LogPosition;
import io.ringfence.protocol.log.Snapshot;
import io.ringfence.protocol.message.Local;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The rules of {@code recover-group}, for a group that lost a majority of its disks, and of {@code
 * restore}: which replica may be chosen, and what it becomes.
 */
public final class FoundingAnew {
    /**
     * The lost replicas may have used terms, written entries and given tokens that this one never
     * heard of. What the new group gives is higher by at least this, also where clocks are behind.
     */
    private static final long SKIPPED = 1_000_000;

    private static final long MICROS_PER_MILLI = 1_000;

    private FoundingAnew() {}

    /** Why a group cannot be founded from that replica; empty when it can. */
    public static Optional<String> refusal(ReplicaState s) {
        return refusal(s, false);
    }

    /**
     * The same, when no healthy replica is left and the operator takes a quarantined one: its log
     * is there until a rebuild begins, and may be wrong in what it was quarantined for.
     */
    public static Optional<String> refusal(ReplicaState s, boolean quarantined) {
        if (s.log().isEmpty()) {
            return Optional.of("its log is empty, so a group cannot be recovered from it");
        }
        if (s.isApart()) {
            return Optional.of(
                    "it is already the recovery source, with its log up to " + s.log().lastId());
        }
        if (s.standing().isVoter()) return Optional.empty();
        boolean curing = s.recovery().started();
        if (quarantined && s.recovery().quarantine().isPresent() && !curing) {
            return Optional.empty();
        }
        String why =
                s.recovery()
                        .quarantine()
                        .map(damage -> "it is quarantined: " + damage)
                        .map(damage -> curing ? damage + "; its own log is gone" : damage)
                        .orElse("it was wiped, and had not received the whole log again");
        return Optional.of("it is not a voter, and its log is not to be trusted: " + why);
    }

    /** The term that the new group continues from. */
    public static Term term(ReplicaState s) {
        return Term.of(s.term().value() + SKIPPED);
    }

    /**
     * The entry as which a state begins a new group. Its epoch and its index are the time in
     * microseconds since the Unix epoch: no group has that many elections, or writes that many
     * entries. So whatever clients hold of the old group is lower, and so is what they hold of
     * another group that began earlier with the same state.
     */
    static EntryId beginning(Term term, EntryId last, long wallMillis) {
        long known = Math.max(term.value(), Math.max(last.epoch().value(), last.index().value()));
        long value = Math.max(known + SKIPPED, wallMillis * MICROS_PER_MILLI);
        return EntryId.of(value, value);
    }

    /** The position of a state that begins a group, whose clock goes on from that time. */
    static LogPosition moved(LogPosition position, EntryId beginning) {
        return position.movedTo(beginning, beginning.index().value() / MICROS_PER_MILLI);
    }

    /** The snapshot of a backup as that of the first entry of a new group. */
    public static Snapshot begun(Snapshot saved, long wallMillis) {
        EntryId beginning = beginning(Term.ZERO, saved.at(), wallMillis);
        LogPosition position = moved(saved.position(), beginning);
        return new Snapshot(
                position,
                saved.chain(),
                saved.state(),
                saved.content(),
                saved.chunks(),
                saved.bytes());
    }

    /** The origin of its group, if its log does not reach that yet. */
    public static Optional<EntryId> lacking(ReplicaState s) {
        return s.founding()
                .map(Founding::origin)
                .filter(origin -> s.log().lastId().compareTo(origin) < 0);
    }

    /** Without a time, the next group's entries follow the log as it is. */
    static Decision on(ReplicaState s, Local.FoundAnew m) {
        Optional<String> refusal = refusal(s, m.quarantined());
        if (refusal.isPresent()) {
            return Decision.act(new Action.Report(s.replica() + ": " + refusal.get()));
        }
        GroupId from = s.founding().orElseThrow().group();
        Incarnation fresh = Incarnation.first(m.nonce());
        if (m.wallMillis() == 0) {
            return new Decision(List.of(new Event.SetApart(from, fresh, term(s))), List.of());
        }
        EntryId since = beginning(s.term(), s.log().lastId(), m.wallMillis());
        Event apart = new Event.SetApart(from, fresh, since.epoch(), since);
        return new Decision(List.of(apart), List.of());
    }

    /**
     * What a replica does at its start that is to begin a group: its state machine applies all of
     * its log, committed or not, and writes that state as the new group's first entry.
     */
    static List<Action> writing(ReplicaState s, EntryId as) {
        Index last = s.log().lastId().index();
        LogPosition position = moved(s.log().position(last), as);
        return List.of(new Action.Apply(last), new Action.TakeSnapshot(position));
    }

    /** That state is durable, so the log goes on from there. */
    static Decision written(Snapshot written) {
        return new Decision(
                List.of(new Event.SnapshotInstalled(written)),
                List.of(new Action.Restore(written)));
    }

    /** Why it cannot vote yet for who would found the group. */
    static Optional<String> unready(ReplicaState s) {
        return s.beginsAs()
                .map(
                        as ->
                                s.replica()
                                        + " writes its state, from which the group is recovered as"
                                        + " entry "
                                        + as);
    }

    /** It has what the backup has, as if it had been a replica of that group, and is set apart. */
    static Decision on(ReplicaState s, Local.RestoreBackup m) {
        if (s.incarnation().isPresent()) {
            return Decision.act(new Action.Report(s.replica() + " is not empty"));
        }
        Incarnation first = Incarnation.first(m.nonce());
        List<Event> events = new ArrayList<>();
        events.add(new Event.Started(first));
        events.add(new Event.GroupFounded(m.founding()));
        events.add(new Event.SnapshotInstalled(m.snapshot()));
        Term term = term(ReplicaRules.fold(s, events));
        events.add(new Event.SetApart(m.founding().group(), first.next(), term));
        return new Decision(events, List.of());
    }
}
