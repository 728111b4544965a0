package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static io.ringfence.app.command.RestoreScene.assertFilled;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import ch.qos.logback.classic.Level;
import io.ringfence.CapturedLog;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestPorts;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.entities.Shop;
import io.ringfence.entities.Shop.Order;
import io.ringfence.entities.Shop.Stock;
import io.ringfence.http.OperatorHttp;
import io.ringfence.internal.node.runtime.NodeRuntime;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.persistence.Database;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A service tries a backup with its production settings, beside the cluster of that backup. */
@Tag("ci")
class TrialTest {
    private static final List<String> NODES = List.of("r1", "r2", "r3");

    @TempDir Path root;

    private final Group<?, ?, ?> shop = Shop.group().withPartitions(2).withVoters(NODES);
    private final List<String> calls = new CopyOnWriteArrayList<>();

    @Test
    void aTrialHasAllEntitiesAndCallsNothingAndJoinsNoCluster() throws Exception {
        try (RestoreScene scene = new RestoreScene(root, NODES.toArray(String[]::new))) {
            for (String node : NODES) scene.start(scene.setup("real", node, shop));
            scene.fill(shop, 1);
            done(scene.host("r1").entities(Order.class).submit(move("unpaid"), TIMEOUT));
            scene.backUp("shop", "backup");
            ReplicaSetup<?, ?> service = service(scene.setup("trial", "r1", shop));
            restore(scene, service);

            try (CapturedLog log = new CapturedLog(NodeRuntime.class.getName(), Level.WARN);
                    ReplicaHost<?, ?> trial = service.start()) {
                assertWorksAlone(trial);
                assertThat(log.lines()).anyMatch(line -> line.contains("is a trial of a backup"));
            }
            try (ReplicaHost<?, ?> trial =
                    service.withSeeds()
                            .withSystem(
                                    setup -> ActorSystem.create(Behaviors.empty(), "own", setup))
                            .start()) {
                assertThat(done(trial.entities(Stock.class).state("a0", TIMEOUT))).isEqualTo(1);
            }

            assertThat(calls).isEmpty();
            assertThat(Cluster.get(scene.host("r1").system()).state().getMembers()).hasSize(3);
            assertThat(done(scene.host("r1").entities(Stock.class).state("a1", TIMEOUT)))
                    .isEqualTo(2);
        }
    }

    /** No server listens at the address of its database. */
    private ReplicaSetup<?, ?> service(ReplicaSetup<?, ?> setup) {
        String url = "jdbc:postgresql://127.0.0.1:" + TestPorts.free() + "/real";
        return setup.withDatabase(new Database(url, "real", "")).withOutbox(shop, payments());
    }

    private EntityOutbox<Order.Moved> payments() {
        return EntityOutbox.each(
                "orders",
                Order.Moved.class,
                (order, next) -> {
                    calls.add(order);
                    return Optional.empty();
                });
    }

    private void restore(RestoreScene scene, ReplicaSetup<?, ?> service) {
        String backup = scene.path("backup");
        assertThat(scene.offline(Exit.OK, service, "restore", backup, "--trial"))
                .contains("r1 has 2 of the 2 partitions");
        assertThat(scene.offline(Exit.REJECTED, service, "restore", backup)).contains("is a trial");
        ReplicaSetup<?, ?> real = scene.setup("real", "r1", shop);
        assertThat(scene.offline(Exit.REJECTED, real, "restore", backup, "--trial"))
                .contains("is the data directory of a real node");
    }

    private void assertWorksAlone(ReplicaHost<?, ?> trial) {
        trial.whileLeading("payouts", leadership -> calls.add("payouts"));
        assertFilled(trial, shop, 1);
        var orders = trial.entities(Order.class);
        assertThat(done(orders.state("unpaid", TIMEOUT)).status()).isEqualTo(Order.Status.FILLED);

        done(orders.submit(new Order.Place("new", "a1", 1), TIMEOUT));
        await(
                () ->
                        assertThat(done(orders.state("new", TIMEOUT)).status())
                                .isEqualTo(Order.Status.FILLED));

        assertThat(Cluster.get(trial.system()).state().getMembers()).hasSize(1);
        assertThat(trial.readiness().toCompletableFuture().join().ready()).isFalse();
        int usual = TestPorts.free();
        try (OperatorHttp http = OperatorHttp.start(trial, "127.0.0.1", usual)) {
            assertThat(http.port()).isNotEqualTo(usual);
        }
    }

    private static Order.Move move(String order) {
        return new Order.Move(order, Order.Status.FILLED);
    }
}
