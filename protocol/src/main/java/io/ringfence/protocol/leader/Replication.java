package io.ringfence.protocol.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Founding;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.StreamId;
import io.ringfence.protocol.log.Entry;
import io.ringfence.protocol.log.Log;
import io.ringfence.protocol.log.StateAhead;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of replication: the log, the commit index, and the progress of each replica.
 *
 * @param log the log it adopted, and its own entries
 * @param commitIndex the highest index known to be on a quorum
 * @param fence the index of its no-op entry
 * @param unsent the first index that never left to anyone, on whatever stream; never falls
 * @param lastStream the stream allotted last
 * @param pendingBytes of the entries above the commit index
 * @param history what the voters reported of theirs
 * @param stampedAtMillis when the log had its last stamp, on the monotonic clock
 * @param membership who the members are, as the log says
 * @param ahead what commands are decided by; empty until the local replica's machine handed over
 *     its state
 * @param deferred the requests that wait for timers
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
        long stampedAtMillis,
        Membership membership,
        Optional<StateAhead> ahead,
        DeferredRequests deferred) {
    /** Nothing that the log holds no more is ever sent. */
    Replication with(Progress one) {
        SortedMap<ReplicaId, Progress> copy = new TreeMap<>(progress);
        copy.put(one.replica(), one.notBelow(log.base().index().next()));
        return ReplicationBuilder.builder(this)
                .progress(Collections.unmodifiableSortedMap(copy))
                .build();
    }

    /** Appends an entry on which nothing was decided. */
    Replication append(Entry entry, long nowMillis) {
        return append(entry, ahead.map(state -> state.after(entry)), nowMillis);
    }

    Replication append(StateAhead.Decided decided, long nowMillis) {
        return append(decided.entry(), Optional.of(decided.after()), nowMillis);
    }

    private Replication append(Entry entry, Optional<StateAhead> after, long nowMillis) {
        return ReplicationBuilder.builder(this)
                .log(log.append(List.of(entry)))
                .pendingBytes(pendingBytes + entry.sizeBytes())
                .stampedAtMillis(nowMillis)
                .ahead(after)
                .build();
    }

    /**
     * After the local replica's machine handed over its state, right after the entry {@code at}.
     */
    Replication ahead(EntryId at, StateAhead state) {
        StateAhead now = state;
        for (Entry entry : log.range(at.index().next(), log.lastId().index())) {
            now = now.after(entry);
        }
        return ReplicationBuilder.builder(this).ahead(Optional.of(now)).build();
    }

    Replication committed(Index index) {
        long bytes = log.totalBytes(index) - log.totalBytes(commitIndex);
        return ReplicationBuilder.builder(this)
                .commitIndex(index)
                .pendingBytes(Math.max(0, pendingBytes - bytes))
                .build();
    }

    Replication allotted(StreamId stream) {
        return ReplicationBuilder.builder(this).lastStream(stream).build();
    }

    /** After all below {@code next} left to a replica: it may be there, whatever becomes of it. */
    Replication sent(Index next) {
        return ReplicationBuilder.builder(this).unsent(unsent.max(next)).build();
    }

    Replication with(History history) {
        return with(log, history);
    }

    /** Without the entries up to {@code last}, all of which are in a snapshot. */
    Replication cutBefore(Index last) {
        return with(log.cutBefore(last), history);
    }

    Replication with(DeferredRequests deferred) {
        return ReplicationBuilder.builder(this).deferred(deferred).build();
    }

    Replication with(Membership membership) {
        return ReplicationBuilder.builder(this).membership(membership).build();
    }

    /** Without a replica that is no member any more. */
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
