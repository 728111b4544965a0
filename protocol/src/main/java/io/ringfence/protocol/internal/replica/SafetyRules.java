package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.TermFence;
import io.ringfence.protocol.internal.Fingerprint;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Growth;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.log.SnapshotPositions;
import io.ringfence.protocol.internal.message.Consent;
import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.LogRoom;
import io.ringfence.protocol.internal.message.LogSummary;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.types.KindMarks;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Moment;
import io.ringfence.protocol.internal.values.Readmission;
import io.ringfence.protocol.internal.values.Roster;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import io.ringfence.protocol.internal.values.Standing;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/**
 * The decisions that safety depends on, one method each. Mutation tests disable one at a time, and
 * the simulator must then find a violation. Only this package can override them.
 */
public class SafetyRules extends OutboxSafetyRules {
    /** The production rules. */
    public static final SafetyRules ALL = new SafetyRules();

    SafetyRules() {}

    /** A message of an older term changes nothing. */
    TermFence.Verdict classify(ReplicaState s, Boundary boundary, Term term) {
        return new TermFence(s.term()).classify(boundary, term);
    }

    /** Whether the term's vote is unspent, or already went to this leader (Raft §5.2). */
    boolean voteIsFree(ReplicaState s, LeaderId leader) {
        return s.vote().isEmpty() || s.vote().get().equals(leader);
    }

    /**
     * A vote is repeated only while the log has no entry of its term. Such an entry proves that the
     * term has a leader, which may have changed the voters so that they would elect a second one.
     */
    boolean mayRepeatVote(ReplicaState s) {
        return s.log().lastId().epoch().isBefore(s.term());
    }

    /** The vote is persisted before the response is sent, or it could be cast twice. */
    List<Event> recordVote(Term term, LeaderId leader) {
        return List.of(new Event.VoteGranted(term, leader));
    }

    /**
     * On first contact with a leader of its term or a newer one, a replica persists that term and a
     * vote for that leader. So a replica that is readmitted in this term cannot vote for another
     * candidate.
     */
    List<Event> adopt(ReplicaState s, Term term, LeaderId leader) {
        boolean known = term.equals(s.term()) && s.vote().isPresent();
        return known ? List.of() : List.of(new Event.VoteGranted(term, leader));
    }

    /** A recovering replica does not vote, because it may have lost earlier votes and entries. */
    boolean mayGrant(ReplicaState s) {
        return !s.standing().isRecovering();
    }

    /** Entries are accepted only if the log has the entry that precedes them (Raft §5.3). */
    boolean holdsPrevious(ReplicaState s, EntryId previous) {
        return s.log().holds(previous);
    }

    /** The match index is the end of the append, never the end of the log. */
    Index match(Message.Append m, ReplicaState after) {
        return m.match();
    }

    /** A follower's commit index never passes the index up to which its log is known to match. */
    Index followerCommit(Message.Append m, ReplicaState after) {
        return m.commitIndex().min(m.match());
    }

    /** Only appends on the open stream are accepted. A restart closes the stream. */
    boolean streamIsOpen(VolatileState volatileState, LeaderId leader, Term term, StreamId stream) {
        return volatileState.follows(leader, term, stream);
    }

    /** A log that ends with an entry of a leader's epoch is that leader's log up to there. */
    boolean isLogOf(Log log, Term leader) {
        return log.lastId().epoch().equals(leader);
    }

    /** A snapshot records its entry, and the metadata of all entries up to there. */
    LogPosition stamp(Log log, Index at) {
        return log.position(at);
    }

    /**
     * The local replica adopts a state that its leader computed only for exactly the same entry id.
     * An entry of another epoch at the same index may have other content.
     */
    public boolean mayTakeOver(EntryId computed, EntryId applied) {
        return computed.equals(applied);
    }

    /** All replicas take snapshots at the same entries, so that they can be compared. */
    Index newestPosition(SnapshotSettings settings, Log log, Index from, Index to) {
        return SnapshotPositions.newest(settings, log, from, to);
    }

    /** Entries that are committed, or equal to the leader's, are never replaced. */
    boolean covers(ReplicaState s, Index commit, EntryId snapshot) {
        return !snapshot.index().isAfter(commit) || s.log().holds(snapshot);
    }

    /** A snapshot at or after a purge leaves none of the purged entries in the log (ADR 0083). */
    public Index purged(Log log, Index snapshot) {
        return log.purgedUpTo(snapshot);
    }

    /** Whether a snapshot that was taken again has the digests of the refused one. */
    boolean isAsRecorded(Snapshot refused, Fingerprint made) {
        return !made.contradicts(refused.fingerprint());
    }

    /**
     * A replica accepts a bootstrap only in the term in which it voted for that leader, as the
     * incarnation that the bootstrap names, and with a log that is empty or is the recovery
     * source's.
     */
    boolean acceptsFounding(ReplicaState s, Message.Found m) {
        Standing me = s.standing();
        return (s.log().isEmpty() || isOrigin(s, m.founding().origin()))
                && !me.isRecovering()
                && s.vote().equals(Optional.of(m.leader()))
                && m.founding().term().equals(s.term())
                && m.founding().names(s.replica(), me.incarnation());
    }

    private static boolean isOrigin(ReplicaState s, EntryId origin) {
        return s.log().lastId().equals(origin) && s.logSummary().isOrigin();
    }

    /** A recovering replica is rebuilt by its own readmission, and only once that is committed. */
    Optional<EntryId> rebuiltBy(ReplicaState s, Index commit) {
        Incarnation now = s.standing().incarnation();
        return s.founding()
                .flatMap(group -> s.log().memberHistory().readmissionOf(s.replica(), group))
                .filter(r -> r.incarnation().equals(now))
                .filter(r -> !r.at().index().isAfter(commit))
                .map(Readmission::at);
    }

    /**
     * A recovering replica drops its log only when the leader names its incarnation, which means
     * that a quorum can do without it. Otherwise it may have the last copy ({@code docs/adr/0028}).
     */
    boolean mayDrop(ReplicaState s, Message.OpenStream m) {
        return s.log().isEmpty() || m.rebuilds().equals(Optional.of(s.standing().incarnation()));
    }

    /**
     * The entry as of which no voter has this replica's id, if the replica may join. The leader's
     * message may be stale, so later entries in the replica's own log take precedence.
     */
    Optional<EntryId> joins(ReplicaState s, Message.OpenStream m) {
        return m.joins()
                .filter(
                        since ->
                                s.log()
                                        .memberHistory()
                                        .naming(s.replica(), m.founding())
                                        .filter(r -> r.at().index().isAfter(since.index()))
                                        .isEmpty());
    }

    /**
     * Whether a committed entry names another incarnation of this replica, so its disk was
     * replaced. Entries from before the replica joined do not count.
     */
    boolean isSuperseded(ReplicaState s, Index commit) {
        Incarnation now = s.standing().incarnation();
        return s.standing().isVoter()
                && s.log()
                        .memberHistory()
                        .naming(s.replica(), s.founding().orElseThrow())
                        .filter(r -> !r.at().index().isAfter(commit))
                        .filter(r -> r.at().index().isAfter(s.since().index()))
                        .filter(r -> !r.incarnation().equals(now))
                        .isPresent();
    }

    /** The most up-to-date log, by its last entry id: epoch first, then index. */
    public LogSummary best(List<LogSummary> logs, ReplicaId localReplica) {
        LogSummary best = logs.get(0);
        for (LogSummary each : logs) {
            int order = each.last().compareTo(best.last());
            if (order > 0 || (order == 0 && each.from().replica().equals(localReplica))) {
                best = each;
            }
        }
        return best;
    }

    /** A vote does not count for a log that is less up to date than the voter's (Raft §5.4.1). */
    public boolean elects(LogSummary vote, LogSummary log) {
        return vote.last().compareTo(log.last()) <= 0;
    }

    /** A bootstrap needs every voter, because a missing one may have a log. */
    public boolean mayFound(Roster roster, SortedMap<ReplicaId, Response.Granted> grants) {
        return !roster.isJoining() && grants.keySet().containsAll(roster.voters());
    }

    /** One objection prevents an empty group, unless an operator has asked for it (ADR 0087). */
    public boolean mayCreate(List<Consent> all) {
        return all.stream().anyMatch(Consent::requested)
                || all.stream().allMatch(each -> each.objection().isEmpty());
    }

    /**
     * A bootstrap counts a vote only from the incarnation that responded to the pre-vote. A disk
     * that was lost during the campaign may have committed entries after the other votes were cast.
     */
    public boolean predatesCampaign(Standing vote, Optional<Standing> preVote) {
        return preVote.map(Standing::incarnation).equals(Optional.of(vote.incarnation()));
    }

    /**
     * The leader of a recovered group must have the recovery source's log. The other replicas
     * started empty, and would otherwise continue without it.
     */
    public boolean holdsOrigin(Founding group, EntryId last) {
        return last.compareTo(group.origin()) >= 0;
    }

    /**
     * A later bootstrap may replace the current one until a log has an entry beyond the origin, so
     * only such an entry makes a replica's identity final (ADR 0077).
     */
    boolean isSettled(ReplicaState s, Founding founding) {
        return s.log().lastId().compareTo(founding.origin()) > 0;
    }

    /** Groups that started empty have no order, because their terms count only elections. */
    long generation(Term bootstrap) {
        return GroupRecovery.follows(bootstrap) ? bootstrap.value() : 0;
    }

    /**
     * The latest membership in the log applies, committed or not. Otherwise the old and the new
     * voters could form independent quorums.
     */
    public Members members(Log log, Founding founding, Index commit) {
        return log.memberHistory().members(founding);
    }

    /** A quorum is a majority of the voters; in joint consensus, also of the old voters. */
    public Quorum quorum(Members members) {
        return Quorum.of(members);
    }

    /** A grant counts only from the incarnation that the adopted log names. */
    public boolean grantCounts(Standing from, Members members) {
        return isVoterOf(members, from);
    }

    /** An acknowledgement counts only from the voter that the leader's log names. */
    public boolean acknowledgementCounts(Standing from, Members members) {
        return isVoterOf(members, from);
    }

    private static boolean isVoterOf(Members members, Standing from) {
        return from.isVoter()
                && members.voter(from.replica()).equals(Optional.of(from.incarnation()));
    }

    /**
     * A membership change starts only after the previous one is finished and committed. Otherwise
     * the quorums of successive leaders might not overlap.
     */
    public boolean mayStartChange(Members members, Index named, Index commit) {
        return !members.areChanging() && !named.isAfter(commit);
    }

    /**
     * Joint consensus ends only after both majorities have the joint entry. The new voters alone
     * commit the final entry.
     */
    public boolean mayFinishChange(Members members, Index named, Index commit) {
        return members.areChanging() && !named.isAfter(commit);
    }

    /**
     * Only a serving leader changes the membership, because the commit index that it inherited may
     * stem from other voters.
     */
    public boolean mayChangeIn(LeaderPhase phase) {
        return phase == LeaderPhase.SERVING;
    }

    /** An entry of an older epoch is never committed by counting (Raft §5.4.2). */
    public boolean commitsByCounting(Term entryEpoch, Term ours) {
        return entryEpoch.equals(ours);
    }

    /** A leader serves only once an entry of its own epoch is committed. */
    public boolean mayServe(Index fence, Index commit) {
        return !fence.isAfter(commit);
    }

    /** A read waits for a heartbeat round that was started after the read arrived. */
    public boolean readIsConfirmed(Round asked, Round confirmedByQuorum) {
        return !confirmedByQuorum.isBefore(asked);
    }

    /** A read does not get a later time than the first entry that it does not see. */
    public boolean readPrecedesEntry(Index seen, Index last) {
        return seen.isBefore(last);
    }

    /** Only the current voters confirm a read, because they may have elected another leader. */
    public Members readVoters(Members now, Founding founding) {
        return now;
    }

    /** A read lease needs the current voters. Those from its start may have been removed. */
    public Members leaseVoters(Members now, Founding founding) {
        return now;
    }

    /** A vote stays held until the leader's read lease has certainly expired. */
    boolean isHeld(VoteHold voteHold, LeaderId candidate, long nowMillis) {
        return voteHold.forbids(candidate, nowMillis);
    }

    /** A lease starts when its round is sent, not when the response arrives. */
    public Moment leaseStart(Moment sent, Moment answered) {
        return sent;
    }

    /** Lease expiry is checked against a time that was taken after the read arrived. */
    public Moment readAt(Moment lastTick, Local.LeaseRead m) {
        return new Moment(m.nowMillis(), m.wallMillis());
    }

    /** No single wall clock moves the replicated clock, not even the leader's. */
    public Optional<Long> agreedTime(
            Quorum quorum, SortedMap<ReplicaId, Long> wallMillis, ReplicaId localReplica) {
        return quorum.reached(wallMillis);
    }

    /** No single monotonic clock sets the rate of the replicated clock, not even the leader's. */
    public Optional<Long> agreedGain(
            Quorum quorum, SortedMap<ReplicaId, Long> gainMillis, ReplicaId localReplica) {
        return quorum.reached(gainMillis);
    }

    /** The clock catches up at once. In parts, each would end the leases granted before it. */
    public long catchUpMillis(long lagMillis) {
        return lagMillis;
    }

    /** A step is not elapsed time, so the log records it. */
    public boolean recordsSteps() {
        return true;
    }

    /** An older data format is only replayed: no leader serves in it, and no snapshot is in it. */
    public boolean runsIn(int format) {
        return format >= Feature.OLDEST_FORMAT;
    }

    /** The match index of a new stream: the replica's last entry, if the leader has it. */
    public Index matchAtOpening(Log log, EntryId last) {
        return log.holds(last) ? last.index() : Index.ZERO;
    }

    /**
     * A replica must never receive a minority's state. Matching reports from a quorum suffice.
     * Otherwise no report may contradict the snapshot, and every voter that responds and has a
     * state must have reported it.
     */
    public boolean mayResynchronise(
            boolean vouchedByQuorum, boolean contradicted, boolean awaited) {
        return vouchedByQuorum || (!contradicted && !awaited);
    }

    /** The replica that a snapshot is evidence of. A copy is never a second witness. */
    public ReplicaId witness(ReplicaId holder, Snapshot snapshot) {
        return snapshot.copyOf().orElse(holder);
    }

    /**
     * A replica that was quarantined starts from the group's snapshot. From the log it might
     * compute the same wrong state again.
     */
    public boolean rebuildsFromSnapshot(Incarnation incarnation) {
        return incarnation.generation() > 0;
    }

    /** A rebuilt replica is readmitted only after it has computed the same state as the voters. */
    public boolean mayReadmit(boolean comparisonPending) {
        return !comparisonPending;
    }

    /** A process that differs for the second time has other rules. A rebuild would not help. */
    boolean staysOut(int verdicts) {
        return verdicts > 1;
    }

    /**
     * A leader never compacts past its local replica's snapshot. That snapshot is the only one that
     * cannot be lost while the leader lives, and the log has to continue from it.
     */
    public Index compactionLimit(Index wanted, Index localSnapshot) {
        return wanted.min(localSnapshot);
    }

    /** A leader whose voters respond, but commit nothing, must not claim to serve. */
    public boolean isStalled(long stalledMillis, long limitMillis) {
        return stalledMillis >= limitMillis;
    }

    /** Every replica stores what the leader accepts, so the fullest node counts (ADR 0062). */
    public HeapLevel groupLevel(HeapLevel ofLeader, HeapLevel ofFullest) {
        return ofFullest;
    }

    /** A full group stops growing, and still accepts the commands that delete data. */
    public boolean rejectsGrowth(HeapLevel level, Growth growth) {
        return switch (growth) {
            case SHRINKS, NONE -> false;
            case UNKNOWN -> level.isAtLeast(HeapLevel.CRITICAL);
            case GROWS -> level.isAtLeast(HeapLevel.FULL);
        };
    }

    /**
     * How a full group counts the growth of a message. A message may use the heap up to the last
     * mark, because what fills the heap may be the messages themselves.
     */
    public Growth growthOfMessage(Growth growth) {
        return growth == Growth.GROWS ? Growth.UNKNOWN : growth;
    }

    /**
     * How a group whose disk is full counts an update of equal size. The update needs no heap, but
     * its entry takes the room of deletes (ADR 0078).
     */
    public Growth growthOfUpdateOnFullDisk() {
        return Growth.UNKNOWN;
    }

    /** Its session executes a command once, and a rejection would claim that it never did. */
    public boolean passesAsRetry(boolean appendedBefore) {
        return appendedBefore;
    }

    /** Requests that already wait are not held any longer, so that none can starve (ADR 0068). */
    public boolean mayHold(boolean requestsWait) {
        return !requestsWait;
    }

    /** A leader appends no command to a log that has reached its limit (ADR 0063). */
    public Optional<Rejection> heedsLogLimit(Optional<Rejection> full) {
        return full;
    }

    /** A voter that does not respond to the leader may still respond to the leader's successor. */
    public boolean othersMayReach(boolean unresponsive) {
        return unresponsive;
    }

    /** A leader leaves the room that a replica saves for the rest of its snapshot. */
    public LogRoom heedsPace(LogRoom reported) {
        return reported;
    }

    /** A replica relies on no leader to limit its log. */
    boolean isBeyondCap(long logBytes, LogLimit limit) {
        return logBytes >= limit.capBytes();
    }

    /**
     * The active shape stands for the members that are down, and for any release to which a node
     * may be rolled back. So a leader commits only what it can read (ADR 0072).
     */
    public TypeShape shapeOfAbsent(Log log) {
        return log.shape();
    }

    /** A rewrite checks the data only once, so every later decision obeys its marks (ADR 0094). */
    public KindMarks limitsWrites(KindMarks marks) {
        return marks;
    }

    /** A member with another shape would be refused after the activation, so all have to agree. */
    public boolean agreeOnShape(int alike, int members) {
        return alike == members;
    }

    /** Stored data may have the names of the active shape, so a rollback must not replace it. */
    public boolean keepsLaterShape(boolean rollback) {
        return rollback;
    }

    /** Whether a release waits for an operator, so that every node can still be rolled back. */
    public boolean leavesToOperator(boolean manual) {
        return manual;
    }

    /** The replicas that contradict a majority about the same position. */
    public List<ReplicaId> diverged(SortedMap<ReplicaId, Fingerprint> here, Quorum quorum) {
        List<ReplicaId> diverged = new ArrayList<>();
        here.forEach(
                (replica, reported) -> {
                    if (isOutvoted(reported, here, quorum)) diverged.add(replica);
                });
        return diverged;
    }

    private static boolean isOutvoted(
            Fingerprint reported, SortedMap<ReplicaId, Fingerprint> here, Quorum quorum) {
        for (Fingerprint other : here.values()) {
            if (!reported.contradicts(other)) continue;
            boolean byState =
                    reported.at().equals(other.at()) && reported.chain().equals(other.chain());
            Set<ReplicaId> agreeing = new TreeSet<>();
            here.forEach(
                    (replica, f) -> {
                        boolean same = f.at().equals(other.at()) && f.chain().equals(other.chain());
                        if (same && (!byState || f.state().equals(other.state()))) {
                            agreeing.add(replica);
                        }
                    });
            if (quorum.isMetBy(agreeing)) return true;
        }
        return false;
    }

    /** The acknowledgements that count toward a quorum. The local replica must send its own. */
    public Map<ReplicaId, Index> counted(
            SortedMap<ReplicaId, Index> acknowledged, Log log, ReplicaId localReplica) {
        return acknowledged;
    }
}
