package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.message.ClockReading;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.SafetyRules;
import java.util.Set;
import java.util.SortedMap;

/** Keeps the replicated clock at the rate of a majority of the monotonic clocks (ADR 0057). */
final class LeaderClockRate {
    /** Two clocks that run differ in rate by less than an eighth. */
    private static final int GAIN_DIVISOR = 8;

    private final SafetyRules rules;

    LeaderClockRate(SafetyRules rules) {
        this.rules = rules;
    }

    void onAppended(LeaderStep step, Response.Appended m) {
        ReplicaId from = m.from().replica();
        long readMillis = m.clock().map(ClockReading::nowMillis).orElse(0L);
        if (readMillis == 0 || m.sentMillis() == 0 || from.equals(step.localReplica())) return;
        if (!step.state().phase().replicates()) return;
        Replication r = step.replication();
        boolean late = step.now() - m.sentMillis() >= step.settings().checkQuorumMillis();
        if (late || !m.stream().equals(r.progress().get(from).stream())) return;
        // The replica read its clock during the round trip. Clocks count whole milliseconds.
        ClockRates.Rate next =
                new ClockRates.Rate(
                        m.stream(),
                        readMillis - step.now() - 1,
                        readMillis - m.sentMillis() + 1,
                        0);
        ClockRates.Rate last = r.rates().others().get(from);
        if (last != null && last.stream().equals(m.stream())) {
            next = last.narrowedBy(next, countedMillis(step, from, last.shiftTo(next)));
        }
        if (next.equals(last)) return;
        // The gain of a silent replica is the leader's own, and would be repaid on its return.
        Set<ReplicaId> responding = LeaderClock.wallMillis(step.state()).keySet();
        step.become(r.with(r.rates().only(responding).with(from, next)));
        follow(step);
    }

    /**
     * The part of a shift that counts as a gain. It ends the leases early that were granted
     * meanwhile, so it is limited. More than running clocks can gain since the previous response is
     * a jump: the leader was suspended, and all of it must be a step.
     */
    private static long countedMillis(LeaderStep step, ReplicaId from, long shiftMillis) {
        long max = step.settings().heartbeatMillis() / GAIN_DIVISOR;
        if (shiftMillis <= max) return shiftMillis;
        WallClocks.Reading previous = step.state().wallClocks().readings().get(from);
        if (previous == null) return 0;
        long possible = (step.now() - previous.atMillis()) / GAIN_DIVISOR + previous.tripMillis();
        return shiftMillis <= possible ? max : 0;
    }

    /** Adjusts the replicated clock by the greatest gain that a quorum has reached. */
    private void follow(LeaderStep step) {
        Replication r = step.replication();
        long max = step.settings().checkQuorumMillis() / GAIN_DIVISOR;
        SortedMap<ReplicaId, Long> gains = LeaderClock.wallMillis(step.state());
        gains.replaceAll((responding, wall) -> within(max, gainMillis(step, responding)));
        Quorum quorum = rules.quorum(r.membership().members());
        long agreed = rules.agreedGain(quorum, gains, step.localReplica()).orElse(0L);
        ClockRates rest = r.rates().withGains(gain -> within(max, within(max, gain) - agreed));
        // Other voters would later repay a long standstill at once, and so end leases early.
        if (-agreed > step.settings().heartbeatMillis() / GAIN_DIVISOR) {
            rest = rest.withGains(gain -> Math.min(gain, 0));
        }
        step.become(r.with(rest).with(r.clock().adjusted(agreed, step.now())));
    }

    private static long gainMillis(LeaderStep step, ReplicaId replica) {
        Replication r = step.replication();
        if (replica.equals(step.localReplica())) return r.rates().ownGainMillis();
        Progress p = r.progress().get(replica);
        return p == null ? 0 : r.rates().gainMillis(p);
    }

    /** Call each second. Clocks that are wrong at different times must not form a majority. */
    static void forget(LeaderStep step) {
        Replication r = step.replication();
        step.become(r.with(r.rates().withGains(gain -> gain * 7 / 8)));
    }

    private static long within(long max, long millis) {
        return Math.max(-max, Math.min(millis, max));
    }
}
