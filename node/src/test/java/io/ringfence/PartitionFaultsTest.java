package io.ringfence;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.Ledger.Command;
import io.ringfence.Ledger.Totals;
import io.ringfence.Ledger.Transfer;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.Internals;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.partition.Row;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Four partitions on four nodes in this JVM, so that each partition lacks one node. */
@Tag("ci")
@Order(1)
class PartitionFaultsTest {
    private static final List<String> NODES = List.of("r1", "r2", "r3", "r4");
    private static final String SETTINGS =
            "ringfence.outbox.size = 64 KiB, ringfence.downing.replica-margin = 1 h";

    @TempDir Path root;
    private LedgerHosts hosts;
    private List<Row> rows;
    private long transfers;

    static final class Upgraded extends Ledger {
        @Override
        public int version() {
            return 2;
        }
    }

    static final class OtherKeys extends Ledger {
        @Override
        public String key(Command command) {
            return command instanceof Transfer transfer ? transfer.to() : command.account();
        }
    }

    @AfterEach
    void stop() {
        hosts.close();
    }

    @Test
    void messagesWaitOnlyForAReceiverThatIsDownAndNotForAnUpgrade() throws InterruptedException {
        hosts = new LedgerHosts(root, 4, NODES.toArray(String[]::new));
        for (String node : NODES) hosts.start(node, SETTINGS);
        await(
                () ->
                        assertThat(NODES)
                                .allMatch(
                                        node ->
                                                hosts.host(node)
                                                        .readiness()
                                                        .toCompletableFuture()
                                                        .join()
                                                        .ready()));
        rows = hosts.view("r1").table().rows();

        GroupHandle<?, ?> table = hosts.client("r1").table().current().orElseThrow();
        await(() -> assertThat(done(table.members(TIMEOUT)).voters()).hasSize(3));
        aReceiverIsDown();
        upgrade("r3");
        upgrade("r4");
        hosts.awaitArrived("r1", transfers);

        aReceiverIsNotUpgraded();
        hosts.stop("r2");
        upgrade("r2");
        awaitVersion(without("r2"), 2);
        awaitVersion(without("r3"), 2);
    }

    /** The nodes stay ready, because the other partitions serve. */
    private void aReceiverIsDown() {
        int sender = without("r3");
        int other = without("r4");
        int down = without("r1");
        hosts.stop("r3");
        hosts.stop("r4");

        Outcome<Totals> outcome = transfer(sender, down);
        while (outcome instanceof Outcome.Done<Totals>) outcome = transfer(sender, down);
        assertThat(((Outcome.Rejected<Totals>) outcome).rejection())
                .isInstanceOfSatisfying(
                        Rejection.Overloaded.class,
                        full ->
                                assertThat(full.reason())
                                        .contains("messages wait for partition " + down));
        assertThat(transfers).isPositive();

        transfer(sender, other).orElseThrow();
        await(
                () ->
                        assertThat(hosts.host("r2").readiness().toCompletableFuture().join())
                                .isEqualTo(new Readiness(true, "2 of 4 partitions serve")));
        await(() -> assertThat(received(other)).isOne());
        await(() -> assertThat(hosts.view("r1").backlog(sender).waitsFor()).containsExactly(down));
    }

    private void aReceiverIsNotUpgraded() throws InterruptedException {
        hosts.stop("r1");
        upgrade("r1");
        int upgraded = without("r2");
        int behind = without("r3");
        transfer(upgraded, behind).orElseThrow();
        transfer(behind, upgraded).orElseThrow();

        hosts.awaitArrived("r1", transfers);
        awaitVersion(upgraded, 1);
    }

    /** A replica reports its version once it has started, and a version never falls. */
    private void awaitVersion(int partition, int version) {
        await(
                () ->
                        assertThat(rows.get(partition).nodes())
                                .extracting(node -> version(node, partition))
                                .containsOnly(version));
    }

    private int version(String host, int partition) {
        return Internals.of(hosts.client(host))
                .current()
                .flatMap(node -> node.replica(partition))
                .flatMap(replica -> replica.status().toCompletableFuture().join().versions())
                .map(VersionStatus::version)
                .orElse(0);
    }

    private void upgrade(String node) throws InterruptedException {
        hosts.start(node, group(new Upgraded(), 4), SETTINGS, setup -> setup);
    }

    private Group<?, Command, Totals> group(Ledger machine, int partitions) {
        return Group.of("ledger", machine)
                .withPartitions(partitions)
                .withVoters(hosts.group.voters());
    }

    private int without(String node) {
        return IntStream.range(0, rows.size())
                .filter(p -> !rows.get(p).nodes().contains(node))
                .findFirst()
                .orElseThrow();
    }

    private Outcome<Totals> transfer(int from, int to) {
        Command transfer = new Transfer(hosts.account("a", from), hosts.account("a", to), 1);
        // A session would wait for the receiver until its timeout.
        Outcome<Totals> outcome =
                hosts.client("r1")
                        .forKey(hosts.account("a", from), TIMEOUT)
                        .thenCompose(partition -> partition.submit(transfer, TIMEOUT))
                        .toCompletableFuture()
                        .join();
        if (outcome instanceof Outcome.Done<Totals>) transfers++;
        return outcome;
    }

    private long received(int partition) {
        return done(hosts.client("r1")
                        .query(new Ledger.Read(hosts.account("a", partition)), TIMEOUT))
                .received();
    }

    @Test
    void aNodeWithAnotherNumberOfPartitionsOrOtherKeysIsRefused() throws InterruptedException {
        hosts = new LedgerHosts(root, 2, "r1");
        hosts.start("r1", "");
        LedgerHosts.transfer(hosts.client("r1"), 20);
        hosts.awaitArrived("r1", 20);
        hosts.stop("r1");

        assertThatThrownBy(() -> hosts.start("r1", group(new Ledger(), 3), "", setup -> setup))
                .hasMessageContaining("its data has 2 partitions, but it is started with 3");
        assertRefused(group(new OtherKeys(), 2), "its key function gives a sample of Transfer");

        hosts.start("r1", "");
        hosts.awaitArrived("r1", 20);
    }

    private void assertRefused(Group<?, Command, Totals> group, String why)
            throws InterruptedException {
        ReplicaHost<Command, Totals> host = hosts.start("r1", group, "", setup -> setup);
        await(
                () ->
                        assertThat(host.readiness().toCompletableFuture().join().reason())
                                .contains("cannot host the partitions", why));
        assertThat(
                        host.submit(new Transfer("a", "b", 1), Duration.ofSeconds(1))
                                .toCompletableFuture()
                                .join())
                .isInstanceOf(Outcome.Rejected.class);
        hosts.stop("r1");
    }
}
