package io.ringfence.multijvm.harness;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster of real nodes, one JVM with one PostgreSQL each, and what a story can do to it.
 *
 * <p>Whatever happens, nothing of it runs on: it ends with {@link #close}, or else with this JVM,
 * and what a JVM that was itself killed left behind ends before the next start.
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
    private final Set<String> joining = new HashSet<>();
    // Replaced as a whole, because the load reads it meanwhile.
    private volatile Map<String, Node> nodes = Map.of();
    private final Optional<Network> network;
    private final Thread lastLine = new Thread(this::end, "ends the nodes");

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
        TestCluster cluster = prepare(plan);
        try {
            cluster.startAll();
            cluster.awaitLevel(FORMING);
            return cluster;
        } catch (RuntimeException | AssertionError e) {
            AssertionError told = cluster.withLogs(e);
            cluster.close();
            throw told;
        }
    }

    /** The same with nothing started yet. */
    public static TestCluster prepare(ClusterPlan plan) {
        if (!IN_USE.add(ROOT.resolve(plan.name()))) {
            throw new IllegalStateException(
                    "two clusters are named "
                            + plan.name()
                            + ": rename one, or use @SharesCluster");
        }
        TestCluster cluster = new TestCluster(plan);
        Runtime.getRuntime().addShutdownHook(cluster.lastLine);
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

    /** Those that answer. */
    public List<Node> responsive() {
        return nodes.values().stream().filter(Node::isResponsive).toList();
    }

    /** What stands between the nodes, of a plan that has it. */
    public Network network() {
        return network.orElseThrow();
    }

    public Path directory() {
        return directory;
    }

    // What can be done to it.

    /**
     * A further replica. It joins the group when it is started, unless it is one of its founders.
     * One whose name begins with {@code reader} is only read from.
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

    /** A replica that the group goes on without. */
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

    /** Starts a founder that was removed as one that joins. */
    public void startJoining(String replica) {
        joining.add(replica);
        start(replica);
    }

    /**
     * SIGKILL to the JVM.
     *
     * @return when it was sent, as {@link System#nanoTime} tells it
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

    /** Whatever the story before left: all run, none is paused or cut off, all are level. */
    public void settle() {
        network.ifPresent(Network::heal);
        for (Node node : nodes.values()) {
            if (!node.isRunning()) start(node.replica());
            else if (!node.isResponsive()) node.resume();
        }
        awaitLevel(FORMING);
    }

    /** The words after {@code ringfence.jar} that start the node. */
    public List<String> arguments(Node node) {
        List<String> words = new ArrayList<>(List.of("node"));
        words.addAll(List.of("--replica", node.replica()));
        boolean founds = plan.replicas().contains(node.replica());
        if (founds && !joining.contains(node.replica())) {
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

    // What can be seen of it.

    /** The replica that says it leads and serves, at the highest epoch if several do. */
    public Optional<ReplicaView> leader() {
        return views().stream()
                .filter(ReplicaView::leads)
                .max(Comparator.comparingLong(ReplicaView::servingEpoch));
    }

    /** What the nodes that answer say of themselves. */
    public List<ReplicaView> views() {
        return responsive().stream().map(Node::view).flatMap(Optional::stream).toList();
    }

    /** All nodes but that one's. */
    public List<Node> others(String replica) {
        return nodes.values().stream().filter(n -> !n.replica().equals(replica)).toList();
    }

    /** How often the nodes decided, up to now, to take that one out of the cluster. */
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

    /** Waits for one of a higher epoch. */
    public ReplicaView awaitLeaderAbove(long epoch, Duration atMost) {
        String what = epoch < 0 ? "there is a leader" : "a leader has an epoch above " + epoch;
        return awaitSeen(what, atMost, () -> leader().filter(l -> l.servingEpoch() > epoch));
    }

    /** Waits until all nodes run and hold and have applied what the leader has. */
    public ReplicaView awaitLevel(Duration atMost) {
        return awaitSeen("all replicas are level", atMost, this::levelLeader);
    }

    /** What was seen then: a moment later a busy machine may let a node answer nobody. */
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

    /**
     * Waits until a replica follows the leader of today: while clients write, none is ever level.
     */
    public void awaitBack(String replica, Duration atMost) {
        awaitLasting(
                replica + " is back",
                atMost,
                () ->
                        node(replica)
                                .view()
                                .filter(ReplicaView::isVoter)
                                .filter(v -> leader().filter(v::isUnder).isPresent())
                                .isPresent());
    }

    private Optional<ReplicaView> levelLeader() {
        List<ReplicaView> all = views();
        return leader().filter(l -> all.size() == nodes.size())
                .filter(l -> all.stream().allMatch(v -> v.isLevelWith(l)))
                .filter(l -> all.stream().allMatch(v -> v.servingEpoch() == l.servingEpoch()));
    }

    /** Waits, and tells the situation when it was in vain. */
    public void await(String what, Duration atMost, BooleanSupplier condition) {
        Await.until(what, atMost, condition, this::describe);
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

    /** A failure with the situation, the end of every log and odd threads in its message. */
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
        ReplicaView leader = awaitLevel(FORMING);
        if (leader.replica().equals(replica)) return leader;
        NodeClient client = node(replica).client().within(FAILOVER);
        String to = "{\"to\":\"" + replica + "\"}";
        Await.done("the leader moves to " + replica, () -> client.lead("transfer", to));
        return awaitLeaderAbove(leader.servingEpoch(), FAILOVER);
    }

    // Its end.

    @Override
    public void close() {
        try {
            end();
            network.ifPresent(Network::close);
            deleteData();
        } finally {
            IN_USE.remove(directory);
        }
        Runtime.getRuntime().removeShutdownHook(lastLine);
    }

    private void end() {
        ProcessesOf.below(directory).end();
    }

    /** Logs stay, for whoever wants to read them. */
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
