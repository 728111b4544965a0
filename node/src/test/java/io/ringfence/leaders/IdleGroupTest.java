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
import io.ringfence.internal.replica.leader.LeaderActor;
import io.ringfence.protocol.ServingState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** A healthy, idle group. */
@Tag("ci")
@Isolated("reads the log of the whole JVM")
class IdleGroupTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final Config DEFAULT =
            ConfigFactory.parseString("ringfence { profile = default, leader.silence = 4 s }");

    /** Twice the time after which an unresponsive leader is replaced. */
    private static final Duration LONG = Duration.ofSeconds(8);

    private final List<TestNode> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        TestNode.closeAll(nodes);
    }

    /** No redundant leader is started, and no warning is logged. */
    @Test
    void anIdleGroupKeepsItsLeaderAndLogsNothing() {
        for (String voter : VOTERS) {
            nodes.add(TestNode.start(voter, Disk.empty(), new Counter(), DEFAULT, VOTERS));
        }
        nodes.forEach(node -> node.join(nodes.get(0)));
        assertThat(nodes.get(0).done("1")).isEqualTo(1);
        nodes.forEach(node -> node.awaitMembersUp(3));
        nodes.get(2).lead();
        nodes.get(0).awaitCaughtUp();
        TestProbe<ServingState> serving = nodes.get(0).serving();
        assertThat(serving.receiveMessage()).isInstanceOf(ServingState.Serving.class);

        try (var warnings = new CapturedLog("io.ringfence", Level.WARN);
                var leaders = new CapturedLog(LeaderActor.class.getName(), Level.INFO)) {
            serving.expectNoMessage(LONG);
            assertThat(warnings.lines()).isEmpty();
            assertThat(leaders.lines()).isEmpty();
        }
        assertThat(nodes).filteredOn(node -> node.status().phase().isPresent()).hasSize(1);
    }
}
