package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.message.Message.HoldVote;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.Follower;
import io.ringfence.protocol.internal.values.LeaderId;
import java.util.Optional;

/**
 * Withholds the replica's vote from other candidates while a leader has a read lease. Without lease
 * reads, no vote is held.
 */
final class ReplicaLease {
    private final SafetyRules rules;

    /** The longest time for which a vote may be held here; 0 for none. */
    private final long leaseMillis;

    ReplicaLease(SafetyRules rules, long leaseMillis) {
        this.rules = rules;
        this.leaseMillis = leaseMillis;
    }

    ReplicaDecision on(ReplicaState s, VolatileState volatileState, HoldVote m) {
        if (m.millis() == 0) return release(volatileState, m.leader());
        if (!rules.streamIsOpen(volatileState, m.leader(), m.term(), m.stream())) {
            return ReplicaRules.reply(
                    new Response.StreamUnknown(s.standing(), s.term(), m.leader(), m.stream()));
        }
        if (m.millis() > leaseMillis) {
            String reason =
                    "lease reads of "
                            + m.millis()
                            + " ms need the same setting on every node; here it is "
                            + leaseMillis
                            + " ms";
            return ReplicaRules.reject(s, m.leader(), Boundary.LEASE, reason);
        }
        return ReplicaDecision.act(
                new Action.Keep(volatileState.withVoteHold(VoteHold.to(m.leader()))),
                new Action.Reply(
                        new Response.VoteHeld(
                                s.standing(), s.term(), m.leader(), m.stream(), m.round())));
    }

    /** The old leader confirms that it serves no more lease reads. */
    private static ReplicaDecision release(VolatileState volatileState, LeaderId leader) {
        boolean ours = volatileState.voteHold().to().equals(Optional.of(leader));
        if (!ours) return ReplicaDecision.NOTHING;
        return ReplicaDecision.act(new Action.Keep(volatileState.withVoteHold(VoteHold.NONE)));
    }

    boolean isEnabled() {
        return leaseMillis > 0;
    }

    @SuppressWarnings("ReferenceEquality") // the very same object is meant
    VolatileState onTick(VolatileState volatileState) {
        if (leaseMillis == 0) return volatileState;
        VoteHold counted =
                volatileState
                        .voteHold()
                        .started(volatileState.nowMillis(), Follower.Times.heldMillis(leaseMillis));
        return counted == volatileState.voteHold()
                ? volatileState
                : volatileState.withVoteHold(counted);
    }

    /**
     * The leader for which the vote is withheld from the candidate, or {@link LeaderId#SPENT} if a
     * restart lost its identity. A replica that has never seen a leader holds no vote.
     */
    Optional<LeaderId> holder(ReplicaState s, VolatileState volatileState, LeaderId candidate) {
        boolean possible = leaseMillis > 0 && !s.term().equals(Term.ZERO);
        if (!possible
                || !rules.isHeld(volatileState.voteHold(), candidate, volatileState.nowMillis())) {
            return Optional.empty();
        }
        return Optional.of(volatileState.voteHold().to().orElse(LeaderId.SPENT));
    }
}
