package io.ringfence.protocol.simulation;

import io.ringfence.protocol.Follower;
import io.ringfence.protocol.LeaderSettings;
import io.ringfence.protocol.Program;
import io.ringfence.protocol.SnapshotSettings;
import io.ringfence.protocol.log.StateAhead;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * How the replicas and leaders of a simulated world are configured, in the words of a script.
 *
 * @param pace how long leaders and replicas wait
 * @param joiners how many replicas there are beside those that found the group
 * @param decides whether leaders decide on commands, and logs have events
 */
record SimSettings(
        Pace pace, SnapshotSettings snapshots, long leaseMillis, int joiners, boolean decides) {
    private static final int EVERY_BYTE = 1_000_000;

    /** Times of leaders and replicas, in the word of a script. */
    enum Pace {
        USUAL("", 1_000, 1_000, 100, 300, 50),
        /**
         * A leader holds on for long after others may already have another: safety needs no clock.
         */
        HASTY("hasty", 200, 8_000, 100, 200, 20),
        /** As released. */
        PATIENT("patient", 2_500, 3_000, 1_000, 1_000, 100);

        private final String word;
        private final LeaderSettings leader;

        Pace(
                String word,
                long electionTimeout,
                long checkQuorum,
                long heartbeat,
                long retransmit,
                long backoff) {
            this.word = word;
            this.leader =
                    new LeaderSettings(
                            electionTimeout,
                            checkQuorum,
                            heartbeat,
                            retransmit,
                            backoff,
                            3,
                            4_096,
                            2,
                            12,
                            65_536,
                            1_024,
                            60_000);
        }
    }

    /** Logs are whole. */
    static SimSettings plain(boolean hasty) {
        return plain(hasty ? Pace.HASTY : Pace.USUAL);
    }

    static SimSettings plain(Pace pace) {
        return new SimSettings(pace, SnapshotSettings.OFF, 0, 0, false);
    }

    /** The same with snapshots. */
    SimSettings with(SnapshotSettings snapshots) {
        return new SimSettings(pace, snapshots, leaseMillis, joiners, decides);
    }

    /** The same with so many more replicas. */
    SimSettings withJoiners(int joiners) {
        return new SimSettings(pace, snapshots, leaseMillis, joiners, decides);
    }

    /** The same with leaders that decide. */
    SimSettings deciding() {
        return new SimSettings(pace, snapshots, leaseMillis, joiners, true);
    }

    /** The same with reads by a lease of that length. */
    SimSettings withLease(long leaseMillis) {
        return new SimSettings(pace, snapshots, leaseMillis, joiners, decides);
    }

    /**
     * Snapshots at small distances; of the log stays little, or nothing, before them.
     *
     * @param numbers the distance and the tail in entries; the bytes that a leader holds, those
     *     from one snapshot to the next, and those of the tail
     */
    static SnapshotSettings snapshots(int... numbers) {
        int heldBytes = numbers.length > 2 ? numbers[2] : EVERY_BYTE;
        int everyBytes = numbers.length > 3 ? numbers[3] : 0;
        int tailBytes = numbers.length > 4 ? numbers[4] : EVERY_BYTE;
        return new SnapshotSettings(
                numbers[0], everyBytes, 3, numbers[1], tailBytes, heldBytes, 2, 300);
    }

    /** As which each process tells its leader that it was started. */
    Program program() {
        return decides ? new Program(false, 1, 1) : Program.VOTER;
    }

    /** What leaders decide by from their first entry on. */
    Optional<StateAhead> ahead() {
        return decides ? Optional.empty() : Optional.of(StateAhead.COMMANDS);
    }

    LeaderSettings leader() {
        return pace.leader;
    }

    Follower.Times times() {
        return new Follower.Times(leader().electionTimeoutMillis(), leaseMillis);
    }

    boolean takesSnapshots() {
        return snapshots.everyEntries() > 0;
    }

    /** The words of a script's {@code replicas} or {@code mutant} from {@code first} on. */
    static SimSettings parse(String[] words, int first) {
        SimSettings parsed = plain(false);
        for (int i = first; i < words.length; i++) {
            String word = words[i];
            Optional<Pace> pace =
                    Arrays.stream(Pace.values()).filter(p -> p.word.equals(word)).findFirst();
            if (pace.isPresent()) {
                parsed =
                        new SimSettings(
                                pace.get(),
                                parsed.snapshots,
                                parsed.leaseMillis,
                                parsed.joiners,
                                parsed.decides);
            } else if (words[i].startsWith("snapshots=")) {
                String[] numbers = words[i].substring("snapshots=".length()).split("/");
                parsed = parsed.with(snapshots(ints(numbers)));
            } else if (words[i].startsWith("lease=")) {
                parsed = parsed.withLease(Long.parseLong(words[i].substring("lease=".length())));
            } else if (words[i].startsWith("joiners=")) {
                parsed =
                        parsed.withJoiners(
                                Integer.parseInt(words[i].substring("joiners=".length())));
            } else if (words[i].equals("decides")) {
                parsed = parsed.deciding();
            } else throw new IllegalArgumentException("no setting of a world: " + words[i]);
        }
        return parsed;
    }

    private static int[] ints(String[] words) {
        return Arrays.stream(words).mapToInt(Integer::parseInt).toArray();
    }

    @Override
    public String toString() {
        String words =
                (pace == Pace.USUAL ? "" : " " + pace.word)
                        + (leaseMillis > 0 ? " lease=" + leaseMillis : "");
        if (joiners > 0) words += " joiners=" + joiners;
        if (decides) words += " decides";
        if (!takesSnapshots()) return words;
        return words
                + String.format(
                        Locale.ROOT,
                        " snapshots=%d/%d/%d/%d/%d",
                        snapshots.everyEntries(),
                        snapshots.tailEntriesMax(),
                        snapshots.heldBytesMax(),
                        snapshots.everyBytes(),
                        snapshots.tailBytesMax());
    }
}
