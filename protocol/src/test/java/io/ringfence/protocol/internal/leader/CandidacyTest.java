package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A node whose replica has a leader from the start, and that checks on it every 100 ms. */
class CandidacyTest {
    private static final List<ReplicaId> ALL = List.of(R1, R2, R3);
    private static final Candidacy.Times TIMES = new Candidacy.Times(1_000, 200, 800, 50);

    private long now;
    private long chance;
    private OptionalLong heardAt = OptionalLong.of(0);
    private long awaitedUntil;
    private int before;
    private boolean founded = true;
    private Candidacy candidacy = Candidacy.initial(TIMES, sight());

    private Candidacy.Observation sight() {
        return new Candidacy.Observation(now, chance, heardAt, awaitedUntil, before, founded);
    }

    /** Advances to that many milliseconds after the start. */
    private CandidacyTest looking(long until) {
        while (now < until) {
            now = Math.min(now + 100, until);
            candidacy = candidacy.on(sight());
        }
        return this;
    }

    private boolean isDue() {
        return candidacy.isDue(sight());
    }

    @Test
    void aLeaderIsMissingOnlyAfterTheSilenceTimeout() {
        assertThat(looking(900).isDue()).isFalse();
        assertThat(looking(1_000).isDue()).isTrue();
    }

    @Test
    void aNodeWaitsOneTurnForEachNodeBeforeIt() {
        before = 2;
        assertThat(looking(1_300).isDue()).isFalse();
        assertThat(looking(1_400).isDue()).isTrue();
    }

    @Test
    void theFirstNodeIsGivenTimeToBootstrap() {
        heardAt = OptionalLong.empty();
        founded = false;
        before = 1;
        assertThat(looking(6_400).isDue()).isFalse();
        assertThat(looking(6_500).isDue()).isTrue();
    }

    @Test
    void theLostLeadersNodeIsTheLast() {
        assertThat(order(Set.of(), Optional.empty(), true)).containsExactly(0, 1, 2);
        assertThat(order(Set.of(), Optional.of(R1), true)).containsExactly(2, 0, 1);
        assertThat(order(Set.of(), Optional.of(R2), true)).containsExactly(0, 2, 1);
    }

    @Test
    void aNodeThatIsDownKeepsItsTurnOnlyBeforeBootstrap() {
        assertThat(order(Set.of(R1), Optional.of(R1), true)).containsExactly(2, 0, 1);
        assertThat(order(Set.of(R2), Optional.of(R1), true)).containsExactly(1, 0, 0);
        assertThat(order(Set.of(R1, R2), Optional.empty(), false)).containsExactly(0, 1, 2);
    }

    private static List<Integer> order(
            Set<ReplicaId> away, Optional<ReplicaId> lost, boolean founded) {
        List<Integer> order = new ArrayList<>();
        for (ReplicaId each : ALL) order.add(Candidacy.before(each, ALL, away, lost, founded));
        return order;
    }

    @Test
    void aProcessPauseDoesNotCountAsSilence() {
        looking(100);
        now = 5_000;
        candidacy = candidacy.on(sight());
        assertThat(looking(5_900).isDue()).isFalse();
        assertThat(looking(6_000).isDue()).isTrue();
    }

    @Test
    void aLeaderWhoseProcessHasEndedIsReplacedAtOnce() {
        looking(500);
        lose();
        assertThat(isDue()).isTrue();
    }

    private void lose() {
        heardAt = OptionalLong.empty();
        candidacy = candidacy.lost(now).on(sight());
    }

    @Test
    void aLeaderThatStoppedLeavesItsSuccessorAnElectionTimeout() {
        looking(500);
        heardAt = OptionalLong.empty();
        candidacy = candidacy.stopped(now).on(sight());
        assertThat(looking(1_200).isDue()).isFalse();
        assertThat(looking(1_300).isDue()).isTrue();
    }

    @Test
    void theStoppedLeadersNodeWaitsTooUnlessNoOtherVoterIsUp() {
        looking(500);
        heardAt = OptionalLong.empty();
        Candidacy alone = candidacy.attemptFailed(sight()).resigned(sight()).on(sight());
        before = 2;
        candidacy = candidacy.attemptFailed(sight()).resigned(sight());
        assertThat(looking(1_600).isDue()).isFalse();
        assertThat(looking(1_700).isDue()).isTrue();
        before = 0;
        now = 600;
        assertThat(alone.isDue(sight())).isTrue();
    }

    @Test
    void turnsBeginOnlyWhenNoCandidateMakesProgress() {
        before = 1;
        looking(1_000);
        awaitedUntil = 1_800;
        assertThat(looking(1_900).isDue()).isFalse();
        assertThat(looking(2_000).isDue()).isTrue();
    }

    @Test
    void aLateReportOfTheOldLeaderDoesNotShortenACandidatesTime() {
        looking(500);
        lose();
        awaitedUntil = 1_300;
        looking(600);
        lose();
        candidacy = candidacy.stopped(now);
        assertThat(looking(1_200).isDue()).isFalse();
        assertThat(looking(1_300).isDue()).isTrue();
    }

    @Test
    void theBackoffGrowsEachTimeAnotherLeaderIsAlive() {
        heardAt = OptionalLong.empty();
        List<Long> pauses = new ArrayList<>();
        for (int i = 0; i < 7; i++) pauses.add(rest());
        assertThat(pauses).containsExactly(25L, 50L, 100L, 200L, 400L, 500L, 500L);
        chance = 500;
        assertThat(rest()).isEqualTo(1_000);
    }

    private long rest() {
        candidacy = candidacy.attemptFailed(sight()).on(sight());
        long since = now;
        while (!isDue()) now++;
        return now - since;
    }

    @Test
    void aHeartbeatResetsTheBackoff() {
        heardAt = OptionalLong.empty();
        for (int i = 0; i < 5; i++) rest();
        heardAt = OptionalLong.of(now);
        candidacy = candidacy.on(sight());
        heardAt = OptionalLong.empty();
        assertThat(rest()).isEqualTo(25);
    }

    @Test
    void itTriesAgainAsSoonAsAVoterJoins() {
        heardAt = OptionalLong.empty();
        for (int i = 0; i < 5; i++) rest();
        candidacy = candidacy.attemptFailed(sight()).on(sight());
        assertThat(isDue()).isFalse();
        candidacy = candidacy.joined();
        assertThat(isDue()).isTrue();
    }

    @Test
    void aNodeWithAnUnfitReplicaLetsTheOthersTryFirst() {
        looking(500);
        candidacy = candidacy.endedUnfit(sight());
        lose();
        assertThat(looking(1_200).isDue()).isFalse();
        Candidacy wrote = candidacy.wrote();
        assertThat(wrote.isDue(sight())).isTrue();
        assertThat(looking(1_300).isDue()).isTrue();
    }
}
