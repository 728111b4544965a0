package io.ringfence.internal.replica.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.message.Local.Tick;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("C6 the upper bound on the staleness of a replica's state")
class FreshnessTest {
    private static final long WALL = 1_000_000;

    private final Freshness freshness = new Freshness(at(100));

    private static Tick at(long millis) {
        return new Tick(millis, WALL + millis, 0);
    }

    private long age(long applied, long now) {
        return freshness.ageMillis(Index.of(applied), WALL + 90, at(now));
    }

    @Test
    void aStateIsAsFreshAsTheLastConfirmationThatItCovers() {
        freshness.confirmed(at(200), Index.of(7));
        assertThat(age(7, 230)).isEqualTo(30);
        assertThat(age(9, 230)).isEqualTo(30);
    }

    @Test
    void aConfirmationOfUnappliedEntriesDoesNotCount() {
        freshness.confirmed(at(200), Index.of(7));
        freshness.confirmed(at(300), Index.of(8));
        assertThat(age(7, 330)).isEqualTo(130);
        assertThat(age(8, 330)).isEqualTo(30);
    }

    @Test
    void anUnconfirmedStateIsAsOldAsItsLastEntryOrTheProcess() {
        assertThat(age(7, 130)).isEqualTo(40);
        assertThat(freshness.ageMillis(Index.of(7), WALL + 5_000, at(130))).isEqualTo(30);
        freshness.confirmed(at(200), Index.of(7));
        assertThat(age(6, 230)).isEqualTo(140);
    }

    @Test
    void theClockWithMoreElapsedTimeIsUsed() {
        freshness.confirmed(at(200), Index.of(7));
        Tick afterSleep = new Tick(210, WALL + 60_210, 0);
        assertThat(freshness.ageMillis(Index.of(7), WALL, afterSleep)).isEqualTo(60_010);
        Tick setBack = new Tick(260, WALL - 60_000, 0);
        assertThat(freshness.ageMillis(Index.of(7), WALL, setBack)).isEqualTo(60);
    }
}
