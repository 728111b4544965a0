package io.ringfence.leaders;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.ReplicaStatus;
import io.ringfence.TestNode;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.replica.Event;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A new epoch on demand, in a group of one replica, whose quorum is its own disk. */
class PromoteTest {
    private static final Duration SOON = Duration.ofSeconds(2);

    private final Disk disk = Disk.empty();
    private TestNode node;

    @BeforeEach
    void start() {
        node = TestNode.start("r1", disk, new Counter(), "r1");
    }

    @AfterEach
    void stop() {
        disk.heal();
        node.close();
    }

    private Outcome<EntryId> promote(Duration within) {
        return node.group().newEpoch(within).toCompletableFuture().join();
    }

    private EntryId promoted() {
        Outcome<EntryId> outcome = promote(TestNode.TIMEOUT);
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        return ((Outcome.Done<EntryId>) outcome).at();
    }

    private void reachEpoch5() {
        node.join(node).done("1");
        for (long epoch = 2; epoch <= 5; epoch++) {
            assertThat(promoted().epoch()).isEqualTo(Term.of(epoch));
        }
    }

    /** The replica's durable state, read without a cluster or a leader. */
    private ReplicaStatus afterAKill() {
        node.close();
        disk.heal();
        start();
        node.await(() -> assertThat(node.status().reachable()).isTrue());
        return node.status();
    }

    @Test
    @DisplayName("F16 epoch 5 becomes 6; killed at once and started again, it is still 6")
    void aNewEpochOutlivesTheProcess() {
        reachEpoch5();
        EntryId fence = promoted();
        assertThat(fence.epoch()).isEqualTo(Term.of(6));
        ReplicaStatus after = afterAKill();
        assertThat(after.term()).isEqualTo(6);
        assertThat(after.last()).isEqualTo(fence);
    }

    @Test
    @DisplayName("F16 the leader serves in the new epoch, and what was done is there")
    void itServesInTheNewEpoch() {
        node.join(node).done("1");
        assertThat(promoted().epoch()).isEqualTo(Term.of(2));
        assertThat(node.group().serving()).isEqualTo(new ServingState.Serving(Term.of(2)));
        assertThat(node.done("2")).isEqualTo(3);
    }

    @Test
    @DisplayName("F16 when the journal fails: an error, still 5, and it does not lead")
    void withoutAJournalThereIsNoNewEpoch() {
        reachEpoch5();
        disk.fail(Integer.MAX_VALUE, Event.VoteGranted.class);
        assertThat(promote(SOON)).isInstanceOf(Outcome.Unknown.class);
        node.await(
                () ->
                        assertThat(node.group().serving())
                                .isInstanceOf(ServingState.NotServing.class));
        assertThat(afterAKill().term()).isEqualTo(5);
    }

    @Test
    @DisplayName("F16 when the journal hangs on the no-op entry: an error, and it does not lead")
    void anEpochDoesNotServeWithoutItsNoOpEntry() {
        node.join(node).done("1");
        disk.hold(Event.EntriesAppended.class);
        assertThat(promote(SOON)).isInstanceOf(Outcome.Unknown.class);
        node.await(
                () ->
                        assertThat(node.group().serving())
                                .isInstanceOf(ServingState.NotServing.class));
    }

    @Test
    void withoutALeaderTheRequestFailsAtItsDeadline() {
        Outcome<EntryId> outcome = promote(Duration.ofMillis(100));
        assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
        assertThat(((Outcome.Rejected<EntryId>) outcome).rejection())
                .isInstanceOf(Rejection.NotServing.class);
    }

    @Test
    void theOnlyReplicaDoesNotStepDown() {
        node.join(node).done("1");
        Outcome<EntryId> outcome =
                node.group().stepDown(TestNode.TIMEOUT).toCompletableFuture().join();
        assertThat(outcome)
                .isEqualTo(
                        new Outcome.Rejected<>(
                                new Rejection.Failed(
                                        "r1 is the only replica of the group: no other replica can"
                                                + " lead")));
        assertThat(node.done("2")).isEqualTo(3);
    }
}
