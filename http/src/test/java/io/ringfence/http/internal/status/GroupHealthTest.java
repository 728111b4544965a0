package io.ringfence.http.internal.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.ClockStatus;
import io.ringfence.EffectsStatus;
import io.ringfence.ReplicaStatus;
import io.ringfence.http.Replicas;
import io.ringfence.http.internal.status.GroupHealth.State;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The sentence at the top of the status page. */
class GroupHealthTest {
    private static final ServingState SERVING = new ServingState.Serving(Term.of(5));
    private static final ReplicaStatus R1 = Replicas.leader("r1", Optional.empty());
    private static final ReplicaStatus R2 = Replicas.follower("r2");
    private static final ReplicaStatus R3 = Replicas.follower("r3");

    private static void assertHealth(
            List<ReplicaStatus> replicas, State state, String summary, String... missing) {
        assertThat(GroupHealth.of(replicas, SERVING))
                .isEqualTo(new GroupHealth(state, summary, List.of(missing)));
    }

    @Test
    void eachLossCounts() {
        assertHealth(List.of(R1, R2, R3), State.HEALTHY, "Healthy: 3 of 3 replicas, 1 may fail");
        assertHealth(
                List.of(R1, R2, Replicas.unreachable("r3", 9_000)),
                State.DEGRADED,
                "Degraded: 2 of 3 replicas, one more loss stops writes",
                "r3");
    }

    @Test
    void aQuarantinedReplicaIsNamedWithTheReason() {
        assertHealth(
                List.of(R1, R2, Replicas.patient("r3", "it differs at 20", 1, 2)),
                State.DEGRADED,
                "Degraded: 2 of 3 replicas, one more loss stops writes. Quarantined: r3 (it differs"
                        + " at 20)",
                "r3");
    }

    @Test
    void theJsonListsSeveralTroublesInOneSummary() {
        List<ReplicaStatus> replicas =
                List.of(
                        Replicas.withHeap(R1, 3, 71),
                        Replicas.withDisk(Replicas.failingSnapshots("r2", "no codec"), 1),
                        Replicas.halted("r3", "no such class"));
        String summary =
                "Degraded: r1 is full: it has used 71 % of its heap. Commands that add data are"
                        + " rejected. 3 of 3 replicas, 1 may fail. Halted: r3. Snapshots fail: r2."
                        + " Warning: the disk of r2 is running out of room";
        assertThat(StatusJson.of(replicas, SERVING).get("health"))
                .isEqualTo(Map.of("state", "degraded", "summary", summary, "missing", List.of()));
    }

    @Test
    void aWrongClockIsAWarningThatLeavesTheStateAlone() {
        String warning = "the clock of r3 is 30 days ahead of the agreed time";
        ClockStatus clock = new ClockStatus(1, 1, Map.of(), List.of(warning));
        assertHealth(
                List.of(Replicas.leader("r1", clock), R2, R3),
                State.HEALTHY,
                "Healthy: 3 of 3 replicas, 1 may fail. Warning: " + warning);
    }

    private static OutboxStatus outbox(
            String name, long ageMillis, String stopped, long callMillis) {
        return new OutboxStatus(
                name,
                1,
                300,
                Optional.of(EntryId.of(3, 17)),
                ageMillis,
                true,
                1,
                Optional.of("refused"),
                Optional.of(0),
                Optional.of(stopped).filter(kind -> !kind.isEmpty()),
                Optional.of(new OutboxStatus.Call("event 3/17.0", callMillis, callMillis > 0)),
                0,
                Optional.empty(),
                0);
    }

    @Test
    void deadLettersAreAWarningThatLeavesTheStateAlone() {
        OutboxStatus webhooks =
                new OutboxStatus(
                        "webhooks",
                        0,
                        300,
                        Optional.empty(),
                        0,
                        true,
                        0,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        2,
                        Optional.empty(),
                        0);
        assertHealth(
                List.of(
                        Replicas.with(R1, new EffectsStatus(0, 0, List.of(webhooks), List.of())),
                        R2,
                        R3),
                State.HEALTHY,
                "Healthy: 3 of 3 replicas, 1 may fail. Warning: the outbox webhooks has 2 dead"
                        + " letters");
    }

    @Test
    void blockedOutboxesAndOverdueTasksAreNamed() {
        List<OutboxStatus> outboxes =
                List.of(
                        outbox("brief", 9_999, "", 0),
                        outbox("failing", 10_000, "", 0),
                        outbox("history", 0, "gap", 0),
                        outbox("mails", 45_000, "", 42_000));
        var tasks = List.of(new EffectsStatus.OverdueTask("g-report", 12_000));

        assertHealth(
                List.of(
                        Replicas.with(R1, new EffectsStatus(0, 0, outboxes, List.of())),
                        Replicas.with(R2, new EffectsStatus(0, 0, List.of(), tasks)),
                        R3),
                State.DEGRADED,
                "Degraded: 3 of 3 replicas, 1 may fail. Outboxes are blocked: failing (failing, an"
                    + " event has waited for 10 s), history (its read model has a gap), mails (a"
                    + " call has not returned for 42 s). Tasks have not returned: g-report on r2"
                    + " (for 12 s)");
    }

    @Test
    void aNodeThatSeesNoQuorumDoesNotClaimToServe() {
        assertHealth(
                List.of(R1, Replicas.unreachable("r2", 9_000), Replicas.unknown("r3")),
                State.NO_QUORUM,
                "No quorum: r2 and r3 are missing",
                "r2",
                "r3");
    }

    @Test
    void aRecoveringOrUnresponsiveReplicaDoesNotCount() {
        ReplicaStatus hangs = Replicas.answering("r2", 6_000);
        assertHealth(
                List.of(R1, hangs, Replicas.patient("r3", "damage", 1, 2)),
                State.NO_QUORUM,
                "No quorum: r2 and r3 are missing",
                "r2",
                "r3");
    }

    @Test
    void aLearnerDoesNotCountTowardsTheQuorum() {
        TreeMap<ReplicaId, Members.Aim> learners = new TreeMap<>();
        learners.put(ReplicaId.of("r4"), Members.Aim.NONE);
        learners.put(ReplicaId.of("r5"), Members.Aim.TO_VOTE);
        Members members = new Members(Replicas.voters("r1", "r2", "r3"), none(), learners);
        ReplicaStatus r4 = Replicas.learner("r4");
        ReplicaStatus r5 = Replicas.learner("r5");
        ReplicaStatus away = Replicas.unreachable("r3", 9_000);
        assertHealth(
                Replicas.among(members, R1, R2, away, r4, r5),
                State.DEGRADED,
                "Degraded: 2 of 3 replicas, one more loss stops writes",
                "r3");
        assertHealth(
                Replicas.among(members, R1, Replicas.unreachable("r2", 9_000), away, r4, r5),
                State.NO_QUORUM,
                "No quorum: r2 and r3 are missing",
                "r2",
                "r3");
    }

    @Test
    void aHeapThatFillsUpIsAWarningAndAFullOneDegrades() {
        ReplicaStatus filling = Replicas.withHeap(R2, 1, 52);
        assertHealth(
                List.of(Replicas.withHeap(R1, 0, 49), filling, R3),
                State.HEALTHY,
                "Healthy: 3 of 3 replicas, 1 may fail. Warning: r2 has used 52 % of its heap");
        assertHealth(
                List.of(Replicas.withHeap(R1, 3, 71), filling, R3),
                State.DEGRADED,
                "Degraded: r1 is full: it has used 71 % of its heap. Commands that add data are"
                        + " rejected. 3 of 3 replicas, 1 may fail. Warning: r2 has used 52 % of its"
                        + " heap");
    }

    @Test
    void aDiskWithoutRoomIsNamed() {
        assertHealth(
                List.of(R1, Replicas.withDisk(R2, 3), R3),
                State.DEGRADED,
                "Degraded: the disk of r2 is full. Commands that"
                        + " add data are rejected. 3 of 3 replicas, 1 may fail");
        assertHealth(
                List.of(R1, Replicas.withDisk(R2, 1), R3),
                State.HEALTHY,
                "Healthy: 3 of 3 replicas, 1 may fail. Warning: the disk of r2 is running out of"
                        + " room");
    }

    @Test
    void readinessWarnsOfTheDiskAsOfTheHeap() {
        assertThat(StatusRoutes.served(Term.ZERO, R2)).doesNotContainKey("warning");
        assertThat(StatusRoutes.served(Term.ZERO, Replicas.withHeap(R2, 1, 52)))
                .containsEntry("warning", "r2 has used 52 % of its heap");
        assertThat(StatusRoutes.served(Term.ZERO, Replicas.withDisk(R2, 1)))
                .containsEntry("warning", "the disk of r2 is running out of room");
    }

    @Test
    void theLastHeapOfAStoppedNodeIsNotShown() {
        assertHealth(
                List.of(R1, R2, Replicas.withHeap(Replicas.unreachable("r3", 9_000), 3, 71)),
                State.DEGRADED,
                "Degraded: 2 of 3 replicas, one more loss stops writes",
                "r3");
    }

    @Test
    void whileTheVotersChangeBothMajoritiesAreNeeded() {
        Members members =
                new Members(Replicas.voters("r1", "r2", "r3"), Replicas.voters("r1"), none());
        ReplicaStatus lost = Replicas.lostLeader("r1");
        assertHealth(
                Replicas.among(members, R2, R3, lost),
                State.NO_QUORUM,
                "No quorum: r1 is missing",
                "r1");
    }

    @Test
    void aLeaderThatDoesNotServeYetSaysWhy() {
        GroupHealth health =
                GroupHealth.of(List.of(R1, R2, R3), new ServingState.NotServing("fencing epoch 6"));
        assertThat(health.state()).isEqualTo(State.NOT_SERVING);
        assertThat(health.summary()).isEqualTo("Not serving: fencing epoch 6");
    }

    private static <V> SortedMap<ReplicaId, V> none() {
        return new TreeMap<>();
    }
}
