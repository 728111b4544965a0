package io.ringfence.multijvm.harness.load;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Condition;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.Registry.Written;
import io.ringfence.multijvm.harness.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients that write, at a steady pace, each key once and each value once, and never try again what
 * may have been applied: so that what became of every single write can be told afterwards.
 */
public final class WriteLoad implements AutoCloseable {
    /** What a client waits for an outcome; while no one leads, it shall ask another node soon. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private static final Duration STOP = Duration.ofSeconds(90);

    /** After all nodes have refused. */
    private static final Duration PAUSE = Duration.ofMillis(50);

    private static final int NOT_SERVING = 503;

    private final TestCluster cluster;
    private final String prefix;
    private final long intervalNanos;
    private final long begunNanos = System.nanoTime();
    private final Duration moves;
    private final Map<Node, Long> restUntilNanos = new ConcurrentHashMap<>();
    private final Queue<Attempt> attempts = new ConcurrentLinkedQueue<>();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final List<Thread> clients = new ArrayList<>();
    private boolean settled;
    private Duration patience = PATIENCE;
    private volatile boolean stopped;
    private volatile Throwable failure;

    private WriteLoad(
            TestCluster cluster, String prefix, int clients, int writesPerSecond, Duration moves) {
        this.cluster = cluster;
        this.prefix = prefix;
        this.moves = moves;
        this.intervalNanos = Duration.ofSeconds(1).toNanos() * clients / writesPerSecond;
        for (int client = 0; client < clients; client++) {
            int number = client;
            this.clients.add(new Thread(() -> write(number), "client-" + client));
        }
    }

    /**
     * Starts it, and waits until a write was acknowledged.
     *
     * @param prefix of the keys, which no other load of the cluster has
     * @param writesPerSecond of all clients together
     */
    public static WriteLoad start(
            TestCluster cluster, String prefix, int clients, int writesPerSecond) {
        return started(new WriteLoad(cluster, prefix, clients, writesPerSecond, Duration.ZERO));
    }

    /**
     * The same with clients that go on to the next node, for so long, while a node takes nothing:
     * as the interface has it, whatever was rejected was certainly not applied. They leave a node
     * that refused them alone for as long as it asked to, while there are others.
     */
    public static WriteLoad startMoving(
            TestCluster cluster, String prefix, int clients, int writesPerSecond, Duration moves) {
        return started(new WriteLoad(cluster, prefix, clients, writesPerSecond, moves));
    }

    /**
     * The same with clients that also wait so long for an outcome. For stories that allow no error:
     * on a busy machine a JVM that has just started takes more than {@link #PATIENCE} for a write.
     */
    public static WriteLoad startPatient(
            TestCluster cluster, String prefix, int clients, int writesPerSecond, Duration waits) {
        WriteLoad load = new WriteLoad(cluster, prefix, clients, writesPerSecond, waits);
        load.patience = waits;
        return started(load);
    }

    /** The same with clients that each stay with one node, whatever becomes of it. */
    public static WriteLoad startSettled(
            TestCluster cluster, String prefix, int clientsPerNode, int writesPerSecond) {
        return startSettled(cluster, prefix, clientsPerNode, writesPerSecond, PATIENCE);
    }

    /** The same with clients that wait so long for an outcome. */
    public static WriteLoad startSettled(
            TestCluster cluster,
            String prefix,
            int clientsPerNode,
            int writesPerSecond,
            Duration waits) {
        int clients = clientsPerNode * cluster.nodes().size();
        WriteLoad load = new WriteLoad(cluster, prefix, clients, writesPerSecond, Duration.ZERO);
        load.settled = true;
        load.patience = waits;
        return started(load);
    }

    private static WriteLoad started(WriteLoad load) {
        load.clients.forEach(Thread::start);
        load.awaitAcknowledged("the first write is", TestCluster.FAILOVER, -1);
        return load;
    }

    /** Waits for a write that is acknowledged in an epoch above the given one. */
    public void awaitAcknowledgedAbove(long epoch, Duration atMost) {
        awaitAcknowledged("a write in an epoch above " + epoch + " is", atMost, epoch);
    }

    private void awaitAcknowledged(String what, Duration atMost, long epoch) {
        cluster.await(
                what + " acknowledged",
                atMost,
                () -> failure != null || tally().acknowledgedAbove(epoch).isPresent());
        checkClients();
    }

    /** Waits until so many more were acknowledged. */
    public void awaitMore(int count, Duration atMost) {
        int wanted = acknowledged.get() + count;
        cluster.await(
                count + " more writes are acknowledged",
                atMost,
                () -> failure != null || acknowledged.get() >= wanted);
        checkClients();
    }

    /** What became of the writes up to now. */
    public Tally tally() {
        return new Tally(prefix, List.copyOf(attempts));
    }

    /** Ends it, and tells what became of all its writes. */
    public Tally stop() {
        close();
        checkClients();
        return tally();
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

    private void checkClients() {
        if (failure != null) throw new AssertionError("a client failed", failure);
    }

    private void write(int client) {
        try {
            long next = begunNanos + intervalNanos * client / clients.size();
            for (int number = 0; !stopped; number++) {
                LockSupport.parkNanos(next - System.nanoTime());
                Attempt attempt = attempt(client, number);
                attempts.add(attempt);
                if (attempt.answer().isDone()) acknowledged.incrementAndGet();
                // Clients that waited together keep their own turns, or the load came in bursts.
                next += intervalNanos * Math.max(1, (System.nanoTime() - next) / intervalNanos);
            }
        } catch (RuntimeException | AssertionError e) {
            failure = e;
        }
    }

    private Attempt attempt(int client, int number) {
        String key = prefix + "/" + client + "/" + number;
        long sent = System.nanoTime();
        int turn = settled ? client : client + number;
        Condition condition = Condition.NONE;
        Attempt attempt = attempt(key, turn, sent, condition);
        for (int moved = 1; goesOn(attempt); moved++) {
            if (moved % cluster.nodes().size() == 0) LockSupport.parkNanos(PAUSE.toNanos());
            // If the stopping node applied the write after all, the repetition is an error.
            if (metClosingServer(attempt)) condition = Condition.ABSENT;
            attempt = attempt(key, turn + moved, sent, condition);
        }
        return attempt;
    }

    private Attempt attempt(String key, int turn, long sent, Condition condition) {
        String value = "value of " + key;
        List<Node> nodes = candidates();
        if (nodes.isEmpty()) return Attempt.nobodyThere(key, value);
        Node node = nodes.get(turn % nodes.size());
        Answer<Written> answer = node.client().within(patience).put(key, value, condition);
        if (answer.isRejected(NOT_SERVING)) rest(node, answer.rejected());
        return new Attempt(key, value, node.replica(), answer, sent, System.nanoTime());
    }

    private List<Node> candidates() {
        List<Node> all = cluster.responsive();
        if (moves.isZero()) return all;
        long now = System.nanoTime();
        List<Node> ready =
                all.stream().filter(n -> restUntilNanos.getOrDefault(n, now) <= now).toList();
        return ready.isEmpty() ? all : ready;
    }

    private void rest(Node node, Answer.Rejected<Written> refusal) {
        long millis = refusal.problem().required("retryAfterMillis").longValue();
        restUntilNanos.put(node, System.nanoTime() + Duration.ofMillis(millis).toNanos());
    }

    /** HTTP/1.1 has no way to close an idle connection while the client may not be sending. */
    private boolean metClosingServer(Attempt attempt) {
        return attempt.answer() instanceof Answer.Unknown<?> unknown
                && unknown.reason().startsWith(NodeClient.CLOSED)
                && cluster.node(attempt.node()).wasStopped();
    }

    private boolean goesOn(Attempt attempt) {
        boolean elsewhere =
                attempt.answer().isRejected(NOT_SERVING)
                        || attempt.answer().isRejected(Answer.UNREACHED)
                        || metClosingServer(attempt);
        long waited = attempt.answeredNanos() - attempt.sentNanos();
        return elsewhere && waited <= moves.toNanos() && !stopped;
    }
}
