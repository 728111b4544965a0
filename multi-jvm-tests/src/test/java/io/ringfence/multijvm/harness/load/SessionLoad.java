package io.ringfence.multijvm.harness.load;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.Registry.Written;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.Ticket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

/**
 * Clients that write each key once in a session, and retry on one node after another until the
 * write is done. A retry of an applied write gets the original response. An attempt describes the
 * last retry.
 */
public final class SessionLoad implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration LIMIT = TestCluster.FORMING;
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final Duration PACE = Duration.ofMillis(20);

    /** For a load that runs while JVMs start. */
    private static final Duration SLOW_PACE = Duration.ofMillis(150);

    /** A session stores up to 1,024 responses for retries. */
    private static final int ANSWERS = 1000;

    private final TestCluster cluster;
    private final String prefix;
    private final UnaryOperator<Ticket> next;
    private final Map<Ticket, Attempt> done = new ConcurrentHashMap<>();
    private final Workers workers = new Workers();
    private final Map<Integer, Ticket> tickets = new ConcurrentHashMap<>();

    private SessionLoad(
            TestCluster cluster,
            String prefix,
            int count,
            Duration pace,
            UnaryOperator<Ticket> next) {
        this.cluster = cluster;
        this.prefix = prefix;
        this.next = next;
        workers.start(count, pace, this::takeTurn);
    }

    /**
     * Clients acknowledge no response, so every write can be retried. A client whose session is
     * full opens another.
     */
    public static SessionLoad start(TestCluster cluster, String prefix, int clients) {
        return new SessionLoad(cluster, prefix, clients, PACE, Ticket::next);
    }

    /** Each client acknowledges a response with its next write, so it can write indefinitely. */
    public static SessionLoad startEndless(TestCluster cluster, String prefix, int clients) {
        return new SessionLoad(cluster, prefix, clients, SLOW_PACE, Ticket::nextOfAnswered);
    }

    /** The writes that are done so far. No write has another outcome. */
    public Map<Ticket, Attempt> done() {
        workers.check();
        return Map.copyOf(done);
    }

    public void awaitMore(int count, Duration atMost) {
        workers.awaitMore(cluster, count, atMost, done::size);
    }

    public Map<Ticket, Attempt> stop() {
        close();
        return done();
    }

    @Override
    public void close() {
        workers.close();
    }

    private void takeTurn(int client, int number) {
        Ticket ticket = tickets.get(client);
        if (ticket == null || ticket.sequence() - ticket.acknowledgedBelow() >= ANSWERS) {
            ticket = Ticket.first(open(client));
        }
        done.put(ticket, write(prefix + "/" + client + "/" + (number + 1), client, ticket));
        tickets.put(client, next.apply(ticket));
    }

    private String open(int client) {
        long end = System.nanoTime() + LIMIT.toNanos();
        for (int turn = client; System.nanoTime() < end; turn++) {
            Answer<String> opened = node(turn).client().within(TIMEOUT).openSession();
            if (opened.isDone()) return opened.done();
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        throw new AssertionError("no session in " + LIMIT);
    }

    private Attempt write(String key, int client, Ticket ticket) {
        String value = "value of " + key;
        long end = System.nanoTime() + LIMIT.toNanos();
        for (int turn = client; System.nanoTime() < end; turn++) {
            Node node = node(turn);
            long sent = System.nanoTime();
            Answer<Written> answer = node.client().within(TIMEOUT).put(key, value, ticket);
            if (answer.isDone()) {
                return new Attempt(key, value, node.replica(), answer, sent, System.nanoTime());
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        throw new AssertionError(key + " was not written in " + LIMIT);
    }

    private Node node(int turn) {
        List<Node> nodes = cluster.forClients();
        return nodes.get(turn % nodes.size());
    }
}
