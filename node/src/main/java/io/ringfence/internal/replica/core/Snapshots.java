package io.ringfence.internal.replica.core;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.ActorContext;
import io.ringfence.SnapshotFailure;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.client.Backlogs;
import io.ringfence.internal.legacy.OldFormats;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.persistence.internal.snapshot.ChunkNames;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.MessageLines;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.replica.Action;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.SnapshotId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Carries out the snapshot actions that the rules decide on. */
final class Snapshots {
    private final SnapshotStagger stagger;
    private final ActorContext<ReplicaMessage> context;
    private final ActorSystem<?> system;
    private final StateMachine<?, ?, ?> machine;
    private final GroupContext shared;
    private final SnapshotChunks chunks;
    private final Applier<?, ?, ?> applier;
    private final RemotePeers peers;

    /** Local chunk reads. They go through the rules, so that the snapshot is pinned meanwhile. */
    private final Map<Part, CompletableFuture<Payload>> readers = new ConcurrentHashMap<>();

    /** The newest snapshot when the storage was last told. */
    private Optional<SnapshotId> followed = Optional.empty();

    private record Part(SnapshotId snapshot, int chunk) {}

    Snapshots(
            ActorContext<ReplicaMessage> context,
            GroupContext shared,
            SnapshotChunks chunks,
            Applier<?, ?, ?> applier,
            StateMachine<?, ?, ?> machine,
            ActorRef<RouterMessage> router) {
        this.context = context;
        this.machine = machine;
        this.system = context.getSystem();
        this.shared = shared;
        this.chunks = chunks;
        this.applier = applier;
        this.stagger = new SnapshotStagger(shared.clock().nowMillis());
        this.peers = new RemotePeers(system, shared, router);
        shared.storage().join(shared.replica(), peers, shared.budget()::groups);
    }

    /** Returns the message for the rules, which ignore the responses to a repair. */
    Message received(ReplicaMessage.DeliverChunk m) {
        peers.onMessage(m.snapshotChunkMessage());
        return m.snapshotChunkMessage();
    }

    /** Holds the next snapshot back for a random time. */
    void stagger() {
        applier.taker().hold();
        Duration pause =
                stagger.next(
                        shared.clock().nowMillis(),
                        shared.budget().groups(),
                        shared.clock().tick().chance());
        context.scheduleOnce(pause, context.getSelf(), new ReplicaMessage.SnapshotDue());
    }

    /** Called after each decision, and before its actions. */
    void onPersisted(ReplicaState state) {
        peers.follow(state);
        if (!state.snapshot().map(Snapshot::id).equals(followed)) follow(state);
    }

    /** The storage switches only to a snapshot that the journal names. */
    void follow(ReplicaState state) {
        peers.follow(state);
        followed = state.snapshot().map(Snapshot::id);
        shared.storage().fewVoters(ReplicaDisk.hasFewVoters(state));
        shared.storage().follow(followed.map(ChunkNames::of));
    }

    /** Registers a local reader, and returns the request that fetches its chunk. */
    Message localRead(ReplicaMessage.ReadChunk m) {
        readers.computeIfAbsent(
                        new Part(m.snapshot(), m.chunk()), part -> new CompletableFuture<>())
                .whenComplete(
                        (bytes, failure) -> {
                            if (failure == null) m.reader().complete(bytes);
                            else m.reader().completeExceptionally(failure);
                        });
        return new SnapshotChunkMessage.FetchChunk(
                shared.replica(), Term.ZERO, LeaderId.SPENT, m.snapshot(), m.chunk());
    }

    private void completeLocalRead(SnapshotChunkMessage m) {
        CompletableFuture<Payload> reader = readers.remove(new Part(m.snapshot(), m.chunk()));
        if (reader == null) return;
        if (m instanceof SnapshotChunkMessage.ChunkFetched fetched) {
            reader.complete(fetched.bytes());
        } else {
            reader.completeExceptionally(new IllegalStateException(MessageLines.message(m)));
        }
    }

    void perform(ReplicaState state, Action action) {
        if (action instanceof Action.TakeFingerprint a) {
            applier.takeFingerprint(a.at());
        } else if (action instanceof Action.TakeSnapshot a) {
            shared.storage().fewVoters(ReplicaDisk.hasFewVoters(state));
            applier.takeSnapshot(a.at());
        } else if (action instanceof Action.Restore a) {
            applier.restore(a.snapshot());
        } else if (action instanceof Action.DropChunks a) {
            chunks.drop(a.upTo(), a.except());
        } else if (action instanceof Action.DropSnapshot a) {
            chunks.drop(a.snapshot());
        } else if (action instanceof Action.FindChunks a) {
            chunks.find(a.snapshot());
        } else if (action instanceof Action.StoreChunk a) {
            shared.metrics().replica().received(a.bytes().size());
            chunks.store(a.snapshot(), a.chunk(), a.bytes());
        } else if (action instanceof Action.CheckSnapshot a) {
            check(state, a.snapshot());
        } else if (action instanceof Action.SendChunkMessage a) {
            send(a.to(), a.message());
        } else if (action instanceof Action.SendChunk a) {
            ReplicaId to = a.request().from();
            chunks.readChunk(a.request()).thenAccept(message -> send(to, message));
        } else {
            throw new AssertionError("no way to do " + action);
        }
    }

    /**
     * A received snapshot replaces the replica's own snapshots and log, so it is decoded first. One
     * of a later version is not decoded: the replica stores it, and its state machine halts.
     * Neither is one with a shape for which this release is refused, nor one that the storage keeps
     * encoded.
     */
    private void check(ReplicaState state, Snapshot snapshot) {
        LogPosition at = snapshot.position();
        int version = Math.max(machine.version(), shared.types().version());
        boolean later =
                at.version() > version
                        || at.format() > Feature.HIGHEST_FORMAT
                        || !shared.types().reads(at.shape());
        if (later
                || !shared.storage().decodesSnapshots()
                || state.snapshots().ids().contains(snapshot.id())) {
            chunks.check(snapshot);
            return;
        }
        ActorRef<ReplicaMessage> self = context.getSelf();
        chunks.checkAndDecode(
                snapshot,
                OldFormats.snapshots(
                        at.format(), shared.types().withDefaults(machine.snapshots(), at.shape())),
                cause -> self.tell(new ReplicaMessage.Undecodable(snapshot.id(), cause)));
    }

    /** Reports to the rules with a delay, because they fetch a flawed snapshot again at once. */
    void on(ReplicaMessage.Undecodable m) {
        report(SnapshotFailures.unreadable(m.snapshot().at(), m.cause()), m.cause());
        later(new Local.SnapshotChecked(m.snapshot(), Optional.of("it cannot be decoded")));
    }

    /** The rules never learn of a failed snapshot, so the log is not compacted. */
    void on(ReplicaState state, ReplicaMessage.SnapshotWriteFailed m) {
        if (!applier.isCurrent(m.generation())) return;
        m.stored().filter(id -> !state.snapshots().ids().contains(id)).ifPresent(chunks::drop);
        report(m.failure(), m.cause());
        applier.taker().onEnded();
        // A recovery source retries, because its group cannot be bootstrapped without the snapshot.
        if (state.pendingFirstEntry().isPresent()) later(new Local.Recovered());
    }

    private void report(SnapshotFailure failure, Throwable cause) {
        shared.metrics().replica().snapshotFailed();
        shared.published().snapshotFailed(failure);
        context.getLog().error("{}: {}", shared.replica(), failure.reason(), cause);
    }

    private void later(Message message) {
        ReplicaMessage tell = new ReplicaMessage.Tell(message);
        context.scheduleOnce(shared.settings().restartMax(), context.getSelf(), tell);
    }

    /** Thread-safe. A lost chunk is requested again. */
    private void send(ReplicaId to, SnapshotChunkMessage message) {
        if (to.equals(shared.replica())) {
            completeLocalRead(message);
            return;
        }
        GroupNodes.of(system, shared).node(to).ifPresent(node -> send(node.replica(), message));
    }

    private void send(ActorRef<ReplicaMessage> to, SnapshotChunkMessage message) {
        Backlogs backlogs = Backlogs.of(system);
        if (backlogs.isStalled(to)) return;
        shared.metrics().replica().sent(message);
        to.tell(new ReplicaMessage.DeliverChunk(message));
        if (message instanceof SnapshotChunkMessage.ChunkFetched m) {
            backlogs.sent(to, m.bytes().size());
        }
    }
}
