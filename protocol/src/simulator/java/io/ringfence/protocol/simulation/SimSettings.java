package io.ringfence.protocol.simulation;

import io.ringfence.protocol.Follower;
import io.ringfence.protocol.LeaderSettings;
import io.ringfence.protocol.Program;
import io.ringfence.protocol.SnapshotSettings;
import io.ringfence.protocol.effects.EntryEffects;
import io.ringfence.protocol.leader.LeaderRules;
import io.ringfence.protocol.log.SnapshotSkipping;
import io.ringfence.protocol.log.StateAhead;
import io.ringfence.protocol.replica.SafetyRules;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.IntFunction;

/**
 * How the replicas and leaders of a simulated world are configured, in the words of a script.
 *
 * @param pace how long leaders and replicas wait
 * @param joiners how many replicas there are beside those that found the group
 * @param decides whether leaders decide on commands, and logs have events
 * @param tuned whether replicas skip snapshots, and leaders have a window like the default one
 * @param effects whether decisions have timers and outboxes
 */
record SimSettings(
        Pace pace,
        SnapshotSettings snapshots,
        long leaseMillis,
        int joiners,
        boolean decides,
        boolean tuned,
        boolean effects) {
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
        private final LeaderSettings wide;

        Pace(
                String word,
                long electionTimeout,
                long checkQuorum,
                long heartbeat,
                long retransmit,
                long backoff) {
            this.word = word;
            IntFunction<LeaderSettings> withWindow =
                    window ->
                            new LeaderSettings(
                                    electionTimeout,
                                    checkQuorum,
                                    heartbeat,
                                    retransmit,
                                    backoff,
                                    3,
                                    4_096,
                                    window,
                                    12,
                                    65_536,
                                    1_024,
                                    60_000);
            this.leader = withWindow.apply(2);
            this.wide = withWindow.apply(8);
        }
    }

    /** Logs are whole. */
    static SimSettings plain(boolean hasty) {
        return plain(hasty ? Pace.HASTY : Pace.USUAL);
    }

    static SimSettings plain(Pace pace) {
        return new SimSettings(pace, SnapshotSettings.OFF, 0, 0, false, false, false);
    }

    /** The same with snapshots. */
    SimSettings with(SnapshotSettings snapshots) {
        return new SimSettings(pace, snapshots, leaseMillis, joiners, decides, tuned, effects);
    }

    /** The same with so many more replicas. */
    SimSettings withJoiners(int joiners) {
        return new SimSettings(pace, snapshots, leaseMillis, joiners, decides, tuned, effects);
    }

    /** The same with leaders that decide. */
    SimSettings deciding() {
        return new SimSettings(pace, snapshots, leaseMillis, joiners, true, tuned, effects);
    }

    /** The same with leaders that decide, on timers and outboxes too. */
    SimSettings withEffects() {
        return new SimSettings(pace, snapshots, leaseMillis, joiners, true, tuned, true);
    }

    /** The same with what only serves throughput. */
    SimSettings forThroughput() {
        return new SimSettings(pace, snapshots, leaseMillis, joiners, decides, true, effects);
    }

    /** The same with snapshots at random distances. */
    SimSettings withSnapshots(SplittableRandom chance) {
        int every = 4 + chance.nextInt(5);
        int tail = chance.nextInt(4);
        int heldBytes = chance.nextInt(3) == 0 ? 500 : 1_000_000;
        int everyBytes = (chance.nextInt(2) == 1 || tuned ? 1 : 0) * (150 + chance.nextInt(500));
        // Of few bytes nothing is left of what an older snapshot would need: there is one only.
        int tailBytes = chance.nextInt(4) == 0 ? 100 + chance.nextInt(300) : 1_000_000;
        return with(snapshots(every, tail, heldBytes, everyBytes, tailBytes));
    }

    /** What a replica skips after a tick with those random bits: at times its heap is short. */
    SnapshotSkipping skipping(long chance) {
        if (!tuned) return SnapshotSkipping.NONE;
        return new SnapshotSkipping(Math.floorMod(chance, 8) == 1 ? 0 : 1_500, 300);
    }

    /** The same with reads by a lease of that length. */
    SimSettings withLease(long leaseMillis) {
        return new SimSettings(pace, snapshots, leaseMillis, joiners, decides, tuned, effects);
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
        return decides ? new Program(false, 1, effects ? EntryEffects.FORMAT : 1) : Program.VOTER;
    }

    /** What leaders decide by from their first entry on. */
    Optional<StateAhead> ahead() {
        return decides ? Optional.empty() : Optional.of(StateAhead.COMMANDS);
    }

    LeaderRules leaderRules(SafetyRules safety) {
        return new LeaderRules(safety, snapshots, skipping(0), leaseMillis, ahead());
    }

    LeaderSettings leader() {
        return tuned ? pace.wide : pace.leader;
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
                                parsed.decides,
                                parsed.tuned,
                                parsed.effects);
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
            } else if (words[i].equals("effects")) {
                parsed = parsed.withEffects();
            } else if (words[i].equals("tuned")) {
                parsed = parsed.forThroughput();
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
        if (effects) words += " effects";
        if (tuned) words += " tuned";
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
