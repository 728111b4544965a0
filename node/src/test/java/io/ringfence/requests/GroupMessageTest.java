package io.ringfence.requests;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestNode;
import io.ringfence.api.Change;
import io.ringfence.api.Changes;
import io.ringfence.api.GroupMessage;
import io.ringfence.api.Outcome;
import io.ringfence.api.RingfenceClient;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The actor of a group, on a node that hosts a replica of it. */
class GroupMessageTest {
    private TestNode node;
    private ActorRef<GroupMessage<String, Long>> counter;

    @BeforeEach
    void start() {
        node = TestNode.start("r1", Disk.empty(), new Counter(), "r1");
        node.join(node);
        counter = node.group().ref();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private <T> TestProbe<T> probe() {
        return TestProbe.create(node.system());
    }

    private static <T> T result(TestProbe<Outcome<T>> probe) {
        Outcome<T> outcome = probe.receiveMessage(TestNode.TIMEOUT);
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        return ((Outcome.Done<T>) outcome).result();
    }

    @Test
    void itSubmitsAndQueries() {
        TestProbe<Outcome<Long>> probe = probe();
        counter.tell(new GroupMessage.Submit<>("5", TestNode.TIMEOUT, probe.getRef()));
        assertThat(result(probe)).isEqualTo(5);
        counter.tell(new GroupMessage.Query<>("get", TestNode.TIMEOUT, probe.getRef()));
        assertThat(result(probe)).isEqualTo(5);
    }

    @Test
    void itDeliversChanges() {
        node.done("2");
        node.done("3");
        TestProbe<Outcome<Changes<Long>>> probe = probe();
        counter.tell(
                new GroupMessage.Watch<>("get", Index.of(1), TestNode.TIMEOUT, probe.getRef()));
        List<Change<Long>> changes = result(probe).changes();
        assertThat(changes).extracting(Change::what).containsExactly(2L, 5L);
    }

    @Test
    @DisplayName("an acknowledged write is visible on the node that acknowledged it")
    void anAcknowledgedWriteIsVisibleOnTheSameNode() {
        node.done("1");
        for (int i = 1; i <= 200; i++) {
            node.done("1");
            Outcome<Changes<Long>> seen =
                    node.group()
                            .changes("get", Index.of(i), TestNode.TIMEOUT)
                            .toCompletableFuture()
                            .join();
            assertThat(((Outcome.Done<Changes<Long>>) seen).result().changes())
                    .as("after write %d", i + 1)
                    .hasSizeGreaterThanOrEqualTo(2);
        }
    }

    @Test
    void itReportsWhetherTheGroupServes() {
        node.done("1");
        TestProbe<ServingState> probe = probe();
        counter.tell(new GroupMessage.SubscribeServing<>(probe.getRef()));
        assertThat(probe.receiveMessage(TestNode.TIMEOUT))
                .isEqualTo(new ServingState.Serving(Term.of(1)));
        node.group().newEpoch(TestNode.TIMEOUT).toCompletableFuture().join();
        ServingState last = probe.receiveMessage(TestNode.TIMEOUT);
        while (!(last instanceof ServingState.Serving)) {
            last = probe.receiveMessage(TestNode.TIMEOUT);
        }
        assertThat(last).isEqualTo(new ServingState.Serving(Term.of(2)));
    }

    /** A library that knows nothing of replicas may be used on a node that has one. */
    @Test
    void aClientOfTheSameGroupHasAnActorOfItsOwn() {
        ActorRef<GroupMessage<String, Long>> client =
                RingfenceClient.get(node.system()).group("counter", new Counter().codec()).ref();
        assertThat(client).isNotEqualTo(counter);
        TestProbe<Outcome<Long>> probe = probe();
        client.tell(new GroupMessage.Submit<>("5", TestNode.TIMEOUT, probe.getRef()));
        assertThat(result(probe)).isEqualTo(5);
    }
}
