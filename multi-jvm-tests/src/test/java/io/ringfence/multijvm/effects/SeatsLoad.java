package io.ringfence.multijvm.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Customers at all nodes. Each holds a seat of its own, and some confirm it. */
final class SeatsLoad implements AutoCloseable {
    /** The seats whose holds, and whose confirmations, were acknowledged. */
    final Queue<String> held = new ConcurrentLinkedQueue<>();

    final Queue<String> confirmed = new ConcurrentLinkedQueue<>();

    private final SeatsCluster cluster;
    private final ScheduledExecutorService customers = Executors.newScheduledThreadPool(3);
    private final List<Future<?>> running = new ArrayList<>();
    private final AtomicInteger numbers = new AtomicInteger();

    /**
     * @param row the row of its seats, unique to this load
     * @param confirms whether every second seat gets a long hold, and is confirmed
     */
    SeatsLoad(SeatsCluster cluster, String row, boolean confirms) {
        this.cluster = cluster;
        for (Node node : cluster.nodes) {
            running.add(
                    customers.scheduleWithFixedDelay(
                            () -> book(node, row, confirms), 0, 150, TimeUnit.MILLISECONDS));
        }
        awaitMore();
    }

    private void book(Node node, String row, boolean confirms) {
        int number = numbers.incrementAndGet();
        String seat = row + number;
        boolean buys = confirms && number % 2 == 0;
        String form = SeatsCluster.form(seat, buys ? 15 : 1 + number % 5);
        if (cluster.post(node, "/hold", form) != 200) return;
        held.add(seat);
        if (buys && cluster.post(node, "/confirm", form) == 200) confirmed.add(seat);
    }

    void awaitMore() {
        int wanted = held.size() + 12;
        cluster.await("more seats are held", () -> held.size() >= wanted);
    }

    void stop() {
        assertThat(running).as("customers that failed").noneMatch(Future::isDone);
        close();
    }

    @Override
    public void close() {
        customers.shutdown();
        cluster.await("the customers have stopped", customers::isTerminated);
    }
}
