package io.ringfence.multijvm.primitives;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.SharesCluster;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.sample.GuardedResource;
import io.ringfence.sample.GuardedResource.Write;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@SharesCluster
@Tag("release")
class SingletonLeaseIT {
    private static final Duration AT_MOST = TestCluster.FAILOVER;
    private static final int WRITTEN_BETWEEN = 20;

    @RegisterExtension
    static final ClusterExtension CLUSTER = new ClusterExtension(ClusterPlan.PATIENT);

    @Test
    @DisplayName(
            "Akka's singleton with use-lease keeps its lease while the group's leader is killed;"
                    + " when its own JVM is killed, another acquires the lease with a later token")
    void aSingletonUnderALeaseSurvivesTheLeader(TestCluster cluster) {
        try (GuardedResource resource = GuardedResource.open();
                SingletonJvm a = SingletonJvm.start(cluster, "singleton-a", resource.port());
                SingletonJvm b = SingletonJvm.start(cluster, "singleton-b", resource.port())) {
            awaitMoreWrites(cluster, resource);
            Write first = last(resource);
            ReplicaView leader = cluster.awaitLeader(AT_MOST);
            cluster.kill(leader.replica());
            cluster.awaitLeaderAbove(leader.servingEpoch(), AT_MOST);
            // Longer than the lease's TTL, so the next leader must have renewed it.
            awaitWritesFor(cluster, resource, Duration.ofSeconds(21));
            assertThat(resource.writes())
                    .allMatch(write -> write.equals(first), "is of one holder, under one token");
            long survived = resource.writes().size();

            Map<String, SingletonJvm> services = Map.of(a.holder(), a, b.holder(), b);
            services.get(first.holder()).close();
            cluster.await(
                    "the singleton writes elsewhere, with a later token",
                    AT_MOST,
                    () -> first.isOlderThan(last(resource)));
            awaitMoreWrites(cluster, resource);
            judge(resource.writes(), first, survived);
        }
    }

    private static void awaitMoreWrites(TestCluster cluster, GuardedResource resource) {
        long before = resource.writes().size();
        cluster.await(
                "the singleton writes",
                AT_MOST,
                () -> resource.writes().size() >= before + WRITTEN_BETWEEN);
    }

    private static void awaitWritesFor(
            TestCluster cluster, GuardedResource resource, Duration time) {
        long end = System.nanoTime() + time.toNanos();
        while (System.nanoTime() - end < 0) awaitMoreWrites(cluster, resource);
    }

    private static Write last(GuardedResource resource) {
        List<Write> writes = resource.writes();
        return writes.get(writes.size() - 1);
    }

    private static void judge(List<Write> writes, Write first, long survived) {
        List<Write> later = writes.stream().filter(first::isOlderThan).toList();
        Report.line(
                "singleton: %d writes under one token while the leader was killed, %d elsewhere",
                survived, later.size());
        assertThat(writes).allMatch(Write::accepted);
        assertThat(later).allMatch(write -> !write.holder().equals(first.holder()));
        assertThat(writes.subList(writes.size() - later.size(), writes.size())).isEqualTo(later);
    }
}
