package io.ringfence.multijvm.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster that keeps Akka's Split Brain Resolver, set to down no node during the test. */
@Tag("release")
class ResolverIT {
    private static final int KILLS = Integer.getInteger("kills", 2);

    /** Longer than every deadline, so a failover that waited for the resolver fails the test. */
    private static final String NEVER = "-Dakka.cluster.split-brain-resolver.stable-after=1h";

    private static final String RESOLVER =
            "-Dakka.cluster.downing-provider-class=akka.cluster.sbr.SplitBrainResolverProvider";

    private static final Pattern UP = Pattern.compile("moving node \\[(\\S+)] to \\[Up]");

    @RegisterExtension
    static final ClusterExtension CLUSTER =
            new ClusterExtension(
                    ClusterPlan.three("resolver")
                            .withProfile("default")
                            .withJvm(NEVER)
                            .withConfig("split-brain-resolver.conf"));

    @Test
    @DisplayName(
            "G1 a leader is killed in a cluster with Akka's resolver, again and again: another"
                    + " leads at once, for clients with and without a replica, and the killed node"
                    + " returns")
    void failoverDoesNotWaitForTheResolver(TestCluster cluster) {
        try (ServiceLoad service = new ServiceLoad(cluster, RESOLVER, NEVER)) {
            service.begin();
            // A service does not join again by itself when the only node that knows it is killed.
            cluster.await(
                    "the service is a full member", TestCluster.FORMING, () -> allUp(cluster));
            List<Kill> kills = LeaderKills.run(cluster, "resolver", KILLS, service::stop);
            Function<Kill, Duration> outage = kill -> service.outageSince(kill.signalNanos());
            Function<Kill, Duration> outcomes = kill -> service.outcomesSince(kill.signalNanos());
            KillReport report = new KillReport(kills);
            report.print("Akka's resolver");
            Report.line("a service, from the signal to its next write %s", report.summary(outage));
            Report.line("a service had its outcomes after %s", report.summary(outcomes));
            assertThat(kills).hasSize(KILLS);
        }
    }

    private static boolean allUp(TestCluster cluster) {
        long up =
                cluster.nodes().stream()
                        .flatMap(node -> node.process().output().stream())
                        .flatMap(line -> UP.matcher(line).results())
                        .map(found -> found.group(1))
                        .distinct()
                        .count();
        return up > cluster.nodes().size();
    }
}
