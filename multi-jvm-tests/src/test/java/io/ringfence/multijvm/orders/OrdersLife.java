package io.ringfence.multijvm.orders;

import static io.ringfence.Secret.SECRET;
import static io.ringfence.Secret.filesWithSecret;
import static io.ringfence.multijvm.orders.OrdersCluster.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Takes the service through its steps, as the manual tells an operator to, while clients write. */
final class OrdersLife {
    /** The customer who asks for an erasure. No client has this customer. */
    private static final String PERSON = "c0";

    private static final int IMPORTED = 3_000;

    /** No fault excuses these lines of a log. */
    private static final Pattern BUG =
            Pattern.compile("quarantin| differ|^java\\.(lang|util)\\.(?!Interrupted)\\w+Exception");

    private record Backup(Path directory, int partitions, OrdersModel model) {}

    private final TestCluster cluster;
    private final OrdersCluster nodes;
    private final OrdersDatabase database;
    private final OrdersLoad load;
    private final Comparison comparison;
    private final Random random;
    private Optional<Backup> backup = Optional.empty();

    /** The latest release that all nodes have run together. */
    private int active;

    OrdersLife(
            TestCluster cluster,
            OrdersCluster nodes,
            OrdersDatabase database,
            OrdersLoad load,
            Random random) {
        this.cluster = cluster;
        this.nodes = nodes;
        this.database = database;
        this.load = load;
        this.random = random;
        this.comparison = new Comparison(nodes, database, load);
    }

    void begin() {
        nodes.startAll(0);
        load.complete(Command.register(PERSON, SECRET, false));
        load.complete(Command.place(PERSON + "-1", SECRET, 100, Command.DISTANT));
        load.complete(Command.place(PERSON + "-2", SECRET, 200, Command.DISTANT));
        load.complete(Command.pay(PERSON + "-2"));
        load.start(random.nextLong());
        load.awaitMore();
    }

    /** Takes the step, compares the service with the model, and returns what has happened. */
    String take(Step step) throws IOException {
        load.awaitMore();
        String detail =
                switch (step) {
                    case RELEASE -> rollOut(active + 1);
                    case CANARY -> canary();
                    case ROLLBACK -> rollBack();
                    case KILL -> random.nextInt(3) == 0 ? losePower() : kill();
                    case WIPE -> wipe();
                    case FULL_DISK -> fillDisk();
                    case OUTAGE -> outage();
                    case BACKUP -> backUp();
                    case RESTORE -> restore(backup.orElseThrow());
                    case REPARTITION -> repartition();
                    case IMPORT -> importOrders();
                    case ERASURE -> erase();
                };
        load.awaitMore();
        load.held(this::compare);
        return detail + "; " + comparison;
    }

    /** Lets all that waits proceed, and makes the replicas compare their states. */
    String end() {
        rollOut(load.release());
        load.held(
                () -> {
                    compare();
                    nodes.compact();
                    cluster.await("the group is healthy", () -> health().equals("healthy"));
                    compare();
                });
        for (Node node : cluster.nodes()) {
            assertThat(node.process().output().stream().filter(BUG.asPredicate())).isEmpty();
        }
        return comparison.toString();
    }

    private String health() {
        return nodes.gateway().get("/v1/status").at("/health/state").asText();
    }

    private void compare() {
        List<Integer> releases = releases();
        boolean uniform = releases.stream().allMatch(release -> release == active);
        comparison.await(Collections.min(releases), uniform);
    }

    private List<Integer> releases() {
        return NODES.stream().map(nodes::releaseOf).toList();
    }

    private void deployInTurn(int release) {
        List<String> order = new ArrayList<>(NODES);
        Collections.shuffle(order, random);
        order.forEach(node -> nodes.deploy(node, release));
    }

    private String rollOut(int release) {
        load.use(release);
        deployInTurn(release);
        awaitActive(release);
        return "release " + release + " is active";
    }

    private void awaitActive(int release) {
        cluster.await("release " + release + " is active", nodes::isActive);
        active = release;
        load.held(load::rollForward);
    }

    private String canary() {
        String node = NODES.get(random.nextInt(NODES.size()));
        load.use(active + 1);
        // After a rollback, the canary writes names that the other nodes do not know.
        if (Collections.min(releases()) < active) {
            load.held(() -> load.beginRollback(nodes.changeOf(active)));
        }
        nodes.deploy(node, active + 1);
        nodes.post("/v1/leader/transfer", "{\"to\":\"" + node + "\"}");
        return node + " runs release " + (active + 1);
    }

    private String rollBack() {
        if (Collections.max(releases()) > active) {
            deployInTurn(active);
            return "the canary is back at release " + active;
        }
        load.held(
                () -> {
                    compare();
                    load.beginRollback(nodes.changeOf(active));
                });
        deployInTurn(active - 1);
        load.held(load::completeRollback);
        return "from release " + active;
    }

    private String leader() {
        String leader = nodes.leaderOf(random.nextInt(nodes.partitions()));
        nodes.avoid(leader);
        return leader;
    }

    private String kill() {
        String node = leader();
        cluster.kill(node);
        load.awaitMore();
        nodes.restart(node);
        nodes.awaitServing();
        return node;
    }

    private String losePower() {
        cluster.killAll();
        NODES.forEach(cluster::killDatabase);
        NODES.forEach(nodes::restart);
        nodes.awaitServing();
        return "all nodes and databases";
    }

    private String wipe() {
        String node = leader();
        nodes.wipe(node);
        load.awaitMore();
        nodes.restart(node);
        nodes.awaitServing();
        return node;
    }

    /**
     * The room that the node keeps for its WAL varies. With more than that it makes its groups
     * full; with less, they continue without it.
     */
    private String fillDisk() {
        String node = leader();
        int mebibytes = random.nextBoolean() ? 0 : 44;
        long rejected = load.rejectedAsFull();
        nodes.disk(node).leave(mebibytes);
        cluster.await(
                "writes are rejected, or " + node + " cannot write",
                () ->
                        load.rejectedAsFull() > rejected
                                || cluster.node(node).hasLogged("the disk has no room for it")
                                || cluster.node(node).hasLogged("No space left on device"));
        if (mebibytes == 0) load.awaitMore();
        nodes.disk(node).free();
        nodes.awaitServing();
        return "%s had %d MiB, and %d writes were rejected"
                .formatted(node, mebibytes, load.rejectedAsFull() - rejected);
    }

    private String outage() {
        database.down(
                () -> {
                    for (int n = 0; n < 3; n++) load.awaitMore();
                    nodes.compact();
                });
        return "beyond the logs";
    }

    /** The clients wait, but messages, events and timers are in flight. */
    private String backUp() {
        Path directory = cluster.directory().resolve("backup");
        load.held(
                () -> {
                    load.model().unknown().forEach(load::complete);
                    nodes.run("backup", directory.toString());
                    OrdersModel saved = load.model().copy();
                    backup = Optional.of(new Backup(directory, nodes.partitions(), saved));
                });
        return "with releases " + releases();
    }

    private String restore(Backup saved) {
        int release = Math.max(active, Collections.max(releases()));
        load.held(
                () -> {
                    nodes.restore(saved.directory(), saved.partitions());
                    load.restore(saved.model());
                    database.keepOnly(saved.model().paidOrders());
                    comparison.expectRestore();
                    nodes.startAll(release);
                    awaitActive(release);
                });
        return "under release " + release + ", N = " + saved.partitions();
    }

    private String repartition() {
        rollOut(Math.max(active, Collections.max(releases())));
        Path directory = cluster.directory().resolve("frozen");
        int before = nodes.partitions();
        int count = (before + random.nextInt(3)) % 4 + 1;
        load.awaitMore();
        nodes.run("backup", "--freeze", directory.toString());
        nodes.restore(directory, count);
        nodes.startAll(active);
        return "N = " + before + " becomes " + count;
    }

    /** Also replaces an order of {@link #PERSON}, which has a timer, unless it is erased. */
    private String importOrders() throws IOException {
        Map<String, ObjectNode> orders = new TreeMap<>();
        for (int n = 0; n < IMPORTED; n++) {
            String id = "old" + n / 10 + "-" + n;
            orders.put(id, OrdersModel.order(id, "Lane " + n, random.nextInt(100_000), "EXPIRED"));
        }
        String open = PERSON + "-1";
        load.model().state("order/" + open).ifPresent(o -> orders.put(open, o.put("cents", 150)));
        nodes.avoid(NODES.get(random.nextInt(NODES.size())));
        int release = nodes.releaseOf(nodes.gateway().replica());
        List<String> lines = new ArrayList<>();
        orders.forEach(
                (id, order) -> {
                    load.model().put("order/" + id, order);
                    if (nodes.has(release, Change.MIGRATION)) {
                        long cents = order.remove("cents").asLong();
                        order.putObject("price")
                                .put("euros", cents / 100)
                                .put("cents", cents % 100);
                    }
                    lines.add("{\"key\":\"" + id + "\",\"state\":" + order + "}");
                });
        Path file = Files.write(cluster.directory().resolve("orders.jsonl"), lines);
        String revision = nodes.has(release, Change.MIGRATION) ? "2" : "1";
        nodes.run("import", "order", file.toString(), "--replace", "--revision", revision);
        return orders.size() + " orders of release " + release;
    }

    private String erase() throws IOException {
        for (Node node : cluster.nodes()) {
            assertThat(filesWithSecret(node.dataDirectory())).isNotEmpty();
        }
        List<String> entities = load.model().erase(PERSON);
        for (String entity : entities) {
            String[] id = entity.split("/", -1);
            nodes.run("entity", "delete", id[0], id[1]);
        }
        nodes.run("purge");
        entities.forEach(entity -> database.eraseHistory(entity.split("/", -1)[1]));
        for (Node node : cluster.nodes()) {
            assertThat(filesWithSecret(node.dataDirectory())).as("files after a purge").isEmpty();
        }
        return entities.toString();
    }
}
