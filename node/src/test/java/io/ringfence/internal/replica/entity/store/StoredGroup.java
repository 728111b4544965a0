package io.ringfence.internal.replica.entity.store;

import io.ringfence.internal.replica.entity.levels.Segment;
import io.ringfence.internal.replica.state.SnapshotPeers;
import io.ringfence.internal.replica.state.SnapshotWork;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.SnapshotReader;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Three {@link StoredReplica}s that apply one log, and reach each other by plain calls. */
final class StoredGroup implements AutoCloseable {
    /** A replica, and what its peers see of it. */
    final class Member implements SnapshotPeers.Peer {
        final StoredReplica stored;
        EntityMap state;
        boolean reachable = true;

        private final ReplicaId id;
        private int applied;

        private Member(Path data, String name) {
            this.id = ReplicaId.of(name);
            this.stored = new StoredReplica(data.resolve(name));
            this.state = stored.files.empty();
            join();
        }

        private void join() {
            stored.files.join(id, network.apply(new Others(this)), () -> 1);
        }

        void apply() {
            while (applied < log.size()) state = log.get(applied++).apply(state);
        }

        /** Takes a snapshot at the end of the log. False if damage has prevented that. */
        boolean snapshot(SnapshotWork work) {
            apply();
            stored.index = applied - 1L;
            try {
                stored.record(stored.prepare(state, work));
                stored.dropOthers();
                return true;
            } catch (StateUnavailable damage) {
                stored.settle();
                return false;
            }
        }

        boolean snapshot() {
            return snapshot(SnapshotWork.NONE);
        }

        void restart() {
            stored.reopen();
            join();
            state = stored.restore();
            applied = Math.toIntExact(stored.newest.entryId().index().value());
            apply();
        }

        /** Runs the scrub to the end of its pass. */
        void scrub() {
            long pauseMillis = 0;
            while (pauseMillis < SegmentScrub.PAUSE_MILLIS) {
                pauseMillis = stored.files.scrub().step();
            }
        }

        /** Whether the newest snapshot lists the segment, and its file has the right bytes. */
        boolean hasIntact(Segment segment) {
            try {
                stored.directory.verify(segment);
                return stored.segments().contains(segment);
            } catch (IOException damage) {
                return false;
            }
        }

        @Override
        public ReplicaId replica() {
            return id;
        }

        @Override
        public Optional<SnapshotPeers.Head> newest() {
            requireReachable();
            return Optional.ofNullable(stored.newest).map(head -> new SnapshotPeers.Head(head, id));
        }

        @Override
        public Payload read(ChunkedSnapshot head, int chunk) {
            requireReachable();
            if (!head.equals(stored.newest)) throw new ChunkFailure.Missing(head, chunk);
            return chunk < head.chunks()
                    ? SnapshotReader.await(stored.store.read(head, chunk))
                    : stored.files.transfer().read(head, chunk, true);
        }

        private void requireReachable() {
            if (!reachable) throw new ChunkFailure.Unavailable(id + " is unreachable", null);
        }
    }

    private final class Others implements SnapshotPeers {
        private final Member self;

        Others(Member self) {
            this.self = self;
        }

        @Override
        public List<Peer> all() {
            return members.stream().filter(each -> !each.equals(self)).<Peer>map(m -> m).toList();
        }

        @Override
        public boolean isInLog(EntryId entry) {
            return entry.index().value() <= log.size();
        }

        @Override
        public void requestSnapshot() {
            markerRequested = true;
        }
    }

    final List<Member> members;

    private final UnaryOperator<SnapshotPeers> network;
    private final List<UnaryOperator<EntityMap>> log = new ArrayList<>();
    private EntityMap expected = EntityMap.empty();
    private boolean markerRequested;

    /**
     * Starts with 400 entities in a snapshot that all replicas have.
     *
     * @param network may change what a replica learns of its peers
     */
    StoredGroup(Path data, UnaryOperator<SnapshotPeers> network) {
        this.network = network;
        this.members = Stream.of("r1", "r2", "r3").map(name -> new Member(data, name)).toList();
        append(state -> StoredReplica.filled(state, 0, 400, 1).merged());
        members.forEach(Member::snapshot);
    }

    void append(UnaryOperator<EntityMap> entry) {
        log.add(entry);
        expected = entry.apply(expected);
    }

    /** The log's result, computed in the heap. */
    EntityMap expected() {
        return expected;
    }

    /** Appends an entry without changes. The caller decides who takes a snapshot there. */
    void mark() {
        markerRequested = false;
        append(UnaryOperator.identity());
    }

    boolean isMarkerRequested() {
        return markerRequested;
    }

    @Override
    public void close() {
        members.forEach(each -> each.stored.close());
    }
}
