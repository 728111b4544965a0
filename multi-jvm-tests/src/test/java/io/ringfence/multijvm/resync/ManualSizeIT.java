package io.ringfence.multijvm.resync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The size of state that {@code docs/operate/memory.md} promises, with the JVM options of the
 * systemd unit. A follower is wiped while clients overwrite the state.
 */
@Tag("release")
class ManualSizeIT {
    private static final int MEGABYTES = Integer.getInteger("state.megabytes", 200);
    private static final int BUSY_LOOPS = Integer.getInteger("busy.loops", 0);
    private static final int WRITES_PER_SECOND = Integer.getInteger("writes.per-second", 300);
    private static final int VALUE_BYTES = 10_000;
    private static final int KEYS = MEGABYTES * 1_000_000 / VALUE_BYTES;
    private static final int FULL = 507;
    private static final Duration STEP = Duration.ofMinutes(10);

    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(
                    ClusterPlan.three("manual-size")
                            .withProfile("default")
                            .withJvm("-XX:-UseSerialGC", "-XX:TieredStopAtLevel=4")
                            .withJvm(optionsOfTheUnit()));

    @Test
    @DisplayName("a state of the manual's size is rebuilt under overwrites, and no node exits")
    void aWipedFollowerIsRebuiltAndNoNodeExits(TestCluster cluster) {
        Node leader = cluster.node(cluster.awaitLeader(TestCluster.FAILOVER).replica());
        Node wiped = cluster.others(leader.replica()).get(0);
        Overwrites writes = new Overwrites(leader.client(), KEYS, VALUE_BYTES);
        AtomicBoolean busy = new AtomicBoolean(true);
        try (writes) {
            writes.fill();
            for (int i = 0; i < BUSY_LOOPS; i++) new Thread(() -> spinWhile(busy)).start();
            writes.start(WRITES_PER_SECOND);
            awaitMore(cluster, writes, KEYS / 10);

            Report.line("%s leads, and %s is wiped", leader.replica(), wiped.replica());
            cluster.killAndWipe(wiped.replica());
            cluster.start(wiped.replica());
            long began = System.nanoTime();
            int before = writes.acknowledged();
            await(cluster, "the rebuild", () -> wiped.view().filter(this::isRebuilt).isPresent());
            Report.line(
                    "%d MB were rebuilt in %d s, beside %d writes",
                    MEGABYTES,
                    Duration.ofNanos(System.nanoTime() - began).toSeconds(),
                    writes.acknowledged() - before);
            awaitMore(cluster, writes, KEYS / 4);
        } finally {
            busy.set(false);
            Report.line("%d writes; rejected: %s", writes.acknowledged(), writes.rejections());
        }
        cluster.awaitConverged(TestCluster.FORMING);
        assertThat(writes.rejections()).doesNotContainKey(FULL);
        cluster.nodes().forEach(node -> writes.verify(node.client()));
    }

    private boolean isRebuilt(ReplicaView view) {
        return view.role().equals("follower") && view.snapshotIndex() > 0;
    }

    private static void awaitMore(TestCluster cluster, Overwrites writes, int count) {
        int wanted = writes.acknowledged() + count;
        await(cluster, count + " more writes", () -> writes.acknowledged() >= wanted);
    }

    /** Fails as soon as a node has exited. */
    private static void await(TestCluster cluster, String what, BooleanSupplier condition) {
        BooleanSupplier exited = () -> !cluster.nodes().stream().allMatch(Node::isRunning);
        cluster.await(what, STEP, () -> exited.getAsBoolean() || condition.getAsBoolean());
        assertThat(exited.getAsBoolean()).as("a node exited during %s", what).isFalse();
    }

    private static void spinWhile(AtomicBoolean busy) {
        while (busy.get()) Thread.onSpinWait();
    }

    private static String[] optionsOfTheUnit() {
        try (Stream<String> lines = Files.lines(Path.of("../deploy/ringfence.service"))) {
            return lines.filter(line -> line.startsWith("ExecStart="))
                    .flatMap(line -> Pattern.compile("(?<= )-X\\S+").matcher(line).results())
                    .map(MatchResult::group)
                    .toArray(String[]::new);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
