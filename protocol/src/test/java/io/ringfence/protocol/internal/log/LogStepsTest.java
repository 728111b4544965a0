package io.ringfence.protocol.internal.log;

import static io.ringfence.protocol.Replicas.id;
import static io.ringfence.protocol.Replicas.snapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.replica.GroupRecovery;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The sum of clock steps, and steady time, at each position in a log. */
class LogStepsTest {
    private static final Log LOG =
            Log.EMPTY.append(
                    List.of(
                            entry(1, 100, new Content.VersionRaised(1, Feature.OLDEST_FORMAT)),
                            entry(2, 1_110, new Content.ClockStep(1_000)),
                            entry(3, 1_120, new Content.NoOp()),
                            entry(4, 1_620, new Content.ClockStep(500))));

    private static Entry entry(long index, long stampMillis, Content content) {
        return Entry.of(EntryId.of(1, index), stampMillis, content);
    }

    @Test
    void steadyTimeDoesNotJumpAtAStep() {
        assertThat(LongStream.rangeClosed(1, 4).map(i -> LOG.position(Index.of(i)).steadyMillis()))
                .containsExactly(100L, 110L, 120L, 120L);
        assertThat(LOG.stepsMillis()).isEqualTo(1_500);
        assertThat(LOG.steadyMillis()).isEqualTo(120);
    }

    @Test
    void aStepIsDiscardedWithItsEntry() {
        assertThat(LOG.truncateAfter(Index.of(3)).stepsMillis()).isEqualTo(1_000);
        assertThat(LOG.truncateAfter(Index.of(1)).stepsMillis()).isZero();
    }

    @Test
    void aCompactedLogKeepsTheSum() {
        Log compacted = LOG.compactUpTo(Index.of(2));
        assertThat(compacted.origin().stepsMillis()).isEqualTo(1_000);
        assertThat(compacted.position(Index.of(4))).isEqualTo(LOG.position(Index.of(4)));
        assertThat(compacted.truncateAfter(Index.of(2)).stepsMillis()).isEqualTo(1_000);
        assertThat(Log.after(LOG.position(Index.of(4))).steadyMillis()).isEqualTo(120);
    }

    @Test
    void aRestoredOrRecoveredGroupKeepsTheSum() {
        Snapshot saved = snapshot(LOG.position(Index.of(4)));
        assertThat(GroupRecovery.asFirstEntry(saved, 7).position().steadyMillis()).isEqualTo(120);
        assertThat(LOG.position(Index.of(4)).movedTo(id("9/9")).stepsMillis()).isEqualTo(1_500);
    }

    @Test
    void positionsWithDifferentSumsDisagree() {
        Log other =
                LOG.truncateAfter(Index.of(3)).append(List.of(entry(4, 1_620, new Content.NoOp())));
        assertThat(LOG.position(Index.of(4)).agreesWith(other.position(Index.of(4)))).isFalse();
    }

    @Test
    void steadyTimeNeverFalls() {
        List<Entry> tooLong = List.of(entry(5, 1_630, new Content.ClockStep(11)));
        assertThatThrownBy(() -> LOG.append(tooLong)).hasMessageContaining("steady time never");
    }
}
