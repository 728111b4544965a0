package io.ringfence.internal.node.partition;

import io.ringfence.LeaderTask;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.PartitionRouter;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.internal.replica.context.GroupEffects;
import io.ringfence.internal.replica.context.UpgradeText;
import io.ringfence.internal.replica.delivery.DeliveryRun;
import io.ringfence.internal.replica.group.RunningReplica;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.partition.Channel;
import io.ringfence.protocol.internal.partition.Courier;
import io.ringfence.protocol.internal.partition.CourierPort;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Courier} of one partition while this node leads it.
 *
 * @param receivers the client of each partition
 */
record CourierTask(
        int partition,
        RunningReplica<?, ?> replica,
        IntFunction<Requester<?, ?>> receivers,
        MessageGate gate,
        Supplier<PartitionsView> view)
        implements LeaderTask {
    private static final Logger LOG = LoggerFactory.getLogger(CourierTask.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** A failover or a full receiver is over before this many attempts have failed. */
    private static final int LOGGED_FAILURE = 6;

    @Override
    @SuppressWarnings("ReferenceEquality") // a change gives another instance
    public void run(Leadership leadership) throws InterruptedException {
        Port port = new Port(leadership);
        Courier courier = new Courier(partition, leadership.token().epoch(), port);
        try {
            while (leadership.isActive()) {
                PendingEffects seen = port.committed();
                Duration wait = Duration.ofMillis(courier.advance());
                port.run.await(() -> port.committed() != seen, wait);
            }
        } finally {
            courier.outboxes().forEach(port.effects::succeeded);
        }
    }

    private static CourierPort.Result result(Outcome<Payload> outcome) {
        return new CourierPort.Result(
                outcome instanceof Outcome.Done<Payload> done
                        ? Optional.of(done.result())
                        : Optional.empty(),
                outcome instanceof Outcome.Rejected<Payload> rejected
                        ? Optional.of(rejected.rejection())
                        : Optional.empty());
    }

    private final class Port implements CourierPort {
        private final Leadership leadership;
        private final GroupEffects effects = replica.shared().effects();
        private final DeliveryRun run =
                new DeliveryRun(replica.shared(), replica.requester(), TIMEOUT);
        private final long startNanos = System.nanoTime();
        private boolean holding;

        Port(Leadership leadership) {
            this.leadership = leadership;
        }

        @Override
        public long nowMillis() {
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        }

        @Override
        public PendingEffects committed() {
            return effects.pending();
        }

        @Override
        public int version() {
            return replica.shared().published().replica().orElseThrow().state().log().version();
        }

        @Override
        public List<Long> epochs() {
            PartitionsView now = view.get();
            return now.partitions().mapToObj(now::epoch).toList();
        }

        @Override
        public boolean send(int to, List<Channel.Letter> batch, Consumer<List<Result>> then) {
            Optional<CompletionStage<List<Result>>> results = gate.pass(() -> deliver(to, batch));
            results.ifPresent(all -> run.then(all, then));
            return results.isPresent();
        }

        private CompletionStage<List<Result>> deliver(int to, List<Channel.Letter> batch) {
            Requester<?, ?> receiver = receivers.apply(to);
            return PartitionRouter.all(
                            batch.size(),
                            i ->
                                    receiver.submitRaw(
                                            batch.get(i).command(),
                                            batch.get(i).metadata(),
                                            TIMEOUT))
                    .thenApply(all -> all.stream().map(CourierTask::result).toList());
        }

        @Override
        public void acknowledge(
                Acknowledgement what, Optional<Payload> command, Consumer<Result> then) {
            run.then(run.acknowledge(what, command), done -> then.accept(result(done)));
        }

        @Override
        public void confirmEpoch(Consumer<Boolean> then) {
            run.then(
                    run.confirmEpoch(),
                    read ->
                            then.accept(
                                    read instanceof Outcome.Done<Payload>
                                            && leadership.isActive()));
        }

        @Override
        public boolean isAccepted(int to) {
            return effects.isAccepted(Envelope.outboxTo(to));
        }

        @Override
        public void failed(int to, int failures, String why) {
            effects.failed(Envelope.outboxTo(to), failures, why);
            if (failures == LOGGED_FAILURE) LOG.warn("{} are held up: {}", subject(to), why);
        }

        @Override
        public void stopped(int to, String why) {
            run.stop(Envelope.outboxTo(to), 1, why, "lost");
        }

        @Override
        public void resumed(int to, int failures, boolean stopped) {
            effects.succeeded(Envelope.outboxTo(to));
            if (stopped || failures >= LOGGED_FAILURE) {
                LOG.info("{} are delivered again", subject(to));
            }
        }

        @Override
        public void parked(OutboxQueue parked) {
            LOG.warn(
                    "{} has parked messages that its state machine rejects: {}. The first: {}",
                    replica.shared().group(),
                    parked.deadLetters().size(),
                    parked.deadLetters().iterator().next().cause().error().replaceAll("\\R", " "));
        }

        @Override
        public void held(Optional<String> why) {
            if (why.isPresent()) effects.failed(Envelope.HELD, 1, why.get());
            else effects.succeeded(Envelope.HELD);
            OutboxQueue held = committed().outbox(Envelope.HELD);
            boolean before = holding;
            holding = why.isPresent() && held.size() > 0;
            if (holding && !before) {
                LOG.warn(
                        "{} holds messages. {}",
                        replica.shared().group(),
                        UpgradeText.held(held, why));
            }
        }

        private String subject(int to) {
            return "the messages from " + replica.shared().group() + " to partition " + to;
        }
    }
}
