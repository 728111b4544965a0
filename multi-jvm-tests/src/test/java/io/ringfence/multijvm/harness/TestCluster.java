package io.ringfence.multijvm.harness;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster of real nodes, each a JVM with a PostgreSQL, and the faults that a test can inject.
 *
 * <p>No process outlives it: {@link #close} or a shutdown hook stops them, and the next start
 * cleans up after a test JVM that was killed.
 */
public final class TestCluster implements AutoCloseable {
    /** A deadline for nodes to start, with new databases, on a busy machine. */
    public static final Duration FORMING = Duration.ofMinutes(4);

    /** A deadline for another node to lead, in any profile. */
    public static final Duration FAILOVER = Duration.ofSeconds(60);

    private static final int LOG_LINES = 25;
    private static final String SOURCE =
            "-Dakka.remote.artery.advanced.tcp.outbound-client-hostname=";
    private static final Path ROOT = Path.of("target", "multi-jvm").toAbsolutePath();

    /** The directories of the clusters that are open. */
    private static final Set<Path> IN_USE = ConcurrentHashMap.newKeySet();

    private final ClusterPlan plan;
    private final Path directory;
    private final Map<String, Node> places = new LinkedHashMap<>();
    private final String seeds;
    // Copy-on-write, because the load reads it concurrently.
    private volatile Map<String, Node> nodes = Map.of();
    private final Optional<Network> network;
    private final Thread shutdownHook = new Thread(this::end, "ends the nodes");

    private TestCluster(ClusterPlan plan) {
        this.plan = plan;
        this.directory = ROOT.resolve(plan.name());
        Stream.of(plan.replicas(), plan.later()).flatMap(List::stream).forEach(this::place);
        this.seeds = places.values().stream().map(Node::address).collect(Collectors.joining(","));
        this.network =
                plan.network()
                        ? Optional.of(new Network(List.copyOf(places.values())))
                        : Optional.empty();
        plan.replicas().forEach(this::add);
    }

    /** Starts all nodes, in empty directories, and waits until they serve. */
    public static TestCluster start(ClusterPlan plan) {
        return start(plan, TestCluster::startAll);
    }

    /** Starts the applications, one for each initial voter, and waits until they serve. */
    public static TestCluster start(ClusterPlan plan, Application... applications) {
        return start(
                plan,
                cluster -> {
                    for (int i = 0; i < applications.length; i++) {
                        cluster.start(plan.replicas().get(i), applications[i]);
                    }
                });
    }

    private static TestCluster start(ClusterPlan plan, Consumer<TestCluster> starting) {
        TestCluster cluster = prepare(plan);
        try {
            starting.accept(cluster);
            cluster.awaitConverged(FORMING);
            return cluster;
        } catch (RuntimeException | AssertionError e) {
            AssertionError told = cluster.withLogs(e);
            cluster.close();
            throw told;
        }
    }

    /** Creates the cluster without starting any node. */
    public static TestCluster prepare(ClusterPlan plan) {
        if (!IN_USE.add(ROOT.resolve(plan.name()))) {
            throw new IllegalStateException(
                    "two clusters are named "
                            + plan.name()
                            + ": rename one, or use @SharesCluster");
        }
        TestCluster cluster = new TestCluster(plan);
        Runtime.getRuntime().addShutdownHook(cluster.shutdownHook);
        cluster.end();
        delete(cluster.directory);
        return cluster;
    }

    public Node node(String replica) {
        return nodes.get(replica);
    }

    public List<Node> nodes() {
        return List.copyOf(nodes.values());
    }

    /** The nodes that are running and not paused. */
    public List<Node> responsive() {
        return nodes.values().stream().filter(Node::isResponsive).toList();
    }

    /** The nodes that a client may try: the responsive ones, or all while none is responsive. */
    public List<Node> forClients() {
        List<Node> responsive = responsive();
        return responsive.isEmpty() ? nodes() : responsive;
    }

    /** The network between the nodes, if the plan has one. */
    public Network network() {
        return network.orElseThrow();
    }

    public Path directory() {
        return directory;
    }

    // Faults and other actions.

    /**
     * Adds a replica, which joins the group when it starts unless it is an initial voter. A name
     * that starts with {@code reader} makes it read-only.
     */
    public void add(String replica) {
        Map<String, Node> more = new LinkedHashMap<>(nodes);
        more.put(replica, place(replica));
        nodes = more;
    }

    private Node place(String replica) {
        return places.computeIfAbsent(
                replica, id -> new Node(id, directory, ClientAccess.of(plan.options())));
    }

    /** Drops a replica that was removed from the group. */
    public void forget(String replica) {
        Map<String, Node> fewer = new LinkedHashMap<>(nodes);
        fewer.remove(replica);
        nodes = fewer;
    }

    public void startAll() {
        nodes.keySet().forEach(this::start);
    }

    public void start(String replica) {
        List<String> jvm = new ArrayList<>(SharedClasses.options());
        jvm.addAll(plan.jvmOf(replica));
        network.map(n -> SOURCE + n.sourceOf(replica)).ifPresent(jvm::add);
        node(replica).start(arguments(node(replica)), jvm);
    }

    /**
     * Starts the node with an application. Of the plan, the profile and the JVM options apply.
     *
     * @param options additional JVM options
     */
    public void start(String replica, Application application, String... options) {
        List<String> jvm = new ArrayList<>(plan.jvmOf(replica));
        jvm.add("-Dringfence.profile=" + plan.profile());
        jvm.addAll(List.of(options));
        jvm.addAll(application.options(node(replica), nodes()));
        node(replica).start(application.words().apply(node(replica)), jvm);
    }

    /** Stops the node gracefully, starts the application, and waits until the replica is back. */
    public void replace(String replica, Application application) {
        stop(replica);
        start(replica, application);
        awaitBack(replica, FORMING);
    }

    /** Moves the leader there, also under load, and waits until that leader serves. */
    public void lead(String replica) {
        byte[] to = ("{\"to\":\"" + replica + "\"}").getBytes(StandardCharsets.UTF_8);
        Node node = node(replica);
        BooleanSupplier leads = () -> leader().filter(l -> l.replica().equals(replica)).isPresent();
        await(
                replica + " leads",
                () ->
                        leads.getAsBoolean()
                                || (node.client().raw("POST", "/v1/leader/transfer", to).isDone()
                                        && leads.getAsBoolean()));
    }

    /** Requests a snapshot, and waits until these nodes have it. Returns its index. */
    public long snapshot(List<Node> holders) {
        long at = Await.done("a snapshot", () -> awaitLeaderNode().client().snapshot());
        for (Node node : holders) {
            await(
                    node.replica() + " has the snapshot at " + at,
                    () -> node.view().filter(v -> v.snapshotIndex() >= at).isPresent());
        }
        return at;
    }

    /** Makes all responsive nodes take a snapshot at the same entry, and compare their states. */
    public long snapshot() {
        return snapshot(responsive());
    }

    /**
     * SIGKILL to the JVM.
     *
     * @return the time of the signal, by {@link System#nanoTime}
     */
    public long kill(String replica) {
        return node(replica).kill();
    }

    /** SIGKILL to all JVMs, as close together as can be. */
    public void killAll() {
        nodes.values().stream()
                .filter(Node::isRunning)
                .map(
                        node ->
                                CompletableFuture.runAsync(
                                        node::kill, kill -> new Thread(kill).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** SIGKILL to the JVM and to its PostgreSQL, and an empty disk. */
    public void killAndWipe(String replica) {
        kill(replica);
        killDatabase(replica);
        delete(node(replica).dataDirectory());
    }

    /** SIGTERM to the JVM, and its exit code. */
    public int stop(String replica) {
        return node(replica).stop();
    }

    /** SIGSTOP to the JVM. */
    public void pause(String replica) {
        node(replica).pause();
    }

    /** SIGCONT to the JVM. */
    public void resume(String replica) {
        node(replica).resume();
    }

    /** SIGKILL to all processes of its PostgreSQL. */
    public void killDatabase(String replica) {
        node(replica).database().kill();
    }

    /** Undoes the previous test's faults, and waits until all replicas have caught up. */
    public void settle() {
        network.ifPresent(Network::heal);
        for (Node node : nodes.values()) {
            if (!node.isRunning()) start(node.replica());
            else if (!node.isResponsive()) node.resume();
        }
        awaitConverged(FORMING);
    }

    /** The arguments after {@code ringfence.jar} that start the node. */
    public List<String> arguments(Node node) {
        List<String> words = new ArrayList<>(List.of("node"));
        words.addAll(List.of("--replica", node.replica()));
        if (plan.replicas().contains(node.replica())) {
            words.addAll(List.of("--voters", String.join(",", plan.replicas())));
        } else {
            words.add(node.replica().startsWith("reader") ? "--reader" : "--join");
        }
        words.addAll(List.of("--host", "127.0.0.1", "--port", Integer.toString(node.port())));
        words.addAll(List.of("--seeds", seeds));
        words.addAll(List.of("--http-port", Integer.toString(node.httpPort())));
        words.addAll(List.of("--data-dir", node.dataDirectory().toString()));
        words.addAll(List.of("--profile", plan.profile()));
        network.ifPresent(
                n -> words.addAll(List.of("--bind", "127.0.0.1:" + n.portOf(node.replica()))));
        words.addAll(plan.options());
        return words;
    }

    // Observations.

    /** The replica that reports leading and serving; of several, that with the highest epoch. */
    public Optional<ReplicaView> leader() {
        return leaderAmong(views());
    }

    private static Optional<ReplicaView> leaderAmong(List<ReplicaView> views) {
        return views.stream()
                .filter(ReplicaView::leads)
                .max(Comparator.comparingLong(ReplicaView::servingEpoch));
    }

    /** The status of each node that responds. */
    public List<ReplicaView> views() {
        return responsive().stream().map(Node::view).flatMap(Optional::stream).toList();
    }

    /** All nodes except that replica's. */
    public List<Node> others(String replica) {
        return nodes.values().stream().filter(n -> !n.replica().equals(replica)).toList();
    }

    /** How often the other nodes have downed that node. */
    public long downings(Node node) {
        String decision = "is downing [akka://ringfence@" + node.address() + "]";
        return nodes.values().stream()
                .flatMap(other -> other.process().output().stream())
                .filter(line -> line.contains(decision))
                .count();
    }

    public ReplicaView awaitLeader(Duration atMost) {
        return awaitLeaderAbove(-1, atMost);
    }

    public Node awaitLeaderNode() {
        return node(awaitLeader(FORMING).replica());
    }

    /** The last of the nodes that do not lead. */
    public Node awaitFollowerNode() {
        List<Node> others = others(awaitLeader(FORMING).replica());
        return others.get(others.size() - 1);
    }

    /** Waits for a leader with a higher epoch. */
    public ReplicaView awaitLeaderAbove(long epoch, Duration atMost) {
        String what = epoch < 0 ? "there is a leader" : "a leader has an epoch above " + epoch;
        return awaitSeen(what, atMost, () -> leader().filter(l -> l.servingEpoch() > epoch));
    }

    /** Waits until all nodes run, and have stored and applied the leader's entire log. */
    public ReplicaView awaitConverged(Duration atMost) {
        return awaitSeen("all replicas are level", atMost, this::levelLeader);
    }

    /** Returns the view that matched, because on a busy machine the next poll may fail. */
    private ReplicaView awaitSeen(
            String what, Duration atMost, Supplier<Optional<ReplicaView>> look) {
        AtomicReference<ReplicaView> seen = new AtomicReference<>();
        awaitLasting(
                what,
                atMost,
                () -> {
                    if (nodes.values().stream().noneMatch(Node::isRunning)) return true;
                    look.get().ifPresent(seen::set);
                    return seen.get() != null;
                });
        if (seen.get() == null) throw new AssertionError("no node runs, and so never: " + what);
        return seen.get();
    }

    /** Waits until a replica follows the current leader. Under load it never catches up fully. */
    public void awaitBack(String replica, Duration atMost) {
        awaitLasting(
                replica + " is back",
                atMost,
                () ->
                        node(replica)
                                .view()
                                .filter(ReplicaView::isVoter)
                                .filter(v -> leader().filter(v::follows).isPresent())
                                .isPresent());
    }

    private Optional<ReplicaView> levelLeader() {
        List<ReplicaView> all = views();
        return leaderAmong(all)
                .filter(l -> all.size() == nodes.size())
                .filter(l -> all.stream().allMatch(v -> v.isInSyncWith(l) && !v.isRecovering()))
                .filter(l -> all.stream().allMatch(v -> v.servingEpoch() == l.servingEpoch()));
    }

    /** Waits for the condition, and describes the cluster if it times out. */
    public void await(String what, Duration atMost, BooleanSupplier condition) {
        Await.until(what, atMost, condition, this::describe);
    }

    /** Waits for a condition that stays true, as long as nodes may need to start. */
    public void await(String what, BooleanSupplier condition) {
        awaitLasting(what, FORMING, condition);
    }

    private void awaitLasting(String what, Duration atMost, BooleanSupplier condition) {
        Await.untilLasting(what, atMost, condition, this::describe);
    }

    /** One line for each node. */
    public String describe() {
        return nodes.values().stream()
                .map(node -> "  " + node.describe())
                .collect(Collectors.joining("\n"));
    }

    /** Adds the cluster's state, the tail of every log and suspicious threads to the failure. */
    public AssertionError withLogs(Throwable failure) {
        String threads =
                responsive().stream()
                        .map(node -> node.process().threads())
                        .collect(Collectors.joining());
        String logs =
                nodes.values().stream()
                        .filter(node -> node.process() != null)
                        .map(node -> node.process().lastLines(LOG_LINES))
                        .collect(Collectors.joining("", "", threads));
        return new AssertionError(
                "%s%nthe cluster now:%n%s%nall logs: %s%n%s"
                        .formatted(failure.getMessage(), describe(), directory, logs),
                failure);
    }

    /**
     * Moves the leader there, if another node leads. A successor that is slow may lose its
     * election, and then the transfer is requested again.
     */
    public ReplicaView awaitLeaderAt(String replica) {
        ReplicaView leader = awaitConverged(FORMING);
        if (leader.replica().equals(replica)) return leader;
        NodeClient client = node(replica).client().within(FAILOVER);
        String to = "{\"to\":\"" + replica + "\"}";
        Await.done("the leader moves to " + replica, () -> client.lead("transfer", to));
        return awaitLeaderAbove(leader.servingEpoch(), FAILOVER);
    }

    // Shutdown.

    @Override
    public void close() {
        try {
            end();
            network.ifPresent(Network::close);
            deleteData();
        } finally {
            IN_USE.remove(directory);
        }
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }

    private void end() {
        ProcessSet.below(directory).end();
    }

    /** Keeps the logs. */
    private void deleteData() {
        File[] children = directory.toFile().listFiles(File::isDirectory);
        if (children == null) return;
        for (File child : children) delete(child.toPath());
    }

    public static void delete(Path root) {
        if (!Files.exists(root)) return;
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
