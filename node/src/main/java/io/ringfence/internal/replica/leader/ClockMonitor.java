package io.ringfence.internal.replica.leader;

import io.ringfence.protocol.internal.leader.ClockReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;

/**
 * Logs when a clock starts or stops to differ. A clock must differ at two consecutive checks,
 * because a late response also makes it look behind.
 */
final class ClockMonitor {
    private static final long INTERVAL_MILLIS = 1_000;

    private final String group;
    private long nextCheckMillis = Long.MIN_VALUE;
    private Set<String> suspected = Set.of();
    private Map<String, String> warnings = Map.of();

    ClockMonitor(String group) {
        this.group = group;
    }

    /** Call after each tick. Returns the current warnings. */
    List<String> check(long nowMillis, Optional<ClockReport> report, Logger log) {
        if (nowMillis >= nextCheckMillis) {
            nextCheckMillis = nowMillis + INTERVAL_MILLIS;
            report.ifPresent(now -> update(now.warnings(), log));
        }
        return List.copyOf(warnings.values());
    }

    private void update(Map<String, String> differing, Logger log) {
        Map<String, String> confirmed = new TreeMap<>(differing);
        confirmed.keySet().retainAll(suspected);
        confirmed.forEach(
                (clock, warning) -> {
                    if (warnings.containsKey(clock)) return;
                    log.warn(
                            "group {}: {}; check the time synchronization of the nodes",
                            group,
                            warning);
                });
        for (String clock : warnings.keySet()) {
            if (confirmed.containsKey(clock)) continue;
            log.info("group {}: {} no longer differs", group, clock);
        }
        suspected = differing.keySet();
        warnings = confirmed;
    }
}
