package io.ringfence.multijvm.machines;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.history.Call;
import io.ringfence.multijvm.harness.history.History;
import io.ringfence.multijvm.harness.history.Result;
import io.ringfence.multijvm.harness.load.Recorder;
import io.ringfence.multijvm.harness.load.Workers;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Clients that order a few items or query the ordered quantity, so that each item is a counter.
 * They use a short timeout, never retry, and record the history.
 */
final class ShopCounters implements AutoCloseable {
    private static final List<String> THINGS = List.of("tea", "rice", "salt");
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PACE = Duration.ofMillis(30);

    private final TestCluster cluster;
    private final Recorder recorder = new Recorder();
    private final Workers workers = new Workers();

    ShopCounters(TestCluster cluster, int clients) {
        this.cluster = cluster;
        workers.start(clients, PACE, this::ask);
    }

    /** Waits for that many more responses. */
    void awaitMore(int count) {
        workers.awaitMore(cluster, count, TestCluster.FORMING, recorder::answered);
    }

    private void ask(int worker, int number) {
        SplittableRandom random = new SplittableRandom((long) number << 16 | worker);
        String client = "c" + worker;
        String thing = THINGS.get(random.nextInt(THINGS.size()));
        Node node = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
        boolean adds = random.nextBoolean();
        if (!node.isRunning()) return;
        Call call = adds ? new Call.Add(1) : new Call.Read();
        String path = adds ? "/submit" : "/query";
        String order = ShopLoad.reserve(client + "-" + number, 1).replace("tea", thing);
        String body = adds ? order : "{\"Count\":{\"thing\":\"%s\"}}".formatted(thing);
        NodeClient gateway = node.client().within(TIMEOUT);
        recorder.keep(
                client,
                thing,
                call,
                () -> Shops.post(gateway, path, body).map(ShopCounters::total));
    }

    private static Result total(JsonNode answer) {
        return new Result.Total(answer.at("/reply/Total/reserved").asLong());
    }

    History stop() {
        workers.stop();
        return recorder.history();
    }

    @Override
    public void close() {
        workers.close();
    }
}
