package io.ringfence.requests;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRefWithCell;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.javadsl.Adapter;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Afterwards;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.Ringfence;
import io.ringfence.TestNode;
import io.ringfence.internal.replica.peers.GroupNodes;
import org.junit.jupiter.api.Test;

class SlowDuplicateTest {
    private static final Config HASTY =
            ConfigFactory.parseString("ringfence.status-timeout = 200 ms");

    @Test
    void aSecondCopyStopsAlthoughTheFirstRespondsLate() {
        try (TestNode first = start();
                TestNode second = start()) {
            first.join(first).awaitMembersUp(1);
            ActorRefWithCell status = statusActor(first);
            status.suspend();
            second.join(first);
            first.await(() -> assertThat(status.underlying().numberOfMessages()).isGreaterThan(1));
            status.resume(null);

            assertThat(second.system().getWhenTerminated()).succeedsWithin(TestNode.TIMEOUT);
            assertThat(Ringfence.afterwards(second.system())).isEqualTo(Afterwards.FAIL);
        }
    }

    private static TestNode start() {
        return TestNode.start("r1", Disk.empty(), new Counter(false), HASTY, "r1", "r2", "r3");
    }

    private static ActorRefWithCell statusActor(TestNode node) {
        ExtendedActorSystem system = (ExtendedActorSystem) Adapter.toClassic(node.system());
        String path =
                "akka://%s/system/%s/%s"
                        .formatted(system.name(), GroupNodes.nameOf("counter"), GroupNodes.STATUS);
        return (ActorRefWithCell) system.provider().resolveActorRef(path);
    }
}
