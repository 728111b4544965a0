package io.ringfence.protocol.replica;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Fingerprint;
import io.ringfence.protocol.Founding;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.LeaderId;
import io.ringfence.protocol.LeaderPhase;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Moment;
import io.ringfence.protocol.Quorum;
import io.ringfence.protocol.Readmission;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Roster;
import io.ringfence.protocol.Round;
import io.ringfence.protocol.SnapshotId;
import io.ringfence.protocol.SnapshotSettings;
import io.ringfence.protocol.Standing;
import io.ringfence.protocol.StreamId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.TermFence;
import io.ringfence.protocol.log.KeptSnapshots;
import io.ringfence.protocol.log.Log;
import io.ringfence.protocol.log.LogPosition;
import io.ringfence.protocol.log.Snapshot;
import io.ringfence.protocol.log.SnapshotPositions;
import io.ringfence.protocol.message.Local;
import io.ringfence.protocol.message.LogSummary;
import io.ringfence.protocol.message.Message;
import io.ringfence.protocol.message.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/**
 * The decisions that safety depends on, each as a method of its own. Tests switch off one at a
 * time, and the simulator must then find a violation. Only this package can create other rules.
 */
public class SafetyRules {
    /** The rules as they are. */
    public static final SafetyRules ALL = new SafetyRules();

    SafetyRules() {}

    /** A message of an older term changes nothing. */
    TermFence.Verdict classify(ReplicaState s, Boundary boundary, Term term) {
        return new TermFence(s.term()).classify(boundary, term);
    }

    /** A term's vote is free, or already this leader's (Raft §5.2). */
    boolean voteIsFree(ReplicaState s, LeaderId leader) {
        return s.vote().isEmpty() || s.vote().get().equals(leader);
    }

    /**
     * The vote is written before the answer is sent. A vote that is not durable could be given
     * twice.
     */
    List<Event> recordVote(Term term, LeaderId leader) {
        return List.of(new Event.VoteGranted(term, leader));
    }

    /**
     * When a replica meets a leader of its term or a newer one, it writes that term, with the vote
     * spent on that leader. So a replica that is readmitted in this term cannot vote for another
     * one.
     */
    List<Event> adopt(ReplicaState s, Term term, LeaderId leader) {
        boolean known = term.equals(s.term()) && s.vote().isPresent();
        return known ? List.of() : List.of(new Event.VoteGranted(term, leader));
    }

    /** A recovering replica grants nothing: what it once promised may be lost. */
    boolean mayGrant(ReplicaState s) {
        return !s.standing().isRecovering();
    }

    /** Entries are accepted only after the very entry that they follow (Raft §5.3). */
    boolean holdsPrevious(ReplicaState s, EntryId previous) {
        return s.log().holds(previous);
    }

    /** What an append made durable: its own end, never the end of the log. */
    Index match(Message.Append m, ReplicaState after) {
        return m.match();
    }

    /**
     * How far a replica may advance its commit index: no further than its log is known to match.
     */
    Index followerCommit(Message.Append m, ReplicaState after) {
        return m.commitIndex().min(m.match());
    }

    /** Only appends of the open stream are taken; a stream is forgotten with the process. */
    boolean streamIsOpen(VolatileState volatileState, LeaderId leader, Term term, StreamId stream) {
        return volatileState.follows(leader, term, stream);
    }

    /** A log that ends with an entry of a leader's epoch is that leader's log up to there. */
    boolean isLogOf(Log log, Term leader) {
        return log.lastId().epoch().equals(leader);
    }

    /** A snapshot says where it was taken, and all that the entries up to there say. */
    LogPosition stamp(Log log, Index at) {
        return log.position(at);
    }

    /**
     * The local replica's machine takes over the state that a leader computed only after the very
     * entry that made it. Of an entry at the same index another leader knows nothing.
     */
    public boolean mayTakeOver(EntryId computed, EntryId applied) {
        return computed.equals(applied);
    }

    /** Snapshots are taken at the same entries by all, so that they can be compared. */
    Index newestPosition(SnapshotSettings settings, Log log, Index from, Index to) {
        return SnapshotPositions.newest(settings, log, from, to);
    }

    /** Entries that are committed, or equal to the leader's, are never replaced. */
    boolean covers(ReplicaState s, Index commit, EntryId snapshot) {
        return !snapshot.index().isAfter(commit) || s.log().holds(snapshot);
    }

    /**
     * Snapshots that must stay. The one before the newest is for when the newest is damaged
     * (docs/adr/0016).
     */
    List<SnapshotId> named(KeptSnapshots kept) {
        return kept.ids();
    }

    /** Whether a snapshot that was taken again has the digests of the refused one. */
    boolean isAsRecorded(Snapshot refused, Fingerprint made) {
        return !made.contradicts(refused.fingerprint());
    }

    /** Bytes that are not what their digest says are no snapshot. */
    boolean isSound(Local.SnapshotChecked m) {
        return m.flaw().isEmpty();
    }

    /**
     * A replica accepts a founding only in the term of its vote for the founder, as the incarnation
     * that the founding names, and with an empty log or the origin's.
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
        return s.log().lastId().equals(origin) && s.holding().isOrigin();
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
     * A recovering replica drops its log only when the leader names its incarnation, because a
     * majority can do without it. Otherwise it may be the last one with this log ({@code
     * docs/adr/0028}).
     */
    boolean mayDrop(ReplicaState s, Message.OpenStream m) {
        return s.log().isEmpty() || m.rebuilds().equals(Optional.of(s.standing().incarnation()));
    }

    /**
     * The entry up to which nobody votes under the id of this replica, if it may join. The leader's
     * word may be a late copy: what this replica's own log says after that entry counts more.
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
     * A committed entry names another incarnation of this replica, so its disk was replaced. A
     * replica that joined later has nothing to do with what was named before.
     */
    boolean isSucceeded(ReplicaState s, Index commit) {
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

    /** The highest log: by its last entry id, epoch first. */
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

    /** Nobody elects a leader whose log is lower than its own (Raft §5.4.1). */
    public boolean elects(LogSummary vote, LogSummary log) {
        return vote.last().compareTo(log.last()) <= 0;
    }

    /** Founding needs every voter: one not asked may hold a log. */
    public boolean mayFound(Roster roster, SortedMap<ReplicaId, Response.Granted> grants) {
        return !roster.isJoining() && grants.keySet().containsAll(roster.voters());
    }

    /**
     * A recovered group may be led only with the log that it was recovered from. The other replicas
     * began without it, and would otherwise continue without it.
     */
    public boolean holdsOrigin(Founding group, EntryId last) {
        return last.compareTo(group.origin()) >= 0;
    }

    /**
     * Who decides is what the last entries of a log say, committed or not. Otherwise voters from
     * before a change and from after it could decide side by side.
     */
    public Members members(Log log, Founding founding, Index commit) {
        return log.memberHistory().members(founding);
    }

    /** Decisions take a majority of the voters; while these change, also of those before. */
    public Quorum quorum(Members members) {
        return members.quorum();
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
     * Another change begins only when the one before is over and committed. Otherwise the voters of
     * a leader may have nobody in common with those of the leader before.
     */
    public boolean mayBegin(Members members, Index named, Index commit) {
        return !members.areChanging() && !named.isAfter(commit);
    }

    /**
     * The voters before a change count until both majorities have it. The new ones alone confirm
     * that it is over.
     */
    public boolean mayFinish(Members members, Index named, Index commit) {
        return members.areChanging() && !named.isAfter(commit);
    }

    /**
     * Only a leader that serves changes the members: the commit index that it inherited may be of
     * other voters.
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

    /** A read waits for a round that was allotted after it arrived. */
    public boolean readIsConfirmed(Round asked, Round confirmedByQuorum) {
        return !confirmedByQuorum.isBefore(asked);
    }

    /** A round is answered by those who vote now. Others may have elected another leader. */
    public Members readVoters(Members now, Founding founding) {
        return now;
    }

    /** A lease binds those who vote now. Who did when it began may have no say any more. */
    public Members leaseVoters(Members now, Founding founding) {
        return now;
    }

    /** The next vote is held for a leader until its lease is over for certain. */
    boolean isHeld(VoteHold voteHold, LeaderId asker, long nowMillis) {
        return voteHold.forbids(asker, nowMillis);
    }

    /** A lease runs from the sending of its round, never from the answer. */
    public Moment leaseBegins(Moment sent, Moment answered) {
        return sent;
    }

    /** Whether a lease is over is judged by the time after the read arrived. */
    public Moment readAt(Moment lastTick, Local.LeaseRead m) {
        return new Moment(m.nowMillis(), m.wallMillis());
    }

    /**
     * What is known to match when a stream opens: the replica's last entry, if the leader has it.
     */
    public Index matchAtOpening(Log log, EntryId last) {
        return log.holds(last) ? last.index() : Index.ZERO;
    }

    /**
     * No replica takes over a minority's state. A majority's reports are enough. Without them,
     * nobody may contradict, and silent voters are waited for.
     */
    public boolean mayResynchronise(
            boolean vouchedByQuorum, boolean contradicted, boolean awaited) {
        return vouchedByQuorum || (!contradicted && !awaited);
    }

    /** The replicas that contradict a majority about the same position. */
    public List<ReplicaId> diverged(SortedMap<ReplicaId, Fingerprint> here, Quorum quorum) {
        List<ReplicaId> diverged = new ArrayList<>();
        here.forEach(
                (replica, said) -> {
                    if (isOutvoted(said, here, quorum)) diverged.add(replica);
                });
        return diverged;
    }

    private static boolean isOutvoted(
            Fingerprint said, SortedMap<ReplicaId, Fingerprint> here, Quorum quorum) {
        for (Fingerprint other : here.values()) {
            if (!said.contradicts(other)) continue;
            boolean byState = said.at().equals(other.at()) && said.chain().equals(other.chain());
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

    /** The acknowledgements that count toward a majority. The local replica's is its own. */
    public Map<ReplicaId, Index> counted(
            SortedMap<ReplicaId, Index> acknowledged, Log log, ReplicaId localReplica) {
        return acknowledged;
    }
}
