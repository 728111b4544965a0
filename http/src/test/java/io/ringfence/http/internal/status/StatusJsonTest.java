package io.ringfence.http.internal.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Failover;
import io.ringfence.Failover.Phase;
import io.ringfence.ReplicaStatus;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ServingState;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StatusJsonTest {
    private static ReplicaStatus status(Optional<Failover> lastFailover) {
        return new ReplicaStatus(
                "akka://a@h:1",
                "g",
                Optional.empty(),
                "r1",
                "leader",
                4,
                Optional.empty(),
                EntryId.of(4, 9),
                8,
                7,
                EntryId.ZERO,
                1,
                "",
                Optional.empty(),
                Optional.empty(),
                new ServingState.NotServing("starting"),
                Optional.empty(),
                Optional.empty(),
                0,
                0,
                lastFailover,
                true,
                0,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    @Test
    void theLastFailoverIsShownByItsPhasesInTheirOrder() {
        Map<Phase, Long> millis =
                Map.of(Phase.SERVING, 251L, Phase.DETECTED, 0L, Phase.PROBED, 12L);
        Object shown =
                StatusJson.of(status(Optional.of(new Failover("r3", 4, millis, 0))))
                        .get("lastFailover");
        assertThat(shown.toString())
                .isEqualTo(
                        "{lost=r3, epoch=4, millis={detected=0, probed=12, serving=251},"
                                + " servedAtMillis=0}");
    }

    @Test
    void theLastFailoverIsNullWithoutAFailover() {
        assertThat(StatusJson.of(status(Optional.empty()))).containsEntry("lastFailover", null);
    }
}
