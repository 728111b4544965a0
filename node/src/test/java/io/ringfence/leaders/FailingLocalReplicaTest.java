package io.ringfence.leaders;

import static akka.actor.testkit.typed.javadsl.FishingOutcomes.complete;
import static akka.actor.testkit.typed.javadsl.FishingOutcomes.continueAndIgnore;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestNode;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.replica.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The disk of the leader's local replica fails in various ways. */
@Tag("ci")
class FailingLocalReplicaTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final Config TIMES =
            ConfigFactory.parseString(
                    """
                    ringfence {
                      replica-restart { min-backoff = 200 ms, max-backoff = 5 s }
                      leader { check-quorum = 3 s, retransmit = 1 s, backoff = 100 ms }
                    }
                    """);

    /** How the disk fails. */
    enum Fault {
        NOTHING_IS_WRITTEN(disk -> disk.fail(Integer.MAX_VALUE, Event.class)),
        ENTRIES_ARE_NOT_WRITTEN(disk -> disk.fail(Integer.MAX_VALUE, Event.EntriesAppended.class)),
        WRITES_HANG(Disk::hang);

        private final Consumer<Disk> happens;

        Fault(Consumer<Disk> happens) {
            this.happens = happens;
        }
    }

    private final List<Disk> disks = List.of(Disk.empty(), Disk.empty(), Disk.empty());
    private final List<TestNode> nodes = new ArrayList<>();

    @BeforeEach
    void start() {
        for (int i = 0; i < 3; i++) {
            nodes.add(TestNode.start(VOTERS[i], disks.get(i), new Counter(), TIMES, VOTERS));
        }
        nodes.forEach(node -> node.join(nodes.get(0)));
        assertThat(nodes.get(0).done("1")).isEqualTo(1);
        nodes.forEach(node -> node.awaitMembersUp(3));
        nodes.get(0).lead();
    }

    @AfterEach
    void stop() {
        disks.forEach(Disk::heal);
        TestNode.closeAll(nodes);
    }

    private static boolean servesAbove(long epoch, ServingState state) {
        return state instanceof ServingState.Serving s && s.epoch().value() > epoch;
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("L12 another leader serves, and has what was written")
    void anotherLeaderServesAndHasAllWrites(Fault fault) {
        TestNode client = nodes.get(1);
        long epoch = client.status().term();
        TestProbe<ServingState> state = client.serving();
        fault.happens.accept(disks.get(0));

        CompletableFuture<Outcome<Long>> lost =
                client.group().submit("1", TestNode.TIMEOUT).toCompletableFuture();
        state.fishForMessage(
                TestNode.TIMEOUT, s -> servesAbove(epoch, s) ? complete() : continueAndIgnore());
        // The others have the entry, but a replica that fails at once may not learn that.
        assertThat(lost.join()).isNotInstanceOf(Outcome.Rejected.class);
        assertThat(client.done("1")).isEqualTo(3);
    }
}
