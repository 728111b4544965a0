package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.TermFence;
import io.ringfence.protocol.internal.Fingerprint;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.KeptSnapshots;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Consent;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.LogSummary;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Moment;
import io.ringfence.protocol.internal.values.Roster;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.SnapshotId;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import io.ringfence.protocol.internal.values.Standing;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** The safety rules with one of them disabled. The simulator must detect each mutant (F20). */
public enum Mutant {
    /** A stale term is treated as the current one. */
    FENCE_OFF(
            new SafetyRules() {
                @Override
                TermFence.Verdict classify(ReplicaState s, Boundary boundary, Term term) {
                    if (term.isBefore(s.term())) return new TermFence.Admitted(boundary);
                    return super.classify(s, boundary, term);
                }
            }),
    /** A vote is granted without being persisted. */
    VOTE_NOT_DURABLE(
            new SafetyRules() {
                @Override
                List<Event> recordVote(Term term, LeaderId leader) {
                    return List.of(new Event.TermAdvanced(term));
                }
            }),
    /** Every candidate gets the term's vote. */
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
    /** A vote is repeated with a log that has entries of the vote's term. */
    VOTE_REPEATED_LATE(
            new SafetyRules() {
                @Override
                boolean mayRepeatVote(ReplicaState s) {
                    return true;
                }
            }),
    /** A bootstrap counts the vote of a disk that was emptied during the campaign. */
    FOUND_ACROSS_A_WIPE(
            new SafetyRules() {
                @Override
                public boolean predatesCampaign(Standing vote, Optional<Standing> preVote) {
                    return true;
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
    /** A leader serves before its no-op entry is committed. */
    SERVE_UNFENCED(
            new SafetyRules() {
                @Override
                public boolean mayServe(Index fence, Index commit) {
                    return true;
                }
            }),
    /** Entries are accepted wherever their index fits. */
    NO_MATCH(
            new SafetyRules() {
                @Override
                boolean holdsPrevious(ReplicaState s, EntryId previous) {
                    return !previous.index().isAfter(s.log().lastId().index());
                }
            }),
    /** An acknowledgement reports the end of the log as matching. */
    MATCH_END_OF_LOG(
            new SafetyRules() {
                @Override
                Index match(Message.Append m, ReplicaState after) {
                    return after.log().lastId().index();
                }
            }),
    /** A follower adopts the leader's commit index beyond its match index. */
    COMMIT_UNMATCHED(
            new SafetyRules() {
                @Override
                Index followerCommit(Message.Append m, ReplicaState after) {
                    return m.commitIndex();
                }
            }),
    /** A new stream's match index is taken from the last index, ignoring the epoch. */
    MATCH_AT_OPENING(
            new SafetyRules() {
                @Override
                public Index matchAtOpening(Log log, EntryId last) {
                    return last.index().min(log.lastId().index());
                }
            }),
    /** Entries are applied early without checking that they are from the current leader. */
    LOG_OF_ANYBODY(
            new SafetyRules() {
                @Override
                boolean isLogOf(Log log, Term leader) {
                    return true;
                }
            }),
    /** Any sender is treated as the leader of the open stream. */
    STREAM_UNOPENED(
            new SafetyRules() {
                @Override
                boolean streamIsOpen(
                        VolatileState volatileState, LeaderId leader, Term term, StreamId stream) {
                    return true;
                }
            }),
    /** A quorum is one voter less than a majority. */
    SMALL_QUORUM(
            new SafetyRules() {
                @Override
                public Quorum quorum(Members members) {
                    Quorum majority = Quorum.of(members);
                    return new Quorum(majority.voters(), majority.needed() - 1);
                }
            }),
    /** A read is served without contacting a quorum. */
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
    /** A read gets the time of its round, although it does not see an earlier entry. */
    READ_AFTER_UNSEEN_ENTRY(
            new SafetyRules() {
                @Override
                public boolean readPrecedesEntry(Index seen, Index last) {
                    return false;
                }
            }),
    /** Votes from a quorum are enough to bootstrap a group. */
    FOUND_BY_QUORUM(
            new SafetyRules() {
                @Override
                public boolean mayFound(
                        Roster roster, SortedMap<ReplicaId, Response.Granted> grants) {
                    return grants.size() >= roster.quorum();
                }
            }),
    /** Any replica accepts a bootstrap, as its current incarnation. */
    FOUND_ANYHOW(
            new SafetyRules() {
                @Override
                boolean acceptsFounding(ReplicaState s, Message.Found m) {
                    return s.log().isEmpty();
                }
            }),
    /** Nodes whose disks are missing create an empty group. */
    OBJECTION_IGNORED(
            new SafetyRules() {
                @Override
                public boolean mayCreate(List<Consent> all) {
                    return true;
                }
            }),
    /** A recovered group is led without the recovery source's log. */
    ORIGIN_IGNORED(
            new SafetyRules() {
                @Override
                public boolean holdsOrigin(Founding group, EntryId last) {
                    return true;
                }
            }),
    /** A replica takes a bootstrap for final that a later one may still replace. */
    IDENTITY_TOO_EARLY(
            new SafetyRules() {
                @Override
                boolean isSettled(ReplicaState s, Founding founding) {
                    return true;
                }
            }),
    /** A recovered group is not later than the one that it replaces. */
    GENERATION_KEPT(
            new SafetyRules() {
                @Override
                long generation(Term bootstrap) {
                    return 0;
                }
            }),
    /** A recovering replica votes and acknowledges like a voter. */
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
    /** An acknowledgement from any replica counts. */
    PATIENTS_ACKNOWLEDGE(
            new SafetyRules() {
                @Override
                public boolean acknowledgementCounts(Standing from, Members members) {
                    return true;
                }
            }),
    /** A replaced disk that comes back continues as a voter. */
    OLD_DISK_STAYS(
            new SafetyRules() {
                @Override
                boolean isSuperseded(ReplicaState s, Index commit) {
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
    /** A vote from an earlier incarnation counts. */
    OLD_INCARNATION_GRANTS(
            new SafetyRules() {
                @Override
                public boolean grantCounts(Standing from, Members members) {
                    return true;
                }
            }),
    /** A replica adopts a leader's term without spending its vote. */
    VOTE_KEPT_ON_ADOPTION(
            new SafetyRules() {
                @Override
                List<Event> adopt(ReplicaState s, Term term, LeaderId leader) {
                    if (!term.isAfter(s.term())) return List.of();
                    return List.of(new Event.TermAdvanced(term));
                }
            }),
    /** The leader counts its local replica as up to date without an acknowledgement. */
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
    /** A snapshot claims one entry more than it covers. */
    SNAPSHOT_TOO_HIGH(
            new SafetyRules() {
                @Override
                LogPosition stamp(Log log, Index at) {
                    return log.position(at.next().min(log.lastId().index()));
                }
            }),
    /** A snapshot claims one entry less than it covers. */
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
    /** A snapshot forgets earlier readmissions. */
    SNAPSHOT_FORGETS_VOTERS(
            stamping(p -> new LogPosition(p.id(), p.stampMillis(), p.totalBytes(), List.of()))),
    /** A snapshot forgets the total size of its entries. */
    SNAPSHOT_FORGETS_SIZE(
            stamping(p -> new LogPosition(p.id(), p.stampMillis(), 0, p.readmissions()))),
    /** Snapshot positions ignore the size of compacted entries. */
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
    /** The previous snapshot is removed although it is still recorded. */
    SNAPSHOT_BEFORE_REMOVED(
            new SafetyRules() {
                @Override
                List<SnapshotId> named(KeptSnapshots kept) {
                    return kept.newest().map(Snapshot::id).stream().toList();
                }
            }),
    /** The log keeps its usual tail after a purge. */
    PURGED_ENTRIES_KEPT(
            new SafetyRules() {
                @Override
                public Index purged(Log log, Index snapshot) {
                    return Index.ZERO;
                }
            }),
    /** A received snapshot is installed without verification. */
    SNAPSHOT_UNCHECKED(
            new SafetyRules() {
                @Override
                boolean isSound(Local.SnapshotChecked m) {
                    return true;
                }
            }),
    /** A snapshot replaces committed entries. */
    INSTALL_BELOW_COMMIT(
            new SafetyRules() {
                @Override
                boolean covers(ReplicaState s, Index commit, EntryId snapshot) {
                    return false;
                }
            }),
    /** A recovering replica drops its log for any leader. */
    DROPPED_FOR_ANYBODY(
            new SafetyRules() {
                @Override
                boolean mayDrop(ReplicaState s, Message.OpenStream m) {
                    return true;
                }
            }),
    /** Divergence is never detected. */
    DIVERGENCE_UNSEEN(
            new SafetyRules() {
                @Override
                public List<ReplicaId> diverged(
                        SortedMap<ReplicaId, Fingerprint> here, Quorum quorum) {
                    return List.of();
                }
            }),
    /** A replica that differs from any other one is considered damaged. */
    CONDEMNED_BY_ONE(
            new SafetyRules() {
                @Override
                public List<ReplicaId> diverged(
                        SortedMap<ReplicaId, Fingerprint> here, Quorum quorum) {
                    return super.diverged(here, new Quorum(quorum.voters(), 1));
                }
            }),
    /** A retaken snapshot is not compared with the refused one. */
    REMADE_UNCHECKED(
            new SafetyRules() {
                @Override
                boolean isAsRecorded(Snapshot refused, Fingerprint made) {
                    return true;
                }
            }),
    /** A replica keeps fetching a snapshot although its leader has offered an older one since. */
    OLDER_OFFER_DROPPED(RebuildMutants.OLDER_OFFER_DROPPED),
    /** A leader that commits nothing keeps serving. */
    STALL_IGNORED(RebuildMutants.STALL_IGNORED),
    /** A leader compacts its log behind a snapshot that its local replica lacks. */
    COMPACTED_PAST_OWN_SNAPSHOT(RebuildMutants.COMPACTED_PAST_OWN_SNAPSHOT),
    /** A snapshot that only its owner reported is offered while other voters respond. */
    LONE_SNAPSHOT_OFFERED(RebuildMutants.LONE_SNAPSHOT_OFFERED),
    /** An unconfirmed copy of a state counts as a second witness. */
    COPY_IS_A_WITNESS(RebuildMutants.COPY_IS_A_WITNESS),
    /** A replica that differed replays the log, and so computes the same state again. */
    REBUILT_FROM_THE_LOG(RebuildMutants.REBUILT_FROM_THE_LOG),
    /** A rebuilt replica is readmitted before its state is compared. */
    READMITTED_UNCOMPARED(RebuildMutants.READMITTED_UNCOMPARED),
    /** A replica that keeps differing is rebuilt again and again. */
    REBUILT_FOR_EVER(RebuildMutants.REBUILT_FOR_EVER),
    /** A full group takes growing commands until the last mark. */
    GROWTH_ADMITTED(GrowthMutants.GROWTH_ADMITTED),
    /** Commands of unknown effect pass above the last mark. */
    UNKNOWN_GROWTH_ADMITTED(GrowthMutants.UNKNOWN_GROWTH_ADMITTED),
    /** Updates of equal size pass below the last mark of a disk. */
    UPDATES_FILL_THE_DISK(GrowthMutants.UPDATES_FILL_THE_DISK),
    /** Above the last mark every command is rejected. */
    DELETES_REJECTED(GrowthMutants.DELETES_REJECTED),
    /** Only the leader's own heap counts. */
    FULL_FOLLOWER_IGNORED(GrowthMutants.FULL_FOLLOWER_IGNORED),
    /** A full group rejects the retry of a command that it has applied. */
    RETRY_REJECTED_AS_FULL(GrowthMutants.RETRY_REJECTED_AS_FULL),
    /** A leader considers only the shapes of the members that are connected. */
    ACTIVE_SHAPE_IGNORED(ReleaseMutants.ACTIVE_SHAPE_IGNORED),
    /** A shape is activated once a majority has it. */
    ACTIVATED_BY_MAJORITY(ReleaseMutants.ACTIVATED_BY_MAJORITY),
    /** The shape of an earlier release is activated again. */
    ROLLBACK_ACTIVATED(ReleaseMutants.ROLLBACK_ACTIVATED),
    /** A leader decides as if no rewrite had closed a kind. */
    MARKS_IGNORED(ReleaseMutants.MARKS_IGNORED),
    /** A release is activated although that was left to an operator. */
    OPERATOR_NOT_AWAITED(ReleaseMutants.OPERATOR_NOT_AWAITED),
    /** A group serves and takes snapshots in an old data format, which is only replayed. */
    OLD_FORMAT_RUNS(ReleaseMutants.OLD_FORMAT_RUNS),
    /** A dead letter keeps its whole error, whatever the limit of its outbox. */
    ERRORS_UNLIMITED(
            new SafetyRules() {
                @Override
                public boolean shortensErrors() {
                    return false;
                }
            }),

    /** A command is decided although an unread timer may be due. */
    HORIZON_IGNORED(TimerMutants.HORIZON_IGNORED),
    /** A due timer in the heap fires before an earlier one on disk. */
    HEAP_TIMERS_FIRST(TimerMutants.HEAP_TIMERS_FIRST),
    /** A command of an entity waits for all due timers. */
    OTHER_TIMERS_AWAITED(TimerMutants.OTHER_TIMERS_AWAITED),
    /** A command of an entity waits for no timer. */
    OWN_TIMERS_PASSED(TimerMutants.OWN_TIMERS_PASSED),
    /** The due timers of a command's entity fire with the latest first. */
    OWN_TIMERS_REVERSED(TimerMutants.OWN_TIMERS_REVERSED),
    /** A leader holds requests again that already wait. */
    HELD_AGAIN(LogMutants.HELD_AGAIN),
    /** A leader appends commands whatever the limit of its log. */
    LOG_UNLIMITED(LogMutants.LOG_UNLIMITED),
    /** A replica takes all entries that a leader sends. */
    REPLICA_UNCAPPED(LogMutants.REPLICA_UNCAPPED),
    /** A leader without room hands over only if it reaches a quorum with room itself. */
    UNRESPONSIVE_IS_DOWN(LogMutants.UNRESPONSIVE_IS_DOWN),
    /** A leader fills the log at once, however long a snapshot takes. */
    PACE_IGNORED(LogMutants.PACE_IGNORED),
    /** Writes keep their pace, although they replace segments as fast as those are fetched. */
    RATIO_FIXED(LogMutants.RATIO_FIXED),
    /** A receiver fetches all chunks after the first missing one. */
    SEGMENTS_FETCHED_AGAIN(LogMutants.SEGMENTS_FETCHED_AGAIN),
    /** A replica removes the snapshots that it is receiving, or that others are reading. */
    SEGMENTS_IN_TRANSFER_REMOVED(LogMutants.SEGMENTS_IN_TRANSFER_REMOVED),
    /** A leader never keeps its log for a transfer that is slower than the writes. */
    TRANSFER_NOT_AWAITED(LogMutants.TRANSFER_NOT_AWAITED),
    /** A replica is resynchronized from an unconfirmed state. */
    RESYNCHRONISED_FROM_ANYBODY(
            new SafetyRules() {
                @Override
                public boolean mayResynchronise(
                        boolean vouchedByQuorum, boolean contradicted, boolean awaited) {
                    return true;
                }
            }),
    /** A replica votes for another candidate during its leader's read lease. */
    VOTE_NOT_HELD(
            new SafetyRules() {
                @Override
                boolean isHeld(VoteHold voteHold, LeaderId asker, long nowMillis) {
                    return false;
                }
            }),
    /** A restart forgets the vote hold. */
    PROMISE_FORGOTTEN(
            new SafetyRules() {
                @Override
                boolean isHeld(VoteHold voteHold, LeaderId asker, long nowMillis) {
                    return voteHold.to().isPresent() && super.isHeld(voteHold, asker, nowMillis);
                }
            }),
    /** A lease is counted from the response's arrival. */
    LEASE_FROM_ANSWER(
            new SafetyRules() {
                @Override
                public Moment leaseStart(Moment sent, Moment answered) {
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
    /** The local replica adopts a state that a former leader computed for the same index. */
    TAKEN_OVER_BY_INDEX(
            new SafetyRules() {
                @Override
                public boolean mayTakeOver(EntryId computed, EntryId applied) {
                    return computed.index().equals(applied.index());
                }
            }),
    /** An acknowledgement from before a rewind counts. */
    REWIND_UNSEEN(FeedMutants.REWIND_UNSEEN),
    /** A handler's command for an event that a rewind repeats is decided. */
    REPEAT_DECIDED(FeedMutants.REPEAT_DECIDED),
    /** The leader's own wall clock is the agreed time. */
    TIME_BY_THE_LEADER(ClockMutants.TIME_BY_THE_LEADER),

    /** The replicated clock runs at the rate of the leader's monotonic clock. */
    RATE_BY_THE_LEADER(ClockMutants.RATE_BY_THE_LEADER),

    /** The replicated clock catches up by an hour at a time. */
    CATCH_UP_CAPPED(ClockMutants.CATCH_UP_CAPPED),

    /** A step of the clock counts as elapsed time. */
    STEP_ELAPSES(ClockMutants.STEP_ELAPSES),

    /** In joint consensus, the new voters alone form a quorum. */
    NEW_MAJORITY_ALONE(ChangeMutants.NEW_MAJORITY_ALONE),
    /** New voters count only once the membership change is committed. */
    VOTERS_AS_COMMITTED(ChangeMutants.VOTERS_AS_COMMITTED),
    /** A leader finishes a membership change based on an inherited commit index. */
    CHANGED_BEFORE_FENCE(ChangeMutants.CHANGED_BEFORE_FENCE),
    /** A membership change starts while another is in progress. */
    CHANGES_SIDE_BY_SIDE(ChangeMutants.CHANGES_SIDE_BY_SIDE),
    /** Joint consensus ends before its entry is committed. */
    FINISHED_UNCONFIRMED(ChangeMutants.FINISHED_UNCONFIRMED),
    /** A leader is elected by replicas whose logs are more up to date than the adopted one. */
    ELECTED_FROM_ABOVE(ChangeMutants.ELECTED_FROM_ABOVE),
    /** A vote counts by replica id, whatever its incarnation. */
    VOTER_BY_NAME(ChangeMutants.VOTER_BY_NAME),
    /** A replica does not vote until its own log names it as a voter. */
    UNAWARE_REFUSES(ChangeMutants.UNAWARE_REFUSES),
    /** A recovering voter joins because a stale message says that no voter has its id. */
    JOINED_BY_LATE_WORD(ChangeMutants.JOINED_BY_LATE_WORD),
    /** A replica that joined mistakes an earlier incarnation for its successor. */
    SUCCEEDED_BY_ITS_PAST(ChangeMutants.SUCCEEDED_BY_ITS_PAST),
    /** A read is confirmed by the initial voters. */
    READ_BY_FORMER_VOTERS(ChangeMutants.READ_BY_FORMER_VOTERS),
    /** A read lease is renewed by the initial voters. */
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
