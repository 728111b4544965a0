package io.ringfence.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.internal.values.LeaderHint;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderHintTest {
    private static final LeaderHint<String> AT_5 = new LeaderHint<>(Term.of(5), "n1");

    @ParameterizedTest
    @CsvSource({"4, 5, n1", "5, 5, n2", "6, 6, n2"})
    @DisplayName(
            "F17 A leader's own hint is ignored for an older epoch, and otherwise replaces the old"
                    + " one")
    void aLeadersOwnHintCountsUnlessItsEpochIsOlder(long epoch, long kept, String word) {
        assertThat(AT_5.told(Term.of(epoch), "n2"))
                .isEqualTo(new LeaderHint<>(Term.of(kept), word));
    }

    @ParameterizedTest
    @CsvSource({"4, 5, n1", "5, 5, n1", "6, 6, n2"})
    @DisplayName("F17 A hint from another node counts only if its epoch is newer")
    void aSecondHandHintNeedsANewerEpoch(long epoch, long kept, String word) {
        assertThat(AT_5.learnt(Term.of(epoch), "n2"))
                .isEqualTo(new LeaderHint<>(Term.of(kept), word));
    }

    @Test
    @DisplayName("F17 An older hint is ignored however late it arrives")
    void anOlderHintIsIgnoredHoweverLate() {
        LeaderHint<String> seen = AT_5.told(Term.of(9), "n3").told(Term.of(5), "n1");
        assertThat(seen.learnt(Term.of(8), "n2")).isEqualTo(new LeaderHint<>(Term.of(9), "n3"));
    }
}
