package io.ringfence.internal.replica.request;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.message.Local.Tick;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * An upper bound on the staleness of a replica's state. The leader, confirmed by a quorum, returns
 * its commit index. A state that includes that index is at least as recent as the request for it.
 */
final class Freshness {
    /** How many confirmations to keep. A replica that needs an older one is far behind anyway. */
    private static final int KEPT = 16;

    private record Confirmed(Tick requestedAt, Index committed) {}

    private final Tick start;
    private final Deque<Confirmed> newest = new ArrayDeque<>();

    Freshness(Tick start) {
        this.start = start;
    }

    /** Records the commit index that was requested at the time {@code requestedAt}. */
    void confirmed(Tick requestedAt, Index committed) {
        newest.addFirst(new Confirmed(requestedAt, committed));
        if (newest.size() > KEPT) newest.removeLast();
    }

    /**
     * The age of a state that includes all entries up to {@code applied}. Without a confirmation
     * that it covers, the timestamp of the last entry is compared with the local wall clock.
     *
     * @param stampMillis of that entry, since the Unix epoch
     */
    long ageMillis(Index applied, long stampMillis, Tick now) {
        for (Confirmed c : newest) {
            if (!c.committed().isAfter(applied)) return elapsedMillis(c.requestedAt(), now);
        }
        return Math.max(elapsedMillis(start, now), now.wallMillis() - stampMillis);
    }

    /**
     * Uses the clock that shows more elapsed time: the monotonic clock stops while the machine is
     * suspended, and the wall clock may be set back.
     */
    private static long elapsedMillis(Tick since, Tick now) {
        long monotonic = now.nowMillis() - since.nowMillis();
        return Math.max(monotonic, now.wallMillis() - since.wallMillis());
    }
}
