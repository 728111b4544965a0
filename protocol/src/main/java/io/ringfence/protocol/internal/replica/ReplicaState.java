package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.log.KeptSnapshots;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.LogSummary;
import io.ringfence.protocol.internal.values.Invariants;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Readmission;
import io.ringfence.protocol.internal.values.Roster;
import io.ringfence.protocol.internal.values.Standing;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The persistent state of a replica: the result of applying all events of its journal.
 *
 * @param incarnation empty only before its first start
 * @param founding the bootstrap record of its group; empty while it is in none
 * @param admitted the incarnation with which it was bootstrapped, was readmitted or joined, if any
 * @param since for a replica that joined later, the entry up to which the log may name earlier
 *     incarnations of it; zero for an initial voter. For a recovery source, the entry id at which
 *     its state starts the next group
 * @param recovery {@link Recovery#NONE} for a voter
 * @param term never decreases
 * @param vote the leader that has its vote in that term; {@link LeaderId#SPENT} if that is unknown
 * @param commitIndex as recorded with the last append; {@link VolatileState} may know a higher one
 * @param snapshots the recorded snapshots; the log reaches back at least to the oldest
 */
@RecordBuilder
@RecordBuilder.Options(
        builderClassModifiers = {},
        enableWither = false)
public record ReplicaState(
        ReplicaId replica,
        Optional<Incarnation> incarnation,
        Optional<Founding> founding,
        Optional<Incarnation> admitted,
        EntryId since,
        Recovery recovery,
        Term term,
        Optional<LeaderId> vote,
        Log log,
        Index commitIndex,
        KeptSnapshots snapshots) {
    /**
     * Why a replica is recovering, and its progress.
     *
     * @param quarantine the damage that was found; empty for a replica that lost its disk
     * @param started true when its old log is gone and a leader's is being received
     * @param keeps true when its log has committed entries that its group lost
     */
    public record Recovery(Optional<String> quarantine, boolean started, boolean keeps) {
        public static final Recovery NONE = new Recovery(Optional.empty(), false);

        public Recovery(Optional<String> quarantine, boolean started) {
            this(quarantine, started, false);
        }
    }

    public ReplicaState(
            ReplicaId replica,
            Optional<Incarnation> incarnation,
            Optional<Founding> founding,
            Optional<Incarnation> admitted,
            EntryId since,
            Recovery recovery,
            Term term,
            Optional<LeaderId> vote,
            Log log,
            Index commitIndex,
            KeptSnapshots snapshots) {
        this.replica = Objects.requireNonNull(replica);
        this.incarnation = incarnation;
        this.founding = founding;
        this.admitted = admitted;
        this.since = since;
        this.recovery = recovery;
        // The term is never below the epoch of the last entry, even if the journal lost a record.
        // The vote in that epoch counts as spent.
        Term floor = log.lastId().epoch();
        this.term = term.max(floor);
        this.vote = floor.isAfter(term) ? Optional.of(LeaderId.SPENT) : vote;
        this.log = log;
        // A torn write may have left a commit index past the end.
        this.commitIndex = commitIndex.min(log.lastId().index());
        this.snapshots = snapshots;
        ReplicaInvariants.checkState(this);
    }

    /** A replica before its first event. */
    public static ReplicaState blank(ReplicaId replica) {
        return new ReplicaState(
                replica,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                EntryId.ZERO,
                Recovery.NONE,
                Term.ZERO,
                Optional.empty(),
                Log.EMPTY,
                Index.ZERO,
                KeptSnapshots.NONE);
    }

    public Optional<Snapshot> snapshot() {
        return snapshots.newest();
    }

    /** The replica's status, which every response carries. */
    public Standing standing() {
        Incarnation now = incarnation.orElseGet(() -> Incarnation.first("unstarted"));
        if (founding.isPresent() && admitted.isPresent() && admitted.get().equals(now)) {
            return new Standing(replica, now, Standing.Kind.VOTER);
        }
        boolean recovering = founding.isPresent() || recovery.quarantine().isPresent();
        return new Standing(
                replica, now, recovering ? Standing.Kind.RECOVERING : Standing.Kind.UNFOUNDED);
    }

    /**
     * The voters that the log names, including the outgoing ones during a membership change. While
     * this replica is uninitialized, the configured voters.
     */
    public SortedSet<ReplicaId> voters(Roster configured) {
        if (founding.isEmpty()) return new TreeSet<>(configured.voters());
        Members members = log.memberHistory().members(founding.get());
        SortedSet<ReplicaId> voters = new TreeSet<>(members.voters().keySet());
        voters.addAll(members.before().keySet());
        return voters;
    }

    /** Whether the replica is a voter or is being rebuilt, and so keeps snapshots of its state. */
    boolean takesSnapshots() {
        return recovery.started() || standing().isVoter();
    }

    /** Whether this is a recovery source: it has a log, but is in no group. */
    public boolean isRecoverySource() {
        return standing().kind() == Standing.Kind.UNFOUNDED && !log.isEmpty();
    }

    /** The entry id at which a recovery source starts the next group, until its log ends there. */
    public Optional<EntryId> pendingFirstEntry() {
        return isRecoverySource() && log.lastId().compareTo(since) < 0
                ? Optional.of(since)
                : Optional.empty();
    }

    /** The state after the event. Throws if an invariant breaks, so the event is never written. */
    public ReplicaState apply(Event event) {
        ReplicaState after = fold(event);
        ReplicaInvariants.checkStep(this, event, after);
        return after;
    }

    /** Like {@link #apply}, for a stored event, which a {@link Checkpoint} may include already. */
    public ReplicaState replay(Event event) {
        boolean included =
                event instanceof Event.SnapshotTaken e
                        && snapshot()
                                .filter(s -> !s.index().isBefore(e.snapshot().index()))
                                .isPresent();
        return included ? this : apply(event);
    }

    private ReplicaState fold(Event event) {
        if (event instanceof Event.Started e) {
            Invariants.check(incarnation.isEmpty(), "a replica starts once", replica, e);
            return ReplicaStateBuilder.builder(this)
                    .incarnation(Optional.of(e.incarnation()))
                    .build();
        }
        if (event instanceof Event.TermAdvanced e) return withTerm(e.term(), Optional.empty());
        if (event instanceof Event.VoteGranted e) {
            return withTerm(e.term(), Optional.of(e.leader()));
        }
        if (event instanceof Event.GroupFounded e) {
            boolean origin = log.lastId().equals(e.founding().origin()) && logSummary().isOrigin();
            Invariants.check(
                    log.isEmpty() || origin,
                    "a group is founded on an empty log or its origin",
                    replica,
                    e);
            ReplicaStateBuilder draft = ReplicaStateBuilder.builder(this);
            draft.founding(Optional.of(e.founding()));
            draft.since(EntryId.ZERO);
            return admitted(draft);
        }
        if (event instanceof Event.EntriesAppended e) return append(e);
        if (event instanceof Event.Quarantined e) {
            return ReplicaStateBuilder.builder(this)
                    .incarnation(incarnation.map(e::successorOf))
                    .admitted(Optional.empty())
                    .recovery(new Recovery(Optional.of(e.reason()), false, e.keeps()))
                    .build();
        }
        if (event instanceof Event.RebuildStarted e) return rebuildStarted(e);
        if (event instanceof Event.Joined e) return joined(e);
        if (event instanceof Event.Rebuilt e) {
            Invariants.check(
                    log.memberHistory()
                            .readmissionOf(replica)
                            .map(Readmission::at)
                            .equals(Optional.of(e.readmission())),
                    "a recovering replica is rebuilt by its newest readmission",
                    replica,
                    e);
            return admitted(ReplicaStateBuilder.builder(this));
        }
        if (event instanceof Event.SetApart e) return setApart(e);
        if (event instanceof Event.SnapshotTaken e) return taken(e);
        if (event instanceof Event.SnapshotInstalled e) return installed(e.snapshot());
        if (event instanceof Event.SnapshotRefused e) return refused(e);
        throw new AssertionError("no fold for " + event);
    }

    private ReplicaState rebuildStarted(Event.RebuildStarted e) {
        ReplicaStateBuilder draft = ReplicaStateBuilder.builder(this);
        draft.founding(Optional.of(e.founding()));
        draft.admitted(Optional.empty());
        draft.since(EntryId.ZERO);
        draft.recovery(new Recovery(recovery.quarantine(), true));
        dropLog(draft);
        return draft.build();
    }

    /**
     * No voter has the replica's id, so anything that it forgot is harmless. A recovering replica
     * becomes a new incarnation, because an entry may have readmitted its current one.
     */
    private ReplicaState joined(Event.Joined e) {
        ReplicaStateBuilder draft = ReplicaStateBuilder.builder(this);
        if (standing().isRecovering()) draft.incarnation(incarnation.map(Incarnation::next));
        draft.founding(Optional.of(e.founding()));
        draft.since(e.since());
        dropLog(draft);
        return admitted(draft);
    }

    private ReplicaState setApart(Event.SetApart e) {
        return ReplicaStateBuilder.builder(this)
                .incarnation(Optional.of(e.incarnation()))
                .founding(Optional.empty())
                .admitted(Optional.empty())
                .since(e.since())
                .recovery(Recovery.NONE)
                .term(e.term())
                .vote(Optional.empty())
                .build();
    }

    private ReplicaState append(Event.EntriesAppended e) {
        Invariants.check(log.holds(e.previous()), "an append follows an entry", e.previous(), log);
        Log longer = log.truncateAfter(e.previous().index()).append(e.entries());
        return withLog(longer, e.commitIndex());
    }

    /** The snapshot includes everything up to its entry, so the log may begin there or earlier. */
    private ReplicaState taken(Event.SnapshotTaken e) {
        Snapshot s = e.snapshot();
        Invariants.check(log.holds(s.at()), "a snapshot is taken at an entry held", s.at(), log);
        boolean newer = snapshot().isEmpty() || snapshot().get().index().isBefore(s.index());
        Invariants.check(newer, "snapshots never go back", s.at());
        LogPosition here = log.position(s.index());
        Invariants.check(
                s.position().agreesWith(here), "a snapshot is stamped", s.position(), here);
        Invariants.check(
                log.holds(e.base()) && !e.base().index().isAfter(s.index()),
                "a log is cut at or below its snapshot",
                e.base(),
                s.at());
        Log cut = log.compactUpTo(e.base().index());
        return withLog(cut, commitIndex.max(s.index()), snapshots.followedBy(s, cut));
    }

    /** Keeps the entries after the snapshot only if the log has the snapshot's entry. */
    private ReplicaState installed(Snapshot s) {
        boolean held = log.holds(s.at());
        Log rest = held ? log.compactUpTo(s.index()) : Log.after(s.position());
        Invariants.check(
                s.position().agreesWith(rest.origin()),
                "a snapshot says what the log says",
                s.position(),
                rest.origin());
        return withLog(rest, s.index(), KeptSnapshots.only(s));
    }

    /** A previous snapshot is kept only if the log reaches back to it, so the log can stay. */
    private ReplicaState refused(Event.SnapshotRefused e) {
        boolean newest = snapshot().map(Snapshot::id).equals(Optional.of(e.snapshot()));
        Invariants.check(
                newest && snapshots.before().isPresent(),
                "only a newest snapshot with one before it is refused",
                e.snapshot(),
                snapshots.ids());
        return withLog(log, commitIndex, snapshots.withoutNewest());
    }

    private ReplicaState withTerm(Term term, Optional<LeaderId> vote) {
        return ReplicaStateBuilder.builder(this).term(term).vote(vote).build();
    }

    private ReplicaState withLog(Log log, Index commitIndex, KeptSnapshots snapshots) {
        return ReplicaStateBuilder.builder(this)
                .log(log)
                .commitIndex(commitIndex)
                .snapshots(snapshots)
                .build();
    }

    private ReplicaState withLog(Log log, Index commitIndex) {
        return withLog(log, commitIndex, snapshots);
    }

    /** The summary of its log, for candidates. */
    LogSummary logSummary() {
        return new LogSummary(standing(), log.lastId(), founding);
    }

    /** Admits the current incarnation, whose votes and acknowledgements count from here on. */
    private static ReplicaState admitted(ReplicaStateBuilder draft) {
        return draft.admitted(draft.incarnation()).recovery(Recovery.NONE).build();
    }

    /** A vote cast before the wipe counts for no leader, but must not be cast again. */
    private static void dropLog(ReplicaStateBuilder draft) {
        draft.vote(draft.vote().map(granted -> LeaderId.SPENT))
                .log(Log.EMPTY)
                .commitIndex(Index.ZERO)
                .snapshots(KeptSnapshots.NONE);
    }
}
