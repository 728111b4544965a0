package io.ringfence.internal.replica.group;

import akka.actor.typed.ActorRef;
import io.ringfence.GroupBackup;
import io.ringfence.api.internal.client.Callbacks;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.persistence.internal.snapshot.BackupHeader;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Reads a snapshot of this node's replica, chunk by chunk. The chunks reach the application on
 * callback threads.
 */
final class LocalBackup implements GroupBackup {
    private static final int CHUNK_SECONDS = 20;

    private final ActorRef<ReplicaMessage> replica;
    private final Callbacks callbacks;
    private final BackupHeader header;
    private final Payload encoded;
    private int parts;

    LocalBackup(ActorRef<ReplicaMessage> replica, Callbacks callbacks, BackupHeader header) {
        this.replica = replica;
        this.callbacks = callbacks;
        this.header = header;
        this.encoded = Payload.wrap(header.encode());
    }

    @Override
    public EntryId at() {
        return header.snapshot().at();
    }

    @Override
    public long bytes() {
        return encoded.size() + header.snapshot().bytes();
    }

    @Override
    public CompletionStage<Optional<Payload>> next() {
        int chunk = parts++ - 1;
        if (chunk < 0) return CompletableFuture.completedFuture(Optional.of(encoded));
        if (chunk >= header.snapshot().chunks()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CompletableFuture<Payload> read = new CompletableFuture<>();
        replica.tell(new ReplicaMessage.ReadChunk(header.snapshot().id(), chunk, read));
        return callbacks.deliver(
                read.orTimeout(CHUNK_SECONDS, TimeUnit.SECONDS).thenApply(Optional::of));
    }
}
