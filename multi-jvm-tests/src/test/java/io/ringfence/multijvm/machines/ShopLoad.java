package io.ringfence.multijvm.machines;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients that send each order once, round-robin over the nodes. They keep the responses, so that
 * every order can be verified afterwards.
 */
public final class ShopLoad implements AutoCloseable {
    /** Exceeds the quantity limit of an order in both releases. */
    private static final int QUANTITY_MAX = 6;

    /** Longer than any leader change. */
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    private static final Duration PACE = Duration.ofMillis(80);
    private static final String RESERVE =
            "{\"Reserve\":{\"order\":\"%s\",\"thing\":\"tea\",\"quantity\":%d}}";

    /** An order and its outcome. */
    public record PlacedOrder(String order, long quantity, Answer<JsonNode> answer) {
        public boolean isRefusedBy(String rule) {
            return answer instanceof Answer.Rejected<JsonNode> r && r.detail().contains(rule);
        }
    }

    private final ShopCluster cluster;
    private final String name;
    private final Queue<PlacedOrder> asked = new ConcurrentLinkedQueue<>();
    private final List<Thread> clients = new ArrayList<>();
    private volatile boolean stopped;
    private volatile Throwable failure;

    private ShopLoad(ShopCluster cluster, String name, int clients) {
        this.cluster = cluster;
        this.name = name;
        for (int i = 0; i < clients; i++) {
            int number = i;
            this.clients.add(new Thread(() -> order(number), "shop-client-" + i));
        }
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
    public static ShopLoad start(ShopCluster cluster, String name, int clients) {
        ShopLoad load = new ShopLoad(cluster, name, clients);
        load.clients.forEach(Thread::start);
        load.awaitMore(10);
        return load;
    }

    /** Waits for that many more responses. */
    public void awaitMore(int count) {
        int wanted = asked.size() + count;
        cluster.await(
                count + " more orders are answered",
                () -> failure != null || asked.size() >= wanted);
        checkClients();
    }

    private void checkClients() {
        if (failure != null) throw new AssertionError("a client failed", failure);
    }

    private void order(int client) {
        try {
            for (int number = 0; !stopped; number++) {
                asked.add(order(name + "-" + client + "-" + number, client + number, number));
                LockSupport.parkNanos(PACE.toNanos());
            }
        } catch (RuntimeException | AssertionError e) {
            failure = e;
        }
    }

    /** Tries the next node if one rejects the order. */
    private PlacedOrder order(String order, int turn, int number) {
        long quantity = 1L + number % QUANTITY_MAX;
        String command = reserve(order, quantity);
        for (int moved = 0; ; moved++) {
            ShopNode node = cluster.nodes().get((turn + moved) % cluster.nodes().size());
            var answer =
                    node.ask(c -> ShopNode.post(c.within(TIMEOUT), "/submit", command))
                            .filter(a -> !a.isRejected(Answer.UNREACHED));
            if (answer.isPresent()) return new PlacedOrder(order, quantity, answer.get());
            LockSupport.parkNanos(PACE.toNanos());
        }
    }

    /** The orders and their outcomes so far. */
    List<PlacedOrder> asked() {
        return List.copyOf(asked);
    }

    /** Stops the load, and returns all orders. */
    public List<PlacedOrder> stop() {
        close();
        checkClients();
        return asked();
    }

    @Override
    public void close() {
        stopped = true;
        for (Thread client : clients) {
            try {
                client.join(TIMEOUT.multipliedBy(2).toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        assertThat(clients).as("clients that hear nothing").noneMatch(Thread::isAlive);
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
