package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.values.Moment;
import io.ringfence.protocol.internal.values.Round;
import io.ringfence.protocol.internal.values.Standing;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The votes that replicas hold for this leader, and until when.
 *
 * @param round the newest renewal round; {@link Round#ZERO} before the first
 * @param sent when the newest rounds were sent
 * @param released true once the leader has released the lease, which it then never renews
 * @param answered the number of reads served under the lease
 */
record ReadLease(
        Round round,
        SortedMap<Round, Moment> sent,
        SortedMap<ReplicaId, Held> held,
        boolean released,
        long answered) {
    /** A vote that is held for at least one lease duration, starting at {@code from}. */
    record Held(Standing by, Moment from) {}

    static final ReadLease NONE =
            new ReadLease(
                    Round.ZERO,
                    Collections.emptySortedMap(),
                    Collections.emptySortedMap(),
                    false,
                    0);

    boolean wasRequested() {
        return !round.equals(Round.ZERO);
    }

    Optional<Moment> lastSent() {
        return Optional.ofNullable(sent.get(round));
    }

    /** Starts a renewal round. Only responses to the last {@code kept} rounds count. */
    ReadLease renewing(Moment now, int kept) {
        SortedMap<Round, Moment> more = new TreeMap<>(sent);
        more.put(round.next(), now);
        if (more.size() > kept) more.remove(more.firstKey());
        return new ReadLease(
                round.next(), Collections.unmodifiableSortedMap(more), held, released, answered);
    }

    /** Records a held vote. A delayed response never shortens the lease. */
    ReadLease holding(Held vote) {
        ReplicaId by = vote.by().replica();
        Held before = held.get(by);
        boolean same = before != null && before.by().equals(vote.by());
        if (same && before.from().compareTo(vote.from()) >= 0) return this;
        SortedMap<ReplicaId, Held> more = new TreeMap<>(held);
        more.put(by, vote);
        return new ReadLease(
                round, sent, Collections.unmodifiableSortedMap(more), released, answered);
    }

    ReadLease answering() {
        return new ReadLease(round, sent, held, released, answered + 1);
    }

    ReadLease ended() {
        return new ReadLease(
                round, Collections.emptySortedMap(), Collections.emptySortedMap(), true, answered);
    }
}
