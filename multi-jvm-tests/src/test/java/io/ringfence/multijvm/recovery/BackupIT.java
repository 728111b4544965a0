package io.ringfence.multijvm.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.Registry.Value;
import io.ringfence.multijvm.harness.Registry.Written;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Tally;
import io.ringfence.multijvm.harness.load.WriteLoad;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Backs a group up under load, and restores it elsewhere. Set the size with {@code
 * -Dmegabytes=100}.
 */
@SharesCluster
class BackupIT {
    private static final int MEGABYTES = Integer.getInteger("megabytes", 1);
    private static final int VALUE_BYTES = 100_000;
    private static final int WRITES_PER_SECOND = Integer.getInteger("writes.per-second", 50);
    private static final Duration COMMAND = Duration.ofMinutes(5);

    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(
                    MEGABYTES > 1
                            ? withMoreHeap(ClusterPlan.three("backup"))
                            : ClusterPlan.PATIENT);

    /** What the old group had issued before the backup. */
    private record Given(List<Written> written, long epoch, long timestamp, long token) {}

    @Test
    @DisplayName(
            "N15 a backup that was taken under load becomes a new group, whose epochs, timestamps"
                    + " and tokens are higher")
    void aBackupBecomesANewGroup(TestCluster old) throws Exception {
        ReplicaView leader = old.awaitLeader(TestCluster.FAILOVER);
        Given given = fill(old.node(leader.replica()).client(), leader.servingEpoch());
        Path file = old.directory().resolveSibling("saved.backup");
        save(old, file);
        TestCluster next = TestCluster.prepare(withMoreHeap(ClusterPlan.one("restored")));
        try (next) {
            String directory = next.node("r1").dataDirectory().toString();
            run(next, "restore", file.toString(), "--replica", "r1", "--data-dir", directory);
            next.startAll();
            ReplicaView restored = next.awaitConverged(TestCluster.FORMING);
            assertGoesOn(next.node(restored.replica()).client(), given);
        } catch (RuntimeException | AssertionError e) {
            throw next.withLogs(e);
        } finally {
            Files.delete(file);
        }
    }

    private static ClusterPlan withMoreHeap(ClusterPlan plan) {
        return plan.patient().withJvm("-Xmx512m");
    }

    private static Given fill(NodeClient client, long epoch) {
        List<Written> written = new ArrayList<>();
        for (int i = 0; i < MEGABYTES * 1_000_000 / VALUE_BYTES; i++) {
            written.add(client.put("kept/" + i, text(i)).done());
        }
        return new Given(written, epoch, timestamp(client), token(client, "before"));
    }

    private static String text(int i) {
        return (i + ".").repeat(VALUE_BYTES / (i + ".").length());
    }

    private static long timestamp(NodeClient client) {
        return client.raw("POST", "/v1/timestamps", new byte[0])
                .done()
                .required("first")
                .longValue();
    }

    /** The epoch of the lease's current token. */
    private static long token(NodeClient client, String lease) {
        byte[] body = "{\"holder\":\"me\",\"ttlMillis\":60000}".getBytes(StandardCharsets.UTF_8);
        JsonNode granted = client.raw("POST", "/v1/leases/" + lease, body).done();
        return granted.required("token").required("epoch").longValue();
    }

    private static void save(TestCluster cluster, Path file) throws Exception {
        String url = "http://127.0.0.1:" + cluster.nodes().get(0).httpPort();
        try (WriteLoad load = WriteLoad.start(cluster, "meanwhile", 4, WRITES_PER_SECOND)) {
            load.awaitMore(WRITES_PER_SECOND, TestCluster.FAILOVER);
            long began = System.nanoTime();
            run(cluster, "backup", file.toString(), "--url", url);
            long ended = System.nanoTime();
            load.awaitMore(WRITES_PER_SECOND, TestCluster.FAILOVER);
            Tally tally = load.stop();
            tally.verify(cluster);
            List<Long> millis = tally.millisBetween(began, ended);
            Report.line(
                    "backup of %,d bytes in %.1f s at %d writes/s; slowest of %d writes %d ms",
                    Files.size(file),
                    (ended - began) / 1e9,
                    WRITES_PER_SECOND,
                    millis.size(),
                    millis.isEmpty() ? 0 : millis.get(millis.size() - 1));
        }
    }

    private static void run(TestCluster cluster, String... words) {
        NodeProcess command = NodeProcess.start(List.of(words), cluster.directory(), words[0]);
        int code = command.exitCode(COMMAND);
        assertThat(code).as("%s %s", command.output(), command.errorOutput()).isZero();
    }

    private static void assertGoesOn(NodeClient client, Given given) {
        for (int i = 0; i < given.written().size(); i++) {
            Written each = given.written().get(i);
            Value value = client.get(each.key()).done();
            assertThat(value.version()).isEqualTo(each.version());
            assertThat(value.text()).isEqualTo(text(i));
        }
        assertThat(client.put("new", "1").done().epoch()).isGreaterThan(given.epoch());
        assertThat(timestamp(client)).isGreaterThan(given.timestamp());
        assertThat(token(client, "after")).isGreaterThan(given.token());
    }
}
