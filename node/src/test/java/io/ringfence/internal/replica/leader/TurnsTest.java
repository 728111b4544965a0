package io.ringfence.internal.replica.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TurnsTest {
    private final List<String> told = new ArrayList<>();
    private final Runnable a = new Leader("a");
    private final Runnable b = new Leader("b");
    private final Runnable c = new Leader("c");
    private final Runnable d = new Leader("d");
    private double load = 1;
    private long nowMillis;
    private final Turns turns = new Turns(2, () -> load, () -> nowMillis);

    private final class Leader implements Runnable {
        private final String name;

        Leader(String name) {
            this.name = name;
        }

        @Override
        public void run() {
            told.add(name);
        }
    }

    private boolean isNeededBy(Runnable... leaders) {
        for (Runnable each : leaders) turns.isNeeded(each);
        nowMillis += Turns.SAMPLE_MILLIS;
        return turns.isNeeded(leaders[0]);
    }

    @Test
    void turnsAreNeededOnlyByManyLeadersWithoutCpuTime() {
        assertThat(isNeededBy(a, b)).isFalse();
        assertThat(isNeededBy(a, b, c)).isTrue();
        load = 0.8;
        assertThat(isNeededBy(a, b, c)).isTrue();
        load = 0.5;
        assertThat(isNeededBy(a, b, c)).isFalse();
        load = 0.8;
        assertThat(isNeededBy(a, b, c)).isFalse();
    }

    @Test
    void leadersGetTheirTurnsInOrder() {
        assertThat(Stream.of(a, b, c).map(turns::tryStart)).containsExactly(true, true, false);
        List.of(d, c).forEach(turns::await);
        assertThat(told).isEmpty();

        turns.leave(b);
        assertThat(told).containsExactly("d");
        assertThat(turns.tryStart(b)).isFalse();
        turns.leave(a);
        assertThat(told).containsExactly("d", "c");
    }

    @Test
    void aTurnCountsForFourTimesTheUsualCommit() {
        for (int i = 0; i < 100; i++) {
            turns.tryStart(a);
            nowMillis += 5;
            turns.committed(a);
            turns.leave(a);
        }
        List.of(a, b).forEach(turns::tryStart);

        nowMillis += 19;
        turns.await(c);
        assertThat(told).isEmpty();
        nowMillis += 1;
        turns.await(c);
        assertThat(told).containsExactly("c");
    }

    @Test
    void theLastReplicaIsAwaitedAsLongAsTheCommitHasTaken() {
        turns.tryStart(a);
        nowMillis += 7;
        turns.committed(a);

        nowMillis += 7;
        assertThat(turns.isRunning(a)).isTrue();
        nowMillis += 1;
        assertThat(turns.isRunning(a)).isFalse();
    }

    @Test
    void slowLeadersDoNotKeepTheOthersWaiting() {
        List.of(a, b).forEach(turns::tryStart);
        nowMillis += Turns.TURN_MILLIS_MAX;

        turns.await(c);

        assertThat(told).containsExactly("c");
    }
}
