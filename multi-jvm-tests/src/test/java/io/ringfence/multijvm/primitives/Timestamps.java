package io.ringfence.multijvm.primitives;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

/** The timestamps that clients received, and when. */
record Timestamps(List<Taken> all) {
    /**
     * The range that one request received, starting at {@code first}.
     *
     * @param sentNanos on this JVM's monotonic clock
     */
    record Taken(long first, int count, long epoch, long sentNanos, long answeredNanos) {
        long last() {
            return first + count - 1;
        }
    }

    Timestamps {
        all = List.copyOf(all);
    }

    long epochs() {
        return all.stream().map(Taken::epoch).distinct().count();
    }

    /** Finds a duplicate timestamp, or one that contradicts the real-time order of requests. */
    Optional<String> violation() {
        return givenTwice().or(this::outOfOrder);
    }

    private Optional<String> givenTwice() {
        List<Taken> byValue = new ArrayList<>(all);
        byValue.sort(Comparator.comparingLong(Taken::first));
        for (int i = 1; i < byValue.size(); i++) {
            if (byValue.get(i - 1).last() >= byValue.get(i).first()) {
                return Optional.of("given twice: " + byValue.get(i - 1) + ", " + byValue.get(i));
            }
        }
        return Optional.empty();
    }

    private Optional<String> outOfOrder() {
        List<Taken> bySending = new ArrayList<>(all);
        bySending.sort(Comparator.comparingLong(Taken::sentNanos));
        PriorityQueue<Taken> underWay =
                new PriorityQueue<>(Comparator.comparingLong(Taken::answeredNanos));
        Taken greatest = new Taken(0, 0, 0, 0, 0);
        for (Taken taken : bySending) {
            while (!underWay.isEmpty() && underWay.peek().answeredNanos() - taken.sentNanos() < 0) {
                Taken before = underWay.poll();
                if (before.last() > greatest.last()) greatest = before;
            }
            if (greatest.last() >= taken.first()) {
                return Optional.of("not greater: " + taken + " after " + greatest);
            }
            underWay.add(taken);
        }
        return Optional.empty();
    }
}
