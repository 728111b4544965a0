package io.ringfence.multijvm.primitives;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.sample.GuardedResource;
import io.ringfence.sample.GuardedResource.Write;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@SharesCluster
class LeaseIT {
    private static final Duration AT_MOST = TestCluster.FORMING;
    private static final int WRITTEN_BETWEEN = 10;
    private static final int FURTHER_PAUSES_MAX = 20;

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.PATIENT);

    @Test
    @DisplayName(
            "C9 F5 two holders are paused in turn, and leaders change: the guarded resource never"
                    + " accepts the older token after the newer")
    void theOlderHolderIsFencedAtTheResource(TestCluster cluster) {
        try (GuardedResource resource = GuardedResource.open();
                Worker a = Worker.start(cluster, "c9", "a", resource.port());
                Worker b = Worker.start(cluster, "c9", "b", resource.port())) {
            Map<String, Worker> workers = Map.of("a", a, "b", b);
            pauseTheHolder(cluster, resource, workers);
            cluster.lead(cluster.awaitFollowerNode().replica());
            pauseTheHolder(cluster, resource, workers);

            // On a busy machine the paused worker may already have lost the lease, and know it.
            for (int more = 0;
                    more < FURTHER_PAUSES_MAX
                            && resource.writes().stream().allMatch(Write::accepted);
                    more++) {
                pauseTheHolder(cluster, resource, workers);
            }
            awaitMoreWrites(cluster, resource);

            judge(resource.writes());
        }
    }

    /** Pauses the holder until the other worker has written, and then resumes it. */
    private static void pauseTheHolder(
            TestCluster cluster, GuardedResource resource, Map<String, Worker> workers) {
        awaitMoreWrites(cluster, resource);
        Write last = last(resource);
        Worker holder = workers.get(last.holder());
        holder.pause();
        cluster.await(
                "another than " + last.holder() + " writes with a later token",
                AT_MOST,
                () -> last.isOlderThan(last(resource)));
        long before = writesOf(resource, last.holder());
        String other = last(resource).holder();
        holder.resume();
        cluster.await(
                last.holder() + " tries to write again, or " + other + " goes on",
                AT_MOST,
                () ->
                        writesOf(resource, last.holder()) > before
                                || writesOf(resource, other) > before + WRITTEN_BETWEEN);
    }

    private static void awaitMoreWrites(TestCluster cluster, GuardedResource resource) {
        long before = accepted(resource.writes()).size();
        cluster.await(
                "the lease's holder writes",
                AT_MOST,
                () -> accepted(resource.writes()).size() >= before + WRITTEN_BETWEEN);
    }

    /** The last accepted write. */
    private static Write last(GuardedResource resource) {
        List<Write> accepted = accepted(resource.writes());
        return accepted.get(accepted.size() - 1);
    }

    private static long writesOf(GuardedResource resource, String holder) {
        return resource.writes().stream().filter(w -> w.holder().equals(holder)).count();
    }

    private static List<Write> accepted(List<Write> writes) {
        return writes.stream().filter(Write::accepted).toList();
    }

    /** At least one write must be fenced, or the test proved nothing. */
    private static void judge(List<Write> writes) {
        List<Write> accepted = accepted(writes);
        long fenced = (long) writes.size() - accepted.size();
        long tokens = accepted.stream().map(w -> w.epoch() + "/" + w.index()).distinct().count();
        Report.line(
                "lease: %d writes accepted under %d tokens, %d fenced",
                accepted.size(), tokens, fenced);
        for (int i = 1; i < accepted.size(); i++) {
            assertThat(accepted.get(i).isOlderThan(accepted.get(i - 1)))
                    .as("%s after %s", accepted.get(i), accepted.get(i - 1))
                    .isFalse();
        }
        assertThat(accepted).extracting(Write::holder).contains("a", "b");
        assertThat(fenced).isPositive();
    }
}
