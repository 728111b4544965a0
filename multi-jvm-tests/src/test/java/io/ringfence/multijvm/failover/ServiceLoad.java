package io.ringfence.multijvm.failover;

import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.history.Call;
import io.ringfence.multijvm.harness.history.Guard;
import io.ringfence.multijvm.harness.load.ServiceGateway;
import io.ringfence.multijvm.harness.load.Workers;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A service without a replica that writes at a fixed rate, without waiting for outcomes. */
final class ServiceLoad implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(20);
    private static final Call WRITE = new Call.Put("value", Guard.none());

    private record Write(long sentNanos, long answeredNanos, boolean done) {}

    private final TestCluster cluster;
    private final ServiceGateway gateway;
    private final Queue<Write> writes = new ConcurrentLinkedQueue<>();
    private final Workers workers = new Workers();

    /**
     * @param jvm options of the service's JVM
     */
    ServiceLoad(TestCluster cluster, String... jvm) {
        this.cluster = cluster;
        this.gateway = ServiceGateway.open(cluster, jvm);
    }

    /** Waits until the service has joined, and starts the load. */
    void begin() {
        cluster.await("the service writes", TestCluster.FORMING, this::write);
        workers.start(1, INTERVAL, (worker, number) -> workers.execute(this::write));
    }

    private boolean write() {
        long sent = System.nanoTime();
        boolean done = gateway.send("of-the-service", WRITE).isDone();
        writes.add(new Write(sent, System.nanoTime(), done));
        return done;
    }

    /**
     * The time from {@code nanos} until a write sent after it is acknowledged. Blocks until then.
     */
    Duration outageSince(long nanos) {
        workers.await(
                cluster,
                "a write of the service is acknowledged",
                TestCluster.FAILOVER,
                () -> firstAcknowledgedSince(nanos).isPresent());
        return Duration.ofNanos(firstAcknowledgedSince(nanos).orElseThrow() - nanos);
    }

    private Optional<Long> firstAcknowledgedSince(long nanos) {
        return writes.stream()
                .filter(write -> write.done() && write.sentNanos() - nanos > 0)
                .map(Write::answeredNanos)
                .min(Comparator.naturalOrder());
    }

    /** The time from {@code nanos} until each write sent during the outage has an outcome. */
    Duration outcomesSince(long nanos) {
        long end = nanos + outageSince(nanos).toNanos();
        return Duration.ofNanos(
                writes.stream()
                        .filter(write -> write.sentNanos() - end <= 0)
                        .mapToLong(write -> write.answeredNanos() - nanos)
                        .max()
                        .orElseThrow());
    }

    /** Waits until one more write is acknowledged, and stops sending. */
    void stop() {
        outageSince(System.nanoTime());
        workers.stop();
    }

    @Override
    public void close() {
        workers.close();
        gateway.close();
    }
}
