package io.ringfence.multijvm.harness.load;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Condition;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.Registry.Written;
import io.ringfence.multijvm.harness.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients that write unique keys and values at a fixed rate. They never retry a write that may have
 * been applied, so that every write can be verified afterwards.
 */
public final class WriteLoad implements AutoCloseable {
    /**
     * The request timeout. It is short, so that a client soon tries another node during a failover.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The backoff after all nodes have rejected a write. */
    private static final Duration PAUSE = Duration.ofMillis(50);

    private static final int NOT_SERVING = 503;

    private final TestCluster cluster;
    private final String prefix;
    private final Duration moves;
    private final Duration timeout;
    private final Map<Node, Long> restUntilNanos = new ConcurrentHashMap<>();
    private final Queue<Attempt> attempts = new ConcurrentLinkedQueue<>();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final Workers workers = new Workers();
    private boolean settled;

    private WriteLoad(TestCluster cluster, String prefix, Duration moves, Duration timeout) {
        this.cluster = cluster;
        this.prefix = prefix;
        this.moves = moves;
        this.timeout = timeout;
    }

    /**
     * Starts the load, and waits until a write was acknowledged.
     *
     * @param prefix a key prefix that is unique to this load
     * @param writesPerSecond of all clients together
     */
    public static WriteLoad start(
            TestCluster cluster, String prefix, int clients, int writesPerSecond) {
        return startMoving(cluster, prefix, clients, writesPerSecond, Duration.ZERO);
    }

    /**
     * Starts clients that retry a rejected write on the next node, for up to {@code moves}. That is
     * safe, because a rejected write was not applied. They avoid a rejecting node for as long as it
     * requested, if others are available.
     */
    public static WriteLoad startMoving(
            TestCluster cluster, String prefix, int clients, int writesPerSecond, Duration moves) {
        return new WriteLoad(cluster, prefix, moves, TIMEOUT).begin(clients, writesPerSecond);
    }

    /**
     * Like {@link #startMoving}, with {@code waits} as the request timeout too. For tests that
     * allow no error: on a busy machine a cold JVM needs more than {@link #TIMEOUT} for a write.
     */
    public static WriteLoad startPatient(
            TestCluster cluster, String prefix, int clients, int writesPerSecond, Duration waits) {
        return new WriteLoad(cluster, prefix, waits, waits).begin(clients, writesPerSecond);
    }

    /** Starts clients that each stay with one node, whatever happens to it. */
    public static WriteLoad startPinned(
            TestCluster cluster, String prefix, int clientsPerNode, int writesPerSecond) {
        return startPinned(cluster, prefix, clientsPerNode, writesPerSecond, TIMEOUT);
    }

    /** Starts clients that each stay with one node, with {@code waits} as the request timeout. */
    public static WriteLoad startPinned(
            TestCluster cluster,
            String prefix,
            int clientsPerNode,
            int writesPerSecond,
            Duration waits) {
        WriteLoad load = new WriteLoad(cluster, prefix, Duration.ZERO, waits);
        load.settled = true;
        return load.begin(clientsPerNode * cluster.nodes().size(), writesPerSecond);
    }

    private WriteLoad begin(int clients, int writesPerSecond) {
        workers.start(clients, Duration.ofSeconds(clients).dividedBy(writesPerSecond), this::write);
        workers.await(
                cluster,
                "the first write is acknowledged",
                TestCluster.FAILOVER,
                () -> acknowledged.get() > 0);
        return this;
    }

    /** Waits for a write that is acknowledged in an epoch above the given one. */
    public void awaitAcknowledgedAbove(long epoch, Duration atMost) {
        workers.await(
                cluster,
                "a write in an epoch above " + epoch + " is acknowledged",
                atMost,
                () -> tally().acknowledgedAbove(epoch).isPresent());
    }

    /** Waits until that many more writes were acknowledged. */
    public void awaitMore(int count, Duration atMost) {
        workers.awaitMore(cluster, count, atMost, acknowledged::get);
    }

    /** The outcomes so far. */
    public Tally tally() {
        return new Tally(prefix, List.copyOf(attempts));
    }

    /** Stops the load, and returns all outcomes. */
    public Tally stop() {
        workers.stop();
        return tally();
    }

    @Override
    public void close() {
        workers.close();
    }

    private void write(int client, int number) {
        Attempt attempt = attempt(client, number);
        attempts.add(attempt);
        if (attempt.answer().isDone()) acknowledged.incrementAndGet();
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
        if (nodes.isEmpty()) return Attempt.unreachable(key, value);
        Node node = nodes.get(turn % nodes.size());
        Answer<Written> answer = node.client().within(timeout).put(key, value, condition);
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
        return elsewhere && waited <= moves.toNanos() && !workers.isStopped();
    }
}
