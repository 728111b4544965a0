package io.ringfence.together;

import io.ringfence.api.internal.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * What a seed chooses: the cluster, its limits, the faults that occur, and the route of each job.
 *
 * @param ways those that the routes may take. {@code FIRST} is always among them
 * @param outboxBytes the limit of one outbox
 * @param paddingMax of an event, in bytes
 * @param window how many commands a session may have outstanding
 */
record Scenario(
        long seed,
        int nodes,
        int partitions,
        List<Way> ways,
        List<Fault> faults,
        int outboxBytes,
        int paddingMax,
        int concurrency,
        int attempts,
        int window) {
    /** With a budget of 4 MB, each buffer has its minimum. */
    static final int SHARE_BYTES = 512 << 10;

    static final int REPLIES_BYTES = 32 << 10;
    static final int ECHO_BYTES = 8_000;
    static final int LARGE_BYTES = 50_000;

    /** How a job gets from one stop to the next. */
    enum Way {
        TIMER,
        MESSAGE,
        /** An outbox with concurrent calls and dead letters, like the next. */
        FIRST,
        SECOND,
        /** An outbox without a policy. */
        SERIAL;

        static final List<Way> OUTBOXES = List.of(FIRST, SECOND, SERIAL);
    }

    enum Fault {
        /** Callers cancel their stages, or put timeouts on them. */
        CANCELLATIONS,
        /** The handler of one outbox throws, with a long message. */
        EXCEPTIONS,
        /** The handler of one outbox hangs, and ignores interrupts. */
        HANGS,
        LARGE_RESULTS,
        /** The state machine throws on some commands, messages and timers. */
        REFUSALS,
        FULL_HEAP,
        FULL_TIMERS,
        HUNG_DATABASES,
        LEADER_CHANGES,
        /** An operator retries and drops dead letters. */
        OPERATOR,
        /** Other files leave a node little room, or none for its log. */
        FULL_DISK
    }

    /**
     * @param onward not used at the last stop
     */
    record Stop(String key, Way onward, int paddingBytes) {}

    static Scenario of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Way> ways = new ArrayList<>(some(random, List.of(Way.values())));
        ways.add(Way.FIRST);
        return new Scenario(
                seed,
                one(random, List.of(1, 1, 1, 3)),
                one(random, List.of(1, 2, 2, 3)),
                ways,
                some(random, List.of(Fault.values())),
                one(random, List.of(32 << 10, 96 << 10, SHARE_BYTES / 4 * 3)),
                one(random, List.of(1, 500, 8_000)),
                one(random, List.of(2, 4, 16)),
                one(random, List.of(1, 3)),
                one(random, List.of(32, 128)));
    }

    static <T> T one(SplittableRandom random, List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    /** About two thirds of them. */
    static <T> List<T> some(SplittableRandom random, List<T> all) {
        return all.stream().filter(any -> random.nextInt(3) > 0).toList();
    }

    /**
     * No route leads from an outbox straight to an earlier one, because two full outboxes whose
     * handlers publish to each other wait for an operator.
     */
    List<Stop> route(int job) {
        SplittableRandom random = new SplittableRandom((seed << 32) + job);
        List<Stop> route = new ArrayList<>();
        Way last = Way.MESSAGE;
        String key = "";
        int paddingBytes = random.nextInt(paddingMax);
        for (int left = 2 + random.nextInt(3); left > 0; left--) {
            boolean moves = last == Way.MESSAGE || (last != Way.TIMER && random.nextInt(4) == 0);
            if (moves) key = "k" + random.nextInt(100);
            Way next = one(random, ways);
            if (!Way.OUTBOXES.contains(next) || next.compareTo(last) > 0) last = next;
            route.add(new Stop(key, last, paddingBytes));
        }
        return route;
    }

    /** Whether a job reaches that stop as a message. */
    boolean isSent(List<Stop> route, int stop) {
        if (stop == 0) return false;
        Stop from = route.get(stop - 1);
        return from.onward() == Way.MESSAGE
                || partition(from.key()) != partition(route.get(stop).key());
    }

    int partition(String key) {
        return Partition.of(key, partitions);
    }

    String keyIn(int partition) {
        return IntStream.range(0, 100)
                .mapToObj(n -> "k" + n)
                .filter(key -> partition(key) == partition)
                .findFirst()
                .orElseThrow();
    }

    List<String> nodeNames() {
        return IntStream.rangeClosed(1, nodes).mapToObj(n -> "r" + n).toList();
    }

    String settings() {
        return """
        ringfence {
          heap.budget = 4 MB
          outbox { size = %s, call-timeout = 200 ms }
          sessions { replies = %s, replies-size = %s }
        }
        """
                .formatted(outboxBytes, window, REPLIES_BYTES);
    }
}
