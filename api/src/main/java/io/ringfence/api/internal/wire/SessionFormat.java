package io.ringfence.api.internal.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.ringfence.api.OpenedSession;
import io.ringfence.api.internal.proto.ClientProto;
import io.ringfence.api.internal.proto.CommonProto;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.SessionLimits;
import java.time.Duration;

/** The format of session messages. Malformed bytes cause an {@link IllegalArgumentException}. */
public final class SessionFormat {
    private SessionFormat() {}

    /** Encodes the result of opening a session. */
    public static Payload encode(SessionLimits limits) {
        return Payload.wrap(
                ClientProto.SessionOpened.newBuilder()
                        .setTtlMillis(limits.ttlMillis())
                        .setRepliesMax(limits.repliesMax())
                        .build()
                        .toByteArray());
    }

    public static OpenedSession opened(Payload result, EntryId at) {
        ClientProto.SessionOpened record =
                ProtoValues.parse(
                        ClientProto.SessionOpened.parser(),
                        result.toByteArray(),
                        "no opened session");
        ProtoValues.present(record.hasTtlMillis() && record.hasRepliesMax());
        Duration timeToLive = Duration.ofMillis(record.getTtlMillis());
        return new OpenedSession(at, timeToLive, record.getRepliesMax());
    }

    /** Encodes the request to close a session. */
    public static Payload encode(EntryId session) {
        return Payload.wrap(ProtoValues.record(session).toByteArray());
    }

    public static EntryId toClose(Payload session) {
        return ProtoValues.entryId(
                ProtoValues.parse(
                        CommonProto.EntryId.parser(), session.toByteArray(), "no session"));
    }

    public static ByteString encode(InSession session) {
        return record(session).toByteString();
    }

    public static InSession inSession(ByteString bytes) {
        try {
            return inSession(ClientProto.InSession.parseFrom(bytes));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("no command of a session: " + e.getMessage(), e);
        }
    }

    public static ClientProto.InSession record(InSession session) {
        return ClientProto.InSession.newBuilder()
                .setSession(ProtoValues.record(session.session()))
                .setSequence(session.sequence())
                .setAcknowledgedBelow(session.acknowledgedBelow())
                .build();
    }

    public static InSession inSession(ClientProto.InSession r) {
        ProtoValues.present(r.hasSession() && r.hasSequence() && r.hasAcknowledgedBelow());
        return new InSession(
                ProtoValues.entryId(r.getSession()), r.getSequence(), r.getAcknowledgedBelow());
    }
}
