package io.ringfence.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Applied;
import io.ringfence.api.Context;
import io.ringfence.api.Reservation;
import io.ringfence.machines.TimestampCommand.Take;
import io.ringfence.machines.TimestampReply.Taken;
import io.ringfence.protocol.EntryId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class TimestampWindowTest {
    private static final Duration AHEAD = Duration.ofMillis(100);

    private long state = TimestampOracle.machine().empty();
    private long clockMillis = 5_000;
    private int writes;

    private static Reservation<Long, TimestampCommand, TimestampReply> none() {
        return TimestampOracle.machine().reservation(AHEAD).orElseThrow();
    }

    private Taken commit(TimestampCommand command) {
        writes++;
        Context context = new Context(EntryId.of(1, writes), clockMillis, 1, clockMillis, Map.of());
        Applied<Long, TimestampReply> applied =
                TimestampOracle.machine().apply(state, context, command);
        state = applied.state();
        return (Taken) applied.reply();
    }

    /** A leader of the oracle. It holds a window, and commits each reservation at once. */
    private final class Holder {
        private Reservation<Long, TimestampCommand, TimestampReply> held = none();

        private Taken take(int count) {
            return take(count, clockMillis);
        }

        private Taken take(int count, long timeMillis) {
            var use = held.use(state, timeMillis, new Take(count)).orElseThrow();
            held = use.left();
            use.reserve().ifPresent(command -> held = held.plus(commit(command)));
            return use.reply().map(reply -> (Taken) reply).orElseGet(() -> take(count, 0));
        }
    }

    @Test
    void noTimestampIsIssuedBeforeItIsReserved() {
        var use = none().use(0L, 5_000, new Take(1)).orElseThrow();
        assertThat(use.reply()).isEmpty();
        assertThat(use.reserve()).contains(new Take(100_000));
    }

    @Test
    void aTimestampIsTheClockInMicrosecondsOrOneMoreThanTheLast() {
        Holder leader = new Holder();
        assertThat(leader.take(1)).isEqualTo(new Taken(5_000_000, 1));
        assertThat(leader.take(3)).isEqualTo(new Taken(5_000_001, 3));
        clockMillis = 5_020;
        assertThat(leader.take(1)).isEqualTo(new Taken(5_020_000, 1));
        assertThat(writes).isEqualTo(1);
    }

    @Test
    void moreIsReservedBeforeItIsNeeded() {
        Holder leader = new Holder();
        leader.take(1);
        clockMillis = 5_049;
        assertThat(leader.take(1)).isEqualTo(new Taken(5_049_000, 1));
        assertThat(writes).isEqualTo(1);
        clockMillis = 5_050;
        assertThat(leader.take(1)).isEqualTo(new Taken(5_050_000, 1));
        assertThat(writes).isEqualTo(2);
        // The rest of the window stays valid, and the new range extends it.
        assertThat(leader.take(1)).isEqualTo(new Taken(5_050_001, 1));
        assertThat(state).isEqualTo(5_150_000);
    }

    @Test
    void afterALongPauseTimestampsFollowTheClockAgain() {
        Holder leader = new Holder();
        leader.take(1);
        clockMillis = 60_000;
        assertThat(leader.take(1)).isEqualTo(new Taken(60_000_000, 1));
    }

    @Test
    void aRequestLargerThanTheWindowTriggersAReservation() {
        Holder leader = new Holder();
        leader.take(1);
        int most = TimestampCommand.COUNT_MAX;
        assertThat(leader.take(most)).isEqualTo(new Taken(5_000_001, most));
        assertThat(leader.take(most)).isEqualTo(new Taken(6_000_001, most));
        assertThat(writes).isEqualTo(3);
    }

    @Test
    @DisplayName("C8 the rest of a window is discarded once a command has taken timestamps")
    void aWindowIsDiscardedOnceHigherTimestampsWereIssued() {
        Holder leader = new Holder();
        leader.take(1);
        Taken ofSession = commit(new Take(7));
        assertThat(ofSession.first()).isEqualTo(5_100_000);
        assertThat(leader.take(1)).isEqualTo(new Taken(5_100_007, 1));
    }

    @Test
    @DisplayName("C8 a new leader starts above all timestamps that an older one may have issued")
    void aNewLeaderStartsAboveTheOldWindow() {
        Holder first = new Holder();
        first.take(1);
        clockMillis -= 3_000;
        Holder second = new Holder();
        assertThat(second.take(1)).isEqualTo(new Taken(5_100_000, 1));
        // If the old leader is elected again, it does not reuse its window.
        assertThat(first.take(1).first()).isGreaterThan(5_100_000);
    }

    @Test
    void theWindowStaysSmallWhileTheClockIsBehind() {
        state = 9_000_000;
        Holder leader = new Holder();
        for (int i = 0; i < 100; i++) {
            leader.take(1);
            commit(new Take(1));
        }
        assertThat(state - 9_000_000).isLessThanOrEqualTo(100 * (TimestampWindow.SPARE + 2));
        int before = writes;
        for (int i = 0; i < 10_000; i++) leader.take(1);
        assertThat(writes - before).isLessThan(30);
    }

    @Test
    void aClockFarBeyondTheWindowCostsOneWritePerRequest() {
        Holder leader = new Holder();
        long far = clockMillis + 10_000_000;
        long last = 0;
        for (int i = 1; i <= 5; i++) {
            long first = leader.take(1, far).first();
            assertThat(first).isGreaterThan(last);
            last = first;
            assertThat(writes).isEqualTo(i);
        }
    }

    @Test
    void anOverflowIsRejected() {
        assertThatThrownBy(() -> none().use(Long.MAX_VALUE, 1, new Take(1)))
                .isInstanceOf(ArithmeticException.class);
    }

    @Test
    @DisplayName("C8 timestamps increase across random leader changes, commands and clock jumps")
    void timestampsIncreaseInAnyInterleaving() {
        SplittableRandom chance = new SplittableRandom(8);
        List<Holder> nodes = new ArrayList<>(List.of(new Holder(), new Holder(), new Holder()));
        Taken last = new Taken(0, 1);
        for (int i = 0; i < 100_000; i++) {
            clockMillis = Math.max(0, clockMillis + chance.nextInt(-90, 100));
            int count = 1 + chance.nextInt(chance.nextInt(50) == 0 ? 200_000 : 50);
            int dice = chance.nextInt(40);
            if (dice == 0) nodes.set(chance.nextInt(3), new Holder());
            // Leadership rotates among the nodes, with one leader at a time.
            Taken taken = dice == 1 ? commit(new Take(count)) : nodes.get(i / 100 % 3).take(count);
            assertThat(taken.count()).isEqualTo(count);
            assertThat(taken.first()).isGreaterThanOrEqualTo(last.first() + last.count());
            last = taken;
        }
    }

    @Test
    void theSuiteReservesOnlyTimestamps() {
        var held = Suite.machine().reservation(AHEAD).orElseThrow();
        Suite.State empty = Suite.machine().empty();
        assertThat(held.use(empty, 5_000, new RegistryCommand.Get("k"))).isEmpty();
        var use = held.use(empty, 5_000, new Take(1)).orElseThrow();
        assertThat(use.reserve()).contains(new Take(100_000));
        var filled = use.left().plus(new Taken(5_000_000, 100_000));
        Suite.State after =
                new Suite.State(empty.keys(), empty.leases(), 5_100_000, empty.ephemeral(), false);
        assertThat(filled.use(after, 5_000, new Take(2)).orElseThrow().reply())
                .isEqualTo(Optional.of(new Taken(5_000_000, 2)));
    }
}
