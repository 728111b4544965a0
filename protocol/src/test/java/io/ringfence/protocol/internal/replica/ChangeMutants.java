package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.LogSummary;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Standing;
import java.util.Optional;

/** Mutants that each disable one of the safety rules for membership changes. */
final class ChangeMutants {
    private ChangeMutants() {}

    static final SafetyRules NEW_MAJORITY_ALONE =
            new SafetyRules() {
                @Override
                public Quorum quorum(Members members) {
                    return Quorum.majorityOf(members.voters().keySet());
                }
            };

    static final SafetyRules VOTERS_AS_COMMITTED =
            new SafetyRules() {
                @Override
                public Members members(Log log, Founding founding, Index commit) {
                    return log.memberHistory().members(founding, commit.min(log.lastId().index()));
                }
            };

    static final SafetyRules CHANGED_BEFORE_FENCE =
            new SafetyRules() {
                @Override
                public boolean mayChangeIn(LeaderPhase phase) {
                    return phase.replicates();
                }
            };

    static final SafetyRules CHANGES_SIDE_BY_SIDE =
            new SafetyRules() {
                @Override
                public boolean mayStartChange(Members members, Index named, Index commit) {
                    return true;
                }
            };

    static final SafetyRules FINISHED_UNCONFIRMED =
            new SafetyRules() {
                @Override
                public boolean mayFinishChange(Members members, Index named, Index commit) {
                    return members.areChanging();
                }
            };

    static final SafetyRules ELECTED_FROM_ABOVE =
            new SafetyRules() {
                @Override
                public boolean elects(LogSummary vote, LogSummary log) {
                    return true;
                }
            };

    static final SafetyRules VOTER_BY_NAME =
            new SafetyRules() {
                @Override
                public boolean grantCounts(Standing from, Members members) {
                    return from.isVoter() && members.voter(from.replica()).isPresent();
                }
            };

    static final SafetyRules UNAWARE_REFUSES =
            new SafetyRules() {
                @Override
                boolean mayGrant(ReplicaState s) {
                    boolean votes =
                            s.founding().isEmpty()
                                    || s.log()
                                            .memberHistory()
                                            .voter(s.founding().get(), s.replica())
                                            .isPresent();
                    return votes && super.mayGrant(s);
                }
            };

    static final SafetyRules JOINED_BY_LATE_WORD =
            new SafetyRules() {
                @Override
                Optional<EntryId> joins(ReplicaState s, Message.OpenStream m) {
                    return m.joins();
                }
            };

    static final SafetyRules SUCCEEDED_BY_ITS_PAST =
            new SafetyRules() {
                @Override
                boolean isSuperseded(ReplicaState s, Index commit) {
                    return s.standing().isVoter()
                            && s.log()
                                    .memberHistory()
                                    .naming(s.replica(), s.founding().orElseThrow())
                                    .filter(
                                            r ->
                                                    !r.incarnation()
                                                            .equals(s.standing().incarnation()))
                                    .isPresent();
                }
            };

    static final SafetyRules READ_BY_FORMER_VOTERS =
            new SafetyRules() {
                @Override
                public Members readVoters(Members now, Founding founding) {
                    return founding.members();
                }
            };

    static final SafetyRules LEASE_OF_FORMER_VOTERS =
            new SafetyRules() {
                @Override
                public Members leaseVoters(Members now, Founding founding) {
                    return founding.members();
                }
            };
}
