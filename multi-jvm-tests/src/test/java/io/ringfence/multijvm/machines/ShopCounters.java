package io.ringfence.multijvm.machines;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.history.Call;
import io.ringfence.multijvm.harness.history.History;
import io.ringfence.multijvm.harness.history.Result;
import io.ringfence.multijvm.harness.load.Recorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients that order a few items or query the ordered quantity, so that each item is a counter.
 * They use a short timeout, never retry, and record the history.
 */
final class ShopCounters implements AutoCloseable {
    private static final List<String> THINGS = List.of("tea", "rice", "salt");
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PACE = Duration.ofMillis(30);
    private static final Duration STOP = Duration.ofSeconds(20);

    private final ShopCluster cluster;
    private final Recorder recorder = new Recorder();
    private final List<Thread> clients = new ArrayList<>();
    private volatile boolean stopped;
    private volatile Throwable failure;

    private ShopCounters(ShopCluster cluster, int clients) {
        this.cluster = cluster;
        for (int i = 0; i < clients; i++) {
            int number = i;
            this.clients.add(new Thread(() -> run(number), "shop-counter-" + i));
        }
    }

    static ShopCounters start(ShopCluster cluster, int clients) {
        ShopCounters counters = new ShopCounters(cluster, clients);
        counters.clients.forEach(Thread::start);
        return counters;
    }

    /** Waits for that many more responses. */
    void awaitMore(int count) {
        int wanted = recorder.answered() + count;
        cluster.await(
                count + " more requests are answered",
                () -> failure != null || recorder.answered() >= wanted);
        checkClients();
    }

    private void checkClients() {
        if (failure != null) throw new AssertionError("a client failed", failure);
        if (stopped && clients.stream().anyMatch(Thread::isAlive)) {
            throw new AssertionError("a client does not end");
        }
    }

    private void run(int client) {
        Random random = new Random(client);
        try {
            for (int number = 0; !stopped; number++) {
                String thing = THINGS.get(random.nextInt(THINGS.size()));
                ShopNode node = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
                ask("c" + client, number, thing, node, random.nextBoolean());
                LockSupport.parkNanos(PACE.toNanos());
            }
        } catch (RuntimeException | AssertionError e) {
            failure = e;
        }
    }

    private void ask(String client, int number, String thing, ShopNode node, boolean adds) {
        if (!node.place().isRunning()) return;
        Call call = adds ? new Call.Add(1) : new Call.Read();
        String path = adds ? "/submit" : "/query";
        String order = ShopLoad.reserve(client + "-" + number, 1).replace("tea", thing);
        String body = adds ? order : "{\"Count\":{\"thing\":\"%s\"}}".formatted(thing);
        NodeClient gateway = node.place().client().within(TIMEOUT);
        recorder.keep(
                client,
                thing,
                call,
                () -> ShopNode.post(gateway, path, body).map(ShopCounters::total));
    }

    private static Result total(JsonNode answer) {
        return new Result.Total(answer.at("/reply/Total/reserved").asLong());
    }

    History stop() {
        close();
        checkClients();
        return recorder.history();
    }

    @Override
    public void close() {
        stopped = true;
        for (Thread client : clients) {
            try {
                client.join(STOP.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
