package io.ringfence.protocol.leader;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.LeaderPhase;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Round;
import io.ringfence.protocol.Standing;
import io.ringfence.protocol.message.Local.Read;
import io.ringfence.protocol.replica.SafetyRules;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The rules of linearizable reads. One round of confirmation serves all reads that wait, and
 * nothing is written.
 */
final class LeaderReads {
    private final SafetyRules rules;

    LeaderReads(SafetyRules rules) {
        this.rules = rules;
    }

    void onRead(LeaderStep step, Read m) {
        if (step.state().phase() != LeaderPhase.SERVING) {
            String reason = LeaderAdmission.notServing(step.state());
            step.act(new LeaderAction.Reject(m.request(), new Rejection.NotServing(reason)));
            return;
        }
        step.become(step.state().with(step.state().reads().plus(m.request())));
        if (!step.state().reads().inFlight()) start(step);
    }

    /**
     * A round that is allotted after now. It is to be asked for until it was: one that is under way
     * is answered first.
     */
    Round ask(LeaderStep step, Optional<Round> asked) {
        Round round = asked.orElseGet(() -> step.state().reads().round().next());
        boolean due = step.state().reads().round().isBefore(round);
        if (due && !step.state().reads().inFlight()) start(step);
        return round;
    }

    /** The number is allotted after the reads arrived, so an answer to it is a fresh one. */
    private void start(LeaderStep step) {
        Index commit = step.replication().commitIndex();
        step.become(step.state().with(step.state().reads().started(commit)));
        for (Progress p : step.replication().progress().values()) {
            LeaderAppends.beat(step, p);
        }
        confirm(step);
    }

    /** A majority, including the local replica, confirmed that the epoch is still the newest. */
    void confirm(LeaderStep step) {
        Reads reads = step.state().reads();
        if (!reads.inFlight() || step.state().phase() != LeaderPhase.SERVING) return;
        if (!rules.readIsConfirmed(reads.round(), confirmedByQuorum(step))) return;
        for (long request : Reads.Chain.toList(reads.asked())) {
            step.act(new LeaderAction.AnswerRead(request, reads.at()));
        }
        step.become(step.state().with(reads.answered()));
        if (reads.waiting() != null) start(step);
    }

    private Round confirmedByQuorum(LeaderStep step) {
        Replication r = step.replication();
        Members voters = rules.readVoters(step.members(), r.founding());
        Map<ReplicaId, Round> rounds = new TreeMap<>();
        for (Progress p : r.progress().values()) {
            Standing standing = p.standing().orElse(null);
            if (standing == null) continue;
            if (!rules.acknowledgementCounts(standing, voters)) continue;
            rounds.put(p.replica(), p.confirmed());
        }
        return rules.quorum(voters).reached(rounds).orElse(Round.ZERO);
    }
}
