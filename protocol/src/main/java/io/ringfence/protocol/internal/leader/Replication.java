package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.SpeculativeState;
import io.ringfence.protocol.internal.values.StreamId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of replication: the log, the commit index, and the progress of each replica.
 *
 * @param log the adopted log, followed by this leader's entries
 * @param commitIndex the highest index known to be on a quorum
 * @param fence the index of this epoch's no-op entry
 * @param unsent the first index that was never sent on any stream; never decreases
 * @param lastStream the stream id allocated last
 * @param pendingBytes the size of the uncommitted entries
 * @param history the digests and snapshots that the replicas reported
 * @param ahead the speculative state that commands are decided on; empty until the local state
 *     machine has provided its state
 * @param deferred the requests that wait for timers
 * @param progressAtMillis when the leader last made progress or had nothing to commit
 */
@RecordBuilder
@RecordBuilder.Options(
        builderClassModifiers = {},
        enableWither = false)
public record Replication(
        Founding founding,
        Log log,
        Index commitIndex,
        Index fence,
        Index unsent,
        SortedMap<ReplicaId, Progress> progress,
        StreamId lastStream,
        long pendingBytes,
        History history,
        ReplicatedClock clock,
        ClockRates rates,
        Membership membership,
        Optional<SpeculativeState> ahead,
        DeferredRequests deferred,
        long progressAtMillis) {
    /** Keeps the replica's next index above the compacted part of the log. */
    Replication with(Progress one) {
        SortedMap<ReplicaId, Progress> copy = new TreeMap<>(progress);
        copy.put(one.replica(), one.notBelow(log.base().index().next()));
        return ReplicationBuilder.builder(this)
                .progress(Collections.unmodifiableSortedMap(copy))
                .build();
    }

    /** Appends an entry that carries no decision of the state machine. */
    Replication append(Entry entry, long nowMillis) {
        return append(entry, ahead.map(state -> state.after(entry)), nowMillis);
    }

    Replication append(SpeculativeState.Prepared prepared, long nowMillis) {
        return append(prepared.entry(), Optional.of(prepared.after()), nowMillis);
    }

    private Replication append(Entry entry, Optional<SpeculativeState> after, long nowMillis) {
        return ReplicationBuilder.builder(this)
                .log(log.append(List.of(entry)))
                .pendingBytes(pendingBytes + entry.sizeBytes())
                .ahead(after)
                .progressAtMillis(hasUncommitted() ? progressAtMillis : nowMillis)
                .build();
    }

    boolean hasUncommitted() {
        return commitIndex.isBefore(log.lastId().index());
    }

    /** Builds the speculative state from the local state machine's state after entry {@code at}. */
    Replication ahead(EntryId at, SpeculativeState state) {
        SpeculativeState now = state;
        for (Entry entry : log.range(at.index().next(), log.lastId().index())) {
            now = now.after(entry);
        }
        return ReplicationBuilder.builder(this).ahead(Optional.of(now)).build();
    }

    Replication with(SpeculativeState state) {
        return ReplicationBuilder.builder(this).ahead(Optional.of(state)).build();
    }

    Replication with(ReplicatedClock clock) {
        return ReplicationBuilder.builder(this).clock(clock).build();
    }

    Replication with(ClockRates rates) {
        return ReplicationBuilder.builder(this).rates(rates).build();
    }

    Replication committed(Index index, long nowMillis) {
        long bytes = log.totalBytes(index) - log.totalBytes(commitIndex);
        return ReplicationBuilder.builder(this)
                .commitIndex(index)
                .progressAtMillis(nowMillis)
                .pendingBytes(Math.max(0, pendingBytes - bytes))
                .build();
    }

    Replication progressed(long nowMillis) {
        return ReplicationBuilder.builder(this).progressAtMillis(nowMillis).build();
    }

    Replication allotted(StreamId stream) {
        return ReplicationBuilder.builder(this).lastStream(stream).build();
    }

    /** Records that the entries below {@code next} were sent, so a replica may have stored them. */
    Replication sent(Index next) {
        return ReplicationBuilder.builder(this).unsent(unsent.max(next)).build();
    }

    Replication with(History history) {
        return with(log, history);
    }

    /** Compacts the entries up to {@code last}, all of which are in a snapshot. */
    Replication cutBefore(Index last) {
        return with(log.compactUpTo(last), history);
    }

    Replication with(DeferredRequests deferred) {
        return ReplicationBuilder.builder(this).deferred(deferred).build();
    }

    Replication with(Membership membership) {
        return ReplicationBuilder.builder(this).membership(membership).build();
    }

    /** Forgets a replica that is no longer a member. */
    Replication without(ReplicaId replica) {
        SortedMap<ReplicaId, Progress> fewer = new TreeMap<>(progress);
        fewer.remove(replica);
        return ReplicationBuilder.builder(this)
                .progress(Collections.unmodifiableSortedMap(fewer))
                .history(history.without(replica))
                .build();
    }

    private Replication with(Log log, History history) {
        return ReplicationBuilder.builder(this).log(log).history(history).build();
    }
}
