package io.ringfence.multijvm.effects;

import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Workers;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Customers at all nodes. Each holds a seat of its own. */
final class SeatsLoad implements AutoCloseable {
    private static final Duration PACE = Duration.ofMillis(500);

    /** The seats whose holds were acknowledged. */
    final Queue<String> held = new ConcurrentLinkedQueue<>();

    private final SeatsService service;
    private final Workers workers = new Workers();
    private final AtomicInteger numbers = new AtomicInteger();

    /**
     * @param row the row of its seats, unique to this load
     */
    SeatsLoad(SeatsService service, String row) {
        this.service = service;
        List<Node> nodes = service.cluster.nodes();
        workers.start(nodes.size(), PACE, (worker, turn) -> book(nodes.get(worker), row));
        awaitMore();
    }

    private void book(Node node, String row) {
        int number = numbers.incrementAndGet();
        String seat = row + number;
        String form = SeatsService.form(seat, 1 + number % 5);
        if (service.post(node, "/hold", form) == 200) held.add(seat);
    }

    void awaitMore() {
        workers.awaitMore(service.cluster, 8, TestCluster.FORMING, held::size);
    }

    void stop() {
        workers.stop();
    }

    @Override
    public void close() {
        workers.close();
    }
}
