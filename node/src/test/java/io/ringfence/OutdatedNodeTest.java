package io.ringfence;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import ch.qos.logback.classic.Level;
import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.context.ReplicaIdentity;
import io.ringfence.internal.replica.group.Poisoned;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A node meets one of a build from which there is no rolling upgrade. */
class OutdatedNodeTest {
    /** The roles of a node of {@code 2cfcc64f}, which has the most among those builds. */
    private static final String ROLES =
            "ringfence, ringfence-replica-r2, ringfence-ends-sessions, ringfence-transacts,"
                    + " ringfence-moves-leaders";

    private static final String ADVICE = "Stop all nodes and services, and then start them all";

    @AutoClose private final CapturedLog log = new CapturedLog("", Level.WARN);
    @AutoClose private final TestMember outdated = new TestMember(TestSettings.service(ROLES));

    @AutoClose
    private final TestNode node = TestNode.start("r1", Disk.empty(), new Counter(), "r1");

    @Test
    void aNodeThatJoinsItStopsWithoutServingAndSaysWhatToDo() {
        var early = node.group().submit("1", TestMember.TIMEOUT).toCompletableFuture();

        node.join(outdated.join(outdated)).awaitEnd();

        assertThat(CoordinatedShutdown.get(node.system()).getShutdownReason().orElseThrow())
                .isInstanceOf(Poisoned.class)
                .asString()
                .contains("r1 stops, because the node r2 at " + outdated.address(), ADVICE);
        assertThat(early.join()).isInstanceOf(Outcome.Rejected.class);
    }

    @Test
    void aNodeThatServesIgnoresItAndSaysWhatToDo() {
        assertThat(node.join(node).done("1")).isEqualTo(1);

        outdated.join(node);

        ReplicaIdentity identity = ReplicaIdentity.of(node.group());
        node.await(() -> assertThat(identity.mayTalkTo(outdated.self().address())).isFalse());
        assertThat(log.lines())
                .anyMatch(line -> line.startsWith("the node r2 at") && line.contains(ADVICE));
        assertThat(node.done("1")).isEqualTo(2);
    }
}
