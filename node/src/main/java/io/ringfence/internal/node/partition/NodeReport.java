package io.ringfence.internal.node.partition;

import io.ringfence.ReplicaRole;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.context.ReplicaStatusMapper;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.Resync;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.partition.ReadinessRules;
import io.ringfence.protocol.internal.partition.Room;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a node says about itself. Reports may be stale, so no data is deleted on their word.
 *
 * @param url of the node's server for operators; empty without one
 * @param liveBytes of its heap
 * @param freeBytes that its heap takes before the node is full; 0 if the disk of the group's
 *     entities is above a mark
 * @param quietAt the pause for which the node delivers no messages; 0 if it delivers
 * @param unmeasuredBytes the most that its heap has taken since it was measured
 * @param release equal on nodes that run one release; null for an earlier build
 */
public record NodeReport(
        String url,
        long liveBytes,
        long freeBytes,
        long quietAt,
        List<Replica> replicas,
        long unmeasuredBytes,
        String release) {
    /** The role of a replica that has stopped, and is about to be deleted. */
    public static final String DELETING = "deleting";

    /** The role of a replica that has failed or halted. */
    public static final String FAILED = "failed";

    /**
     * One replica on the node.
     *
     * @param ready whether it votes, and has about all entries of a leader that serves
     * @param epoch in which its leader serves on this node; 0 on other nodes
     * @param bytes of its snapshot and its log
     * @param receivedPercent of the snapshot that it is fetching; -1 without one
     * @param backlog empty unless the leader is on this node
     * @param inFile whether its state is in a file, and not in the heap
     * @param frozen whether it has applied a freeze
     * @param feedBytes how many of the bytes are in the feed, which takes no heap
     */
    public record Replica(
            int partition,
            String role,
            boolean ready,
            long epoch,
            long bytes,
            int receivedPercent,
            Backlog backlog,
            boolean inFile,
            boolean frozen,
            long feedBytes) {
        private static final long LAG_MAX = 1_000;

        /** A file's index takes about its size divided by this. The log counts as a buffer. */
        private static final int INDEX_DIVISOR = 128;

        long heapBytes() {
            return inFile ? (bytes - feedBytes) / INDEX_DIVISOR : bytes;
        }

        boolean votes() {
            return role.equals(ReplicaRole.LEADER.label())
                    || role.equals(ReplicaRole.FOLLOWER.label());
        }

        ReadinessRules.State state() {
            if (ready) return ReadinessRules.State.READY;
            return votes() ? ReadinessRules.State.WAITING : ReadinessRules.State.UNFIT;
        }

        static Replica deleting(int partition) {
            return new Replica(partition, DELETING, false, 0, 0, -1, Backlog.NONE, false, false, 0);
        }

        static Replica of(int partition, GroupContext shared) {
            PublishedState published = shared.published();
            PublishedState.View view = published.replica().orElse(null);
            if (view == null) {
                return new Replica(
                        partition, "starting", false, 0, 0, -1, Backlog.NONE, false, false, 0);
            }
            ReplicaState state = view.state();
            ReplicaRole role = ReplicaStatusMapper.role(state, view.volatileState(), published);
            Optional<Resync> resync = view.volatileState().resync();
            boolean failed = published.stopped().isPresent();
            boolean ready =
                    (role == ReplicaRole.LEADER || role == ReplicaRole.FOLLOWER)
                            && !failed
                            && resync.isEmpty()
                            && published.serving() instanceof ServingState.Serving serving
                            && !serving.isAheadOf(state.log().lastId())
                            && state.log().lastId().index().minus(view.applied().index())
                                    <= LAG_MAX;
            return new Replica(
                    partition,
                    failed ? FAILED : role.label(),
                    ready,
                    published.fence().map(fence -> fence.epoch().value()).orElse(0L),
                    state.snapshot().map(Snapshot::bytes).orElse(0L) + state.log().sizeBytes(),
                    resync.map(r -> (int) (100 * r.storedBytes() / Math.max(1, r.bytes())))
                            .orElse(-1),
                    published
                            .fence()
                            .map(fence -> Backlog.of(shared.effects().status().outboxes()))
                            .orElse(Backlog.NONE),
                    shared.storage().directory().isPresent(),
                    shared.effects().pending().isFrozen(),
                    state.snapshot().map(Snapshot::feedBytes).orElse(0L));
        }
    }

    /**
     * The messages that a partition has not delivered.
     *
     * @param ageMillis of the oldest message
     * @param waitsFor the receivers to which delivery fails
     * @param held the received messages that wait for an upgrade, or for a parked message
     */
    public record Backlog(
            long messages, long ageMillis, long parked, List<Integer> waitsFor, long held) {
        public static final Backlog NONE = new Backlog(0, 0, 0, List.of(), 0);

        static Backlog of(List<OutboxStatus> all) {
            List<OutboxStatus> sent =
                    all.stream().filter(o -> Envelope.isToPartition(o.name())).toList();
            return new Backlog(
                    sent.stream().mapToLong(OutboxStatus::events).sum(),
                    sent.stream().mapToLong(OutboxStatus::ageMillis).max().orElse(0),
                    count(all, Envelope.PARKED),
                    sent.stream()
                            .filter(o -> o.failures() > 0)
                            .map(o -> Envelope.receiverOf(o.name()))
                            .sorted()
                            .toList(),
                    count(all, Envelope.HELD));
        }

        private static long count(List<OutboxStatus> all, String outbox) {
            return all.stream()
                    .filter(o -> o.name().equals(outbox))
                    .mapToLong(o -> o.events() + o.deadLetters())
                    .sum();
        }
    }

    public Optional<Replica> replica(int partition) {
        return replicas.stream().filter(each -> each.partition() == partition).findFirst();
    }

    Room.Heap heap() {
        Map<Integer, Room.Replica> all = new TreeMap<>();
        replicas.forEach(r -> all.put(r.partition(), new Room.Replica(r.heapBytes(), r.votes())));
        return new Room.Heap(liveBytes, freeBytes, unmeasuredBytes, all);
    }
}
