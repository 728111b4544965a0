package io.ringfence.protocol.internal.effects;

import org.pcollections.TreePSet;

/**
 * The earliest of the timers that a state keeps on disk (ADR 0085). It has every such timer before
 * its horizon, and no other. It is a cache, so it differs between replicas, and is in no snapshot.
 * Immutable.
 *
 * @param horizon a position in the order of timers, at which there need not be a timer
 */
public record TimerWindow(TreePSet<ScheduledTimer> timers, ScheduledTimer horizon) {
    /** Follows all timers. */
    public static final ScheduledTimer END = new ScheduledTimer("\uffff", Long.MAX_VALUE);

    /** Of a state without stored timers. */
    public static final TimerWindow NONE = new TimerWindow(TreePSet.empty(), END);

    /** Of a state whose timers were not read yet. None of them is due before that time. */
    public static TimerWindow from(long millis) {
        return new TimerWindow(TreePSet.empty(), new ScheduledTimer("", millis));
    }

    /** A timer was stored. A window with more than {@code sizeMax} timers gives up its last one. */
    public TimerWindow plus(ScheduledTimer timer, int sizeMax) {
        if (timer.compareTo(horizon) >= 0) return this;
        TreePSet<ScheduledTimer> more = timers.minus(timer).plus(timer);
        return more.size() <= sizeMax
                ? new TimerWindow(more, horizon)
                : new TimerWindow(more.minusLast(), more.last());
    }

    /**
     * The earliest stored timer has fired, or is postponed. The horizon follows it, so a follower
     * that becomes the leader does not read what was deleted while it followed.
     */
    public TimerWindow fired(ScheduledTimer timer) {
        return timer.compareTo(horizon) > 0 ? new TimerWindow(timers, timer) : minus(timer);
    }

    /** A stored timer was cancelled, or is replaced. */
    public TimerWindow minus(ScheduledTimer timer) {
        return timer.compareTo(horizon) >= 0 ? this : new TimerWindow(timers.minus(timer), horizon);
    }

    /**
     * The first timer, or else the horizon. Once the horizon is due, further timers must be read.
     */
    public ScheduledTimer next() {
        return timers.isEmpty() ? horizon : timers.first();
    }
}
