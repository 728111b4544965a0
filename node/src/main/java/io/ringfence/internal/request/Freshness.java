package io.ringfence.internal.request;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.message.Local.Tick;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * An upper bound on how stale a replica's state is. The leader, confirmed by a quorum, says how far
 * the log was committed when it was asked. A state that includes all of that is at least as new as
 * that moment.
 */
final class Freshness {
    /**
     * How many entries to remember. A replica that lacks entries from long ago is far behind
     * anyway.
     */
    private static final int KEPT = 16;

    private record Confirmed(Tick asked, Index committed) {}

    private final Tick start;
    private final Deque<Confirmed> newest = new ArrayDeque<>();

    /**
     * @param start of this process's knowledge
     */
    Freshness(Tick start) {
        this.start = start;
    }

    /**
     * @param asked the moment of the question
     */
    void confirmed(Tick asked, Index committed) {
        newest.addFirst(new Confirmed(asked, committed));
        if (newest.size() > KEPT) newest.removeLast();
    }

    /**
     * The age of a state that includes all entries up to {@code applied}. While nobody has
     * confirmed the age, the time stamp of the last entry is compared with this machine's clock.
     *
     * @param stampMillis of that entry, since the Unix epoch
     */
    long ageMillis(Index applied, long stampMillis, Tick now) {
        for (Confirmed c : newest) {
            if (!c.committed().isAfter(applied)) return passed(c.asked(), now);
        }
        return Math.max(passed(start, now), now.wallMillis() - stampMillis);
    }

    /**
     * By the clock that shows more: one stops while the machine is suspended, and the other may be
     * set back.
     */
    private static long passed(Tick since, Tick now) {
        long monotonic = now.nowMillis() - since.nowMillis();
        return Math.max(monotonic, now.wallMillis() - since.wallMillis());
    }
}
