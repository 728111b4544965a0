package io.ringfence.internal.replica;

import akka.actor.typed.ActorRef;
import io.ringfence.internal.context.ReplicaMetrics;
import io.ringfence.internal.message.ReplicaMessage;
import io.ringfence.persistence.ChunkNames;
import io.ringfence.persistence.ChunkedSnapshot;
import io.ringfence.protocol.Digest;
import io.ringfence.protocol.log.LogPosition;
import io.ringfence.protocol.log.Snapshot;
import io.ringfence.protocol.message.Message;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Writes the snapshots of a replica's own state, one at a time. Used on the actor's thread. */
final class SnapshotTaker {
    /**
     * A snapshot to write.
     *
     * @param beginning identifies the state that the content is from, see {@link Applier#isCurrent}
     * @param chain the running digest over the applied entries
     */
    record Request(long beginning, LogPosition at, Digest chain, SnapshotContent<?> content) {}

    private final SnapshotChunks chunks;
    private final ActorRef<ReplicaMessage> replica;
    private final ReplicaMetrics metrics;
    private CompletableFuture<ChunkedSnapshot> writing = CompletableFuture.completedFuture(null);

    /** The next snapshot to write, while another one is being written. */
    private Optional<Request> next = Optional.empty();

    SnapshotTaker(SnapshotChunks chunks, ActorRef<ReplicaMessage> replica, ReplicaMetrics metrics) {
        this.chunks = chunks;
        this.replica = replica;
        this.metrics = metrics;
    }

    void take(Request request) {
        next = Optional.of(request);
        writeNext();
    }

    /** Cancels the snapshot that is being written, and the one that waits. */
    void cancel() {
        writing.cancel(false);
        next = Optional.empty();
    }

    /** One at a time, and then the newest of those that were requested meanwhile. */
    void writeNext() {
        if (next.isEmpty() || !writing.isDone()) return;
        Request request = next.get();
        next = Optional.empty();
        write(request);
    }

    private void write(Request request) {
        LogPosition at = request.at();
        int version = request.content().codec().version();
        long beganAt = metrics.begin();
        CompletableFuture<ChunkedSnapshot> begun =
                chunks.write(at.id(), request.content()::records);
        writing = begun;
        begun.whenComplete(
                (written, failure) -> {
                    if (failure == null) {
                        metrics.snapshotWritten(written.bytes(), beganAt);
                        replica.tell(
                                new ReplicaMessage.Taken(
                                        request.beginning(),
                                        told(at, request.chain(), version, written)));
                    } else if (!begun.isCancelled()) {
                        metrics.snapshotFailed();
                        replica.tell(
                                new ReplicaMessage.Unwritten(
                                        at.id(), SnapshotChunks.cause(failure)));
                    }
                });
    }

    private static Message.Local told(
            LogPosition at, Digest chain, int version, ChunkedSnapshot written) {
        return new Message.SnapshotWritten(
                new Snapshot(
                        at,
                        chain,
                        new Digest(version, written.digest()),
                        ChunkNames.content(written),
                        written.chunks(),
                        written.bytes()));
    }
}
