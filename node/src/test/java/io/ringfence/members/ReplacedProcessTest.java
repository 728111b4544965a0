package io.ringfence.members;

import static io.ringfence.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.LedgerHosts;
import io.ringfence.TestMember;
import io.ringfence.TestNode;
import io.ringfence.internal.node.partition.PartitionsView;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node is back in the cluster, but its replicas do not run yet. */
@Tag("ci")
class ReplacedProcessTest {
    private static final String[] NODES = {"r1", "r2", "r3"};

    @Test
    void theLastReportOfItsEarlierProcessDoesNotCountForPartitions(@TempDir Path root)
            throws InterruptedException {
        try (LedgerHosts hosts = new LedgerHosts(root, 2, NODES)) {
            for (String node : NODES) hosts.start(node, "");
            await(() -> assertThat(hosts.view("r1").tolerated()).isOne());
            Config config = hosts.host("r3").system().settings().config();
            hosts.stop("r3");
            await(() -> assertThat(hosts.view("r1").up()).doesNotContain("r3"));

            ActorSystem<Void> bare = ActorSystem.create(Behaviors.empty(), "ringfence", config);
            try {
                await(() -> assertThat(hosts.view("r1").up()).contains("r3"));

                PartitionsView view = hosts.view("r1");
                assertThat(view.tolerated()).isZero();
                assertThat(view.degraded()).isEqualTo(2);
            } finally {
                bare.terminate();
                assertThat(bare.getWhenTerminated()).succeedsWithin(TestMember.TIMEOUT);
            }
        }
    }

    private static TestNode start(String replica, Disk disk) {
        return TestNode.start(replica, disk, new Counter(false), NODES);
    }

    @Test
    void theLastStatusOfItsEarlierProcessDoesNotCountForAGroup() {
        Disk disk = Disk.empty();
        try (TestNode r1 = start("r1", Disk.empty());
                TestNode r2 = start("r2", Disk.empty());
                TestNode r3 = start("r3", disk)) {
            List.of(r1, r2, r3).forEach(node -> node.join(r1));
            r1.done("1");
            r1.awaitCaughtUp();
            r3.leave();
            r1.awaitMembersUp(2);

            disk.failReads(Integer.MAX_VALUE);
            try (TestNode restarted = start("r3", disk)) {
                restarted.join(r1);
                r1.awaitMembersUp(3);

                assertThat(r1.cluster().get(2).reachable()).isFalse();
            }
        }
    }
}
