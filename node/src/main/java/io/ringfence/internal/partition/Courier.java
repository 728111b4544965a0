package io.ringfence.internal.partition;

import io.ringfence.LeaderTask;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.internal.context.GroupEffects;
import io.ringfence.protocol.effects.Envelope;
import io.ringfence.protocol.effects.PendingEffects;
import io.ringfence.protocol.partition.Channel;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * Delivers the messages of one partition while this node leads it. Each receiver has at most one
 * batch in flight, and holds up no other. It reads what the local replica has applied, so every
 * message is committed.
 *
 * @param receivers the client of each partition
 */
record Courier(
        int partition,
        RunningReplica<?, ?> replica,
        IntFunction<Requester<?, ?>> receivers,
        MessageGate gate)
        implements LeaderTask {
    private static final Duration IDLE = Duration.ofSeconds(30);

    @Override
    public void run(Leadership leadership) throws InterruptedException {
        GroupEffects effects = replica.shared().decisions().effects();
        CourierRun run = new CourierRun(replica, effects, gate);
        Map<String, Line> lines = new HashMap<>();
        ParkedMessages parked = new ParkedMessages(run);
        try {
            while (leadership.isActive()) {
                run.handleResults();
                PendingEffects committed = effects.pending();
                Duration wait = parked.advance(committed).orElse(IDLE);
                for (String outbox : committed.outboxes().keySet()) {
                    if (!Envelope.isToPartition(outbox)) continue;
                    Line line =
                            lines.computeIfAbsent(
                                    outbox,
                                    name -> open(run, Envelope.receiverOf(name), committed));
                    Duration due = line.advance(committed).orElse(IDLE);
                    if (due.compareTo(wait) < 0) wait = due;
                }
                run.await(committed, wait);
            }
        } finally {
            lines.keySet().forEach(effects::succeeded);
        }
    }

    private Line open(CourierRun run, int to, PendingEffects committed) {
        return new Line(run, Channel.open(partition, to, committed), receivers.apply(to));
    }
}
