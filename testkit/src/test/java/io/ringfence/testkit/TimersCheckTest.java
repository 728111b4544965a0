package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.outbox.Outbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.pcollections.PSet;
import org.pcollections.TreePSet;

/** The testkit fires timers. */
class TimersCheckTest {
    record Hold(int seat, long seconds) {}

    record Toggled(String seat) {}

    record Taken(PSet<String> seats) {}

    static class Holds implements EventSourced<Taken, Hold, Toggled, String> {
        @Override
        public Taken empty() {
            return new Taken(TreePSet.empty());
        }

        @Override
        public Decision<Toggled, String> decide(Taken state, Context context, Hold hold) {
            String seat = "s" + hold.seat();
            if (state.seats().contains(seat)) throw new IllegalStateException("taken");
            return Decision.schedule(seat, context.time().plusSeconds(hold.seconds()))
                    .publish("log")
                    .persist(new Toggled(seat), "held");
        }

        @Override
        public Taken apply(Taken state, Toggled event) {
            PSet<String> seats = state.seats();
            return new Taken(
                    seats.contains(event.seat())
                            ? seats.minus(event.seat())
                            : seats.plus(event.seat()));
        }
    }

    static final class Expiring extends Holds {
        @Override
        public Decision<Toggled, String> onTimer(Taken state, Context context, String seat) {
            return Decision.persist(new Toggled(seat), null);
        }
    }

    @Test
    @DisplayName(
            "timers T6: the check reaches a timer that is a week away, and reports its failure")
    void theCheckFiresTimers() {
        MachineCheck<Taken, Hold, String> check =
                MachineCheck.of(Holds::new)
                        .commands(random -> new Hold(random.nextInt(9), 604_800))
                        .seeds(1);

        assertThatThrownBy(check::run)
                .hasMessageContainingAll("every timer fires", "does not override onTimer");
    }

    @Test
    void aRunFiresEachTimerAtItsOwnTime() {
        MachineRun<Taken, Hold, Toggled, String> run = MachineRun.of(new Expiring());
        assertThat(run.submit(new Hold(1, 9))).isEqualTo("held");
        run.submit(new Hold(2, 5));

        assertThat(run.timers())
                .containsExactly(
                        Map.entry("s2", MachineRun.START.plusSeconds(5)),
                        Map.entry("s1", MachineRun.START.plusSeconds(9)));
        assertThat(run.advance(Duration.ofMillis(4_999))).isEmpty();
        assertThat(run.advance(Duration.ofMinutes(1)))
                .containsExactly(new Toggled("s2"), new Toggled("s1"));
        assertThat(run.events()).hasSize(4);
        assertThat(run.published("log")).containsExactly(new Toggled("s1"), new Toggled("s2"));
        assertThat(run.restart().state().seats()).isEmpty();
    }

    @Test
    void aStepFiresDueTimersAtTheNewTimeAndLeavesSteadyTime() {
        List<Context> fired = new ArrayList<>();
        MachineRun<Taken, Hold, Toggled, String> run =
                MachineRun.of(
                        new Holds() {
                            @Override
                            public Decision<Toggled, String> onTimer(
                                    Taken state, Context context, String seat) {
                                fired.add(context);
                                return Decision.persist(new Toggled(seat), null);
                            }
                        });
        long start = run.steadyMillis();
        run.submit(new Hold(1, 5));
        run.submit(new Hold(2, 62));

        assertThat(run.stepClock(Duration.ofMinutes(1))).containsExactly(new Toggled("s1"));
        assertThat(run.advance(Duration.ofSeconds(3))).containsExactly(new Toggled("s2"));

        assertThat(fired).extracting(c -> c.timeMillis() - start).containsExactly(60_000L, 62_000L);
        assertThat(fired).extracting(c -> c.steadyMillis() - start).containsExactly(0L, 2_000L);
        assertThat(run.steadyMillis()).isEqualTo(start + 3_000);
    }

    /** Takes steady time for a date, and has no answer once the two differ. */
    static final class Unstepped extends Holds {
        @Override
        public Decision<Toggled, String> decide(Taken state, Context context, Hold hold) {
            return context.steadyMillis() == context.timeMillis() ? Decision.reply("same") : null;
        }
    }

    @Test
    void theCheckStepsTheClock() {
        MachineCheck<Taken, Hold, String> check =
                MachineCheck.of(Unstepped::new).commands(random -> new Hold(1, 1)).seeds(1);

        assertThatThrownBy(check::run).hasMessageContaining("never returns null");
    }

    @Test
    void aRunFiresAnOverdueTimerBeforeTheNextCommandAndKeepsWhatWasNotDelivered() throws Exception {
        MachineRun<Taken, Hold, Toggled, String> run = MachineRun.of(new Expiring());
        run.submit(new Hold(1, 0));
        assertThat(run.submit(new Hold(1, 5))).isEqualTo("held");
        assertThatThrownBy(() -> run.query(new Hold(2, 5))).hasMessageContaining("submit it");

        List<String> keys = new ArrayList<>();
        assertThatThrownBy(
                        () -> run.deliver(Outbox.each("log", next -> Optional.of(new Hold(1, 5)))))
                .hasMessage("taken");
        run.deliver(
                Outbox.each(
                        "log",
                        next -> {
                            keys.add(next.key());
                            return Optional.empty();
                        }));
        run.deliver(Outbox.batches("log", (group, events) -> keys.add("again")));

        assertThat(keys).containsExactly("1/1.0", "1/3.0");
    }
}
