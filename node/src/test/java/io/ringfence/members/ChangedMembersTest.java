package io.ringfence.members;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import io.ringfence.Afterwards;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.Ringfence;
import io.ringfence.TestNode;
import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.group.Removed;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.replica.Event;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Membership changes while the group is serving. */
@Tag("ci")
class ChangedMembersTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};

    private static TestNode start(String replica, String... voters) {
        return TestNode.start(replica, Disk.empty(), new Counter(false), voters);
    }

    @Test
    @DisplayName("M2 a new replica votes in the place of one whose disk is lost")
    void aDeadVoterIsReplaced() {
        try (TestNode first = start("r1", VOTERS);
                TestNode second = start("r2", VOTERS);
                TestNode third = start("r3", VOTERS);
                TestNode fourth = TestNode.startJoining("r4", Disk.empty(), VOTERS)) {
            first.join(first).awaitMembersUp(1);
            second.join(first);
            third.join(first);
            fourth.join(first);
            first.awaitMembersUp(4);
            assertThat(first.done("1")).isEqualTo(1);
            first.lead();
            assertThat(fourth.status().role()).isEqualTo("unfounded");
            second.crash();
            assertThat(first.changed(MemberChange.replace("r2", "r4")))
                    .containsExactly("r1", "r3", "r4");
            third.crash();
            assertThat(first.done("1")).isEqualTo(2);
            assertThat(fourth.status().role()).isEqualTo("follower");
            fourth.await(() -> assertThat(fourth.local()).isEqualTo(2));
        }
    }

    @Test
    @DisplayName("M1 a group of one grows to three, and any one of them may die then")
    void oneGrowsToThree() {
        try (TestNode first = start("r1", "r1");
                TestNode second = TestNode.startJoining("r2", Disk.empty(), "r1");
                TestNode third = TestNode.startJoining("r3", Disk.empty(), "r1")) {
            first.join(first).awaitMembersUp(1);
            second.join(first).awaitMembersUp(2);
            third.join(first);
            assertThat(first.done("1")).isEqualTo(1);
            assertThat(refusal(first, MemberChange.promote("r2"), Optional.empty()))
                    .isEqualTo("r2 is not a member of the group: add it first");
            assertThat(first.changed(MemberChange.add("r2", "r3"))).containsExactly("r1");
            second.await(() -> assertThat(second.status().role()).isEqualTo("learner"));
            assertThat(first.changed(MemberChange.promote("r2", "r3"))).containsExactly(VOTERS);
            // The second node ignores the gossip of a member that it does not know.
            second.await(() -> assertThat(second.members()).hasSize(3));
            first.crash();
            // A command could still go to the lost leader; a query is sent again.
            assertThat(second.get()).isEqualTo(1);
            assertThat(second.done("1")).isEqualTo(2);
            assertThat(third.get()).isEqualTo(2);
        }
    }

    @Test
    @DisplayName("M4 a removed replica shuts down; if it was the leader's, another one leads")
    void aRemovedReplicaShutsDown() {
        try (TestNode first = start("r1", VOTERS);
                TestNode second = start("r2", VOTERS);
                TestNode third = start("r3", VOTERS)) {
            first.join(first).awaitMembersUp(1);
            second.join(first).awaitMembersUp(2);
            third.join(first);
            assertThat(first.done("1")).isEqualTo(1);
            first.lead();
            assertThat(second.changed(MemberChange.remove("r1"))).containsExactly("r2", "r3");
            awaitRemoved(first);
            assertThat(second.done("1")).isEqualTo(2);
            assertThat(second.changed(MemberChange.remove("r3"))).containsExactly("r2");
            awaitRemoved(third);
            assertThat(second.done("1")).isEqualTo(3);
        }
    }

    @Test
    @DisplayName("M14 a replica removed while it was down learns of it, and rejoins with --join")
    void aReplicaRemovedWhileDownLearnsOfItsRemoval() {
        Disk disk = Disk.empty();
        try (TestNode first = start("r1", VOTERS);
                TestNode second = TestNode.start("r2", disk, new Counter(false), VOTERS);
                TestNode third = start("r3", VOTERS)) {
            first.join(first).awaitMembersUp(1);
            second.join(first);
            third.join(first);
            assertThat(first.done("1")).isEqualTo(1);
            first.lead();
            first.awaitCaughtUp();
            second.crash();
            assertThat(first.changed(MemberChange.remove("r2"))).containsExactly("r1", "r3");
            assertExitsWithoutWriting(disk, first);
            try (TestNode back = TestNode.startJoining("r2", disk, VOTERS)) {
                back.join(first);
                assertThat(first.changed(MemberChange.add("r2"))).containsExactly("r1", "r3");
                assertThat(first.changed(MemberChange.promote("r2"))).containsExactly(VOTERS);
                third.crash();
                // The third node has led since the step-down, and a command could still go to it.
                assertThat(first.get()).isEqualTo(1);
                assertThat(first.done("1")).isEqualTo(2);
                assertThat(back.status().role()).isEqualTo("follower");
            }
        }
    }

    /** Starts r2, which does not know yet that it was removed. */
    private static void assertExitsWithoutWriting(Disk disk, TestNode member) {
        EntryId removal = members(member).at();
        // Only the leader that removed a replica still sends it the log for a while.
        member.group().stepDown(TestNode.TIMEOUT).toCompletableFuture().join().orElseThrow();
        List<Object> written = new CopyOnWriteArrayList<>();
        disk.watch(written::add);
        try (TestNode again = TestNode.start("r2", disk, new Counter(false), VOTERS)) {
            again.join(member);
            assertThat(awaitRemoved(again).cause()).contains("entry " + removal);
        }
        // A healthy replica may grant a vote at any time.
        assertThat(written).allMatch(Event.VoteGranted.class::isInstance);
    }

    @Test
    @DisplayName("a removed replica that waits to be added again says that it was removed")
    void aRemovedReplicaThatWaitsToRejoinReportsItsRemoval() {
        Disk disk = Disk.empty();
        try (TestNode first = start("r1", "r1", "r2");
                TestNode second = TestNode.start("r2", disk, new Counter(false), "r1", "r2")) {
            first.join(first).awaitMembersUp(1);
            second.join(first).awaitMembersUp(2);
            assertThat(first.done("1")).isEqualTo(1);
            first.lead();
            assertThat(first.changed(MemberChange.remove("r2"))).containsExactly("r1");
            awaitRemoved(second);
            try (TestNode back = TestNode.startJoining("r2", disk, "r1", "r2")) {
                back.join(first).awaitMembersUp(2);
                back.await(() -> assertThat(back.status().role()).isEqualTo("removed"));
            }
        }
    }

    @Test
    @DisplayName("M15 replaced replicas that return with empty disks bootstrap no group")
    void replacedReplicasDoNotBootstrapANewGroup() {
        try (TestNode first = start("r1", "r1");
                TestNode second = TestNode.startJoining("r2", Disk.empty(), "r1")) {
            first.join(first).awaitMembersUp(1);
            second.join(first).awaitMembersUp(2);
            assertThat(first.done("1")).isEqualTo(1);
            assertThat(second.changed(MemberChange.replace("r1", "r2"))).containsExactly("r2");
            awaitRemoved(first);
            try (TestNode again = start("r1", "r1")) {
                again.join(second);
                awaitRemoved(again);
            }
            assertThat(second.done("1")).isEqualTo(2);
        }
    }

    @Test
    @DisplayName("M13 a replica that joins may be killed at any point")
    void aJoiningReplicaSurvivesACrash() {
        Disk disk = Disk.empty();
        try (TestNode first = start("r1", "r1")) {
            first.join(first);
            assertThat(first.changed(MemberChange.add("r2"))).containsExactly("r1");
            for (int kills = 0; kills < 2; kills++) {
                try (TestNode second = TestNode.startJoining("r2", disk, "r1")) {
                    second.join(first);
                    second.await(() -> assertThat(second.status().role()).isEqualTo("learner"));
                }
            }
            try (TestNode second = TestNode.startJoining("r2", disk, "r1")) {
                second.join(first);
                assertThat(first.changed(MemberChange.promote("r2"))).containsExactly("r1", "r2");
                assertThat(first.done("1")).isEqualTo(1);
            }
        }
    }

    @Test
    @DisplayName("M18 a log that is compacted after a membership change keeps its members")
    void aCompactedLogKeepsItsMembers() {
        Disk disk = Disk.empty();
        Outcome.Done<Members> before;
        try (TestNode first = TestNode.start("r1", disk, new Counter(false), "r1")) {
            first.join(first);
            assertThat(first.changed(MemberChange.add("r2"))).containsExactly("r1");
            before = members(first);
            long at = before.at().index().value();
            for (int i = 0; i < 60; i++) first.done("1");
            first.await(() -> assertThat(first.status().retainedFrom()).isGreaterThan(at));
            try (TestNode second = TestNode.startJoining("r2", Disk.empty(), "r1")) {
                second.join(first);
                second.await(() -> assertThat(second.status().retainedFrom()).isGreaterThan(at));
                assertThat(second.status().role()).isEqualTo("learner");
            }
        }
        try (TestNode again = TestNode.start("r1", disk, new Counter(false), "r1")) {
            again.join(again);
            assertThat(members(again)).isEqualTo(before);
        }
    }

    private static Outcome.Done<Members> members(TestNode node) {
        Outcome<Members> outcome =
                node.group().members(TestNode.TIMEOUT).toCompletableFuture().join();
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        return (Outcome.Done<Members>) outcome;
    }

    private static Removed awaitRemoved(TestNode node) {
        node.awaitEnd();
        var reason = CoordinatedShutdown.get(node.system()).getShutdownReason().orElseThrow();
        assertThat(reason).isInstanceOf(Removed.class);
        assertThat(Ringfence.afterwards(node.system())).isEqualTo(Afterwards.END);
        return (Removed) reason;
    }

    @Test
    @DisplayName("M8 an invalid change is rejected with a reason, and changes nothing")
    void anInvalidChangeIsRejectedWithAReason() {
        try (TestNode first = start("r1", "r1")) {
            first.join(first);
            assertThat(first.done("1")).isEqualTo(1);
            assertThat(refusal(first, MemberChange.remove("r1"), Optional.empty()))
                    .isEqualTo("the group would have no voters");
            String nobody = "there is no replica r22, only r1: correct the name, or start it with";
            assertThat(refusal(first, MemberChange.promote("r22"), Optional.empty()))
                    .startsWith(nobody);
            assertThat(refusal(first, MemberChange.replace("r1", "r22"), Optional.empty()))
                    .startsWith(nobody);
            assertThat(first.changed(MemberChange.add("r2"))).containsExactly("r1");
            assertThat(refusal(first, MemberChange.add("r3"), Optional.of(EntryId.ZERO)))
                    .startsWith("the members were changed since, by entry 1/");
            assertThat(members(first).result().learners()).hasSize(1);
        }
    }

    private static String refusal(TestNode node, MemberChange change, Optional<EntryId> ifAt) {
        Outcome<Members> outcome = node.change(change, ifAt);
        assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
        Rejection rejection = ((Outcome.Rejected<Members>) outcome).rejection();
        assertThat(rejection).isInstanceOf(Rejection.Failed.class);
        return ((Rejection.Failed) rejection).message();
    }
}
