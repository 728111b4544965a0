package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.values.Round;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads that wait for a confirmation round. One round runs at a time, and the next serves all reads
 * that arrived meanwhile.
 *
 * @param round the round that started last
 * @param confirming the reads that wait for that round; null once it is confirmed
 * @param last the last index of the log when that round started
 * @param time when that round started
 * @param waiting the reads that arrived after it started; null if none
 * @param lease allows reads without a round
 */
public record Reads(
        Round round, Chain confirming, Index last, ReadTime time, Chain waiting, ReadLease lease) {
    /** A list that grows at its head. */
    record Chain(long request, Chain earlier) {
        static List<Long> toList(Chain chain) {
            List<Long> requests = new ArrayList<>();
            for (Chain c = chain; c != null; c = c.earlier()) requests.add(c.request());
            return requests;
        }
    }

    static final Reads NONE =
            new Reads(Round.ZERO, null, Index.ZERO, ReadTime.ZERO, null, ReadLease.NONE);

    boolean inFlight() {
        return confirming != null;
    }

    Reads plus(long request) {
        return new Reads(round, confirming, last, time, new Chain(request, waiting), lease);
    }

    Reads started(Index nowLast, ReadTime now) {
        return new Reads(round.next(), waiting, nowLast, now, null, lease);
    }

    Reads answered() {
        return new Reads(round, null, last, time, waiting, lease);
    }

    Reads with(ReadLease lease) {
        return new Reads(round, confirming, last, time, waiting, lease);
    }

    public List<Long> all() {
        List<Long> requests = Chain.toList(confirming);
        requests.addAll(Chain.toList(waiting));
        return requests;
    }
}
