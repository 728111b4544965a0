package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.EntityPages;
import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.entity.levels.SegmentLayout;
import io.ringfence.internal.replica.state.SnapshotPeers;
import io.ringfence.internal.replica.state.SnapshotPeers.Head;
import io.ringfence.internal.replica.state.SnapshotPeers.Peer;
import io.ringfence.internal.replica.state.SnapshotWork;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches segments from the other replicas, which have the same bytes (ADR 0090). Thread-safe. The
 * methods that ask a peer block, and throw {@code IOException} only for this replica's disk.
 */
final class PeerSegments {
    private static final Logger LOG = LoggerFactory.getLogger(PeerSegments.class);

    /** What the peers can do for a damaged segment. The best comes first. */
    enum Prospect {
        /** The file has the right bytes, or has got them from a peer. */
        INTACT,

        /** A peer has the state in other segments, from which the next snapshot can continue. */
        SUPERSEDED,

        /** A peer that may have the segment cannot give it now. */
        PENDING,

        /** Each peer has the same damage, or no state. */
        LOST
    }

    /**
     * @param detail names the source, or says why each peer is none
     */
    record Result(Prospect prospect, String detail) {}

    /** A peer's snapshot in data format 5 or later. */
    private record Listing(ChunkedSnapshot head, SegmentLayout layout, SegmentChunks chunks) {}

    /** Segments that another replica computed. */
    private record Loan(ReplicaId witness, SegmentLayout layout) {}

    private final EntityFiles files;
    private final EntityDirectory directory;

    /** Spares a read of the peer's head for each of many segments. */
    private final Map<ReplicaId, Listing> listings = new ConcurrentHashMap<>();

    private volatile SnapshotPeers peers = SnapshotPeers.NONE;
    private volatile String self = "this replica";
    private volatile Optional<Loan> loan = Optional.empty();

    PeerSegments(EntityFiles files, EntityDirectory directory) {
        this.files = files;
        this.directory = directory;
    }

    void attach(ReplicaId replica, SnapshotPeers others) {
        self = replica.name();
        peers = others;
    }

    /** What messages call this replica. */
    String self() {
        return self;
    }

    boolean exist() {
        return !peers.all().isEmpty();
    }

    void requestSnapshot() {
        peers.requestSnapshot();
    }

    /**
     * @param head in this replica's chunk store, and lists the segment
     */
    Result fetch(ChunkedSnapshot head, Segment segment) throws IOException {
        Prospect best = Prospect.LOST;
        List<String> details = new ArrayList<>();
        for (Peer peer : peers.all()) {
            Result result;
            try {
                result = fetch(peer, head, segment);
            } catch (ChunkFailure.Unavailable e) {
                result = new Result(Prospect.PENDING, e.getMessage());
            } catch (ChunkFailure e) {
                result =
                        new Result(Prospect.PENDING, "on " + peer.replica() + " " + e.getMessage());
            }
            if (result.prospect() == Prospect.INTACT) return result;
            if (result.prospect().compareTo(best) < 0) best = result.prospect();
            details.add(result.detail());
        }
        return new Result(
                best, details.isEmpty() ? "there is no other replica" : String.join(", ", details));
    }

    /** Most often the peer has the same snapshot, and an earlier release names no other one. */
    private Result fetch(Peer peer, ChunkedSnapshot head, Segment segment) throws IOException {
        SegmentChunks listed = files.keeper().listedBy(head).orElseThrow();
        try {
            return download(peer, head, listed, segment);
        } catch (ChunkFailure.Missing anotherSnapshot) {
            return fetchFromNewest(peer, segment);
        }
    }

    private Result fetchFromNewest(Peer peer, Segment segment) throws IOException {
        Listing newest = peer.newest().flatMap(head -> listing(peer, head)).orElse(null);
        if (newest == null) {
            return new Result(Prospect.LOST, peer.replica() + " offers no segments");
        }
        if (!newest.layout().contains(segment)) {
            return new Result(Prospect.SUPERSEDED, peer.replica() + " has other segments");
        }
        return download(peer, newest.head(), newest.chunks(), segment);
    }

    private Optional<Listing> listing(Peer peer, Head newest) {
        ChunkedSnapshot head = newest.chunks();
        Listing known = listings.get(peer.replica());
        if (known != null && known.head().equals(head)) return Optional.of(known);
        SnapshotReader reader = SnapshotReader.ofChunks(chunk -> peer.read(head, chunk), head);
        byte[] first = EntityPages.first(reader);
        if (!SegmentLayout.startsWith(first)) return Optional.empty();
        SegmentLayout layout = SegmentLayout.ofHead(first, reader);
        Listing read = new Listing(head, layout, new SegmentChunks(head, layout));
        listings.put(peer.replica(), read);
        return Optional.of(read);
    }

    private Result download(Peer peer, ChunkedSnapshot head, SegmentChunks listed, Segment segment)
            throws IOException {
        int first = listed.firstChunk(segment);
        List<Payload> chunks = new ArrayList<>();
        try {
            for (int chunk = first; chunk < first + listed.chunks(segment); chunk++) {
                chunks.add(peer.read(head, chunk));
            }
        } catch (ChunkFailure.Corrupt e) {
            return new Result(Prospect.LOST, "it is damaged on " + peer.replica() + " too");
        }
        try (SegmentKeeper.Hold hold = files.keeper().hold()) {
            Path part = hold.newPart();
            try (OutputStream out = Files.newOutputStream(part)) {
                for (Payload each : chunks) out.write(each.toByteArray());
            }
            hold.publish(part, segment);
        }
        return new Result(Prospect.INTACT, peer.replica().name());
    }

    /**
     * Fetches what this replica lacks of a peer's snapshot after that layout, up to that count of
     * changes and that entry. Merges from there on have the same result as this replica's own.
     *
     * @param hold keeps the segments
     */
    Optional<SegmentLayout> borrow(
            SegmentLayout after, long upTo, Index at, SegmentKeeper.Hold hold, SnapshotWork work)
            throws IOException {
        for (Peer peer : peers.all()) {
            try {
                Optional<Head> head =
                        peer.newest().filter(each -> peers.isInLog(each.chunks().entryId()));
                Listing newest = head.flatMap(each -> listing(peer, each)).orElse(null);
                SegmentLayout theirs = newest == null ? after : newest.layout();
                if (isOlder(after, theirs)
                        && theirs.isUpTo(upTo, at)
                        && fetchAll(peer, newest, hold, work)) {
                    loan = Optional.of(new Loan(head.get().witness(), theirs));
                    LOG.warn(
                            "damaged segments were replaced by the newer ones of {}. Check the disk"
                                    + " of {}",
                            peer.replica(),
                            directory.path());
                    return Optional.of(theirs);
                }
            } catch (ChunkFailure e) {
                LOG.info("no segments were fetched for {}: {}", directory.path(), e.getMessage());
            }
        }
        return Optional.empty();
    }

    private static boolean isOlder(SegmentLayout one, SegmentLayout other) {
        return SegmentLayout.OLDEST_FIRST.compare(one, other) < 0;
    }

    private boolean fetchAll(Peer peer, Listing newest, SegmentKeeper.Hold hold, SnapshotWork work)
            throws IOException {
        hold.keep(newest.chunks().segments());
        for (Segment each : newest.chunks().segments()) {
            if (files.repair().isUsable(each)) continue;
            work.requireWanted();
            work.requireRoom(0, each.bytes());
            if (download(peer, newest.head(), newest.chunks(), each).prospect()
                    != Prospect.INTACT) {
                return false;
            }
        }
        return true;
    }

    /** Whose state the next snapshot copies, until the journal has recorded that (ADR 0059). */
    Optional<ReplicaId> lender() {
        EntityTable table = files.current();
        return loan.filter(each -> table == null || isOlder(table.layout(), each.layout()))
                .map(Loan::witness);
    }
}
