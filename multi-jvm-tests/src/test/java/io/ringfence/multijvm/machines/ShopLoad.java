package io.ringfence.multijvm.machines;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Workers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Clients that send each order once, round-robin over the nodes. They keep the responses, so that
 * every order can be verified afterwards.
 */
public final class ShopLoad implements AutoCloseable {
    /** Exceeds the quantity limit of an order in both releases. */
    private static final int QUANTITY_MAX = 6;

    /** Longer than any leader change. */
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    private static final Duration PACE = Duration.ofMillis(150);
    private static final String RESERVE =
            "{\"Reserve\":{\"order\":\"%s\",\"thing\":\"tea\",\"quantity\":%d}}";

    /** An order and its outcome. */
    public record PlacedOrder(String order, long quantity, Answer<JsonNode> answer) {
        public boolean isRefusedBy(String rule) {
            return answer instanceof Answer.Rejected<JsonNode> r && r.detail().contains(rule);
        }
    }

    private final TestCluster cluster;
    private final String name;
    private final Queue<PlacedOrder> asked = new ConcurrentLinkedQueue<>();
    private final Workers workers = new Workers();

    private ShopLoad(TestCluster cluster, String name) {
        this.cluster = cluster;
        this.name = name;
    }

    /** The command, as a client of the first release sends it. */
    public static String reserve(String order, long quantity) {
        return RESERVE.formatted(order, quantity);
    }

    /** The command with the field that is new in the second release. */
    static String reserve(String order, long quantity, String customer) {
        return reserve(order, quantity).replace("}}", ",\"customer\":\"" + customer + "\"}}");
    }

    /** A command that is new in the second release. */
    public static String resize(String order, long quantity) {
        return "{\"Resize\":{\"order\":\"%s\",\"quantity\":%d}}".formatted(order, quantity);
    }

    /**
     * @param name a prefix of its orders, unique to this load
     */
    public static ShopLoad start(TestCluster cluster, String name, int clients) {
        ShopLoad load = new ShopLoad(cluster, name);
        load.workers.start(clients, PACE, load::order);
        load.awaitMore(10);
        return load;
    }

    /** Waits for that many more responses. */
    public void awaitMore(int count) {
        workers.awaitMore(cluster, count, TestCluster.FORMING, asked::size);
    }

    /** Waits until that rule has rejected an order. */
    void awaitRefusalBy(String rule) {
        workers.await(
                cluster,
                "an order breaks the rule " + rule,
                TestCluster.FORMING,
                () -> asked.stream().anyMatch(each -> each.isRefusedBy(rule)));
    }

    /** Tries the next node if one is stopping or cannot be reached. */
    private void order(int client, int number) {
        String order = name + "-" + client + "-" + number;
        long quantity = 1L + number % QUANTITY_MAX;
        for (int turn = client + number; turn < client + number + cluster.nodes().size(); turn++) {
            Node node = cluster.nodes().get(turn % cluster.nodes().size());
            if (node.wasStopped()) continue;
            Answer<JsonNode> answer =
                    Shops.post(node.client().within(TIMEOUT), "/submit", reserve(order, quantity));
            if (answer.isRejected(Answer.UNREACHED)) continue;
            asked.add(new PlacedOrder(order, quantity, answer));
            return;
        }
    }

    /** Stops the load, and returns all orders. */
    public List<PlacedOrder> stop() {
        workers.stop();
        return List.copyOf(asked);
    }

    @Override
    public void close() {
        workers.close();
    }

    /**
     * Verifies that every acknowledged order exists as it was sent, and no rejected one does.
     *
     * @param orders the orders in the shop's state
     */
    public static void verify(List<PlacedOrder> asked, JsonNode orders) {
        List<PlacedOrder> lost = new ArrayList<>();
        List<PlacedOrder> smuggled = new ArrayList<>();
        for (PlacedOrder each : asked) {
            long there = orders.path(each.order()).path("quantity").asLong();
            if (each.answer().isDone() && there != each.quantity()) lost.add(each);
            if (each.answer() instanceof Answer.Rejected && there != 0) smuggled.add(each);
        }
        Report.line(
                "%d orders: %d done, %d of unknown outcome",
                asked.size(),
                asked.stream().filter(each -> each.answer().isDone()).count(),
                asked.stream().filter(each -> each.answer() instanceof Answer.Unknown).count());
        assertThat(lost).as("done, and not there").isEmpty();
        assertThat(smuggled).as("rejected, and there").isEmpty();
    }
}
