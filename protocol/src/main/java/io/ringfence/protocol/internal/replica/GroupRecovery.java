package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Local;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The rules of {@code recover-group}, for a group that lost a majority of its disks, and of {@code
 * restore}: which replica may be chosen, and what it becomes.
 */
public final class GroupRecovery {
    /**
     * The lost replicas may have used terms, indexes and fencing tokens that this one never saw.
     * The new group skips at least this many, even if clocks are behind.
     */
    private static final long SKIPPED = 1_000_000;

    private static final long MICROS_PER_MILLI = 1_000;

    private GroupRecovery() {}

    /**
     * Why the replica cannot be a recovery source; empty if it can.
     *
     * @param quarantined whether the operator accepts a quarantined replica because no healthy one
     *     is left. Its log exists until a rebuild starts, but may be damaged
     */
    public static Optional<String> refusal(ReplicaState s, boolean quarantined) {
        if (s.log().isEmpty()) {
            return Optional.of("its log is empty, so a group cannot be recovered from it");
        }
        if (s.isRecoverySource()) {
            return Optional.of(
                    "it is already the recovery source, with its log up to " + s.log().lastId());
        }
        if (s.standing().isVoter()) return Optional.empty();
        if (s.founding().isEmpty()) {
            return Optional.of("its database has gone back to before its group was bootstrapped");
        }
        boolean rebuilding = s.recovery().started();
        if (quarantined && s.recovery().quarantine().isPresent() && !rebuilding) {
            return Optional.empty();
        }
        String why =
                s.recovery()
                        .quarantine()
                        .map(damage -> "it is quarantined: " + damage)
                        .map(damage -> rebuilding ? damage + "; its own log is gone" : damage)
                        .orElse("it was wiped, and had not received the whole log again");
        return Optional.of("it is not a voter, and its log is not to be trusted: " + why);
    }

    /** Whether the term follows a recovery or a restore. No group has that many elections. */
    public static boolean follows(Term term) {
        return term.value() >= SKIPPED;
    }

    /** The command that deletes one replica's data, and no other replica on its node. */
    public static String emptyCommand(String group, ReplicaId replica) {
        return emptyCommand(group, replica, "DIR");
    }

    /** Like the other overload, for a data directory that is known. */
    public static String emptyCommand(String group, ReplicaId replica, String directory) {
        return "ringfence empty-replica --group "
                + group
                + " --replica "
                + replica
                + " --data-dir "
                + (directory.contains(" ") ? '"' + directory + '"' : directory);
    }

    /** The term that the new group continues from. */
    public static Term term(ReplicaState s) {
        return Term.of(s.term().value() + SKIPPED);
    }

    /**
     * The entry id at which a state starts a new group. Its epoch and its index are the time in
     * microseconds since the Unix epoch, and no group has that many elections or entries. So all
     * ids that clients hold are lower: those of the old group, and those of any group that was
     * started earlier from the same state.
     */
    public static EntryId firstEntryId(Term term, EntryId last, long wallMillis) {
        long known = Math.max(term.value(), Math.max(last.epoch().value(), last.index().value()));
        long value = Math.max(known + SKIPPED, wallMillis * MICROS_PER_MILLI);
        return EntryId.of(value, value);
    }

    /**
     * Moves the snapshot of a backup to the first entry of a new group. The stamp stays, so that
     * the voters decide the group's time, and not the one machine that restores the backup.
     */
    public static Snapshot asFirstEntry(Snapshot saved, long wallMillis) {
        EntryId firstId = firstEntryId(Term.ZERO, saved.at(), wallMillis);
        return saved.movedTo(saved.position().movedTo(firstId)).withCopyOf(Optional.empty());
    }

    /** The origin of the replica's group, if its log does not reach that entry yet. */
    public static Optional<EntryId> missingOrigin(ReplicaState s) {
        return s.founding()
                .map(Founding::origin)
                .filter(origin -> s.log().lastId().compareTo(origin) < 0);
    }

    /** If the message has no wall-clock time, the next group continues the log without a gap. */
    static ReplicaDecision on(ReplicaState s, Local.FoundAnew m) {
        Optional<String> refusal = refusal(s, m.quarantined());
        if (refusal.isPresent()) {
            return ReplicaDecision.act(new Action.Report(s.replica() + ": " + refusal.get()));
        }
        GroupId from = s.founding().orElseThrow().group();
        Incarnation fresh = Incarnation.first(m.nonce());
        if (m.wallMillis() == 0) {
            return new ReplicaDecision(
                    List.of(new Event.SetApart(from, fresh, term(s))), List.of());
        }
        EntryId since = firstEntryId(s.term(), s.log().lastId(), m.wallMillis());
        Event apart = new Event.SetApart(from, fresh, since.epoch(), since);
        boolean old = s.log().format() < Feature.OLDEST_FORMAT;
        return new ReplicaDecision(old ? List.of(conversion(s), apart) : List.of(apart), List.of());
    }

    /**
     * The startup actions of a recovery source: apply the entire log, committed or not, and write
     * the resulting state as a snapshot at the new group's first entry.
     */
    static List<Action> writeInitialState(ReplicaState s, EntryId as) {
        Index last = s.log().lastId().index();
        LogPosition position = s.log().position(last).movedTo(as);
        return List.of(new Action.Apply(last), new Action.TakeSnapshot(position));
    }

    /** A recovery source takes its snapshot before it has a leader, so it converts its own log. */
    private static Event conversion(ReplicaState s) {
        Log log = s.log();
        EntryId id = new EntryId(s.term(), log.lastId().index().next());
        Entry entry = Entry.of(id, log.stampMillis(), Content.VersionRaised.converting(log, false));
        return new Event.EntriesAppended(log.lastId(), List.of(entry), s.commitIndex());
    }

    /** The recovery source's snapshot is durable, so the log continues from it. */
    static ReplicaDecision onInitialStateWritten(Snapshot written) {
        return new ReplicaDecision(
                List.of(new Event.SnapshotInstalled(written)),
                List.of(new Action.Restore(written)));
    }

    /** Why the recovery source cannot vote for the new group's first leader yet. */
    static Optional<String> whyNotReady(ReplicaState s) {
        return s.pendingFirstEntry()
                .map(
                        as ->
                                s.replica()
                                        + " writes its state, from which the group is recovered as"
                                        + " entry "
                                        + as);
    }

    /** Installs the backup in an empty replica, and makes that replica the recovery source. */
    static ReplicaDecision on(ReplicaState s, Local.RestoreBackup m) {
        if (s.incarnation().isPresent()) {
            return ReplicaDecision.act(new Action.Report(s.replica() + " is not empty"));
        }
        Incarnation first = Incarnation.first(m.nonce());
        List<Event> events = new ArrayList<>();
        events.add(new Event.Started(first));
        events.add(new Event.GroupFounded(m.founding()));
        events.add(new Event.SnapshotInstalled(m.snapshot()));
        Term term = term(ReplicaRules.fold(s, events));
        events.add(new Event.SetApart(m.founding().group(), first.next(), term));
        return new ReplicaDecision(events, List.of());
    }
}
