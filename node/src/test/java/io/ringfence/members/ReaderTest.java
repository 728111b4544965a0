package io.ringfence.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.CoordinatedShutdown;
import akka.cluster.typed.Cluster;
import ch.qos.logback.classic.Level;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Afterwards;
import io.ringfence.CapturedLog;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.Ringfence;
import io.ringfence.RingfenceConfig;
import io.ringfence.TestNode;
import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.config.Roles;
import io.ringfence.internal.replica.group.GroupActor;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Rejection;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A read-only replica. */
class ReaderTest {
    private static TestNode start(String replica, String... voters) {
        return TestNode.start(replica, Disk.empty(), new Counter(false), voters);
    }

    @Test
    @DisplayName("M17 a reader has the state, never votes, and never leads")
    void aReadOnlyReplicaServesReads() {
        try (TestNode first = start("r1", "r1");
                TestNode second = TestNode.startReading("r2", Disk.empty(), "r1")) {
            first.join(first).awaitMembersUp(1);
            second.join(first).awaitMembersUp(2);
            assertThat(first.changed(MemberChange.add("r2"))).containsExactly("r1");
            assertThat(second.done("1")).isEqualTo(1);
            second.await(() -> assertThat(second.local()).isEqualTo(1));
            assertThat(second.get()).isEqualTo(1);
            assertThat(second.status().role()).isEqualTo("learner");
            Outcome<Members> refused = first.change(MemberChange.promote("r2"), Optional.empty());
            assertThat(refused)
                    .isEqualTo(
                            new Outcome.Rejected<>(
                                    new Rejection.Failed(
                                            "r2 was started as a read-only replica, and never"
                                                    + " votes")));
            assertThat(Cluster.get(second.system()).selfMember().getRoles())
                    .doesNotContain(Roles.ROLE);
        }
    }

    @Test
    @DisplayName("A voter that is started as a reader shuts down, and names the remedy")
    void aVoterCannotStartAsAReadOnlyReplica() {
        Disk disk = Disk.empty();
        String[] voters = {"r1", "r2", "r3"};
        try (TestNode first = start("r1", voters);
                TestNode second = TestNode.start("r2", disk, new Counter(false), voters);
                TestNode third = start("r3", voters)) {
            first.join(first).awaitMembersUp(1);
            second.join(first);
            third.join(first);
            assertThat(first.done("1")).isEqualTo(1);
            first.awaitCaughtUp();
            second.crash();
            try (TestNode reader = TestNode.startReading("r2", disk, voters);
                    var errors =
                            CapturedLog.of(
                                    GroupActor.class, Level.ERROR, List.of(reader.system()))) {
                reader.join(first);
                reader.awaitEnd();
                assertThat(errors.lines()).as("said once").hasSize(1);
                assertThat(CoordinatedShutdown.get(reader.system()).getShutdownReason())
                        .hasValueSatisfying(
                                reason ->
                                        assertThat(reason.toString())
                                                .contains("r2 votes in the group counter")
                                                .contains("Start it without --reader"));
                assertThat(Ringfence.afterwards(reader.system())).isEqualTo(Afterwards.FAIL);
            }
            assertThat(first.done("1")).isEqualTo(2);
        }
    }

    @Test
    void aReadOnlyReplicaLacksTheVotersClusterRole() {
        Config asked =
                ConfigFactory.parseString(
                        "ringfence { replica = r4, reader = on }, akka.cluster.roles ="
                                + " [ringfence]");
        Config config = RingfenceConfig.load(asked);
        assertThatThrownBy(() -> RingfenceConfig.check(config))
                .hasMessageContaining(
                        "has 'ringfence', the role of voting nodes, but ringfence.reader is on");
        Config without = ConfigFactory.parseString("ringfence { replica = r4, reader = on }");
        assertThat(RingfenceConfig.load(without).getStringList("akka.cluster.roles"))
                .containsExactlyElementsOf(
                        List.of(
                                "ringfence-replica-r4",
                                "ringfence-ends-sessions",
                                "ringfence-transacts",
                                "ringfence-moves-leaders",
                                "ringfence-identifies",
                                Roles.JOINS));
    }
}
