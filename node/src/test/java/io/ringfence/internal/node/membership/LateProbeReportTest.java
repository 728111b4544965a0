package io.ringfence.internal.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorIdentity;
import akka.actor.ActorRef;
import akka.actor.ActorSelection;
import akka.actor.Address;
import akka.actor.Identify;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Adapter;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestNode;
import io.ringfence.internal.replica.peers.ProcessProbe;
import io.ringfence.internal.replica.peers.ReachabilityState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A late report about a previous node at an address does not apply to the current one. */
class LateProbeReportTest {
    private final TestNode node = TestNode.start("r1", Disk.empty(), new Counter(false), "r1");

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void theProbeOfARemovedMemberIsIgnored() {
        node.join(node).awaitMembersUp(1);
        Address next = Address.apply("akka", "test", "127.0.0.1", 1);
        TestProbe<Object> late = TestProbe.create(Object.class, node.system());
        ActorRef line = Adapter.toClassic(late.getRef());
        ActorSelection probes =
                Adapter.toClassic(node.system()).actorSelection("/system/ringfence-process-probes");
        probes.tell(new ProcessProbe.Gone(next), line);
        probes.tell(new Identify("heard"), line);
        assertThat(late.expectMessageClass(ActorIdentity.class).getActorRef()).isPresent();
        assertThat(ReachabilityState.of(node.system()).isGone(next.toString())).isFalse();
    }
}
