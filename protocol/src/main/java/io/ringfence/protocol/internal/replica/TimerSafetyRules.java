package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import java.util.List;

/** The {@link SafetyRules} for the order of timers and commands. */
public abstract class TimerSafetyRules extends SnapshotSafetyRules {

    TimerSafetyRules() {}

    /** Commands also wait for a due horizon, because an unread timer may be due (ADR 0085). */
    public boolean defersCommands(boolean atHorizon) {
        return true;
    }

    /** A command of an entity passes the due timers of other entities (ADR 0085). */
    public boolean passesOtherTimers() {
        return true;
    }

    /** The timers of a command's own entity that fire before it: all that are due, in order. */
    public List<ScheduledTimer> firesBefore(List<ScheduledTimer> due) {
        return due;
    }

    /** The timers in the heap and those on disk fire in one order. */
    public ScheduledTimer firesNext(ScheduledTimer earliest, PendingEffects heap, long nowMillis) {
        return earliest;
    }
}
