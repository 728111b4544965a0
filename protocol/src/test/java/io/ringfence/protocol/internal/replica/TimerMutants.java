package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import java.util.Comparator;
import java.util.List;

/** The mutants of the rules for stored timers. {@link Mutant} describes them. */
final class TimerMutants {
    static final SafetyRules HORIZON_IGNORED =
            new SafetyRules() {
                @Override
                public boolean defersCommands(boolean atHorizon) {
                    return !atHorizon;
                }
            };

    static final SafetyRules HEAP_TIMERS_FIRST =
            new SafetyRules() {
                @Override
                public ScheduledTimer firesNext(
                        ScheduledTimer earliest, PendingEffects heap, long nowMillis) {
                    return heap.nextTimer().filter(t -> t.atMillis() <= nowMillis).orElse(earliest);
                }
            };

    static final SafetyRules OTHER_TIMERS_AWAITED =
            new SafetyRules() {
                @Override
                public boolean passesOtherTimers() {
                    return false;
                }
            };

    static final SafetyRules OWN_TIMERS_PASSED =
            new SafetyRules() {
                @Override
                public List<ScheduledTimer> firesBefore(List<ScheduledTimer> due) {
                    return List.of();
                }
            };

    static final SafetyRules OWN_TIMERS_REVERSED =
            new SafetyRules() {
                @Override
                public List<ScheduledTimer> firesBefore(List<ScheduledTimer> due) {
                    return due.stream().sorted(Comparator.reverseOrder()).toList();
                }
            };

    private TimerMutants() {}
}
