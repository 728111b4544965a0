package io.ringfence;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The clocks of a group, as its leader sees them. Times are milliseconds since the Unix epoch.
 *
 * <p>A later release may add fields, so the constructor is not API.
 *
 * @param timeMillis the replicated time, which stamps the next entry
 * @param agreedMillis the latest time that a majority of the voters' wall clocks has reached
 * @param differenceMillis by replica: how far its wall clock is ahead of the agreed time, or behind
 *     it if negative. Members that do not respond are missing
 * @param warnings a human-readable sentence for each clock that differs by more than two seconds
 */
public record ClockStatus(
        long timeMillis,
        long agreedMillis,
        Map<String, Long> differenceMillis,
        List<String> warnings) {
    public ClockStatus {
        differenceMillis = Collections.unmodifiableMap(new TreeMap<>(differenceMillis));
        warnings = List.copyOf(warnings);
    }
}
