package io.ringfence.leaders;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import ch.qos.logback.classic.Level;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.CapturedLog;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestNode;
import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.leader.LeaderActor;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.replica.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The disk of the leader, or of a transfer's target, rejects entries for a long time. */
@Tag("ci")
class FailingDiskLeaderTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};

    private static final Config TIMES =
            ConfigFactory.parseString("ringfence.leader { election-timeout = 3 s, silence = 3 s }");

    /** Between two writes. */
    private static final Duration INTERVAL = Duration.ofMillis(100);

    /** The writes outlast the back-off of an unhealthy node: the sum of the two times above. */
    private static final int WRITES = 70;

    private final List<Disk> disks = List.of(Disk.empty(), Disk.empty(), Disk.empty());
    private final List<TestNode> nodes = new ArrayList<>();
    @AutoClose private CapturedLog log;

    @BeforeEach
    void start() {
        for (int i = 0; i < 3; i++) {
            nodes.add(TestNode.start(VOTERS[i], disks.get(i), new Counter(), TIMES, VOTERS));
        }
        nodes.forEach(node -> node.join(nodes.get(0)));
        assertThat(nodes.get(0).done("1")).isEqualTo(1);
        nodes.forEach(node -> node.awaitMembersUp(3));
        nodes.get(0).lead();
        log =
                CapturedLog.of(
                        LeaderActor.class,
                        Level.INFO,
                        nodes.stream().map(TestNode::system).toList());
    }

    @AfterEach
    void stop() {
        TestNode.closeAll(nodes);
    }

    /** The leaders' log lines since the last call. */
    private List<String> newLogLines() {
        List<String> lines = List.copyOf(log.lines());
        log.lines().clear();
        return lines;
    }

    /** Fails the leader's disk, so that another node takes over. */
    private void becomeUnfit() {
        disks.get(0).fail(Integer.MAX_VALUE, Event.EntriesAppended.class);
        nodes.get(1)
                .await(
                        () -> {
                            nodes.get(1).submit("1");
                            assertThat(nodes.get(1).status().leader()).get().isNotEqualTo("r1");
                        });
    }

    @Test
    void aNodeWithAFailingDiskStartsNoLeader() {
        becomeUnfit();
        // The next leader has logged that it serves before it answers.
        long sum = nodes.get(1).get();
        nodes.get(1).await(() -> assertThat(newLogLines()).isEmpty());
        long epoch = nodes.get(1).status().term();
        TestProbe<ServingState> state = nodes.get(1).serving();
        state.expectMessageClass(ServingState.Serving.class);
        for (int i = 0; i < WRITES; i++) {
            state.expectNoMessage(INTERVAL);
            assertThat(nodes.get(1).done("1")).isEqualTo(++sum);
        }
        assertThat(newLogLines()).isEmpty();
        assertThat(nodes.get(2).status().term()).isEqualTo(epoch);

        disks.get(0).heal();
        nodes.get(1).awaitCaughtUp();
        nodes.get(0).lead();
        assertThat(nodes.get(1).done("1")).isEqualTo(++sum);
    }

    /** The leader would wait for the target in vain, and a leader there could not serve. */
    @Test
    void aTransferToAFailingDiskDoesNotInterruptServing() {
        disks.get(2).fail(Integer.MAX_VALUE, Event.class);
        long epoch = nodes.get(0).status().term();
        assertThat(nodes.get(1).done("1")).isEqualTo(2);
        CompletableFuture<Outcome<EntryId>> transfer =
                nodes.get(2).group().transfer("r3", Duration.ofSeconds(2)).toCompletableFuture();
        long sum = 2;
        TestProbe<ServingState> state = nodes.get(1).serving();
        state.expectMessageClass(ServingState.Serving.class);
        while (!transfer.isDone()) {
            state.expectNoMessage(INTERVAL);
            assertThat(nodes.get(1).done("1")).isEqualTo(++sum);
        }
        assertThat(transfer.join()).isInstanceOf(Outcome.Unknown.class);
        assertThat(nodes.get(0).status().term()).isEqualTo(epoch);
        disks.get(2).heal();
        nodes.get(1).awaitCaughtUp();
        nodes.get(2).lead();
    }
}
