package io.ringfence.multijvm.orders;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringfence.SmallDisk;
import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Login;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.SampleCluster;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Three nodes of the service, each on a small disk of its own. Release 0 has no {@link Change}, and
 * each later one has one more.
 */
final class OrdersCluster extends SampleCluster implements AutoCloseable {
    static final List<String> NODES = List.of("r1", "r2", "r3");

    private static final int DISK_MEBIBYTES = 640;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Login database;
    private final List<Change> changes;
    private final List<Path> classes = new ArrayList<>();

    private final Map<String, SmallDisk> disks = new HashMap<>();
    private final Map<String, Integer> releases = new ConcurrentHashMap<>();

    OrdersCluster(TestCluster cluster, Login database, List<Change> changes, int partitions)
            throws IOException {
        super(cluster, "shop", partitions);

        this.database = database;
        this.changes = changes;
        for (int release = 0; release <= changes.size(); release++) {
            String name = cluster.directory().getFileName() + "-" + release;
            classes.add(Change.compile(name, changes.subList(0, release)));
        }
        NODES.forEach(this::mount);
    }

    /** The logs are short, so that most steps meet snapshots, segments and their transfers. */
    static ClusterPlan plan(String name) {
        return ClusterPlan.three(name)
                .withProfile("default")
                .withJvm(
                        "-Dringfence.downing.replica-margin=1h",
                        "-Dringfence.inspector=on",
                        "-Dringfence.snapshots.every-entries=500",
                        "-Dringfence.snapshots.skip=off",
                        "-Dringfence.snapshots.tail-entries=100",
                        "-Dsun.net.httpserver.nodelay=true");
    }

    private void mount(String node) {
        disks.put(node, SmallDisk.at(cluster.node(node).dataDirectory(), DISK_MEBIBYTES));
    }

    SmallDisk disk(String node) {
        return disks.get(node);
    }

    @Override
    public void wipe(String node) {
        cluster.kill(node);
        cluster.killDatabase(node);
        disks.remove(node).close();
        mount(node);
    }

    int releaseOf(String node) {
        return releases.get(node);
    }

    Change changeOf(int release) {
        return changes.get(release - 1);
    }

    boolean has(int release, Change change) {
        return changes.subList(0, release).contains(change);
    }

    /** Whether all nodes run the release that is active, in all partitions. */
    boolean isActive() {
        return IntStream.range(0, partitions())
                .mapToObj(p -> gateway().get("/groups/shop-" + p + "/v1/cluster"))
                .allMatch(status -> status.at("/rules/releases/0/nodes").size() == NODES.size());
    }

    void startAll(int release) {
        NODES.forEach(node -> start(node, release));
        awaitServing();
    }

    void restart(String node) {
        start(node, releaseOf(node));
    }

    /** Does nothing if the node runs that release. */
    void deploy(String node, int release) {
        if (releaseOf(node) == release) return;
        cluster.stop(node);
        start(node, release);
        awaitServing();
    }

    private void start(String node, int release) {
        releases.put(node, release);
        List<Path> path = List.of(classes.get(release));
        cluster.start(node, new Application(NodeProcess.jar(), path, this::words));
    }

    private List<String> words(Node node) {
        List<Object> arguments = arguments(node, node.dataDirectory(), Optional.of(database));
        return Stream.concat(Stream.of("orders.Main"), arguments.stream().map(String::valueOf))
                .toList();
    }

    Answer<JsonNode> submit(String node, Command command) {
        byte[] body = command.fields().toString().getBytes(UTF_8);
        String[] headers =
                command.key()
                        .map(key -> new String[] {"Idempotency-Key", key})
                        .orElse(new String[0]);
        return control(cluster.node(node)).raw("POST", "/" + command.type(), body, headers);
    }

    /**
     * The entities of those kinds, and all timers.
     *
     * @throws IOException if a partition does not respond
     */
    Map<Fact, String> facts(List<String> kinds) throws IOException {
        Map<Fact, String> facts = new HashMap<>();
        for (String kind : kinds) export(kind, facts);
        for (String from = ""; ; ) {
            JsonNode page = read("/v1/inspect/timers?limit=500" + from).get(0);
            if (!page.path("unanswered").isEmpty()) throw new IOException(page.toString());
            for (JsonNode timer : page.required("items")) {
                String name = "timer " + timer.required("key").asText();
                Fact fact = new Fact(name, timer.required("entity").asText());
                facts.merge(fact, timer.required("time").asText(), (a, b) -> a + " and " + b);
            }
            if (!page.hasNonNull("next")) return facts;
            from = "&from=" + URLEncoder.encode(page.get("next").asText(), UTF_8);
        }
    }

    private void export(String kind, Map<Fact, String> facts) throws IOException {
        for (String after = ""; ; ) {
            List<JsonNode> page = read("/v1/entities/" + kind + "?after=" + after);
            if (page.isEmpty()) return;
            for (JsonNode line : page) {
                after = line.required("key").asText();
                facts.put(
                        new Fact("entity", kind + "/" + after), Fact.text(line.required("state")));
            }
        }
    }

    private List<JsonNode> read(String target) throws IOException {
        URI uri = gateway().client().base().resolve(target);
        try (InputStream body = uri.toURL().openStream()) {
            return JSON.readerFor(JsonNode.class).<JsonNode>readValues(body).readAll();
        }
    }

    @Override
    public void close() {
        cluster.killAll();
        NODES.forEach(cluster::killDatabase);
        disks.values().forEach(SmallDisk::close);
    }
}
