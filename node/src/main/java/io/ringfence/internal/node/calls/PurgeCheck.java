package io.ringfence.internal.node.calls;

import io.ringfence.SnapshotFailure;
import io.ringfence.internal.node.partition.NodePartitions;
import io.ringfence.internal.node.partition.PartitionHost;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.entity.store.EntityDirectory;
import io.ringfence.internal.replica.state.SnapshotSegments;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.internal.snapshot.ReplicaRows;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.effects.Feed;
import io.ringfence.protocol.internal.effects.Streams;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Asks a node what it still stores from before the markers of a purge, one for each partition.
 *
 * @param logsOnly whether rows and segments that no replica reads any more may stay
 */
record PurgeCheck(List<Marker> markers, boolean logsOnly)
        implements PartitionCalls.NodeCall<PurgeCheck.Response> {
    /** The index of a marker, and that of the last entry that it purges. */
    record Marker(long index, long upTo) {}

    /**
     * @param what the purge waits for, as a phrase
     * @param mayStall whether it may stay until the partition takes another snapshot
     */
    record Left(int partition, String what, boolean mayStall) {}

    /**
     * @param failures of snapshots, which no waiting mends
     * @param keepsKeys whether deletions may have left the counts of their entities
     * @param keepsReplies whether a snapshot of the purge has idempotency keys
     */
    record Response(
            List<Left> left, List<String> failures, boolean keepsKeys, boolean keepsReplies) {}

    @Override
    public Response serve(NodePartitions<?, ?> node) {
        PartitionHost<?, ?> host = node.host();
        boolean keepsKeys =
                IntStream.range(0, markers.size())
                        .mapToObj(node::running)
                        .flatMap(Optional::stream)
                        .anyMatch(each -> keepsKeys(each.shared().effects().pending().feed()));
        boolean keepsReplies =
                IntStream.range(0, markers.size()).anyMatch(p -> keepsReplies(node, p));
        Response response =
                new Response(new ArrayList<>(), new ArrayList<>(), keepsKeys, keepsReplies);
        List<ReplicaRows.Bound> bounds = new ArrayList<>();
        for (int p = 0; p < markers.size(); p++) {
            String id = Journal.persistenceId(host.nameOf(p), ReplicaId.of(host.here()));
            Optional<PublishedState> replica = node.running(p).map(r -> r.shared().published());
            if (replica.isPresent()) checkReplica(p, replica.get(), name(host, p), response);
            // A replica that has moved away must leave nothing. The event is read after the
            // snapshot, so it is no earlier than that snapshot's.
            long event = replica.map(PublishedState::purgedEvent).orElse(Long.MAX_VALUE);
            bounds.add(new ReplicaRows.Bound(id, event, markers.get(p).index()));
        }
        if (!logsOnly && response.left().isEmpty()) checkDisk(node, bounds, response.left());
        return response;
    }

    /** An earlier snapshot may have expired keys, which the purge drops. */
    private boolean keepsReplies(NodePartitions<?, ?> node, int p) {
        return node.running(p)
                .flatMap(replica -> replica.shared().storage().segments())
                .filter(segments -> segments.oldestIndex() >= markers.get(p).index())
                .filter(SnapshotSegments::hasIdempotencyKeys)
                .isPresent();
    }

    /** A stream that was removed may have been one of events. */
    private static boolean keepsKeys(Feed feed) {
        return feed.nextNumber() > feed.streams().size()
                || feed.streamNames().stream().anyMatch(n -> Streams.kindOfEvents(n).isPresent());
    }

    private void checkReplica(int p, PublishedState replica, String name, Response response) {
        Marker marker = markers.get(p);
        if (replica.replica()
                .flatMap(view -> view.state().snapshot())
                .filter(snapshot -> snapshot.index().value() >= marker.index())
                .isEmpty()) {
            response.left().add(new Left(p, "the snapshot of " + name, false));
            replica.snapshotFailure()
                    .filter(failure -> failure.at().index().value() >= marker.index())
                    .map(SnapshotFailure::reason)
                    .or(replica::stopped)
                    .ifPresent(why -> response.failures().add(name + ": " + why));
        } else if (replica.leaderLogBase()
                .filter(base -> base.index().value() < marker.upTo())
                .isPresent()) {
            response.left().add(new Left(p, "the leader of " + name + " to compact its log", true));
        }
    }

    private void checkDisk(
            NodePartitions<?, ?> node, List<ReplicaRows.Bound> bounds, List<Left> left) {
        PartitionHost<?, ?> host = node.host();
        List<Long> rows =
                new ReplicaRows(Journal.database(host.system().settings().config())).before(bounds);
        for (int p = 0; p < markers.size(); p++) {

            if (rows.get(p) > 0) {
                String what =
                        String.format(
                                Locale.ROOT,
                                "%s to delete old rows (%,d left)",
                                name(host, p),
                                rows.get(p));
                left.add(new Left(p, what, true));
            } else if (hasOldSegments(node, p)) {
                left.add(new Left(p, name(host, p) + " to delete old segments", true));
            }
        }
    }

    private boolean hasOldSegments(NodePartitions<?, ?> node, int p) {
        if (node.running(p).isEmpty()) {
            return !EntityDirectory.of(node.host().directory(), node.host().nameOf(p)).isEmpty();
        }
        return node.running(p)
                .flatMap(replica -> replica.shared().storage().segments())
                .filter(segments -> segments.oldestIndex() < markers.get(p).index())
                .isPresent();
    }

    private static String name(PartitionHost<?, ?> host, int p) {
        return host.nameOf(p) + " on " + host.here();
    }
}
