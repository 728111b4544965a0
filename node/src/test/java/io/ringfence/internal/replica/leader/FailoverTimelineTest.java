package io.ringfence.internal.replica.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Failover;
import io.ringfence.Failover.Phase;
import io.ringfence.protocol.internal.values.LeaderPhase;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FailoverTimelineTest {
    private static final Optional<FailoverTimeline.Loss> LOST =
            Optional.of(new FailoverTimeline.Loss("r1", 100));

    private final FailoverTimeline timeline = new FailoverTimeline(LOST, 110);

    private Failover served(long nowMillis) {
        return timeline.after(4, nowMillis).orElseThrow();
    }

    @Test
    void eachPhaseIsMeasuredFromTheDetectionOfTheLoss() {
        timeline.entered(LeaderPhase.PROBING, 111);
        timeline.entered(LeaderPhase.CAMPAIGNING, 120);
        timeline.entered(LeaderPhase.RECOVERING, 130);
        timeline.entered(LeaderPhase.FENCING, 131);
        timeline.entered(LeaderPhase.SERVING, 150);
        Failover failover = served(151);
        assertThat(failover.toString())
                .isEqualTo(
                        "lost r1, ms since that was seen: detected=0 started=10 probed=20"
                                + " granted=30 recovered=31 fenced=50 serving=51");
        assertThat(failover.epoch()).isEqualTo(4);
    }

    @Test
    void aSkippedPhaseEndsWithThePreviousOne() {
        timeline.entered(LeaderPhase.CAMPAIGNING, 120);
        timeline.entered(LeaderPhase.FENCING, 140);
        timeline.entered(LeaderPhase.SERVING, 150);
        assertThat(served(150).millis())
                .containsEntry(Phase.GRANTED, 40L)
                .containsEntry(Phase.RECOVERED, 40L);
    }

    @Test
    void onlyTheLastCampaignIsReported() {
        timeline.entered(LeaderPhase.CAMPAIGNING, 120);
        timeline.entered(LeaderPhase.WAITING, 130);
        timeline.entered(LeaderPhase.CAMPAIGNING, 160);
        timeline.entered(LeaderPhase.SERVING, 180);
        assertThat(served(180).millis())
                .containsEntry(Phase.STARTED, 10L)
                .containsEntry(Phase.PROBED, 60L);
    }

    @Test
    void aFailoverIsReportedOnce() {
        served(150);
        assertThat(timeline.after(5, 200)).isEmpty();
    }

    @Test
    void aLeadershipTransferIsNotAFailover() {
        assertThat(new FailoverTimeline(Optional.empty(), 110).after(4, 150)).isEmpty();
    }
}
