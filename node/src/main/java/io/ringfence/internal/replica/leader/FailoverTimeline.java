package io.ringfence.internal.replica.leader;

import io.ringfence.Failover;
import io.ringfence.Failover.Phase;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.values.LeaderPhase;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records when a new leader completed each phase before it served. */
final class FailoverTimeline {
    /** The loss of the previous leader's node, and when this node detected it. */
    record Loss(String replica, long detectedAtMillis) {}

    private static final Logger LOG = LoggerFactory.getLogger(LeaderActor.class);

    private final Map<Phase, Long> at = new EnumMap<>(Phase.class);
    private Optional<Loss> loss;

    /** The loss is empty after a leadership transfer, or if there was no previous leader. */
    FailoverTimeline(Optional<Loss> loss, long startedAtMillis) {
        this.loss = loss;
        at.put(Phase.STARTED, startedAtMillis);
    }

    /** For a leader that starts now. */
    static FailoverTimeline startingNow(GroupContext shared, Optional<Loss> loss) {
        return new FailoverTimeline(loss, shared.clock().nowMillis());
    }

    /** Records the end of all earlier phases, including skipped ones. */
    void entered(LeaderPhase phase, long nowMillis) {
        switch (phase) {
            case WAITING, PROBING -> at.keySet().removeIf(p -> p.compareTo(Phase.STARTED) > 0);
            case CAMPAIGNING -> completeUpTo(Phase.PROBED, nowMillis);
            case FOUNDING, RECOVERING -> completeUpTo(Phase.GRANTED, nowMillis);
            case FENCING -> completeUpTo(Phase.RECOVERED, nowMillis);
            case SERVING -> completeUpTo(Phase.FENCED, nowMillis);
        }
    }

    private void completeUpTo(Phase phase, long nowMillis) {
        for (Phase each : Phase.values()) {
            boolean later = each.compareTo(phase) > 0;
            if (each.compareTo(Phase.STARTED) > 0 && !later) at.putIfAbsent(each, nowMillis);
        }
    }

    /** Called when the leader serves. After a failover, publishes and logs the timeline. */
    void publish(LeaderState leader, GroupContext shared) {
        Optional<Failover> failover = after(leader.term().value(), shared.clock().nowMillis());
        if (failover.isEmpty()) return;
        Failover last = failover.get();
        long wallMillis = shared.clock().tick().wallMillis();
        Failover dated = new Failover(last.lost(), last.epoch(), last.millis(), wallMillis);
        shared.failedOver(dated);
        String phases = dated.toString();
        if (!shared.warmup()) LOG.info("{} serves: {}", leader.id(), phases);
    }

    /** The timeline since the loss. Only the first call returns it. */
    Optional<Failover> after(long epoch, long nowMillis) {
        Optional<Loss> since = loss;
        loss = Optional.empty();
        return since.map(lost -> after(lost, epoch, nowMillis));
    }

    private Failover after(Loss lost, long epoch, long nowMillis) {
        at.put(Phase.DETECTED, lost.detectedAtMillis());
        at.put(Phase.SERVING, nowMillis);
        Map<Phase, Long> millis = new EnumMap<>(Phase.class);
        at.forEach((phase, time) -> millis.put(phase, time - lost.detectedAtMillis()));
        return new Failover(lost.replica(), epoch, millis, 0);
    }
}
