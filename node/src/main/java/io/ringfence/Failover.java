package io.ringfence;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The duration of each phase of a failover, from the loss of the leader's node until a new leader
 * served.
 *
 * <p>A later release may add fields, so the constructor is not API.
 *
 * @param lost the replica on the lost node
 * @param epoch the epoch of the new leader
 * @param millis the time from the detection of the loss to the end of each phase
 * @param servedAtMillis when the new leader started to serve, in milliseconds since the Unix epoch;
 *     0 if unknown
 */
public record Failover(String lost, long epoch, Map<Phase, Long> millis, long servedAtMillis) {
    /** The phases of a failover, in order. */
    public enum Phase {
        /** The new leader's node noticed the loss. */
        DETECTED,
        /** The leader was started on its new node. */
        STARTED,
        /** The pre-vote succeeded: a majority responded, and none of them has a live leader. */
        PROBED,
        /** A quorum granted the new epoch. */
        GRANTED,
        /** The leader has the most up-to-date log of the voters that granted the epoch. */
        RECOVERED,
        /** An entry of the new epoch is committed. */
        FENCED,
        /** The nodes know the new leader. */
        SERVING
    }

    public Failover {
        Map<Phase, Long> ordered = new EnumMap<>(Phase.class);
        ordered.putAll(millis);
        millis = Collections.unmodifiableMap(ordered);
    }

    /** One line for the log. */
    @Override
    public String toString() {
        return millis.entrySet().stream()
                .map(e -> e.getKey().name().toLowerCase(Locale.ROOT) + "=" + e.getValue())
                .collect(
                        Collectors.joining(" ", "lost " + lost + ", ms since that was seen: ", ""));
    }
}
