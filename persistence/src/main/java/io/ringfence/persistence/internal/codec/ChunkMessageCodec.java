package io.ringfence.persistence.internal.codec;

import static io.ringfence.persistence.internal.codec.ValueCodec.leader;
import static io.ringfence.persistence.internal.codec.ValueCodec.proto;
import static io.ringfence.persistence.internal.codec.ValueCodec.replica;
import static io.ringfence.persistence.internal.codec.ValueCodec.require;
import static io.ringfence.persistence.internal.codec.ValueCodec.term;
import static io.ringfence.persistence.internal.codec.ValueCodec.text;

import com.google.protobuf.UnsafeByteOperations;
import io.ringfence.persistence.proto.Proto;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.SnapshotId;

/** Encodes messages about the chunks of a snapshot as part of a message. */
final class ChunkMessageCodec {
    private ChunkMessageCodec() {}

    static Proto.Piece record(SnapshotChunkMessage message) {
        Proto.Piece.Builder record =
                Proto.Piece.newBuilder()
                        .setFrom(message.from().name())
                        .setTerm(message.term().value())
                        .setLeader(proto(message.leader()))
                        .setSnapshot(SnapshotCodec.record(message.snapshot()))
                        .setChunk(message.chunk());
        if (message instanceof SnapshotChunkMessage.FetchChunk) {
            record.setFetchChunk(Proto.FetchChunk.getDefaultInstance());
        } else if (message instanceof SnapshotChunkMessage.ChunkFetched m) {
            record.getChunkFetchedBuilder()
                    .setBytes(UnsafeByteOperations.unsafeWrap(m.bytes().buffer()));
        } else if (message instanceof SnapshotChunkMessage.ChunkRefused m) {
            record.getChunkRefusedBuilder().setReason(m.reason());
        } else {
            throw new AssertionError("no codec for " + message);
        }
        return record.build();
    }

    static SnapshotChunkMessage message(Proto.Piece p) {
        ReplicaId from = replica(p.hasFrom(), p.getFrom(), "replica");
        Term term = term(p.hasTerm(), p.getTerm(), "term");
        LeaderId by = leader(p.hasLeader(), p.getLeader(), "leader");
        SnapshotId of = SnapshotCodec.id(p.hasSnapshot(), p.getSnapshot());
        int chunk = SnapshotCodec.count(p.hasChunk(), p.getChunk(), "chunk");
        return switch (p.getKindCase()) {
            case FETCH_CHUNK -> new SnapshotChunkMessage.FetchChunk(from, term, by, of, chunk);
            case CHUNK_FETCHED -> {
                Proto.ChunkFetched fetched = p.getChunkFetched();
                require(fetched.hasBytes(), "chunk's bytes");
                yield new SnapshotChunkMessage.ChunkFetched(
                        from, term, by, of, chunk, ArraySlice.of(fetched.getBytes()));
            }
            case CHUNK_REFUSED -> {
                Proto.ChunkRefused refused = p.getChunkRefused();
                String reason = text(refused.hasReason(), refused.getReason(), "reason");
                yield new SnapshotChunkMessage.ChunkRefused(from, term, by, of, chunk, reason);
            }
            case KIND_NOT_SET ->
                    throw new IllegalArgumentException("the piece is of no kind known here");
        };
    }
}
