package io.ringfence.internal.replica.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RefillTest {
    private static final Refill AFTER_A_GAP = Refill.CHECK.and(false, 10, 100);
    private static final Refill FILLED_UP_TO_M = AFTER_A_GAP.afterPage(null, 0).afterPage("m", 1);

    /** Where each remaining part starts, if it takes one page. */
    private static List<String> parts(Refill refill) {
        List<String> parts = new ArrayList<>();
        for (Refill next = refill; next != null; next = next.afterPage(null, 0)) {
            parts.add((next.sweeps() ? "sweep " : "fill ") + next.after());
        }
        return parts;
    }

    @Test
    void aGapDuringARefillContinuesFromTheCursorAndAddsARound() {
        assertThat(parts(FILLED_UP_TO_M.and(false, 20, 200)))
                .containsExactly("fill m", "sweep ", "fill ");
        assertThat(parts(AFTER_A_GAP.afterPage("c", 1).and(false, 20, 200)))
                .containsExactly("sweep c", "fill ", "sweep ", "fill ");
        assertThat(parts(AFTER_A_GAP.and(false, 20, 200))).containsExactly("sweep ", "fill ");
    }

    @Test
    void aRowIsInDoubtUntilItIsComparedOrChangedAfterTheLastGap() {
        assertThat(FILLED_UP_TO_M.doubts("m", 100)).isFalse();
        assertThat(FILLED_UP_TO_M.doubts("n", 100)).isTrue();
        assertThat(FILLED_UP_TO_M.doubts("n", -1)).isTrue();
        assertThat(FILLED_UP_TO_M.doubts("n", 101)).isFalse();
        assertThat(FILLED_UP_TO_M.and(false, 20, 200).doubts("m", 101)).isTrue();
        assertThat(Refill.CHECK.and(true, 0, 0).doubts("n", -1)).isFalse();
    }
}
