package io.ringfence;

import java.util.List;
import io.ringfence.protocol.MemberChange;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.Test;

import static io.ringfence.LedgerHosts.transfer;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

class PartitionMovesTest {
    @TempDir Path root;

    @Test
    void grows() throws Exception {
        try (LedgerHosts hosts = new LedgerHosts(root, 6, "r1", "r2", "r3")) {
            for (String node : List.of("r1", "r2", "r3")) hosts.start(node, "");
            transfer(hosts.client("r1"), 200);
            hosts.awaitArrived("r2", 200);
            hosts.start("r4", "ringfence.join = on");
            done(hosts.host("r1").groups().get(0).handle().toCompletableFuture().join().change(MemberChange.add("r4"), TIMEOUT));
            hosts.await(() -> assertThat(hosts.view("r1").table().replicasOn("r4")).isEqualTo(4));
            done(hosts.partitions("r1").drain("r1", true, TIMEOUT));
            transfer(hosts.client("r1"), 200);
            hosts.await(() -> assertThat(hosts.view("r2").left("r1")).isZero());
            hosts.awaitArrived("r2", 400);
        }
    }
}
