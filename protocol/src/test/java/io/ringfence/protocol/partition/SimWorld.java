package io.ringfence.protocol.partition;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** The time, the chance, the network and the nodes of one simulated cluster with partitions. */
final class SimWorld {
    /** What differs from the product, so that a property has to fail. */
    record Rules(HostingRules hosting, boolean respondsBeforeCommit) {
        static final Rules REAL = new Rules(HostingRules.ALL, false);
    }

    private record Scheduled(long atMillis, long number, Runnable action) {}

    final Rules rules;
    final SplittableRandom chance;
    final SortedMap<String, SimHost> hosts = new TreeMap<>();
    final List<SimBook> books = new ArrayList<>();
    final SimTable table = new SimTable(this);
    final SortedMap<String, Long> counts = new TreeMap<>();

    /** The links that lose everything, each as its sender and its receiver. */
    final Set<List<String>> cut = new HashSet<>();

    int lossPercent;
    long nowMillis = 1;

    private final Queue<Scheduled> agenda =
            new PriorityQueue<>(
                    Comparator.comparingLong(Scheduled::atMillis)
                            .thenComparingLong(Scheduled::number));
    private long numbers;

    SimWorld(long seed, int partitions, Rules rules) {
        this.rules = rules;
        this.chance = new SplittableRandom(seed);
        for (int p = 0; p < partitions; p++) books.add(new SimBook(p, partitions));
    }

    static void require(boolean holds, String property, Object... details) {
        if (!holds) throw new AssertionError(property + ": " + Arrays.toString(details));
    }

    long unique() {
        return ++numbers;
    }

    void count(String event) {
        counts.merge(event, 1L, Long::sum);
    }

    <T> T any(List<T> among) {
        return among.get(chance.nextInt(among.size()));
    }

    void after(long millis, Runnable action) {
        agenda.add(new Scheduled(nowMillis + millis, unique(), action));
    }

    void runFor(long millis) {
        long end = nowMillis + millis;
        while (!agenda.isEmpty() && agenda.peek().atMillis() <= end) {
            Scheduled next = agenda.poll();
            nowMillis = next.atMillis();
            next.action().run();
        }
        nowMillis = end;
    }

    /** Between two nodes, a packet may be lost, late, or repeated much later. */
    void send(SimHost from, SimHost to, Runnable arrival) {
        if (from.equals(to)) {
            to.later(0, arrival);
            return;
        }
        if (cut.contains(List.of(from.name, to.name)) || chance.nextInt(100) < lossPercent) return;
        boolean unlucky = lossPercent > 0 && chance.nextInt(100) == 0;
        if (unlucky) to.later(chance.nextInt(3_000), arrival);
        if (!unlucky || chance.nextBoolean()) to.later(2 + chance.nextInt(4), arrival);
    }
}
