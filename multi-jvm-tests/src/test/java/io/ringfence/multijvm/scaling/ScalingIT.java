package io.ringfence.multijvm.scaling;

import static io.ringfence.multijvm.harness.SampleCluster.failure;
import static io.ringfence.multijvm.harness.SampleCluster.succeeded;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SampleCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/**
 * Partitions move under transfers, while the nodes of the moves are killed and paused. Six nodes
 * need both cores of a small machine, so their tests run alone.
 */
class ScalingIT {
    private static final int CLIENTS = 8;
    private static final int PAUSE_MILLIS = 500;

    @TempDir Path backups;
    private LedgerCluster ledger;
    private int faults;

    @AfterEach
    void end() {
        ledger.close();
    }

    @Test
    void aNodeTakesThePlaceOfAnotherAndABackupRestoresToOneNode() throws IOException {
        ledger = new LedgerCluster("scaling-small", 4, "r1", "r2", "r3");
        ledger.startAll();
        ledger.ask(ledger.gateway(), "fill", 8);
        ledger.ask(ledger.gateway(), "transfer", CLIENTS, PAUSE_MILLIS);

        ledger.add("r4");
        disturbUntil(() -> ledger.isEven(4), 1);
        drainAndRemove("r2", 8, 1);
        ledger.awaitEven(3);

        restoreTo(backUp(), 4, "n1");
        assertThat(faults).isEqualTo(2);
    }

    @Test
    @Tag("release")
    @ResourceLock(Resources.GLOBAL)
    void threeNodesGrowToSixAndShrinkToFour() {
        ledger = new LedgerCluster("scaling", 12, "r1", "r2", "r3");
        ledger.startAll();
        ledger.ask(ledger.gateway(), "fill", 48);
        ledger.ask(ledger.gateway(), "transfer", CLIENTS, PAUSE_MILLIS);
        long before = ledger.liveMebibytes("r1");

        List.of("r4", "r5", "r6").forEach(ledger::add);
        disturbUntil(() -> ledger.isEven(6), 5);
        ledger.cluster.nodes().forEach(node -> ledger.awaitRowsFreed(node.replica()));
        awaitHeapBelow("r1", before - 48 / 3);

        drainAndRemove("r2", 24, 3);
        ledger.cluster.kill("r3");
        assertThat(ledger.run("drain", "r3")).singleElement().asString().startsWith("r3 is empty");
        ledger.remove("r3");
        ledger.awaitEven(4);

        ledger.haltAndCheck();
        ledger.cluster.nodes().forEach(node -> ledger.awaitRowsFreed(node.replica()));
        ledger.cluster.await(
                "the table has three voters again",
                () -> ledger.gateway().get("/v1/members").path("voters").size() == 3);
        assertThat(faults).isGreaterThanOrEqualTo(4);
    }

    @Test
    @Tag("release")
    @ResourceLock(Resources.GLOBAL)
    void aBackupOfSixNodesRestoresToFour() throws IOException {
        ledger = new LedgerCluster("scaling-backup", 12, "r1", "r2", "r3", "r4", "r5", "r6");
        ledger.startAll();
        ledger.ask(ledger.gateway(), "transfer", CLIENTS, PAUSE_MILLIS);

        restoreTo(backUp(), 12, "n1", "n2", "n3", "n4");
    }

    /** {@code mebibytes} is about what the node stores. */
    private void drainAndRemove(String node, int mebibytes, int faultsMax) {
        assertThat(failure(ledger.launch("member", "remove", node))).contains("drain " + node);
        long before = ledger.liveMebibytes(node);
        NodeProcess drain = ledger.launch("drain", node);
        disturbUntil(() -> !drain.isAlive(), faultsMax);
        succeeded(drain);
        assertThat(drain.errorOutput())
                .anyMatch(line -> line.startsWith("replicas left on " + node));
        ledger.cluster.await(
                node + " runs",
                () -> !ledger.cluster.node(node).get("/v1/partitions").isMissingNode());
        ledger.awaitRowsFreed(node);
        awaitHeapBelow(node, before - mebibytes / 2);
        ledger.remove(node);
    }

    private void awaitHeapBelow(String node, long mebibytes) {
        ledger.cluster.await(
                node + " has less than " + mebibytes + " MiB",
                () -> ledger.liveMebibytes(node) < mebibytes);
        Report.line(
                "%s has %d MiB of heap, which had to be below %d MiB",
                node, ledger.liveMebibytes(node), mebibytes);
    }

    /** Hits the target, the source and the leader of a move in turn, with kills and pauses. */
    private void disturbUntil(BooleanSupplier finished, int faultsMax) {
        int last = faults + faultsMax;
        ledger.cluster.await(
                "the moves have finished",
                Duration.ofMinutes(10),
                () -> {
                    if (faults < last) {
                        ledger.moving().stream().findFirst().ifPresent(this::disturb);
                    }
                    return finished.getAsBoolean();
                });
    }

    private void disturb(JsonNode row) {
        JsonNode move = row.path("move");
        List<JsonNode> involved = List.of(move.path("to"), move.path("from"), row.path("leader"));
        String named = involved.get(faults % involved.size()).asText();
        boolean spared =
                named.equals(ledger.gateway().replica()) || ledger.cluster.node(named) == null;
        String victim = spared ? move.path("to").asText() : named;
        if (victim.equals(ledger.gateway().replica())) return;
        boolean kills = faults++ % 2 == 0;
        Report.line(
                "%s %s while %s moves: %s",
                kills ? "killing" : "pausing", victim, row.path("name"), move);
        if (kills) ledger.cluster.kill(victim);
        else ledger.cluster.pause(victim);
        // Clients get stuck at the partitions that it leads, so this includes their failovers.
        ledger.awaitTransfers();
        if (kills) ledger.start(victim);
        else ledger.cluster.resume(victim);
        ledger.cluster.await(
                victim + " is ready",
                () -> ledger.cluster.node(victim).get("/health/ready").path("ready").asBoolean());
    }

    /** Returns the number of transfers that were done before the second of two backups. */
    private long backUp() {
        ledger.awaitTransfers();
        ledger.run("backup", backups.resolve("earlier").toString());
        long done = ledger.awaitTransfers();
        ledger.run("backup", backups.resolve("later").toString());
        ledger.haltAndCheck();
        return done;
    }

    private void restoreTo(long transfers, int partitions, String... nodes) throws IOException {
        ledger.close();
        ledger = new LedgerCluster("restored-" + nodes.length, partitions, nodes);
        Path mixed = backups.resolve("earlier");
        Files.copy(
                backups.resolve("later/ledger-1.backup"),
                mixed.resolve("ledger-1.backup"),
                StandardCopyOption.REPLACE_EXISTING);
        assertThat(failure(ledger.restore(mixed, nodes[0])))
                .contains(
                        "different moments",
                        "ledger-1.backup",
                        "to partition 1 would have arrived");

        Stream.of(nodes)
                .map(node -> ledger.restore(backups.resolve("later"), node))
                .toList()
                .forEach(SampleCluster::succeeded);
        ledger.startAll();
        long restored = ledger.awaitExact().sent();
        assertThat(restored).isGreaterThanOrEqualTo(transfers);

        ledger.ask(ledger.gateway(), "transfer", CLIENTS, PAUSE_MILLIS);
        ledger.awaitTransfers();
        ledger.ask(ledger.gateway(), "halt");
        assertThat(ledger.awaitExact().sent()).isGreaterThan(restored);
    }
}
