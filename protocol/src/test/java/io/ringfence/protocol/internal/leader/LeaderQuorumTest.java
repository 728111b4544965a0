package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asRecovering;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.secondIncarnation;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Round;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Check-quorum, and the conditions under which a recovering replica may drop its log. */
class LeaderQuorumTest {
    private static final Report RESTORING = new Report(List.of(), Optional.empty(), true);

    /** Serving epoch 5, commit index 2. */
    private final LeaderFixture leader = LeaderFixture.serving("1/1");

    static Stream<Arguments> answersWhileAWriteIsPending() {
        return Stream.of(
                answer("acknowledges what it had", (l, r) -> l.acknowledged(r, 2)),
                answer("lacks what precedes", (l, r) -> l.mismatched(asVoter(r), 3)),
                answer("receives a snapshot", (l, r) -> l.on(receiving(l, r))));
    }

    private static Arguments answer(String what, BiConsumer<LeaderFixture, ReplicaId> says) {
        return Arguments.of(what, says);
    }

    private static Response.SnapshotProgress receiving(LeaderFixture leader, ReplicaId from) {
        return new Response.SnapshotProgress(
                asVoter(from),
                leader.state().term(),
                leader.state().id(),
                leader.progress(from).stream(),
                Replicas.snapshot("1/1").id(),
                R1,
                1,
                Optional.empty());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("answersWhileAWriteIsPending")
    @DisplayName(
            "§13.11 A response during a pending write counts for check-quorum, but confirms"
                    + " nothing")
    void aResponseDuringAPendingWriteCountsForCheckQuorum(
            String what, BiConsumer<LeaderFixture, ReplicaId> says) {
        leader.propose(1).read(2);
        for (int i = 0; i < 29; i++) {
            leader.after(100).acknowledged(R1, 2);
            says.accept(leader, R2);
            assertThat(leader.actions(LeaderAction.AllowRead.class)).isEmpty();
        }
        assertThat(leader.phase()).isEqualTo(LeaderPhase.SERVING);
        assertThat(leader.commitIndex()).isEqualTo(2);
        Round asked = leader.state().reads().round();
        leader.acknowledged(asVoter(R1), 3, asked).acknowledged(asVoter(R2), 3, asked);
        assertThat(leader.commitIndex()).isEqualTo(3);
        assertThat(leader.actions(LeaderAction.AllowRead.class)).hasSize(1);
    }

    private Response.Refused refusal() {
        return new Response.Refused(
                asRecovering(R3),
                leader.state().term(),
                leader.state().id(),
                Boundary.HANDSHAKE,
                "it keeps its log");
    }

    private List<Optional<Incarnation>> told() {
        return leader.sentTo(R3, Message.OpenStream.class).stream()
                .map(Message.OpenStream::rebuilds)
                .toList();
    }

    private void quarantined() {
        leader.on(
                new Response.StreamUnknown(
                        asRecovering(R3),
                        leader.state().term(),
                        leader.state().id(),
                        leader.progress(R3).stream()));
    }

    @Test
    @DisplayName("V19 A recovering replica may drop its log when two of three others are sound")
    void aRecoveringReplicaMayDropItsLogWhenAQuorumOfOthersIsSound() {
        quarantined();
        assertThat(told()).containsExactly(Optional.of(secondIncarnation(R3)));
    }

    @Test
    @DisplayName(
            "V19 A replica is not sound until its state is restored; only then a rebuild starts")
    void aReplicaThatIsRestoringIsNotKnownToBeSound() {
        leader.reported(R2, 2, RESTORING);
        quarantined();
        assertThat(told()).containsExactly(Optional.empty());
        leader.on(refusal());
        assertThat(told()).isEmpty();
        leader.reported(R2, 2, RESTORING);
        assertThat(told()).isEmpty();
        leader.acknowledged(R2, 2);
        assertThat(told()).containsExactly(Optional.of(secondIncarnation(R3)));
        leader.acknowledged(R2, 2);
        assertThat(told()).isEmpty();
    }

    @Test
    void aRestartedReplicaIsNotSoundUntilItReportsSo() {
        leader.streamUnknown(R2).opened(asVoter(R2), "5/2");
        quarantined();
        assertThat(told()).containsExactly(Optional.empty());
        leader.acknowledged(R2, 2);
        assertThat(told()).containsExactly(Optional.of(secondIncarnation(R3)));
    }

    @Test
    void noRebuildStartsBeforeTheNewEpochIsWritten() {
        LeaderFixture fencing = LeaderFixture.fencing("1/1");
        for (ReplicaId each : List.of(R1, R2)) fencing.opened(asVoter(each), "1/1");
        fencing.acknowledged(R1, 1).acknowledged(R2, 1);
        Progress recovering = fencing.progress(R3).asRecovering(asRecovering(R3));
        LeaderStep step = new LeaderStep(fencing.state());
        assertThat(new LeaderQuorum(SafetyRules.ALL).rebuilds(step, recovering)).isEmpty();
        fencing.acknowledged(R1, 2).acknowledged(R2, 2);
        assertThat(
                        new LeaderQuorum(SafetyRules.ALL)
                                .rebuilds(new LeaderStep(fencing.state()), recovering))
                .contains(secondIncarnation(R3));
    }

    @Test
    void aRepeatedRejectionIsNotRetriedAtOnce() {
        quarantined();
        leader.on(refusal());
        assertThat(told()).isEmpty();
        leader.after(300);
        assertThat(told()).containsExactly(Optional.of(secondIncarnation(R3)));
    }
}
