package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ringfence.CapturedLog;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.api.Outcome;
import io.ringfence.machines.AtomicCounter;
import io.ringfence.machines.CounterCommand;
import io.ringfence.machines.CounterReply;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group that may have existed before is created only on an operator's request. */
@Tag("ci")
class InitTest {
    /** Not a loopback address, although all traffic stays on loopback. */
    private static final String NETWORK =
            "akka.remote.artery.bind.hostname = \"0.0.0.0\", ringfence.trusted-network = on";

    @TempDir Path root;

    @Test
    void aRenamedGroupDoesNotStartAgainFromZero() throws Exception {
        var orders = counter("orders", "r1");
        var invoices = counter("invoices", "r1");
        var bills = counter("bills", "r1");
        String directory = root.toRealPath().resolve("disk/r1").toString();
        try (RestoreScene scene = new RestoreScene(root, "r1");
                CapturedLog log =
                        new CapturedLog("io.ringfence.internal.node.runtime", Level.INFO)) {
            assertThat(next(scene.start(scene.setup("disk", "r1", orders, invoices)), invoices))
                    .isEqualTo(1);
            assertThat(log.lines())
                    .containsOnlyOnce("r1 creates the new group invoices in " + directory);
            scene.stopAll();

            ReplicaHost<?, ?> renamed = scene.start(scene.setup("disk", "r1", orders, bills));
            await(
                    () ->
                            assertThat(renamed.group(bills).serving().toString())
                                    .contains("has data of invoices, which its setup does not name")
                                    .contains(directory, "its earlier name", "ringfence init"));
            scene.stopAll();

            // The attempt has left no group behind, so a later release adds one as usual.
            var added = counter("added", "r1");
            var corrected = scene.start(scene.setup("disk", "r1", orders, invoices, added));
            assertThat(next(corrected, invoices)).isEqualTo(2);
            assertThat(next(corrected, added)).isEqualTo(1);
        }
    }

    @Test
    void onANetworkOnlyTheFirstCreationNeedsARequestAndThatExpires() throws Exception {
        var orders = counter("orders", "r1", "r2");
        var added = counter("added", "r1", "r2");
        String directory = root.toRealPath().resolve("disk/r1").toString();
        try (RestoreScene scene = new RestoreScene(root, "r1", "r2");
                CapturedLog log =
                        new CapturedLog("io.ringfence.internal.node.runtime", Level.INFO)) {
            ReplicaHost<?, ?> first = scene.start(node(scene, "r1", orders));
            assertThat(log.lines())
                    .anyMatch(
                            line ->
                                    line.contains(
                                            "r1 has no data of the group orders in " + directory));
            assertThat(initialize(first, Duration.ofMillis(100)))
                    .isInstanceOf(Outcome.Unknown.class);

            ReplicaHost<?, ?> second = scene.start(node(scene, "r2", orders));
            scene.awaitUnready("r2", "the group is not initialized");
            assertThat(initialize(second, TIMEOUT).orElseThrow()).containsExactly("orders");
            assertThat(next(first, orders)).isEqualTo(1);
            assertThat(initialize(first, TIMEOUT).toString())
                    .contains("Rejected", "orders: the group exists already");
            scene.stopAll();

            for (String id : orders.voters()) scene.start(node(scene, id, orders, added));
            assertThat(next(scene.host("r1"), added)).isEqualTo(1);
        }
    }

    private static ReplicaSetup<?, ?> node(RestoreScene scene, String id, Group<?, ?, ?>... all) {
        return RestoreScene.with(NETWORK, scene.setup("disk", id, all));
    }

    private static Outcome<List<String>> initialize(ReplicaHost<?, ?> host, Duration within) {
        return host.initialize(within).toCompletableFuture().join();
    }

    private static Group<?, CounterCommand, CounterReply> counter(String name, String... voters) {
        return Group.of(name, AtomicCounter.machine()).withVoters(voters);
    }

    private static long next(ReplicaHost<?, ?> host, Group<?, CounterCommand, CounterReply> group) {
        var reply = done(host.group(group).submit(new CounterCommand.Add(1), TIMEOUT));
        return ((CounterReply.Value) reply).value();
    }
}
