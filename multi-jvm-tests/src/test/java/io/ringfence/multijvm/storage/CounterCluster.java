package io.ringfence.multijvm.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.Metrics;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SampleCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.history.Call;
import io.ringfence.multijvm.harness.history.Checker;
import io.ringfence.multijvm.harness.history.History;
import io.ringfence.multijvm.harness.history.Result;
import io.ringfence.multijvm.harness.load.Recorder;
import io.ringfence.multijvm.harness.load.Workers;
import io.ringfence.sample.CounterEntities;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Three nodes of {@link CounterEntities}, and their clients. A request may fail only if its node is
 * killed. The nodes take snapshots only on demand, and keep almost no log behind them.
 */
final class CounterCluster extends SampleCluster implements AutoCloseable {
    private static final String PARTITION = "counters-0";
    private static final Path WRONG = Path.of("target", "histories", "SegmentsIT.txt");

    /** The counter of the commands with idempotency keys. Few other commands reach it. */
    private static final int KEYED = 3;

    private final int count;

    private final Map<Node, Login> external = new HashMap<>();
    private final Recorder recorder = new Recorder();
    private final Workers load = new Workers();
    private final Set<Integer> requested = ConcurrentHashMap.newKeySet();

    /** Each request has the read lock, so none is in flight when a node is drained. */
    private final ReadWriteLock requests = new ReentrantReadWriteLock();

    private volatile Node drained;
    private int timers;

    CounterCluster(String name, int count) {
        super(
                TestCluster.prepare(
                        ClusterPlan.three(name)
                                .patient()
                                .withJvm(
                                        "-Dcounters.count=" + count,
                                        "-Dringfence.snapshots.every-entries=0",
                                        "-Dringfence.snapshots.every-size=0",
                                        "-Dringfence.snapshots.tail-entries=2",
                                        "-Dringfence.snapshots.tail-size=1",
                                        "-Dringfence.snapshots.held-size=0",
                                        NodeProcess.databaseTemplate())),
                "counters",
                1);
        this.count = count;
    }

    /** Starts the node on that build of Ringfence. */
    void start(Node node, Path jar, String... options) {
        List<Object> arguments =
                arguments(node, data(node), Optional.ofNullable(external.get(node)));
        cluster.start(
                node.replica(),
                Application.of(CounterEntities.class, any -> arguments).withJar(jar),
                options);
    }

    /** Stops the node gracefully, after its clients have turned to the others. */
    void stop(Node node) {
        requests.writeLock().lock();
        try {
            drained = node;
        } finally {
            requests.writeLock().unlock();
        }
        cluster.stop(node.replica());
        drained = null;
    }

    /**
     * The killed node moves its segments to a new data directory. The database that it has left
     * running is its external one from now on.
     */
    void detachDatabase(Node node) {
        Path before = directory(node).getParent();
        external.put(node, Login.to(node));
        try {
            Files.move(before, Files.createDirectories(data(node)).resolve("entities"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path data(Node node) {
        return external.containsKey(node)
                ? cluster.directory().resolve(node.replica() + "-external")
                : node.dataDirectory();
    }

    /** Takes a backup with the command of that build, and restores it on all nodes with today's. */
    void backUpAndRestore(Path jar, String name) {
        Path backup = cluster.directory().resolve(name);
        List<String> words =
                List.of(
                        "backup",
                        backup.toString(),
                        "--url=http://127.0.0.1:" + leader().httpPort());
        succeeded(
                NodeProcess.start(
                        List.of("-jar", jar.toString()), words, cluster.directory(), name));
        restoreAll(backup);
    }

    /** Creates all counters. */
    void fill() {
        // Each request has a timeout.
        for (int first = 0; first < count; first += 50_000) {
            request(leader(), "fill", first, Math.min(count, first + 50_000)).done();
        }
    }

    /** Gives a timer to some more of the first counters. */
    void setTimers() {
        int first = timers;
        timers += timersPerCall();
        request(leader(), "set-timers", first, timers).done();
    }

    private int timersPerCall() {
        return Math.max(100, count / 100);
    }

    /** The clients read all counters, and write to that many of the first. */
    void startLoad(int written) {
        load.start(
                4, Duration.ofMillis(40), (worker, number) -> requestAny(worker, number, written));
    }

    /** Half of the requests compete for three counters. The others mostly need the disk. */
    private void requestAny(int worker, int number, int written) {
        SplittableRandom random = new SplittableRandom((long) number << 16 | worker);
        boolean adds = random.nextInt(3) > 0;
        int spread = adds ? written : count;
        int key = random.nextInt(random.nextBoolean() ? 3 : spread);
        Node node = cluster.nodes().get(random.nextInt(3));
        requested.add(key);
        requests.readLock().lock();
        try {
            if (node.equals(drained)) return;
            recorder.keep(
                    "c" + worker,
                    String.valueOf(key),
                    adds ? new Call.Add(1) : new Call.Read(),
                    () -> request(node, adds ? "add" : "read", key).map(CounterCluster::total));
        } finally {
            requests.readLock().unlock();
        }
    }

    /** The check of the history would find the command, if it were applied. */
    void awaitKeyRejectedAt(Node node) {
        await(
                "a command with an idempotency key awaits the upgrade",
                () -> {
                    Answer<JsonNode> answer = request(node, "add-once", KEYED, "early", 300);
                    assertThat(answer.isDone()).isFalse();
                    return answer.toString().contains("waiting for an upgrade");
                });
    }

    /**
     * During the fault, clients send each command to all nodes at once, with an idempotency key.
     * Afterwards they repeat all commands. The history has one operation for each key.
     */
    void repeatKeysDuring(Runnable fault) {
        Map<String, JsonNode> replies = new ConcurrentHashMap<>();
        Queue<String> unknown = new ConcurrentLinkedQueue<>();
        try (Workers clients = new Workers()) {
            // Without pauses, so that the fault finds commands in flight.
            clients.start(
                    4,
                    Duration.ofMillis(1),
                    (worker, number) -> addOnce(worker + "-" + number, replies, unknown));
            clients.awaitMore(cluster, 10, TestCluster.FORMING, replies::size);
            fault.run();
            clients.awaitMore(cluster, 10, TestCluster.FORMING, replies::size);
            clients.stop();
        }
        Node leader = leader();
        replies.forEach(
                (key, first) -> assertThat(addOnce(leader, key).done()).as(key).isEqualTo(first));
        Report.line(
                "%d keys were repeated, with %d unknown outcomes", replies.size(), unknown.size());
    }

    private void addOnce(String key, Map<String, JsonNode> replies, Queue<String> unknown) {
        IntConsumer atNode =
                node -> {
                    Answer<JsonNode> answer = addOnce(cluster.nodes().get(node), key);
                    if (answer instanceof Answer.Unknown) unknown.add(key);
                    if (!answer.isDone()) return;
                    JsonNode first = replies.computeIfAbsent(key, any -> answer.done());
                    assertThat(answer.done()).as(key).isEqualTo(first);
                };
        requested.add(KEYED);
        recorder.keep(
                key,
                String.valueOf(KEYED),
                new Call.Add(1),
                () -> {
                    Workers.runOnce(cluster.nodes().size(), atNode);
                    assertThat(replies).containsKey(key);
                    return new Answer.Done<>(total(replies.get(key)));
                });
    }

    private Answer<JsonNode> addOnce(Node node, String key) {
        return request(node, "add-once", KEYED, key, TestCluster.FORMING.toMillis());
    }

    void awaitRequests() {
        load.awaitMore(cluster, 40, TestCluster.FORMING, recorder::answered);
    }

    /** Waits with the load at its full pace. */
    void await(String what, BooleanSupplier condition) {
        load.await(cluster, what, TestCluster.FORMING, condition);
    }

    void stopLoad() {
        load.stop();
    }

    /** Makes the node lead, so that its segments answer the clients. */
    void serveFrom(Node node) {
        lead(node);
        awaitRequests();
    }

    void lead(Node node) {
        cluster.await(node.replica() + " leads", () -> tryToLead(node));
    }

    boolean tryToLead(Node node) {
        assertThat(node.isRunning()).as(node::describe).isTrue();
        String to = "{\"to\":\"" + node.replica() + "\"}";
        return is(node, ReplicaView::leads) || partition(node).lead("transfer", to).isDone();
    }

    void requestSnapshot() {
        partition(leader()).snapshot();
    }

    /** Makes the running nodes take a snapshot, and compare their digests. Returns its index. */
    long snapshot() {
        long at = Await.done("a snapshot", () -> partition(leader()).snapshot());
        for (Node node : cluster.responsive()) {
            cluster.await(
                    node.replica() + " has the snapshot at " + at,
                    () -> is(node, view -> view.snapshotIndex() >= at));
        }
        return at;
    }

    /** Takes a snapshot, and waits until the running nodes have the same segments. */
    void snapshotEqualSegments() {
        snapshot();
        cluster.await(
                "all nodes have the same segments",
                () -> cluster.responsive().stream().map(this::segments).distinct().count() == 1);
    }

    void awaitFormat(int format) {
        for (Node node : cluster.nodes()) {
            cluster.await(
                    node.replica() + " is in data format " + format,
                    () -> status(node).at("/rules/format").asInt() == format);
        }
    }

    /** Starts all nodes with clocks that are past every timer, and with the outbox's handler. */
    void startAfterTheTimers() {
        String clock = "-Dringfence.clock-offset=" + 2 * CounterEntities.DELAY.toHours() + "h";
        String handler = "-D" + CounterEntities.DELIVERS + "=true";
        cluster.nodes().forEach(node -> start(node, NodeProcess.jar(), clock, handler));
    }

    /** The events from data format 5 have waited in the heap, and come before those in the feed. */
    private void checkEvents() {
        Set<Integer> published =
                IntStream.range(0, Math.min(timers, CounterEntities.PUBLISHING))
                        .boxed()
                        .collect(Collectors.toSet());
        cluster.await(
                "all events are delivered",
                () ->
                        cluster.nodes().stream()
                                .flatMap(CounterCluster::delivered)
                                .collect(Collectors.toSet())
                                .equals(published));
        for (Node node : cluster.nodes()) {
            assertThat(delivered(node).distinct().map(number -> number / timersPerCall()).toList())
                    .isSorted();
        }
    }

    private static Stream<Integer> delivered(Node node) {
        return node.process().output().stream()
                .filter(line -> line.startsWith("delivered "))
                .map(line -> Integer.valueOf(line.substring(line.indexOf(' ') + 1)));
    }

    /** Each counter is right, each timer has fired once, and each event was delivered. */
    void check() {
        checkEvents();
        Node leader = leader();
        cluster.await(
                "all timers have fired",
                () -> !numbers(request(leader, "fired", 0, timers).done()).contains(0L));
        snapshotEqualSegments();
        List<Long> fired = numbers(request(leader, "fired", 0, count).done());
        assertThat(IntStream.range(0, count).filter(n -> fired.get(n) != (n < timers ? 1 : 0)))
                .as("counters whose timer has not fired once")
                .isEmpty();
        Answer<JsonNode> totals = request(leader, "totals", 0, count);
        assertThat(IntStream.range(0, count).filter(n -> totals.done().get(n).longValue() != 0))
                .allMatch(requested::contains);
        for (int key : requested) {
            recorder.keep(
                    "last",
                    String.valueOf(key),
                    new Call.Read(),
                    () -> totals.map(all -> total(all.get(key))));
        }
        History history = recorder.history();
        Report.line("%d counters and %d timers: %s", count, timers, history.summary());
        history.verify(Checker.create(), WRONG);
    }

    private static List<Long> numbers(JsonNode array) {
        List<Long> numbers = new ArrayList<>();
        array.forEach(each -> numbers.add(each.longValue()));
        return numbers;
    }

    private static Result total(JsonNode number) {
        return new Result.Total(number.longValue());
    }

    Node leader() {
        List<Node> found = new ArrayList<>();
        cluster.await(
                "the partition has a leader",
                () ->
                        found.addAll(
                                cluster.nodes().stream()
                                        .filter(node -> is(node, ReplicaView::leads))
                                        .toList()));
        return found.get(0);
    }

    static boolean is(Node node, Predicate<ReplicaView> condition) {
        Answer<ReplicaView> status = partition(node).status();
        return status.isDone() && condition.test(status.done());
    }

    static JsonNode status(Node node) {
        return node.get("/groups/" + PARTITION + "/v1/status");
    }

    /** The bytes of snapshots that the node's process has fetched. */
    static double receivedBytes(Node node) {
        return new Metrics(Await.done("it has metrics", node.client()::metrics))
                .value("ringfence_chunk_bytes_total", "way=\"received\"", PARTITION);
    }

    private static NodeClient partition(Node node) {
        NodeClient all = node.client();
        return new NodeClient(
                all.base().resolve("/groups/" + PARTITION), all.within(), all.access());
    }

    Path directory(Node node) {
        return data(node).resolve("entities").resolve(PARTITION);
    }

    /** The names of the node's complete segments, in order. They contain the checksums. */
    List<String> segments(Node node) {
        String[] names = directory(node).toFile().list((parent, name) -> name.endsWith(".segment"));
        return names == null ? List.of() : Stream.of(names).sorted().toList();
    }

    @Override
    public void close() {
        try (cluster) {
            load.close();
        }
    }
}
