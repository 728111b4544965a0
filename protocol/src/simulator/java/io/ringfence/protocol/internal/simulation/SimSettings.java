package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.leader.LeaderRules;
import io.ringfence.protocol.internal.log.SnapshotSkipping;
import io.ringfence.protocol.internal.log.SpeculativeState;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.Follower;
import io.ringfence.protocol.internal.values.LeaderSettings;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.IntFunction;

/**
 * The configuration of the simulated replicas and leaders, as scripts express it.
 *
 * @param pace the timeouts
 * @param joiners the number of replicas in addition to the initial voters
 * @param decides whether the state machine is event-sourced
 * @param tuned whether replicas skip snapshots, and leaders have a window like the default one
 * @param effects whether decisions have timers and outboxes
 * @param format the highest data format that the replicas know
 * @param purges whether an operator purges, and snapshots have segments
 */
record SimSettings(
        Pace pace,
        SnapshotSettings snapshots,
        long leaseMillis,
        int joiners,
        boolean decides,
        boolean tuned,
        boolean effects,
        int format,
        boolean purges) {
    static final String NEWEST_FORMAT = "newest data format";

    private static final int EVERY_BYTE = 1_000_000;

    /** A set of timeouts, with its script keyword. */
    enum Pace {
        USUAL("", 1_000, 1_000, 100, 300, 50),
        /** A leader stays long after a rival can be elected. Safety must not depend on timing. */
        HASTY("hasty", 200, 8_000, 100, 200, 20),
        /** The production defaults. */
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
                                    1_024);
            this.leader = withWindow.apply(2);
            this.wide = withWindow.apply(8);
        }
    }

    /** Without snapshots or log compaction. */
    static SimSettings plain(boolean hasty) {
        return plain(hasty ? Pace.HASTY : Pace.USUAL);
    }

    /** The settings of a simulation run, each drawn by itself. */
    static SimSettings drawn(SimChance draws) {
        SimSettings drawn = plain(draws.has("hasty", 35));
        if (draws.has("default timeouts", 15)) drawn = plain(Pace.PATIENT);
        if (draws.has("throughput", 35)) drawn = drawn.forThroughput();
        if (draws.has("snapshots", 60)) drawn = drawn.withSnapshots(draws.of("snapshots"));
        if (draws.has("read leases", 35)) {
            drawn = drawn.withLease(300 + draws.of("read leases").nextInt(1_000));
        }
        if (draws.has("joiners", 35)) drawn = drawn.withJoiners(draws.of("joiners").nextInt(2, 4));
        if (draws.has("decisions", 25)) drawn = drawn.deciding();
        if (draws.has(NEWEST_FORMAT, 75)) drawn = drawn.withFormat(Feature.HIGHEST_FORMAT);
        return draws.has("effects", 25) ? drawn.withEffects() : drawn;
    }

    static SimSettings plain(Pace pace) {
        return new SimSettings(
                pace,
                SnapshotSettings.OFF,
                0,
                0,
                false,
                false,
                false,
                Feature.OLDEST_FORMAT,
                false);
    }

    SimSettings with(SnapshotSettings snapshots) {
        return new SimSettings(
                pace, snapshots, leaseMillis, joiners, decides, tuned, effects, format, purges);
    }

    SimSettings withJoiners(int joiners) {
        return new SimSettings(
                pace, snapshots, leaseMillis, joiners, decides, tuned, effects, format, purges);
    }

    /** With an event-sourced state machine. */
    SimSettings deciding() {
        return new SimSettings(
                pace, snapshots, leaseMillis, joiners, true, tuned, effects, format, purges);
    }

    /** With an event-sourced state machine that uses timers and outboxes. */
    SimSettings withEffects() {
        return new SimSettings(
                pace, snapshots, leaseMillis, joiners, true, tuned, true, format, purges);
    }

    SimSettings withFormat(int format) {
        return new SimSettings(
                pace, snapshots, leaseMillis, joiners, decides, tuned, effects, format, purges);
    }

    SimSettings withPurges() {
        return new SimSettings(
                pace, snapshots, leaseMillis, joiners, decides, tuned, effects, format, true);
    }

    /** With the throughput optimizations. */
    SimSettings forThroughput() {
        return new SimSettings(
                pace, snapshots, leaseMillis, joiners, decides, true, effects, format, purges);
    }

    /** With random snapshot intervals. */
    SimSettings withSnapshots(SplittableRandom chance) {
        int every = 4 + chance.nextInt(5);
        // With a long tail, a rebuild could replay the whole log.
        int tail = chance.nextInt(8) == 0 ? 60 : chance.nextInt(4);
        int heldBytes = chance.nextInt(3) == 0 ? 500 : 1_000_000;
        int everyBytes = (chance.nextInt(2) == 1 || tuned ? 1 : 0) * (150 + chance.nextInt(500));
        // A tail of few bytes is too short for the older snapshot, so only the newest is usable.
        int tailBytes = chance.nextInt(4) == 0 ? 100 + chance.nextInt(300) : 1_000_000;
        return with(snapshots(every, tail, heldBytes, everyBytes, tailBytes));
    }

    /** The snapshot skipping after a tick with those random bits. Some ticks report a low heap. */
    SnapshotSkipping skipping(long chance) {
        if (!tuned) return SnapshotSkipping.NONE;
        return new SnapshotSkipping(Math.floorMod(chance, 8) == 1 ? 0 : 1_500, 300);
    }

    SimSettings withLease(long leaseMillis) {
        return new SimSettings(
                pace, snapshots, leaseMillis, joiners, decides, tuned, effects, format, purges);
    }

    /**
     * Frequent snapshots, which keep a short log tail or none.
     *
     * @param numbers the interval and the tail in entries; then optionally, in bytes, the log that
     *     a leader retains, the interval and the tail
     */
    static SnapshotSettings snapshots(int... numbers) {
        int heldBytes = numbers.length > 2 ? numbers[2] : EVERY_BYTE;
        int everyBytes = numbers.length > 3 ? numbers[3] : 0;
        int tailBytes = numbers.length > 4 ? numbers[4] : EVERY_BYTE;
        return new SnapshotSettings(
                numbers[0], everyBytes, 3, numbers[1], tailBytes, heldBytes, 2, 300);
    }

    /** What each replica reports to its leader. */
    Program program() {
        return new Program(false, 1, format);
    }

    /** Every leader starts with the speculative state {@code plain}, unless it decides. */
    LeaderRules leaderRules(SafetyRules safety, SpeculativeState plain) {
        Optional<SpeculativeState> ahead = decides ? Optional.empty() : Optional.of(plain);
        return new LeaderRules(safety, snapshots, skipping(0), leaseMillis, ahead);
    }

    LeaderSettings leader() {
        return tuned ? pace.wide : pace.leader;
    }

    /** The interval of an actor's ticks while it has work in flight. */
    long tickMillis() {
        return pace == Pace.PATIENT ? 50 : 20;
    }

    Follower.Times times() {
        return new Follower.Times(leader().electionTimeoutMillis(), leaseMillis);
    }

    boolean takesSnapshots() {
        return snapshots.everyEntries() > 0;
    }

    /** Parses the arguments of a {@code replicas} or {@code mutant} command, from {@code first}. */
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
                                parsed.effects,
                                parsed.format,
                                parsed.purges);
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
            } else if (words[i].startsWith("format=")) {
                parsed = parsed.withFormat(Integer.parseInt(word.substring("format=".length())));
            } else if (words[i].equals("purges")) {
                parsed = parsed.withPurges();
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
        if (format != Feature.OLDEST_FORMAT) words += " format=" + format;
        if (purges) words += " purges";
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
