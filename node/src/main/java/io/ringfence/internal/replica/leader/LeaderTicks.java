package io.ringfence.internal.replica.leader;

import akka.actor.typed.javadsl.TimerScheduler;
import io.ringfence.internal.replica.context.GroupClock;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.Ticks;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.LeaderMessage.FlushPending;
import io.ringfence.internal.replica.message.LeaderMessage.TimerDue;
import io.ringfence.internal.replica.message.LeaderMessage.Wake;
import io.ringfence.protocol.internal.leader.LeaderRules;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Decides when a leader's rules get a tick: regularly, to send a commit index, and for timers. */
final class LeaderTicks {
    /** The longest delay of a new commit index when no append carries it. */
    private static final Duration FLUSH = Duration.ofMillis(10);

    /** Akka's scheduler rejects delays of some months. */
    private static final long DELAY_MILLIS_MAX = 60_000;

    private final TimerScheduler<LeaderMessage> timers;
    private final GroupClock clock;
    private final Ticks<LeaderMessage> regular;
    private boolean flushScheduled;

    /** When the timer that {@link TimerDue} is scheduled for is due, on the monotonic clock. */
    private OptionalLong wakeAtMillis = OptionalLong.empty();

    LeaderTicks(TimerScheduler<LeaderMessage> timers, GroupContext shared) {
        this.timers = timers;
        this.clock = shared.clock();
        this.regular = new Ticks<>(timers, new Wake(), shared);
        regular.start();
    }

    /** Returns the messages, preceded by a tick if the time known to the rules is stale. */
    List<Message> withTickIfStale(LeaderState state, List<Message> input) {
        boolean old = regular.isStale(state.clock().nowMillis(), clock.nowMillis());
        if (!old || input.get(0) instanceof Local.Tick) return input;
        List<Message> messages = new ArrayList<>(input.size() + 1);
        messages.add(clock.tick());
        messages.addAll(input);
        return messages;
    }

    /** Returns the state with the present time, unless the messages start with a tick. */
    LeaderState current(LeaderState state, List<Message> messages) {
        if (messages.get(0) instanceof Local.Tick) return state;
        return LeaderRules.at(state, clock.moment());
    }

    /**
     * Schedules the next ticks. Called after each step of the rules.
     *
     * @param draining whether the leader hands over: its successor must be able to catch up
     */
    void afterStep(LeaderState state, boolean draining) {
        // Each append that carries the commit index starts the delay again.
        boolean needsFlush = LeaderRules.needsFlush(state);
        if (needsFlush && !flushScheduled) timers.startSingleTimer(new FlushPending(), FLUSH);
        flushScheduled = needsFlush;
        OptionalLong next = draining ? OptionalLong.empty() : LeaderRules.wakeAtMillis(state);
        if (next.isEmpty()) return;
        // A step of the replicated clock brings the same timer closer.
        long due = state.clock().nowMillis() + next.getAsLong() - LeaderRules.timeMillis(state);
        if (wakeAtMillis.isPresent() && wakeAtMillis.getAsLong() <= due) return;
        wakeAtMillis = OptionalLong.of(due);
        long delay = Math.max(0, Math.min(due - clock.nowMillis(), DELAY_MILLIS_MAX));
        timers.startSingleTimer(new TimerDue(), Duration.ofMillis(delay));
    }

    /** The tick for {@link FlushPending}. */
    Message flushed() {
        flushScheduled = false;
        return clock.tick();
    }

    /** The tick for {@link TimerDue}. */
    Message timerDue() {
        wakeAtMillis = OptionalLong.empty();
        return clock.tick();
    }

    /** See {@link Ticks#afterTick}. */
    void afterTick(boolean nothingInFlight) {
        regular.afterTick(nothingInFlight);
    }
}
