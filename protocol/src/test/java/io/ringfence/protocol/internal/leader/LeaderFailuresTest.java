package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asVoter;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.values.Failure;
import io.ringfence.protocol.internal.values.LeaderPhase;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** How a leader handles each kind of error. */
class LeaderFailuresTest {
    private static final Message BLIP =
            new Local.LocalReplicaFailed(new Failure.Transient("the database is away"));
    private static final Message BROKEN =
            new Local.LocalReplicaFailed(new Failure.Permanent("the journal is unreadable"));

    /** Retries last for the check-quorum interval, if that is less than 1.4 s. */
    private static final long BUDGET = LeaderFixture.SETTINGS.checkQuorumMillis();

    private final LeaderFixture fencing = LeaderFixture.fencing("1/1 2/2 2/3");
    private final LeaderFixture serving = LeaderFixture.serving("1/1 2/2 2/3");

    private static long retries(LeaderFixture leader) {
        return leader.state().retryState().retries();
    }

    private static boolean reopensStream(LeaderFixture leader) {
        return !leader.sentTo(R1, Message.OpenStream.class).isEmpty();
    }

    @Test
    @DisplayName("L2 A failed local replica is retried after a backoff, and the retry is counted")
    void aTransientFailureDuringFencingIsRetried() {
        fencing.on(BLIP);
        assertThat(fencing.actions()).isEmpty();
        fencing.after(LeaderFixture.SETTINGS.backoffMillis());
        assertThat(reopensStream(fencing)).isTrue();
        assertThat(retries(fencing)).isEqualTo(1);
        fencing.opened(asVoter(R1), "2/3").opened(asVoter(R2), "2/3");
        fencing.acknowledged(R1, 4).acknowledged(R2, 4);
        assertThat(fencing.phase()).isEqualTo(LeaderPhase.SERVING);
        assertThat(fencing.state().retryState().retry()).isEmpty();
        assertThat(retries(fencing)).isEqualTo(1);
    }

    @Test
    @DisplayName("L2 A transient failure during log recovery is retried too")
    void aTransientFailureDuringRecoveryIsRetried() {
        LeaderFixture leader = LeaderFixture.campaigning();
        leader.on(leader.granted(asVoter(R1), "2/3")).on(leader.granted(asVoter(R2), "2/3"));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.RECOVERING);
        leader.on(BLIP).after(LeaderFixture.SETTINGS.backoffMillis());
        assertThat(leader.sentTo(R1, Message.FetchLog.class)).hasSize(1);
        assertThat(retries(leader)).isEqualTo(1);
        leader.fetched(R1, "0/0", "1/1 2/2 2/3");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.FENCING);
    }

    @Test
    @DisplayName("L3 pauses double and are bounded; a burst beyond the budget ends the attempt")
    void aBurstBeyondTheBudgetEndsTheAttempt() {
        List<Long> pauses = new ArrayList<>();
        fencing.opened(asVoter(R2), "2/3").opened(asVoter(R3), "2/3").on(BLIP);
        long since = 0;
        for (long now = 10; fencing.after(10).phase() == LeaderPhase.FENCING; now += 10) {
            assertThat(now).isLessThan(BUDGET);
            boolean again = reopensStream(fencing);
            fencing.confirmed(R2).confirmed(R3);
            if (!again) continue;
            // The replica replays its journal, and fails as soon as it writes.
            fencing.opened(asVoter(R1), "2/3").on(BLIP);
            pauses.add(now - since);
            since = now;
        }
        assertThat(fencing.reason())
                .isEqualTo("the local replica r1 failed for 1000 ms: the database is away");
        assertThat(pauses).hasSizeBetween(3, 6);
        for (int i = 0; i < pauses.size(); i++) {
            long whole = LeaderFixture.SETTINGS.backoffMillis() << i;
            assertThat(pauses.get(i)).isBetween(whole / 2, whole + 10);
        }
        assertThat(retries(fencing)).isEqualTo(pauses.size());
    }

    @Test
    @DisplayName("L3 After that, the leader starts another pre-vote by itself")
    void anotherPreVoteStartsByItself() {
        fencing.on(BLIP).after(BUDGET);
        assertThat(fencing.phase()).isEqualTo(LeaderPhase.WAITING);
        fencing.after(LeaderFixture.SETTINGS.electionTimeoutMillis());
        assertThat(fencing.phase()).isEqualTo(LeaderPhase.PROBING);
    }

    @Test
    @DisplayName("The backoff has jitter, so that two leaders do not retry together")
    void theBackoffHasJitter() {
        long backoff = LeaderFixture.SETTINGS.backoffMillis();
        List<Long> dues = new ArrayList<>();
        for (long chance = 0; chance < backoff; chance++) {
            LeaderFixture leader = LeaderFixture.fencing("1/1 2/2 2/3");
            for (long i = 0; i < chance; i++) leader.after(0);
            long now = leader.state().clock().nowMillis();
            leader.on(BLIP);
            dues.add(leader.state().retryState().retry().orElseThrow().dueAtMillis() - now);
        }
        assertThat(dues).allMatch(due -> due >= backoff / 2 && due <= backoff);
        assertThat(dues.stream().distinct().count()).isGreaterThan(backoff / 4);
    }

    @Test
    @DisplayName("several failures before a retry are one retry, and time runs from the first")
    void severalFailuresCauseOneRetry() {
        fencing.on(BLIP).after(10).on(BLIP).after(10).on(BLIP);
        assertThat(fencing.state().retryState().retry().orElseThrow().attempts()).isEqualTo(1);
        fencing.after(LeaderFixture.SETTINGS.backoffMillis());
        assertThat(retries(fencing)).isEqualTo(1);
    }

    @Test
    @DisplayName("L12 A serving leader retries too, but no longer than the budget")
    void aServingLeaderRetriesWithinTheBudget() {
        serving.on(BLIP).after(LeaderFixture.SETTINGS.backoffMillis());
        assertThat(reopensStream(serving)).isTrue();
        serving.opened(asVoter(R1), "5/4").acknowledged(R1, 4);
        assertThat(serving.state().retryState().retry()).isEmpty();
        assertThat(serving.phase()).isEqualTo(LeaderPhase.SERVING);
        serving.propose(1).on(BLIP).after(BUDGET);
        assertThat(serving.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(serving.actions(LeaderAction.Abandon.class)).hasSize(1);
    }

    private static List<String> handOvers(LeaderFixture leader) {
        return leader.actions(LeaderAction.HandOver.class).stream()
                .map(LeaderAction.HandOver::reason)
                .toList();
    }

    /** Time passes, in which r2 and r3 answer and the local replica does not. */
    private static LeaderFixture withoutLocalReplica(LeaderFixture leader, long millis) {
        for (long passed = 100; passed < millis; passed += 100) {
            leader.after(100).confirmed(R2).confirmed(R3);
        }
        return leader.after(100);
    }

    @Test
    @DisplayName("L12 Leadership is transferred if the local replica fails while a quorum writes")
    void leadershipIsTransferredIfOnlyTheLocalReplicaFails() {
        serving.propose(1).acknowledged(R2, 5).acknowledged(R3, 5).on(BLIP);
        withoutLocalReplica(serving, BUDGET);
        assertThat(handOvers(serving))
                .containsExactly("the local replica r1 failed for 1000 ms: the database is away");
        assertThat(serving.actions(LeaderAction.Abandon.class)).hasSize(1);
        // It does not disrupt its successor, and tries again if there is none.
        serving.after(LeaderFixture.SETTINGS.electionTimeoutMillis() - 1);
        assertThat(serving.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(serving.after(1).phase()).isEqualTo(LeaderPhase.PROBING);
    }

    @Test
    @DisplayName("L12 Leadership is also transferred if the local replica is unresponsive")
    void leadershipIsTransferredIfOnlyTheLocalReplicaIsUnresponsive() {
        serving.propose(1).acknowledged(R2, 5).acknowledged(R3, 5);
        withoutLocalReplica(serving, LeaderFixture.SETTINGS.checkQuorumMillis());
        assertThat(handOvers(serving))
                .containsExactly("the local replica r1 was silent for 1000 ms");
    }

    @Test
    @DisplayName("L12 The leader stays if no quorum of other replicas can write either")
    void theLeaderStaysIfTheOthersFailToo() {
        serving.propose(1).acknowledged(R2, 5).on(BLIP);
        withoutLocalReplica(serving, BUDGET);
        assertThat(serving.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(handOvers(serving)).isEmpty();
    }

    @Test
    @DisplayName(
            "L12 Writes from before the local replica failed do not count, even on a new stream")
    void writesFromBeforeTheFailureDoNotCount() {
        serving.on(BLIP).after(LeaderFixture.SETTINGS.backoffMillis());
        assertThat(reopensStream(serving)).isTrue();
        withoutLocalReplica(serving, BUDGET);
        assertThat(serving.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(handOvers(serving)).isEmpty();
    }

    @Test
    @DisplayName("L12 Leadership is transferred if the local replica cannot vote but a quorum can")
    void leadershipIsTransferredIfTheLocalReplicaCannotVote() {
        LeaderFixture leader = LeaderFixture.campaigning();
        leader.on(leader.granted(asVoter(R2), "2/3")).on(BLIP);
        assertThat(handOvers(leader.after(BUDGET))).isEmpty();
        leader = LeaderFixture.campaigning();
        leader.on(leader.granted(asVoter(R2), "2/3")).on(leader.granted(asVoter(R3), "2/3"));
        leader.on(BLIP).after(BUDGET);
        assertThat(handOvers(leader)).hasSize(1);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
    }

    @Test
    @DisplayName("L17 a local replica that is merely slower than the others keeps its lead")
    void aSlowLocalReplicaKeepsItsLeader() {
        for (long request = 1; request <= 20; request++) {
            long wrote = 4 + request;
            serving.propose(request).acknowledged(R2, wrote).acknowledged(R3, wrote);
            assertThat(serving.commitIndex()).isEqualTo(wrote);
            withoutLocalReplica(serving, 900).acknowledged(R1, wrote);
        }
        assertThat(serving.phase()).isEqualTo(LeaderPhase.SERVING);
    }

    @Test
    @DisplayName("L1 L12 A leader serves only once its local replica has the no-op entry too")
    void aLeaderServesOnlyOnceItsLocalReplicaHasTheNoOp() {
        for (ReplicaId each : List.of(R1, R2, R3)) fencing.opened(asVoter(each), "2/3");
        fencing.acknowledged(R2, 4).acknowledged(R3, 4);
        assertThat(fencing.commitIndex()).isEqualTo(4);
        assertThat(fencing.phase()).isEqualTo(LeaderPhase.FENCING);
        fencing.acknowledged(R1, 4);
        assertThat(fencing.phase()).isEqualTo(LeaderPhase.SERVING);
    }

    @Test
    @DisplayName("L7 another leader's term ends the retrying at once")
    void anotherLeaderEndsTheRetrying() {
        fencing.on(BLIP).on(fencing.fenced(R2, 6));
        assertThat(fencing.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(fencing.reason()).startsWith("superseded: r2 is at epoch 6");
        fencing.after(LeaderFixture.SETTINGS.backoffMillis());
        assertThat(fencing.sentTo(R1, Message.OpenStream.class)).isEmpty();
        assertThat(retries(fencing)).isZero();
    }

    @Test
    @DisplayName(
            "L6 A permanent error completes all pending requests, and stops the leader for good")
    void aPermanentErrorStopsTheLeaderForGood() {
        serving.propose(1).read(2).on(BROKEN);
        ServingState poisoned = new ServingState.Poisoned("the journal is unreadable");
        assertThat(serving.published()).isEqualTo(List.of(poisoned));
        assertThat(serving.actions(LeaderAction.Abandon.class)).hasSize(1);
        assertThat(serving.actions(LeaderAction.Reject.class))
                .extracting(LeaderAction.Reject::request)
                .containsExactly(2L);
        serving.after(LeaderFixture.SETTINGS.electionTimeoutMillis());
        assertThat(serving.actions()).isEmpty();
        serving.on(new Local.Promote()).on(BLIP).on(serving.granted(asVoter(R2), "5/4"));
        assertThat(serving.actions()).isEmpty();
        assertThat(serving.state().serving()).isEqualTo(poisoned);
        serving.propose(3);
        assertThat(serving.actions())
                .containsExactly(
                        new LeaderAction.Reject(
                                3,
                                new Rejection.NotServing(
                                        "the leader has failed: the journal is unreadable")));
    }

    @Test
    void aPermanentErrorDoesNotAffectOtherLeaders() {
        assertThat(new ServingState.Poisoned("broken").elsewhere())
                .isEqualTo(new ServingState.NotServing("the leader has failed: broken"));
        ServingState serves = new ServingState.Serving(Term.of(5));
        assertThat(serves.elsewhere()).isEqualTo(serves);
    }

    @Test
    void aWaitingLeaderStartsItsPreVoteAnyway() {
        LeaderFixture leader = LeaderFixture.blank().on(BLIP);
        assertThat(leader.actions()).isEmpty();
        assertThat(leader.state().retryState().retry()).isEmpty();
    }
}
