package io.ringfence.multijvm.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.Registry.Value;
import io.ringfence.multijvm.harness.Registry.Written;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Reads that a node's local replica serves. */
@SharesCluster
class ReadsIT {
    private static final int WRITES = 50;
    private static final Duration PAUSE = Duration.ofSeconds(2);

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.PATIENT);

    /** A number that was written, and when the write was acknowledged. */
    private record Known(long number, long atNanos) {}

    @Test
    @DisplayName("C6 at a follower a read by at-least sees the entry that it names")
    void aReadAtAFollowerSeesItsEntry(TestCluster cluster) {
        ReplicaView leader = cluster.awaitLeader(TestCluster.FAILOVER);
        NodeClient home = cluster.node(leader.replica()).client();
        NodeClient follower = cluster.others(leader.replica()).get(0).client();
        for (int i = 0; i < WRITES; i++) {
            Written written = home.put("c6", "value " + i).done();
            Value read = follower.get("c6", "at-least&index=" + written.index()).done();
            assertThat(read.text()).isEqualTo("value " + i);
            assertThat(read.index()).isGreaterThanOrEqualTo(written.index());
            assertThat(read.epoch()).isEqualTo(written.epoch());
        }
    }

    @Test
    @DisplayName("C6 an entry of another history is a clear error")
    void anEntryOfAnotherHistoryIsAnError(TestCluster cluster) {
        ReplicaView leader = cluster.awaitLeader(TestCluster.FAILOVER);
        NodeClient follower = cluster.others(leader.replica()).get(0).client();
        Written written = follower.put("c6", "here").done();
        for (String wanted :
                List.of("&index=1000000000", "&epoch=999999&index=" + written.index())) {
            Answer<Value> answer = follower.get("c6", "at-least" + wanted);
            assertThat(answer.isRejected(400)).as(answer.toString()).isTrue();
            assertThat(answer.rejected().detail()).contains("from another history");
        }
    }

    @Test
    @DisplayName(
            "C6 local reads report their staleness correctly, also on a paused or isolated node")
    void reportedAgesAreCorrect(TestCluster cluster) {
        ReplicaView leader = cluster.awaitLeader(TestCluster.FAILOVER);
        NodeClient home = cluster.node(leader.replica()).client();
        List<Node> others = cluster.others(leader.replica());
        Node asked = others.get(0);
        List<Known> known = new ArrayList<>();
        // From here on the key exists, however stale the state is.
        long first = write(home, known).index();
        asked.client().get("age", "at-least&index=" + first).done();
        for (int i = 0; i < WRITES; i++) {
            write(home, known);
            assertThat(trueAge(asked, known)).isPresent();
        }
        cluster.pause(asked.replica());
        long resumeAt = System.nanoTime() + PAUSE.toNanos();
        while (System.nanoTime() < resumeAt) write(home, known);
        cluster.resume(asked.replica());

        for (int i = 0; i < WRITES; i++) trueAge(asked, known);

        // The last node has no leader but still responds, from a state that only grows older.
        cluster.awaitConverged(TestCluster.FORMING);
        long fresh = System.nanoTime();
        // After a start the node knows only the time of its last entry, until it has polled.
        cluster.await(
                "it has asked the leader",
                TestCluster.FAILOVER,
                () -> trueAge(asked, known).filter(a -> a < PAUSE.toMillis()).isPresent());
        cluster.pause(others.get(1).replica());
        cluster.pause(leader.replica());

        cluster.await(
                "a local read is as old as its node is alone",
                TestCluster.FAILOVER,
                () -> trueAge(asked, known).filter(a -> a > PAUSE.toMillis()).isPresent());
        // However slow the machine is, the state was younger than the pause at some point since.
        long age = trueAge(asked, known).orElseThrow();
        long since = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - fresh);
        assertThat(age).isLessThanOrEqualTo(since + 2 * PAUSE.toMillis());
    }

    private static Written write(NodeClient home, List<Known> known) {
        long next = known.size() + 1L;
        Written written = home.put("age", Long.toString(next)).done();
        known.add(new Known(next, System.nanoTime()));
        return written;
    }

    /**
     * Asserts that a read includes every write that was acknowledged longer ago than its reported
     * age. Empty if the node does not serve the read.
     */
    private static Optional<Long> trueAge(Node asked, List<Known> known) {
        long began = System.nanoTime();
        Answer<Value> answer = asked.client().get("age", "local");
        if (answer.isRejected(503)) return Optional.empty();
        Value read = answer.done();
        long until = began - TimeUnit.MILLISECONDS.toNanos(read.ageMillis() + 1);
        long least =
                known.stream()
                        .filter(k -> k.atNanos() - until <= 0)
                        .mapToLong(Known::number)
                        .max()
                        .orElse(0);
        assertThat(Long.parseLong(read.text()))
                .as("the state, %d ms old", read.ageMillis())
                .isGreaterThanOrEqualTo(least);
        return Optional.of(read.ageMillis());
    }
}
