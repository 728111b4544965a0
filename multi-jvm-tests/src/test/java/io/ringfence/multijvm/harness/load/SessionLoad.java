package io.ringfence.multijvm.harness.load;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.Registry.Written;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.Ticket;
import java.time.Duration;
import java.util.ArrayList;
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
    private static final Duration PACE = Duration.ofMillis(10);

    /** For a load that runs while JVMs start. */
    private static final Duration SLOW_PACE = Duration.ofMillis(40);

    private static final Duration STOP = LIMIT.plusSeconds(10);

    /** A session stores up to 1,024 responses for retries. */
    private static final int ANSWERS = 1000;

    private final TestCluster cluster;
    private final String prefix;
    private final UnaryOperator<Ticket> next;
    private final Map<Ticket, Attempt> done = new ConcurrentHashMap<>();
    private final List<Thread> clients = new ArrayList<>();
    private Duration pace = PACE;
    private volatile boolean stopped;
    private volatile Throwable failure;

    private SessionLoad(TestCluster cluster, String prefix, int count, UnaryOperator<Ticket> next) {
        this.cluster = cluster;
        this.prefix = prefix;
        this.next = next;
        for (int client = 0; client < count; client++) {
            int number = client;
            clients.add(new Thread(() -> writeAll(number), "session-" + client));
        }
    }

    /**
     * Clients acknowledge no response, so every write can be retried. A client whose session is
     * full opens another.
     */
    public static SessionLoad start(TestCluster cluster, String prefix, int clients) {
        return start(new SessionLoad(cluster, prefix, clients, Ticket::next));
    }

    /** Each client acknowledges a response with its next write, so it can write indefinitely. */
    public static SessionLoad startEndless(TestCluster cluster, String prefix, int clients) {
        SessionLoad load = new SessionLoad(cluster, prefix, clients, Ticket::nextOfAnswered);
        load.pace = SLOW_PACE;
        return start(load);
    }

    private static SessionLoad start(SessionLoad load) {
        load.clients.forEach(Thread::start);
        return load;
    }

    /** The writes that are done so far. No write has another outcome. */
    public Map<Ticket, Attempt> done() {
        if (failure != null) throw new AssertionError("a client failed", failure);
        return Map.copyOf(done);
    }

    public void awaitMore(int count, Duration atMost) {
        int wanted = done.size() + count;
        cluster.await(count + " more writes are done", atMost, () -> done().size() >= wanted);
    }

    public Map<Ticket, Attempt> stop() {
        close();
        return done();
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

    private void writeAll(int client) {
        try {
            Ticket ticket = Ticket.first(open(client));
            for (int number = 1; !stopped; number++) {
                String key = prefix + "/" + client + "/" + number;
                done.put(ticket, write(key, client, ticket));
                ticket = next.apply(ticket);
                if (ticket.sequence() - ticket.acknowledgedBelow() >= ANSWERS) {
                    ticket = Ticket.first(open(client));
                }
                LockSupport.parkNanos(pace.toNanos());
            }
        } catch (RuntimeException | AssertionError e) {
            failure = e;
        }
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
        List<Node> nodes = cluster.responsive();
        return nodes.get(turn % nodes.size());
    }
}
