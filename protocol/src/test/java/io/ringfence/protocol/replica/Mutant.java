package io.ringfence.protocol.replica;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Fingerprint;
import io.ringfence.protocol.Founding;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.LeaderId;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Moment;
import io.ringfence.protocol.Quorum;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Roster;
import io.ringfence.protocol.Round;
import io.ringfence.protocol.SnapshotId;
import io.ringfence.protocol.SnapshotSettings;
import io.ringfence.protocol.Standing;
import io.ringfence.protocol.StreamId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.TermFence;
import io.ringfence.protocol.log.Entry;
import io.ringfence.protocol.log.KeptSnapshots;
import io.ringfence.protocol.log.Log;
import io.ringfence.protocol.log.LogPosition;
import io.ringfence.protocol.log.Snapshot;
import io.ringfence.protocol.message.Local;
import io.ringfence.protocol.message.LogSummary;
import io.ringfence.protocol.message.Message;
import io.ringfence.protocol.message.Response;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * The rules with one of them switched off. The simulator must find out each: so it can fail (F20).
 */
public enum Mutant {
    /** A stale term is taken for the current one. */
    FENCE_OFF(
            new SafetyRules() {
                @Override
                TermFence.Verdict classify(ReplicaState s, Boundary boundary, Term term) {
                    if (term.isBefore(s.term())) return new TermFence.Admitted(boundary);
                    return super.classify(s, boundary, term);
                }
            }),
    /** A vote is told and not written. */
    VOTE_NOT_DURABLE(
            new SafetyRules() {
                @Override
                List<Event> recordVote(Term term, LeaderId leader) {
                    return List.of(new Event.TermAdvanced(term));
                }
            }),
    /** A term's vote is given to whoever asks. */
    VOTE_TWICE(
            new SafetyRules() {
                @Override
                boolean voteIsFree(ReplicaState s, LeaderId leader) {
                    return true;
                }

                @Override
                List<Event> recordVote(Term term, LeaderId leader) {
                    return List.of();
                }
            }),
    /** The local replica's log is adopted, whatever the others hold. */
    ADOPT_HOME(
            new SafetyRules() {
                @Override
                public LogSummary best(List<LogSummary> logs, ReplicaId localReplica) {
                    for (LogSummary each : logs) {
                        if (each.from().replica().equals(localReplica)) return each;
                    }
                    return super.best(logs, localReplica);
                }

                @Override
                public boolean elects(LogSummary vote, LogSummary log) {
                    return true;
                }
            }),
    /** The longest log is adopted, whatever its epoch. */
    ADOPT_LONGEST(
            new SafetyRules() {
                @Override
                public LogSummary best(List<LogSummary> logs, ReplicaId localReplica) {
                    LogSummary best = logs.get(0);
                    for (LogSummary each : logs) {
                        if (each.last().index().isAfter(best.last().index())) best = each;
                    }
                    return best;
                }

                @Override
                public boolean elects(LogSummary vote, LogSummary log) {
                    return true;
                }
            }),
    /** Entries of older epochs are committed by counting. */
    COUNT_OLD_EPOCHS(
            new SafetyRules() {
                @Override
                public boolean commitsByCounting(Term entryEpoch, Term ours) {
                    return true;
                }
            }),
    /** A leader serves before its fence entry is committed. */
    SERVE_UNFENCED(
            new SafetyRules() {
                @Override
                public boolean mayServe(Index fence, Index commit) {
                    return true;
                }
            }),
    /** Entries are taken wherever they fit by index. */
    NO_MATCH(
            new SafetyRules() {
                @Override
                boolean holdsPrevious(ReplicaState s, EntryId previous) {
                    return !previous.index().isAfter(s.log().lastId().index());
                }
            }),
    /** An acknowledgement speaks of the end of the log. */
    MATCH_END_OF_LOG(
            new SafetyRules() {
                @Override
                Index match(Message.Append m, ReplicaState after) {
                    return after.log().lastId().index();
                }
            }),
    /** A follower takes the leader's commit index for its own log's. */
    COMMIT_UNMATCHED(
            new SafetyRules() {
                @Override
                Index followerCommit(Message.Append m, ReplicaState after) {
                    return m.commitIndex();
                }
            }),
    /** What a stream finds at its opening counts as matching by its index alone. */
    MATCH_AT_OPENING(
            new SafetyRules() {
                @Override
                public Index matchAtOpening(Log log, EntryId last) {
                    return last.index().min(log.lastId().index());
                }
            }),
    /** What is being written is taken for the leader's who says what is committed. */
    LOG_OF_ANYBODY(
            new SafetyRules() {
                @Override
                boolean isLogOf(Log log, Term leader) {
                    return true;
                }
            }),
    /** Whoever speaks is taken for the leader whose stream is open. */
    STREAM_UNOPENED(
            new SafetyRules() {
                @Override
                boolean streamIsOpen(
                        VolatileState volatileState, LeaderId leader, Term term, StreamId stream) {
                    return true;
                }
            }),
    /** One fewer than a majority decides. */
    SMALL_QUORUM(
            new SafetyRules() {
                @Override
                public Quorum quorum(Members members) {
                    Quorum majority = members.quorum();
                    return new Quorum(majority.voters(), majority.needed() - 1);
                }
            }),
    /** A read is answered without asking anybody. */
    READ_UNCONFIRMED(
            new SafetyRules() {
                @Override
                public boolean readIsConfirmed(Round asked, Round confirmedByQuorum) {
                    return true;
                }
            }),
    /** A round that was confirmed before the read arrived serves it. */
    READ_OLD_ROUND(
            new SafetyRules() {
                @Override
                public boolean readIsConfirmed(Round asked, Round confirmedByQuorum) {
                    return !confirmedByQuorum.next().isBefore(asked);
                }
            }),
    /** A quorum of the grantees is enough to found a group. */
    FOUND_BY_QUORUM(
            new SafetyRules() {
                @Override
                public boolean mayFound(
                        Roster roster, SortedMap<ReplicaId, Response.Granted> grants) {
                    return grants.size() >= roster.quorum();
                }
            }),
    /** A founding is accepted by whoever gets it, as the incarnation it now is. */
    FOUND_ANYHOW(
            new SafetyRules() {
                @Override
                boolean acceptsFounding(ReplicaState s, Message.Found m) {
                    return s.log().isEmpty();
                }
            }),
    /** A group that was founded anew is led without the log that it was founded from. */
    ORIGIN_IGNORED(
            new SafetyRules() {
                @Override
                public boolean holdsOrigin(Founding group, EntryId last) {
                    return true;
                }
            }),
    /** A recovering replica votes, counts, and acknowledges like anybody. */
    PATIENTS_COUNT(
            new SafetyRules() {
                @Override
                boolean mayGrant(ReplicaState s) {
                    return true;
                }

                @Override
                public boolean acknowledgementCounts(Standing from, Members members) {
                    return true;
                }

                @Override
                public boolean grantCounts(Standing from, Members members) {
                    return true;
                }
            }),
    /** An acknowledgement counts whoever it is from. */
    PATIENTS_ACKNOWLEDGE(
            new SafetyRules() {
                @Override
                public boolean acknowledgementCounts(Standing from, Members members) {
                    return true;
                }
            }),
    /** An old disk that returns goes on as if it were not replaced. */
    OLD_DISK_STAYS(
            new SafetyRules() {
                @Override
                boolean isSucceeded(ReplicaState s, Index commit) {
                    return false;
                }
            }),
    /** A recovering replica is rebuilt by a readmission that is not committed. */
    CURED_UNCOMMITTED(
            new SafetyRules() {
                @Override
                Optional<EntryId> rebuiltBy(ReplicaState s, Index commit) {
                    return super.rebuiltBy(s, s.log().lastId().index());
                }
            }),
    /** A grant of a life that ended counts. */
    OLD_INCARNATION_GRANTS(
            new SafetyRules() {
                @Override
                public boolean grantCounts(Standing from, Members members) {
                    return true;
                }
            }),
    /** Who meets a leader adopts its term and keeps the vote. */
    VOTE_KEPT_ON_ADOPTION(
            new SafetyRules() {
                @Override
                List<Event> adopt(ReplicaState s, Term term, LeaderId leader) {
                    if (!term.isAfter(s.term())) return List.of();
                    return List.of(new Event.TermAdvanced(term));
                }
            }),
    /** The leader counts its local replica as having all that it has. */
    HOME_COUNTED_UNASKED(
            new SafetyRules() {
                @Override
                public Map<ReplicaId, Index> counted(
                        SortedMap<ReplicaId, Index> acknowledged, Log log, ReplicaId localReplica) {
                    SortedMap<ReplicaId, Index> all = new TreeMap<>(acknowledged);
                    all.put(localReplica, log.lastId().index());
                    return all;
                }
            }),
    /** A snapshot says that it holds one entry more than it does. */
    SNAPSHOT_TOO_HIGH(
            new SafetyRules() {
                @Override
                LogPosition stamp(Log log, Index at) {
                    return log.position(at.next().min(log.lastId().index()));
                }
            }),
    /** A snapshot says that it holds one entry less than it does. */
    SNAPSHOT_TOO_LOW(
            new SafetyRules() {
                @Override
                LogPosition stamp(Log log, Index at) {
                    Index first = log.base().index().max(Index.of(1));
                    return log.position(Index.of(at.value() - 1).max(first));
                }
            }),
    /** A snapshot forgets the replicated time of its entry. */
    SNAPSHOT_UNTIMED(stamping(p -> new LogPosition(p.id(), 0, p.totalBytes(), p.readmissions()))),
    /** A snapshot forgets who was readmitted before it. */
    SNAPSHOT_FORGETS_VOTERS(
            stamping(p -> new LogPosition(p.id(), p.stampMillis(), p.totalBytes(), List.of()))),
    /** A snapshot forgets how much was written up to it. */
    SNAPSHOT_FORGETS_SIZE(
            stamping(p -> new LogPosition(p.id(), p.stampMillis(), 0, p.readmissions()))),
    /** What was cut off a log does not count where snapshots are taken. */
    POSITIONS_FROM_THE_BASE(
            new SafetyRules() {
                @Override
                Index newestPosition(SnapshotSettings settings, Log log, Index from, Index to) {
                    LogPosition base = log.origin();
                    LogPosition bare =
                            new LogPosition(base.id(), base.stampMillis(), 0, base.readmissions());
                    List<Entry> held = log.range(log.base().index().next(), log.lastId().index());
                    return super.newestPosition(settings, Log.after(bare).append(held), from, to);
                }
            }),
    /** Only the newest snapshot is kept, though the one before is named. */
    SNAPSHOT_BEFORE_REMOVED(
            new SafetyRules() {
                @Override
                List<SnapshotId> named(KeptSnapshots kept) {
                    return kept.newest().map(Snapshot::id).stream().toList();
                }
            }),
    /** Whatever arrived is installed. */
    SNAPSHOT_UNCHECKED(
            new SafetyRules() {
                @Override
                boolean isSound(Local.SnapshotChecked m) {
                    return true;
                }
            }),
    /** A snapshot replaces what is committed here. */
    INSTALL_BELOW_COMMIT(
            new SafetyRules() {
                @Override
                boolean covers(ReplicaState s, Index commit, EntryId snapshot) {
                    return false;
                }
            }),
    /** A recovering replica drops its log for whoever leads. */
    DROPPED_FOR_ANYBODY(
            new SafetyRules() {
                @Override
                boolean mayDrop(ReplicaState s, Message.OpenStream m) {
                    return true;
                }
            }),
    /** Nobody who differs is found. */
    DIVERGENCE_UNSEEN(
            new SafetyRules() {
                @Override
                public List<ReplicaId> diverged(
                        SortedMap<ReplicaId, Fingerprint> here, Quorum quorum) {
                    return List.of();
                }
            }),
    /** Who differs from anybody at all is taken for the damaged one. */
    CONDEMNED_BY_ONE(
            new SafetyRules() {
                @Override
                public List<ReplicaId> diverged(
                        SortedMap<ReplicaId, Fingerprint> here, Quorum quorum) {
                    return super.diverged(here, new Quorum(quorum.voters(), 1));
                }
            }),
    /** What is made again of an older snapshot is taken for what was lost. */
    REMADE_UNCHECKED(
            new SafetyRules() {
                @Override
                boolean isAsRecorded(Snapshot refused, Fingerprint made) {
                    return true;
                }
            }),
    /** A replica is resynchronised from whatever state somebody holds. */
    RESYNCHRONISED_FROM_ANYBODY(
            new SafetyRules() {
                @Override
                public boolean mayResynchronise(
                        boolean vouchedByQuorum, boolean contradicted, boolean awaited) {
                    return true;
                }
            }),
    /** A replica votes for another while the leader it confirmed answers by lease. */
    VOTE_NOT_HELD(
            new SafetyRules() {
                @Override
                boolean isHeld(VoteHold voteHold, LeaderId asker, long nowMillis) {
                    return false;
                }
            }),
    /** What a replica promised is forgotten with its process. */
    PROMISE_FORGOTTEN(
            new SafetyRules() {
                @Override
                boolean isHeld(VoteHold voteHold, LeaderId asker, long nowMillis) {
                    return voteHold.to().isPresent() && super.isHeld(voteHold, asker, nowMillis);
                }
            }),
    /** A lease is counted from the answer's arrival. */
    LEASE_FROM_ANSWER(
            new SafetyRules() {
                @Override
                public Moment leaseBegins(Moment sent, Moment answered) {
                    return answered;
                }
            }),
    /** A lease is judged by the last tick, which may be from before a pause. */
    LEASE_BY_LAST_TICK(
            new SafetyRules() {
                @Override
                public Moment readAt(Moment lastTick, Local.LeaseRead m) {
                    return lastTick;
                }
            }),
    /** The local replica's machine takes over what a leader that ended had decided. */
    TAKEN_OVER_BY_INDEX(
            new SafetyRules() {
                @Override
                public boolean mayTakeOver(EntryId computed, EntryId applied) {
                    return computed.index().equals(applied.index());
                }
            }),
    /** While the voters change, the new ones decide alone. */
    NEW_MAJORITY_ALONE(ChangeMutants.NEW_MAJORITY_ALONE),
    /** New voters count only once it is committed that they vote. */
    VOTERS_AS_COMMITTED(ChangeMutants.VOTERS_AS_COMMITTED),
    /** A leader ends a change by the commit index that it inherited. */
    CHANGED_BEFORE_FENCE(ChangeMutants.CHANGED_BEFORE_FENCE),
    /** A change begins while another is under way. */
    CHANGES_SIDE_BY_SIDE(ChangeMutants.CHANGES_SIDE_BY_SIDE),
    /** The voters before a change are let go of at once. */
    FINISHED_UNCONFIRMED(ChangeMutants.FINISHED_UNCONFIRMED),
    /** A leader is elected by replicas whose logs are higher than the one that it adopts. */
    ELECTED_FROM_ABOVE(ChangeMutants.ELECTED_FROM_ABOVE),
    /** A grant counts for a voter's name, whichever life it is of. */
    VOTER_BY_NAME(ChangeMutants.VOTER_BY_NAME),
    /** A replica refuses its vote as long as its own log does not say that it votes. */
    UNAWARE_REFUSES(ChangeMutants.UNAWARE_REFUSES),
    /** A recovering voter joins by a late word that nobody votes under its id. */
    JOINED_BY_LATE_WORD(ChangeMutants.JOINED_BY_LATE_WORD),
    /** A replica that joined takes an earlier life of its id for its successor. */
    SUCCEEDED_BY_ITS_PAST(ChangeMutants.SUCCEEDED_BY_ITS_PAST),
    /** A read is confirmed by those who voted when the group was founded. */
    READ_BY_FORMER_VOTERS(ChangeMutants.READ_BY_FORMER_VOTERS),
    /** A lease goes on by the promises of those who voted when the group was founded. */
    LEASE_OF_FORMER_VOTERS(ChangeMutants.LEASE_OF_FORMER_VOTERS);

    private final SafetyRules rules;

    Mutant(SafetyRules rules) {
        this.rules = rules;
    }

    public SafetyRules rules() {
        return rules;
    }

    private static SafetyRules stamping(UnaryOperator<LogPosition> change) {
        return new SafetyRules() {
            @Override
            LogPosition stamp(Log log, Index at) {
                return change.apply(log.position(at));
            }
        };
    }
}
