package io.ringfence.internal.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

/** What counts toward the margin of an unreachable member. */
class DowningMarginsTest {
    private static final long LATE_MILLIS = 300;
    private static final long GRACE_MILLIS = 500;
    private static final Set<String> R3 = Set.of("r3");

    private final DowningMargins<String> margins = new DowningMargins<>(LATE_MILLIS, GRACE_MILLIS);
    private long nowMillis;

    /** Checks ten times a second. */
    private void pass(int seconds, Set<String> missed, Set<String> condemned) {
        margins.update(missed, condemned, nowMillis);
        for (int i = 0; i < 10 * seconds; i++) {
            nowMillis += 100;
            margins.update(missed, condemned, nowMillis);
        }
    }

    @Test
    void onlyTimeCountsInWhichAQuorumCannotReachTheMember() {
        pass(30, R3, Set.of());
        assertThat(margins.elapsedMillis("r3")).isZero();
        pass(2, R3, R3);
        pass(30, R3, Set.of());
        pass(3, R3, R3);
        assertThat(margins.elapsedMillis("r3")).isEqualTo(5_000);
    }

    @Test
    void theMarginRestartsForEachPauseOfAMember() {
        pass(15, R3, R3);
        pass(0, Set.of(), Set.of());
        pass(15, R3, R3);
        assertThat(margins.elapsedMillis("r3")).isEqualTo(15_000);
    }

    @Test
    void neitherAPauseOfThisProcessNorTheGraceAfterItCounts() {
        pass(1, R3, R3);
        nowMillis += 60_000;
        pass(1, R3, R3);
        assertThat(margins.elapsedMillis("r3")).isEqualTo(2_000 - GRACE_MILLIS);
    }
}
