package io.ringfence.leaders;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.internal.replica.config.FailoverBound;
import org.junit.jupiter.api.Test;

class FailoverBoundTest {
    private static FailoverBound of(String settings) {
        return FailoverBound.of(
                RingfenceConfig.load(
                        ConfigFactory.parseString("ringfence.replica = r1," + settings)));
    }

    @Test
    void aBoundIsTheSumOfItsPhases() {
        FailoverBound bound = new FailoverBound(1, 4_000, 50_000, 0);
        assertThat(bound.endedMillis()).isEqualTo(50_000);
        assertThat(bound.silentMillis()).isEqualTo(54_000);
        assertThat(new FailoverBound(5_000, 4_000, 50_000, 0).silentMillis()).isEqualTo(55_000);
    }

    @Test
    void theProfilesMeetTheirBounds() {
        assertThat(of("ringfence.profile = fast").endedMillis()).isLessThan(800);
        assertThat(of("ringfence.profile = fast").silentMillis()).isLessThanOrEqualTo(1_300);
        assertThat(of("").endedMillis()).isLessThan(1_000);
        assertThat(of("").silentMillis()).isLessThan(5_000);
    }

    @Test
    void theBoundIncludesTheReadLease() {
        FailoverBound leased = of("ringfence.read-lease = 10 s");
        assertThat(leased.endedMillis() - leased.electedMillis()).isEqualTo(11_002);
        assertThat(leased.silentMillis()).isEqualTo(leased.endedMillis());
        assertThat(leased).asString().contains("votes held 11002 ms");
        assertThat(of("")).asString().doesNotContain("held");
    }

    @Test
    void aLongerSilenceDelaysOnlyTheFailoverOfAnUnresponsiveLeader() {
        String longer = "ringfence.leader.silence = 13200 ms";
        assertThat(of(longer).silentMillis() - of("").silentMillis()).isEqualTo(10_000);
        assertThat(of(longer).endedMillis()).isEqualTo(of("").endedMillis());
        assertThat(of(longer))
                .hasToString(of(longer).toString())
                .asString()
                .contains("unresponsive leader within");
    }

    /** Replicas reject pre-votes for that long after the last heartbeat. */
    @Test
    void theBoundIncludesTheElectionTimeout() {
        assertThat(of("ringfence.leader.election-timeout = 10 s").silentMillis())
                .isEqualTo(of("ringfence.leader.silence = 10 s").silentMillis());
    }
}
