package io.ringfence.protocol.internal.message;

import static io.ringfence.protocol.Replicas.FOUNDING;
import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asRecovering;
import static io.ringfence.protocol.Replicas.asUnfounded;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.values.Standing;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The log from which the responding replicas can bootstrap a group. */
class LogSummaryTest {
    private static final Founding RECOVERED =
            new Founding(new GroupId("g", "n"), Term.of(9), FOUNDING.voters(), id("3/2"));

    private static LogSummary blank(ReplicaId replica) {
        return new LogSummary(asUnfounded(replica), EntryId.ZERO, Optional.empty());
    }

    private static LogSummary apart(ReplicaId replica, String last) {
        return new LogSummary(asUnfounded(replica), id(last), Optional.empty());
    }

    private static LogSummary of(Founding founding, ReplicaId replica, String last) {
        return new LogSummary(asVoter(replica), id(last), Optional.of(founding));
    }

    private static Optional<EntryId> origin(LogSummary... all) {
        return LogSummary.origin(List.of(all));
    }

    @Test
    @DisplayName(
            "V14 If all logs are empty, a group starts empty, despite any provisional bootstrap")
    void emptyLogsBootstrapAnEmptyGroup() {
        assertThat(origin(blank(R1), blank(R2), blank(R3))).contains(EntryId.ZERO);
        assertThat(origin(of(FOUNDING, R1, "0/0"), blank(R2), blank(R3))).contains(EntryId.ZERO);
    }

    @Test
    @DisplayName("§13.15 A recovered group starts with the recovery source's log")
    void aRecoveredGroupStartsWithTheRecoverySourcesLog() {
        assertThat(origin(blank(R1), apart(R2, "3/2"), blank(R3))).contains(id("3/2"));
        assertThat(origin(of(RECOVERED, R1, "0/0"), apart(R2, "3/2"), of(RECOVERED, R3, "0/0")))
                .contains(id("3/2"));
    }

    @Test
    @DisplayName("§13.15 A provisional bootstrap is superseded with the same log")
    void aProvisionalBootstrapIsSupersededWithTheSameLog() {
        assertThat(origin(of(RECOVERED, R1, "3/2"), of(RECOVERED, R2, "0/0"), blank(R3)))
                .contains(id("3/2"));
    }

    @Test
    @DisplayName("§13.15 A bootstrap is kept after the loss of a disk that may have had entries")
    void aBootstrapIsNotSupersededAfterADiskLoss() {
        Standing wiped = new Standing(R3, Replicas.secondIncarnation(R3), Standing.Kind.UNFOUNDED);
        LogSummary other = new LogSummary(wiped, EntryId.ZERO, Optional.empty());
        assertThat(origin(of(RECOVERED, R1, "3/2"), blank(R2), other)).isEmpty();
        assertThat(origin(apart(R1, "3/2"), blank(R2), other)).contains(id("3/2"));
    }

    @Test
    @DisplayName("§13.15 A replica that the bootstrap does not list does not affect it")
    void aReplicaThatWaitsToJoinIsIgnored() {
        ReplicaId joiner = ReplicaId.of("r4");
        assertThat(origin(of(RECOVERED, R1, "3/2"), blank(R2), blank(R3), blank(joiner)))
                .contains(id("3/2"));
        assertThat(origin(of(RECOVERED, R1, "3/2"), blank(R2), blank(joiner))).isEmpty();
    }

    @Test
    @DisplayName("§13.15 A replica that was to receive a log does not start without it")
    void aReplicaThatWasToReceiveALogDoesNotStartEmpty() {
        assertThat(origin(blank(R1), of(RECOVERED, R2, "0/0"), of(RECOVERED, R3, "0/0"))).isEmpty();
    }

    @Test
    @DisplayName("§13.15 Neither of two recovery sources is chosen")
    void neitherOfTwoRecoverySourcesIsChosen() {
        assertThat(origin(apart(R1, "3/2"), apart(R2, "3/2"), blank(R3))).isEmpty();
    }

    @Test
    @DisplayName("§13.15 No group is bootstrapped over a log that is not the recovery source's")
    void noGroupIsBootstrappedOverAnotherLog() {
        assertThat(origin(apart(R1, "3/2"), of(FOUNDING, R2, "1/1"), blank(R3))).isEmpty();
        assertThat(origin(of(RECOVERED, R1, "9/3"), blank(R2), blank(R3))).isEmpty();
        assertThat(origin(of(RECOVERED, R1, "3/1"), blank(R2), blank(R3))).isEmpty();
        LogSummary recovering =
                new LogSummary(asRecovering(R3), EntryId.ZERO, Optional.of(FOUNDING));
        assertThat(origin(apart(R1, "3/2"), blank(R2), recovering)).isEmpty();
    }
}
