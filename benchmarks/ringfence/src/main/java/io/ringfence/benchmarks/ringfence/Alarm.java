package io.ringfence.benchmarks.ringfence;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.entity.Entity;
import java.time.Duration;
import java.time.Instant;

/** An entity with a value and one timer, which counts how often that timer has fired. */
public final class Alarm implements Entity<Alarm.State, Alarm.Wind, Alarm.Changed, Void> {
    static final Duration DELAY = Duration.ofDays(1);

    public record State(String value, int fired) {}

    public record Wind(String key, String value, long dueMillis) {}

    public record Changed(State state) {}

    /** These keys sort like their numbers, so timers that are set in that order fire in it. */
    static String key(int number) {
        return "k" + (1_000_000_000 + number);
    }

    @Override
    public String name() {
        return "alarm";
    }

    @Override
    public String key(Wind wind) {
        return wind.key();
    }

    @Override
    public State empty() {
        return new State("", 0);
    }

    @Override
    public Decision<Changed, Void> decide(State state, Context context, Wind wind) {
        return Decision.schedule("due", Instant.ofEpochMilli(wind.dueMillis()))
                .persist(new Changed(new State(wind.value(), 0)), null);
    }

    @Override
    public Decision<Changed, Void> onTimer(State state, Context context, String key, String timer) {
        if (!timer.equals("due")) return Decision.reply(null);
        return Decision.persist(new Changed(new State(state.value(), state.fired() + 1)), null);
    }

    @Override
    public State apply(State state, Changed event) {
        return event.state();
    }
}
