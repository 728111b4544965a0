package io.ringfence.multijvm.orders;

import static io.ringfence.multijvm.orders.OrdersCluster.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.SampleCluster;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;

/** Takes the service through its steps, as the manual tells an operator to, while clients write. */
final class OrdersLife {
    /** No fault excuses these lines of a log. Akka's quarantine of a UID is not a replica's. */
    private static final Pattern BUG =
            Pattern.compile(
                    "(?<!UID is now )quarantin| differ"
                            + "|^java\\.(lang|util)\\.(?!Interrupted)\\w+Exception");

    private record Backup(Path directory, int partitions, OrdersModel model) {}

    private final TestCluster cluster;
    private final OrdersCluster nodes;
    private final OrdersDatabase database;
    private final OrdersLoad load;
    private final Ledger ledger;
    private final OrdersData data;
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
        this.ledger = new Ledger(nodes, database, load);
        this.data = new OrdersData(nodes, database, load, ledger);
        this.comparison = new Comparison(nodes, database, load, ledger);
    }

    void begin() {
        nodes.startAll(0);
        data.createPerson();
        load.start(random.nextLong());
        load.awaitMore();
        load.held(this::compare);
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
                    case IMPORT -> data.importOrders(random);
                    case CONSUMER_DOWN -> ledger.goDown();
                    case REWIND -> ledger.rewind(random);
                    case FLIPPED_BITS -> flipBits();
                    case EXPORT -> data.export();
                    case REIMPORT -> reimport();
                    case ERASURE -> data.erase();
                };
        load.awaitMore();
        ledger.endStep();
        load.held(
                () -> {
                    load.repeatKeys();
                    compare();
                });
        return detail + "; " + comparison;
    }

    /** Lets all that waits proceed, and makes the replicas compare their states. */
    String end() {
        rollOut(load.release());
        ledger.comeUp();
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

    /** The release with which an operator finishes a rollout, or undoes a rollback. */
    private int latest() {
        return Math.max(active, Collections.max(releases()));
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
        lead(node);
        return node + " runs release " + (active + 1);
    }

    private void lead(String node) {
        nodes.post("/v1/leader/transfer", "{\"to\":\"" + node + "\"}");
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

    /** One node stays intact. A damaged one leads, so that its segments are read. */
    private String flipBits() throws IOException {
        nodes.compact();
        List<Node> damaged = new ArrayList<>(cluster.nodes());
        Collections.shuffle(damaged, random);
        damaged = damaged.subList(0, 1 + random.nextInt(2));
        List<FlippedBits> damages = new ArrayList<>();
        for (Node node : damaged) damages.add(new FlippedBits(node, new Random(random.nextLong())));
        lead(damaged.get(0).replica());
        for (FlippedBits damage : damages) {
            cluster.await("the repair of " + damage, damage::isRepaired);
        }
        return damages.toString();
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
        int release = latest();
        load.held(
                () -> {
                    nodes.restore(saved.directory(), saved.partitions());
                    load.restore(saved.model());
                    database.keepOnly(saved.model().paidOrders());
                    comparison.expectRestore();
                    nodes.startAll(release);
                    awaitActive(release);
                    ledger.rebuildAfterRestore();
                });
        return "under release " + release + ", N = " + saved.partitions();
    }

    private String repartition() {
        rollOut(latest());
        Path directory = cluster.directory().resolve("frozen");
        int before = nodes.partitions();
        int count = (before + random.nextInt(3)) % 4 + 1;
        load.awaitMore();
        if (ledger.isDown()) {
            String refused = cluster.directory().resolve("refused").toString();
            NodeProcess freeze = nodes.launch("backup", "--freeze", "--drain-timeout=5s", refused);
            assertThat(SampleCluster.failure(freeze)).contains(Ledger.NAME);
            load.awaitMore();
            ledger.comeUp();
        }
        nodes.run("backup", "--freeze", directory.toString());
        nodes.restore(directory, count);
        nodes.startAll(active);
        return "N = " + before + " becomes " + count;
    }

    private String reimport() {
        rollOut(latest());
        assertThat(nodes.has(active, Change.MIGRATION)).isTrue();
        return data.reimport(this::compare);
    }
}
