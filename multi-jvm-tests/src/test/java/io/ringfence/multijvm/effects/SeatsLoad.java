package io.ringfence.multijvm.effects;

import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Workers;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Customers at all nodes. Each holds a seat of its own, and some confirm it. */
final class SeatsLoad implements AutoCloseable {
    private static final Duration PACE = Duration.ofMillis(500);

    /** The seats whose holds, and whose confirmations, were acknowledged. */
    final Queue<String> held = new ConcurrentLinkedQueue<>();

    final Queue<String> confirmed = new ConcurrentLinkedQueue<>();

    private final SeatsService service;
    private final Workers workers = new Workers();
    private final AtomicInteger numbers = new AtomicInteger();

    /**
     * @param row the row of its seats, unique to this load
     * @param confirms whether every second seat gets a long hold, and is confirmed
     */
    SeatsLoad(SeatsService service, String row, boolean confirms) {
        this.service = service;
        List<Node> nodes = service.cluster.nodes();
        workers.start(nodes.size(), PACE, (worker, turn) -> book(nodes.get(worker), row, confirms));
        awaitMore();
    }

    private void book(Node node, String row, boolean confirms) {
        int number = numbers.incrementAndGet();
        String seat = row + number;
        boolean buys = confirms && number % 2 == 0;
        String form = SeatsService.form(seat, buys ? 15 : 1 + number % 5);
        if (service.post(node, "/hold", form) != 200) return;
        held.add(seat);
        if (buys && service.post(node, "/confirm", form) == 200) confirmed.add(seat);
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
