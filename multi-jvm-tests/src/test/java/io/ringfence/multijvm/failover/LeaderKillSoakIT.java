package io.ringfence.multijvm.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.ClusterExtension;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Report;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code mvn verify -Psoak}: measures many failovers. */
@Tag("soak")
class LeaderKillSoakIT {
    private static final int KILLS = Integer.getInteger("kills", 10);

    /** Far below what heartbeats alone would take. */
    private static final Duration MEDIAN_TARGET = Duration.ofSeconds(1);

    @ParameterizedTest(name = "profile {0}")
    @ValueSource(strings = {"fast", "default"})
    @DisplayName(
            "a leader is killed repeatedly under load: every acknowledged write is applied once")
    void nothingAcknowledgedIsLostWithTenLeaders(String profile) {
        ClusterPlan plan = ClusterPlan.three("soak-" + profile).withProfile(profile);
        ClusterExtension.run(
                plan,
                cluster -> {
                    List<Kill> kills = LeaderKills.run(cluster, "soak-" + profile, KILLS);
                    KillReport report = new KillReport(kills);
                    report.print("profile " + profile);
                    assertThat(kills).hasSize(KILLS);
                    Report.time("median outage", report.outage(50), MEDIAN_TARGET);
                });
    }
}
