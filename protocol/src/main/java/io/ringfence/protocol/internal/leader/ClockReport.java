package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Quorum;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The clocks of a group as its leader sees them, for the status, the metrics and the log.
 *
 * @param timeMillis the replicated time
 * @param agreedMillis the latest time that a quorum of the voters' wall clocks has reached
 * @param differenceMillis how far the wall clock of each responding member is ahead of the agreed
 *     time; negative if it is behind. A member that runs an earlier build reports no clock
 * @param tripMillis the longest round trip of a reading, and so the error of each difference
 */
public record ClockReport(
        long timeMillis,
        long agreedMillis,
        SortedMap<ReplicaId, Long> differenceMillis,
        long tripMillis) {
    private static final long TOLERANCE_MILLIS = 2_000;

    /** Empty unless the leader replicates, and a quorum responds. */
    public static Optional<ClockReport> of(LeaderState s) {
        if (!s.phase().replicates()) return Optional.empty();
        Membership membership = s.replication().orElseThrow().membership();
        SortedMap<ReplicaId, Long> walls = LeaderClock.wallMillis(s);
        Optional<Long> agreed = Quorum.of(membership.members()).reached(walls);
        if (agreed.isEmpty()) return Optional.empty();
        SortedMap<ReplicaId, Long> differences = new TreeMap<>();
        long trip = 0;
        for (ReplicaId member : membership.members().all()) {
            WallClocks.Reading reading = s.wallClocks().readings().get(member);
            boolean earlierBuild = reading != null && reading.offsetMillis().isEmpty();
            if (walls.containsKey(member) && !earlierBuild) {
                differences.put(member, walls.get(member) - agreed.get());
                trip = Math.max(trip, s.wallClocks().tripMillis(member));
            }
        }
        return Optional.of(
                new ClockReport(LeaderClock.timeMillis(s), agreed.get(), differences, trip));
    }

    /** How far the replicated time is ahead of the agreed time; negative if it is behind. */
    public long aheadMillis() {
        return timeMillis - agreedMillis;
    }

    /**
     * A sentence for each clock that differs by more than two seconds and the error, keyed by the
     * name of that clock. With one of three voters down, the agreed time is the earlier of two
     * clocks, which may be the wrong one. So while the replicated clock is ahead, a member that
     * agrees with it is not blamed, and the members that hold the agreed time back are named
     * instead.
     */
    public SortedMap<String, String> warnings() {
        SortedMap<String, String> warnings = new TreeMap<>();
        boolean ahead = aheadMillis() > toleranceMillis();
        if (ahead) warn(warnings, "the replicated clock", aheadMillis(), "the agreed time");
        boolean disputed = ahead && differenceMillis.values().stream().anyMatch(this::isReplicated);
        long base = disputed ? aheadMillis() : 0;
        String reference = disputed ? "the replicated time" : "the agreed time";
        differenceMillis.forEach(
                (member, millis) ->
                        warn(warnings, "the clock of " + member, millis - base, reference));
        return warnings;
    }

    private boolean isReplicated(long differenceMillis) {
        return Math.abs(differenceMillis - aheadMillis()) <= toleranceMillis();
    }

    private long toleranceMillis() {
        return TOLERANCE_MILLIS + tripMillis;
    }

    private void warn(
            SortedMap<String, String> warnings, String clock, long millis, String reference) {
        if (Math.abs(millis) <= toleranceMillis()) return;
        String direction = millis > 0 ? " ahead of " : " behind ";
        warnings.put(clock, clock + " is " + span(Math.abs(millis)) + direction + reference);
    }

    /** A duration in its largest unit, rounded. */
    static String span(long millis) {
        if (millis < 2_000) return millis + " ms";
        long seconds = (millis + 500) / 1_000;
        if (seconds < 120) return seconds + " s";
        long minutes = (seconds + 30) / 60;
        if (minutes < 120) return minutes + " min";
        long hours = (minutes + 30) / 60;
        return hours < 48 ? hours + " h" : (hours + 12) / 24 + " days";
    }
}
