package io.ringfence.persistence.internal.codec;

import static io.ringfence.persistence.internal.codec.ValueCodec.leader;
import static io.ringfence.persistence.internal.codec.ValueCodec.number;
import static io.ringfence.persistence.internal.codec.ValueCodec.proto;
import static io.ringfence.persistence.internal.codec.ValueCodec.roster;
import static java.util.Map.entry;

import io.ringfence.persistence.proto.Proto;
import io.ringfence.persistence.proto.Proto.MessageRecord;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.message.SnapshotChunkMessage;
import io.ringfence.protocol.internal.values.Nonce;
import java.util.Map;

/**
 * Encodes and decodes the messages between nodes, and rejects {@link Local} messages. {@link
 * FormatVersion} explains the versions.
 */
public final class MessageCodec {
    public static final String FORMAT = "M1";
    public static final String FORMAT_2 = "M2";
    public static final String FORMAT_3 = "M3";
    public static final String FORMAT_4 = "M4";
    public static final String FORMAT_6 = "M6";
    public static final String FORMAT_7 = "M7";

    /** Other versions rely on these names, so they must not change when a type is renamed. */
    private static final Map<Class<? extends Message>, String> MANIFESTS =
            Map.ofEntries(
                    entry(Message.Probe.class, "M1:Probe"),
                    entry(Message.RequestVote.class, "M1:RequestVote"),
                    entry(Message.Found.class, "M1:Found"),
                    entry(Message.FetchLog.class, "M1:FetchLog"),
                    entry(Message.OpenStream.class, "M1:OpenStream"),
                    entry(Message.Append.class, "M1:Append"),
                    entry(Message.InstallSnapshot.class, "M1:InstallSnapshot"),
                    entry(Message.Quarantine.class, "M1:Quarantine"),
                    entry(Message.HoldVote.class, "M1:HoldVote"),
                    entry(Response.ProbeAnswer.class, "M1:ProbeAnswer"),
                    entry(Response.Granted.class, "M1:Granted"),
                    entry(Response.VoteTaken.class, "M1:VoteTaken"),
                    entry(Response.Fenced.class, "M1:Fenced"),
                    entry(Response.Refused.class, "M1:Refused"),
                    entry(Response.FoundAccepted.class, "M1:FoundAccepted"),
                    entry(Response.LogFetched.class, "M1:LogFetched"),
                    entry(Response.FetchMismatch.class, "M1:FetchMismatch"),
                    entry(Response.StreamOpened.class, "M1:StreamOpened"),
                    entry(Response.StreamUnknown.class, "M1:StreamUnknown"),
                    entry(Response.Appended.class, "M1:Appended"),
                    entry(Response.Mismatch.class, "M1:Mismatch"),
                    entry(Response.VoteHeld.class, "M1:VoteHeld"),
                    entry(Response.SnapshotProgress.class, "M1:SnapshotProgress"),
                    entry(SnapshotChunkMessage.FetchChunk.class, "M1:FetchChunk"),
                    entry(SnapshotChunkMessage.ChunkFetched.class, "M1:ChunkFetched"),
                    entry(SnapshotChunkMessage.ChunkRefused.class, "M1:ChunkRefused"));

    private MessageCodec() {}

    /** The format and kind. Throws {@link IllegalArgumentException} for a local message. */
    public static String manifest(Message message) {
        String first = RecordDecoder.manifest(MANIFESTS, message);
        return FormatVersion.manifest(first, FormatVersion.of(message));
    }

    /** Throws {@link IllegalArgumentException} for a local message. */
    public static byte[] encode(Message message) {
        return record(message).toByteArray();
    }

    /** Throws {@link CorruptRecord} if the message is invalid. */
    public static Message decode(byte[] bytes) {
        return RecordDecoder.decode(
                FORMAT, MessageRecord.parser(), bytes, 0, record -> message(record));
    }

    /** Like {@link #decode(byte[])}. Also throws when the manifest names another kind. */
    public static Message decode(String manifest, byte[] bytes) {
        Message message = decode(bytes);
        RecordDecoder.checkManifest(manifest, manifest(message));
        return message;
    }

    private static MessageRecord record(Message message) {
        MessageRecord.Builder record = MessageRecord.newBuilder();
        if (message instanceof Message.FromLeader m) {
            return record.setFromLeader(FromLeaderCodec.record(m)).build();
        }
        if (message instanceof Response m) {
            return record.setAnswer(ResponseCodec.record(m)).build();
        }
        if (message instanceof Message.Probe m) return record.setProbe(probe(m)).build();
        if (message instanceof SnapshotChunkMessage m) {
            return record.setPiece(ChunkMessageCodec.record(m)).build();
        }
        throw new IllegalArgumentException("a local message cannot be serialized: " + message);
    }

    private static Message message(MessageRecord record) {
        return switch (record.getFamilyCase()) {
            case FROM_LEADER -> FromLeaderCodec.message(record.getFromLeader());
            case ANSWER -> ResponseCodec.response(record.getAnswer());
            case PROBE -> probe(record.getProbe());
            case PIECE -> ChunkMessageCodec.message(record.getPiece());
            case FAMILY_NOT_SET ->
                    throw new IllegalArgumentException("the message is of no kind known here");
        };
    }

    private static Proto.Probe probe(Message.Probe m) {
        return Proto.Probe.newBuilder()
                .setNonce(m.nonce().value())
                .setAsker(proto(m.asker()))
                .setRoster(proto(m.roster()))
                .setChanges(true)
                .build();
    }

    private static Message.Probe probe(Proto.Probe p) {
        return new Message.Probe(
                new Nonce(number(p.hasNonce(), p.getNonce(), "nonce")),
                leader(p.hasAsker(), p.getAsker(), "asker"),
                roster(p.hasRoster(), p.getRoster()));
    }
}
