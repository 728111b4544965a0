package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static io.ringfence.app.command.RestoreScene.assertFilled;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Group;
import io.ringfence.Ledger;
import io.ringfence.LedgerHosts;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.entities.Shop.Stock;
import io.ringfence.internal.replica.context.Groups;
import io.ringfence.machines.AtomicCounter;
import io.ringfence.machines.CounterCommand;
import io.ringfence.machines.CounterReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All groups of a node are restored into one directory, and none starts empty by mistake. */
@Tag("ci")
@Order(1)
class RestoreGroupsTest {
    private static final Group<?, ?, ?> SHOP =
            Group.of("shop", new Stock()).withPartitions(2).withVoters("r1");
    private static final Group<?, ?, ?> DEPOT = Group.of("depot", new Stock()).withVoters("r1");
    private static final Group<?, Ledger.Command, Ledger.Totals> LEDGER =
            Group.of("ledger", new Ledger()).withPartitions(2).withVoters("r1");

    /** Its name looks like that of a partition. */
    private static final Group<?, CounterCommand, CounterReply> COUNTER = counter("shop-7", "r1");

    @TempDir static Path root;

    private static RestoreScene scene;

    @BeforeAll
    static void backUpFourGroups() throws InterruptedException {
        scene = new RestoreScene(root, "r1");
        ReplicaHost<?, ?> host = scene.start(all("old"));
        scene.fill(SHOP, 1);
        scene.fill(DEPOT, 2);
        LedgerHosts.transfer(host.partitioned(LEDGER), 5);
        add(host, COUNTER, 3);
        for (String group : List.of("shop", "depot", "ledger", "shop-7")) {
            scene.backUp(group, group);
        }
        scene.stopAll();
    }

    @AfterAll
    static void closeTheScene() {
        scene.close();
    }

    @AfterEach
    void stopTheNodes() {
        scene.stopAll();
    }

    @Test
    void theGroupsAreRestoredInAnyOrderAndTheNodeNamesWhatIsWrong() throws Exception {
        ReplicaSetup<?, ?> node = all("any-order");
        restore(node, "depot");
        restore(node, "shop-7");
        restore(node, "shop-7");
        restore(node, "ledger");
        interruptRestoreOfShop(node);
        assertThat(scene.refused(node)).contains("did not complete: run ringfence restore again");
        restore(node, "shop");

        Group<?, ?, ?> one = SHOP.withPartitions(1);
        Group<?, ?, ?> none = Group.of("ledger", Groups.machine(LEDGER)).withVoters("r1");
        assertThat(scene.refused(scene.setup("any-order", "r1", DEPOT, one, COUNTER)))
                .contains("restored with 2 partitions, but it is started with 1")
                .contains("withPartitions(2)");
        assertThat(scene.refused(scene.setup("any-order", "r1", DEPOT, none)))
                .contains("started with none", "withPartitions(2)");
        assertThat(scene.refused(scene.setup("any-order", "r1", DEPOT.withVoters("r1", "r2"))))
                .contains("Start it with the voters r1,");

        ReplicaHost<?, ?> host = scene.start(node);
        assertFilled(host, SHOP, 1);
        assertFilled(host, DEPOT, 2);
        assertThat(add(host, COUNTER, 0)).isEqualTo(3);
        await(
                () ->
                        assertThat(LedgerHosts.totals(host.partitioned(LEDGER)))
                                .isEqualTo(Ledger.Totals.after(5)));
        scene.stopAll();

        assertThat(scene.refused(scene.setup("any-order", "r1", DEPOT, one)))
                .contains("its data has 2 partitions", "withPartitions(2)");
        assertThat(scene.offline(Exit.REJECTED, node, "restore", scene.path("shop")))
                .contains("the replicas of shop-0, shop-1, shop.");
    }

    /** The restore fails after its partitions, because it cannot delete a former file. */
    private static void interruptRestoreOfShop(ReplicaSetup<?, ?> node) throws IOException {
        restore(node, "shop");
        Path obstacle = node.directory().resolve("entities/shop-1/obstacle/file");
        Files.createDirectories(obstacle);
        scene.offline(Exit.REJECTED, node, "restore", scene.path("shop"));
        Files.delete(obstacle);
    }

    @Test
    void aGroupThatWasLeftOutCanStillBeRestoredAfterAStart() throws Exception {
        ReplicaSetup<?, ?> node = scene.setup("late", "r1", COUNTER, DEPOT);
        restore(node, "depot");
        scene.start(node);
        scene.awaitUnready("r1", "has no data of the group shop-7");
        scene.stopAll();

        restore(node, "shop-7");

        assertThat(add(scene.start(node), COUNTER, 0)).isEqualTo(3);
    }

    @Test
    void aMissingGroupStartsEmptyOnRequestAndALaterOneWithout() throws Exception {
        ReplicaSetup<?, ?> node = scene.setup("asked", "r1", COUNTER, DEPOT);
        restore(node, "shop-7");
        scene.start(node);
        assertThat(scene.awaitUnready("r1", "was restored from a backup"))
                .contains("has no data of the group depot", "ringfence init");

        assertThat(scene.online("init")).isEqualToIgnoringNewLines("Created the group depot.");
        scene.fill(DEPOT, 5);
        scene.stopAll();

        var added = counter("added", "r1");
        ReplicaHost<?, ?> host = scene.start(node.withGroup(added));
        assertThat(add(host, added, 1)).isEqualTo(1);
        assertFilled(host, DEPOT, 5);
    }

    @Test
    void oneRestoredNodeKeepsTheOthersFromStartingAGroupEmpty() throws Exception {
        var counter = counter("shop-7", "r1", "r2", "r3");
        var other = counter("other", "r1", "r2", "r3");
        try (RestoreScene three = new RestoreScene(root, "r1", "r2", "r3")) {
            restore(three.setup("three", "r1", counter), "shop-7");
            for (String node : counter.voters()) {
                three.start(three.setup("three", node, counter, other));
            }

            three.awaitUnready("r1", "has no data of the group other");
            assertThat(add(three.host("r2"), counter, 0)).isEqualTo(3);
            var replica = three.host("r2").group(other).handle();
            assertThat(replica.thenCompose(own -> own.status()).toCompletableFuture().join())
                    .matches(status -> status.groupId().isEmpty());
        }
    }

    @Test
    void aPartitionsFileMustBeOfTheSameNumberAndCluster() throws Exception {
        Group<?, ?, ?> three = SHOP.withPartitions(3);
        ReplicaHost<?, ?> foreign = scene.start(scene.setup("foreign", "r1", three, LEDGER));
        scene.fill(three, 9);
        LedgerHosts.transfer(foreign.partitioned(LEDGER), 5);
        scene.backUp("shop", "shop-of-3");
        scene.backUp("ledger", "foreign-ledger");
        scene.stopAll();
        ReplicaSetup<?, ?> node = all("old");
        scene.offline(Exit.OK, node, "empty-replica", "--group=shop-1", "--yes");
        scene.offline(Exit.OK, node, "empty-replica", "--group=ledger-1", "--yes");

        assertThat(restoreOne(Exit.REJECTED, node, "shop-of-3/shop-1"))
                .contains("a backup with 3 partitions, but the group shop has 2");
        assertThat(restoreOne(Exit.REJECTED, node, "shop-of-3/shop-2"))
                .contains("with 3 partitions");
        assertThat(restoreOne(Exit.REJECTED, node, "foreign-ledger/ledger-1"))
                .contains("it is of another cluster");
        assertThat(restoreOne(Exit.REJECTED, all("new"), "shop/shop-1"))
                .contains("name the backup's directory");
        assertThat(all("new").directory()).doesNotExist();
        assertThat(restoreOne(Exit.OK, node, copyAlone("ledger/ledger-1"))).contains("dry run");
    }

    @Test
    void aRestoredGroupTakesAnEarlierPartitionsFileOnlyWithItsNumber() throws Exception {
        ReplicaSetup<?, ?> node = scene.setup("restored", "r1", SHOP);
        restore(node, "shop");
        assertFilled(scene.start(node), SHOP, 1);
        scene.stopAll();
        scene.offline(Exit.OK, node, "empty-replica", "--group=shop-1", "--yes");

        String alone = copyAlone("shop/shop-1");
        assertThat(restoreOne(Exit.REJECTED, node, alone)).contains("add --partitions 2");
        restoreOne(Exit.OK, node, alone, "--partitions=2");
        restoreOne(Exit.OK, node, "shop/shop-1");

        assertFilled(scene.start(node), SHOP, 1);
    }

    /** Copies a partition's file without its manifest. */
    private static String copyAlone(String file) throws IOException {
        String name = Path.of(file).getFileName().toString();
        Files.copy(root.resolve(file + ".backup"), root.resolve(name + ".backup"));
        return name;
    }

    private static String restoreOne(
            int exit, ReplicaSetup<?, ?> node, String file, String... more) {
        String group = Path.of(file).getFileName().toString();
        Stream<String> line = Stream.of("restore", scene.path(file + ".backup"), "--group", group);
        return scene.offline(
                exit, node, Stream.concat(line, Stream.of(more)).toArray(String[]::new));
    }

    private static ReplicaSetup<?, ?> all(String generation) {
        return scene.setup(generation, "r1", SHOP, DEPOT, LEDGER, COUNTER);
    }

    private static void restore(ReplicaSetup<?, ?> node, String group) {
        scene.offline(Exit.OK, node, "restore", scene.path(group), "--group", group);
    }

    private static Group<?, CounterCommand, CounterReply> counter(String name, String... voters) {
        return Group.of(name, AtomicCounter.machine()).withVoters(voters);
    }

    private static long add(
            ReplicaHost<?, ?> host, Group<?, CounterCommand, CounterReply> counter, long more) {
        var reply = done(host.group(counter).submit(new CounterCommand.Add(more), TIMEOUT));
        return ((CounterReply.Value) reply).value();
    }
}
