package io.ringfence.internal.replica.core;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import io.ringfence.ReplicaStatus;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.internal.replica.message.StatusMessage;
import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.internal.replica.state.SnapshotPeers;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.ChunkNames;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Reaches the snapshots of a group's other members by the messages of a transfer. Its requests name
 * no leader, so the rules of this replica have no part in them. Thread-safe.
 */
final class RemotePeers implements SnapshotPeers {
    /** Two peers that hang must not outlast a leader's wait for a read. */
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private record Request(ReplicaId peer, SnapshotId snapshot, int chunk) {}

    private final ActorSystem<?> system;
    private final GroupContext shared;
    private final ActorRef<RouterMessage> router;
    private final Map<Request, CompletableFuture<SnapshotChunkMessage>> pending =
            new ConcurrentHashMap<>();

    /** A restore may start before the replica has published its state. */
    private volatile ReplicaState state;

    RemotePeers(ActorSystem<?> system, GroupContext shared, ActorRef<RouterMessage> router) {
        this.system = system;
        this.shared = shared;
        this.router = router;
        this.state = ReplicaState.blank(shared.replica());
    }

    /** Whether that request comes from the repair of another replica. */
    static boolean isRepair(SnapshotChunkMessage.FetchChunk request, ReplicaId self) {
        return request.leader().equals(LeaderId.SPENT) && !request.from().equals(self);
    }

    void follow(ReplicaState persisted) {
        state = persisted;
    }

    /** Completes the request to which the message responds, if there is one. */
    void onMessage(SnapshotChunkMessage m) {
        if (m instanceof SnapshotChunkMessage.FetchChunk) return;
        var response = pending.remove(new Request(m.from(), m.snapshot(), m.chunk()));
        if (response != null) response.complete(m);
    }

    @Override
    public List<Peer> all() {
        ReplicaState now = state;
        return now.founding().stream()
                .flatMap(founding -> now.log().memberHistory().members(founding).all().stream())
                .filter(each -> !each.equals(shared.replica()))
                .<Peer>map(Member::new)
                .toList();
    }

    @Override
    public boolean isInLog(EntryId entry) {
        return state.log().holds(entry);
    }

    @Override
    public void requestSnapshot() {
        router.tell(
                new RouterMessage.Take(
                        new ClientRequest(new Operation.Mark(), TIMEOUT, repeatedIfNeeded -> {})));
    }

    private final class Member implements Peer {
        private final ReplicaId replica;

        Member(ReplicaId replica) {
            this.replica = replica;
        }

        @Override
        public ReplicaId replica() {
            return replica;
        }

        @Override
        public Optional<Head> newest() {
            // A peer keeps one snapshot for each reader, and the transfer needs its own.
            if (shared.published()
                    .replica()
                    .flatMap(view -> view.volatileState().incoming())
                    .isPresent()) {
                throw unavailable("is not asked during a transfer");
            }
            StatusMessage.Reported reported =
                    await(
                            AskPattern.<StatusMessage, StatusMessage.Reported>ask(
                                    node().status(),
                                    StatusMessage.Report::new,
                                    TIMEOUT,
                                    system.scheduler()));
            ReplicaStatus status = reported.status();
            if (status.ageMillis() < 0) throw unavailable("is starting");
            if (status.snapshot().equals(EntryId.ZERO) && status.appliedIndex() > 0) {
                requestSnapshot();
                throw unavailable("has no snapshot yet");
            }
            return reported.newest()
                    .map(newest -> new Head(ChunkNames.of(newest.id()), newest.witness()));
        }

        @Override
        public Payload read(ChunkedSnapshot head, int chunk) {
            ActorRef<ReplicaMessage> to = node().replica();
            Request request = new Request(replica, ChunkNames.id(head), chunk);
            var response = pending.computeIfAbsent(request, any -> new CompletableFuture<>());
            to.tell(
                    new ReplicaMessage.DeliverChunk(
                            new SnapshotChunkMessage.FetchChunk(
                                    shared.replica(),
                                    Term.ZERO,
                                    LeaderId.SPENT,
                                    request.snapshot(),
                                    chunk)));
            try {
                return bytes(head, await(response));
            } finally {
                pending.remove(request, response);
            }
        }

        private Payload bytes(ChunkedSnapshot head, SnapshotChunkMessage response) {
            if (response instanceof SnapshotChunkMessage.ChunkFetched m) {
                shared.metrics().replica().received(m.bytes().size());
                return m.bytes();
            }
            String reason = ((SnapshotChunkMessage.ChunkRefused) response).reason();
            if (reason.startsWith(ChunkFailure.Corrupt.class.getName())) {
                throw new ChunkFailure.Corrupt(head, response.chunk(), "on " + replica);
            }
            throw new ChunkFailure.Missing(head, response.chunk());
        }

        private GroupNodes.Node node() {
            GroupNodes nodes = GroupNodes.of(system, shared);
            return nodes.node(replica)
                    .filter(any -> nodes.reachable().contains(replica))
                    .orElseThrow(() -> unavailable("is unreachable"));
        }

        private <T> T await(CompletionStage<T> response) {
            try {
                return response.toCompletableFuture()
                        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .join();
            } catch (CompletionException e) {
                throw new ChunkFailure.Unavailable(replica + " does not respond", e.getCause());
            }
        }

        private ChunkFailure unavailable(String why) {
            return new ChunkFailure.Unavailable(replica + " " + why, null);
        }
    }
}
