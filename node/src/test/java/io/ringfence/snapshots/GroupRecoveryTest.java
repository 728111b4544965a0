package io.ringfence.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.ReplicaStatus;
import io.ringfence.TestNode;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.core.StoppedReplica;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Recovery of a group of three nodes in this JVM, two of which lost their disks. */
class GroupRecoveryTest {
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final Local.FoundAnew COMMAND = new Local.FoundAnew("nonce", false, 0);

    /** The disk of r1, and the id of its group, after all counted to 3 and crashed. */
    private static Disk ofEndedGroup;

    private static String endedGroupId;

    private Disk left = Disk.empty();
    private final List<TestNode> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        TestNode.closeAll(nodes);
    }

    private void start() {
        nodes.addAll(startAll(left));
    }

    private static List<TestNode> startAll(Disk first) {
        List<TestNode> all = new ArrayList<>();
        for (String replica : VOTERS) {
            Disk disk = replica.equals("r1") ? first : Disk.empty();
            all.add(TestNode.start(replica, disk, new Counter(), VOTERS));
        }
        all.forEach(node -> node.join(all.get(0)));
        return all;
    }

    @BeforeAll
    static void countToThree() {
        ofEndedGroup = Disk.empty();
        List<TestNode> all = startAll(ofEndedGroup);
        try {
            assertThat(all.get(0).done("1")).isEqualTo(1);
            assertThat(all.get(0).done("2")).isEqualTo(3);
            endedGroupId = all.get(0).status().groupId().orElseThrow();
        } finally {
            TestNode.closeAll(all);
        }
    }

    private String groupThatEnded() {
        left = ofEndedGroup.copy();
        return endedGroupId;
    }

    private StoppedReplica open() {
        return StoppedReplica.open(TestNode.stopped("r1", left), "counter", ReplicaId.of("r1"));
    }

    private ReplicaState look() {
        try (StoppedReplica r1 = open()) {
            return r1.state();
        }
    }

    @Test
    @DisplayName("§13.15 The group recovers from the surviving disk, with a new id")
    void theGroupRecoversFromTheSurvivingDisk() {
        String before = groupThatEnded();
        ReplicaState last = look();
        try (StoppedReplica r1 = open()) {
            assertThat(r1.tell(COMMAND).isRecoverySource()).isTrue();
        }
        ReplicaState apart = look();
        assertThat(apart.isRecoverySource()).isTrue();
        assertThat(apart.log()).isEqualTo(last.log());
        start();
        assertThat(nodes.get(1).done("4")).isEqualTo(7);
        assertThat(nodes.get(2).get()).isEqualTo(7);
        ReplicaStatus now = nodes.get(0).status();
        assertThat(now.groupId()).isPresent().isNotEqualTo(Optional.of(before));
        assertThat(now.term()).isGreaterThan(last.term().value());
    }

    @Test
    @DisplayName("M21 the configured voters vote again, even those that were removed")
    void theConfiguredVotersVoteAgain() {
        start();
        assertThat(nodes.get(0).done("1")).isEqualTo(1);
        assertThat(nodes.get(0).changed(MemberChange.remove("r3"))).containsExactly("r1", "r2");
        TestNode.closeAll(nodes);
        nodes.clear();
        try (StoppedReplica r1 = open()) {
            assertThat(r1.tell(COMMAND).isRecoverySource()).isTrue();
        }
        start();
        assertThat(nodes.get(1).done("4")).isEqualTo(5);
        // It votes already.
        assertThat(nodes.get(0).changed(MemberChange.promote("r3"))).containsExactly(VOTERS);
    }

    @Test
    void openingAReplicaWritesNothing() {
        groupThatEnded();
        int rows = left.rows("ringfence|counter|r1").size();
        ReplicaState state = look();
        assertThat(state.standing().isVoter()).isTrue();
        assertThat(look()).isEqualTo(state);
        assertThat(left.rows("ringfence|counter|r1")).hasSize(rows);
    }

    @Test
    void aFailedWriteIsReportedAndCanBeRetried() {
        groupThatEnded();
        left.fail(1, Event.SetApart.class);
        try (StoppedReplica r1 = open()) {
            assertThatThrownBy(() -> r1.tell(COMMAND)).isInstanceOf(CompletionException.class);
        }
        assertThat(look().isRecoverySource()).isFalse();
        try (StoppedReplica r1 = open()) {
            assertThat(r1.tell(COMMAND).isRecoverySource()).isTrue();
        }
    }

    /** The lost disks had five more entries than the surviving one. */
    @Test
    @DisplayName("Tokens and indexes of lost entries are rejected, or never reissued")
    void tokensAndIndexesOfLostEntriesAreRejected() {
        groupThatEnded();
        long lost = look().log().lastId().index().value() + 5;
        long now = System.currentTimeMillis();
        try (StoppedReplica r1 = open()) {
            r1.tell(new Local.FoundAnew("nonce", false, now));
        }
        start();
        assertThat(nodes.get(1).done("4")).isEqualTo(7);
        for (TestNode node : nodes) {
            node.await(() -> assertThat(node.local()).isEqualTo(7));
            assertThat(node.status().last().index().value()).isGreaterThan(now * 1_000);
            var atLeast = node.group().query("get", Consistency.atLeast(lost), TestNode.TIMEOUT);
            assertThat(rejection(atLeast)).isInstanceOf(Rejection.BadRequest.class);
            var watch = node.group().changes("get", Index.of(lost + 1), TestNode.TIMEOUT);
            assertThat(rejection(watch)).isInstanceOf(Rejection.ChangesGone.class);
        }
    }

    private static <T> Rejection rejection(CompletionStage<Outcome<T>> asked) {
        Outcome<T> outcome = asked.toCompletableFuture().join();
        assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
        return ((Outcome.Rejected<T>) outcome).rejection();
    }
}
