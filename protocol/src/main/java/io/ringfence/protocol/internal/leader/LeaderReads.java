package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.Local.Read;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.Standing;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The rules of linearizable reads (Raft's ReadIndex). One heartbeat round confirms all waiting
 * reads, and nothing is written.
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
     * Requests a round that starts after the first call. Call again with the returned round until
     * it has started, because a round in flight completes first.
     */
    Round requestRound(LeaderStep step, Optional<Round> asked) {
        Round round = asked.orElseGet(() -> step.state().reads().round().next());
        boolean due = step.state().reads().round().isBefore(round);
        if (due && !step.state().reads().inFlight()) start(step);
        return round;
    }

    /** The round is numbered after the reads arrived, so no earlier response can confirm it. */
    private void start(LeaderStep step) {
        Index last = step.replication().log().lastId().index();
        step.become(
                step.state()
                        .with(step.state().reads().started(last, time(step.state(), step.now()))));
        for (Progress p : step.replication().progress().values()) {
            LeaderAppends.heartbeat(step, p);
        }
        confirm(step);
    }

    /** Releases the round's reads once a quorum has confirmed that the epoch is current. */
    void confirm(LeaderStep step) {
        Reads reads = step.state().reads();
        if (!reads.inFlight() || step.state().phase() != LeaderPhase.SERVING) return;
        if (!rules.readIsConfirmed(reads.round(), confirmedByQuorum(step))) return;
        for (long request : Reads.Chain.toList(reads.confirming())) {
            allow(step, request, reads.last(), reads.time());
        }
        step.become(step.state().with(reads.answered()));
        if (reads.waiting() != null) start(step);
    }

    /** The earliest time that the leader's next entry can have, at that monotonic time. */
    static ReadTime time(LeaderState s, long nowMillis) {
        Replication r = s.replication().orElseThrow();
        long millis =
                Math.max(r.log().stampMillis(), r.deferred().stampMillis(r.clock().at(nowMillis)));
        return new ReadTime(millis, millis - r.log().stepsMillis());
    }

    /**
     * Allows a read at a time that was taken before the epoch was confirmed, so that no later
     * leader had written by then. The read does not see the entries that are still in flight, and
     * so takes effect before them: otherwise it could find a pass expired that one of them has
     * renewed.
     *
     * @param last the last index of the log at that time
     */
    void allow(LeaderStep step, long request, Index last, ReadTime time) {
        Log log = step.replication().log();
        Index at = last.min(step.replication().commitIndex());
        ReadTime allowed = time;
        if (rules.readPrecedesEntry(at, last)) {
            long nextMillis = log.stampAt(at.next());
            allowed =
                    new ReadTime(
                            Math.min(time.timeMillis(), nextMillis),
                            Math.min(time.steadyMillis(), nextMillis - log.stepsMillis(at.next())));
        }
        step.act(new LeaderAction.AllowRead(request, at, allowed));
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
