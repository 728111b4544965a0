package io.ringfence.persistence.internal.codec;

import static io.ringfence.persistence.internal.codec.ValueCodec.entryId;
import static io.ringfence.persistence.internal.codec.ValueCodec.number;
import static io.ringfence.persistence.internal.codec.ValueCodec.proto;
import static io.ringfence.persistence.internal.codec.ValueCodec.require;

import com.google.protobuf.UnsafeByteOperations;
import io.ringfence.persistence.proto.Proto;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.session.Remembered;
import io.ringfence.protocol.internal.session.Session;
import io.ringfence.protocol.internal.session.Sessions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Sessions as parts of an entry, and as records of a snapshot. */
public final class SessionCodec {
    private static final String FORMAT = "Session";

    private SessionCodec() {}

    static Proto.SessionCommand record(Payload payload, InSession session) {
        return Proto.SessionCommand.newBuilder()
                .setPayload(UnsafeByteOperations.unsafeWrap(payload.buffer()))
                .setSession(proto(session.session()))
                .setSequence(session.sequence())
                .setAcknowledgedBelow(session.acknowledgedBelow())
                .build();
    }

    static Proto.InSession record(InSession session) {
        return Proto.InSession.newBuilder()
                .setSession(proto(session.session()))
                .setSequence(session.sequence())
                .setAcknowledgedBelow(session.acknowledgedBelow())
                .build();
    }

    static InSession session(Proto.InSession p) {
        return new InSession(
                entryId(p.hasSession(), p.getSession(), "command's session"),
                number(p.hasSequence(), p.getSequence(), "command's sequence"),
                number(
                        p.hasAcknowledgedBelow(),
                        p.getAcknowledgedBelow(),
                        "command's acknowledgement"));
    }

    static Content command(Proto.SessionCommand p, Metadata metadata) {
        require(p.hasPayload(), "command");
        InSession session =
                new InSession(
                        entryId(p.hasSession(), p.getSession(), "command's session"),
                        number(p.hasSequence(), p.getSequence(), "command's sequence"),
                        number(
                                p.hasAcknowledgedBelow(),
                                p.getAcknowledgedBelow(),
                                "command's acknowledgement"));
        return new Content.Command(ArraySlice.of(p.getPayload()), Optional.of(session), metadata);
    }

    static Proto.SessionLimits record(SessionLimits limits) {
        return Proto.SessionLimits.newBuilder()
                .setTtlMillis(limits.ttlMillis())
                .setSessionsMax(limits.sessionsMax())
                .setRepliesMax(limits.repliesMax())
                .setReplyBytesMax(limits.replyBytesMax())
                .build();
    }

    static SessionLimits limits(boolean present, Proto.SessionLimits p) {
        require(present, "session's limits");
        return new SessionLimits(
                number(p.hasTtlMillis(), p.getTtlMillis(), "session's time to live"),
                number(p.hasSessionsMax(), p.getSessionsMax(), "limit of sessions"),
                number(p.hasRepliesMax(), p.getRepliesMax(), "limit of replies"),
                number(p.hasReplyBytesMax(), p.getReplyBytesMax(), "limit of bytes"));
    }

    /** The session count, followed by one record per session, encoded on demand. */
    public static Iterator<byte[]> encode(Sessions sessions) {
        byte[] table =
                Proto.SessionTable.newBuilder()
                        .setSessions(sessions.all().size())
                        .build()
                        .toByteArray();
        return Stream.concat(
                        Stream.of(table),
                        sessions.all().stream().map(session -> record(session).toByteArray()))
                .iterator();
    }

    /** Consumes exactly the records that {@link #encode} produced. */
    public static Sessions decode(Iterator<byte[]> records) {
        int count = count(records.next());
        List<Session> all = new ArrayList<>();
        while (all.size() < count) all.add(session(records.next()));
        return Sessions.of(all);
    }

    /**
     * Like {@link #decode}, but holds one session at a time.
     *
     * @throws IllegalArgumentException unless the records decode to those sessions
     */
    public static void verify(Sessions written, Iterator<byte[]> records) {
        if (count(records.next()) != written.all().size()) {
            throw new IllegalArgumentException("the number of sessions differs");
        }
        for (Session each : written.all()) {
            // Bytes are compared: UTF-8 replaces half a surrogate pair in an exception's message.
            byte[] read = record(session(records.next())).toByteArray();
            if (!Arrays.equals(read, record(each).toByteArray())) {
                throw new IllegalArgumentException("session " + each.id() + " differs");
            }
        }
    }

    private static int count(byte[] record) {
        return RecordDecoder.decode(
                "SessionTable",
                Proto.SessionTable.parser(),
                record,
                0,
                p -> number(p.hasSessions(), p.getSessions(), "number of sessions"));
    }

    private static Session session(byte[] record) {
        return RecordDecoder.decode(
                FORMAT, Proto.Session.parser(), record, 0, SessionCodec::session);
    }

    private static Proto.Session record(Session session) {
        Proto.Session.Builder record =
                Proto.Session.newBuilder()
                        .setId(proto(session.id()))
                        .setLimits(record(session.limits()))
                        .setAliveAtMillis(session.aliveAtMillis())
                        .setAcknowledgedBelow(session.acknowledgedBelow());
        for (Session.Answer each : session.answers()) record.addAnswers(record(each));
        return record.build();
    }

    private static Session session(Proto.Session p) {
        return new Session(
                entryId(p.hasId(), p.getId(), "session's id"),
                limits(p.hasLimits(), p.getLimits()),
                number(p.hasAliveAtMillis(), p.getAliveAtMillis(), "session's last command"),
                number(
                        p.hasAcknowledgedBelow(),
                        p.getAcknowledgedBelow(),
                        "session's acknowledgement"),
                p.getAnswersList().stream().map(SessionCodec::answer).toList());
    }

    private static Proto.SessionAnswer record(Session.Answer answer) {
        Proto.SessionAnswer.Builder record =
                Proto.SessionAnswer.newBuilder().setSequence(answer.sequence());
        if (answer.what() instanceof Remembered.Kept r) {
            record.setKept(
                    Proto.SessionAnswer.Kept.newBuilder()
                            .setAt(proto(r.at()))
                            .setReply(UnsafeByteOperations.unsafeWrap(r.reply().buffer())));
        } else if (answer.what() instanceof Remembered.Failed r) {
            record.setFailed(r.message());
        } else if (answer.what() instanceof Remembered.Lost r) {
            record.setLost(r.why());
        } else {
            throw new AssertionError("no codec for " + answer.what());
        }
        return record.build();
    }

    private static Session.Answer answer(Proto.SessionAnswer p) {
        return new Session.Answer(
                number(p.hasSequence(), p.getSequence(), "answer's sequence"), what(p));
    }

    private static Remembered what(Proto.SessionAnswer p) {
        return switch (p.getWhatCase()) {
            case KEPT -> {
                Proto.SessionAnswer.Kept kept = p.getKept();
                require(kept.hasReply(), "reply");
                yield new Remembered.Kept(
                        entryId(kept.hasAt(), kept.getAt(), "reply's entry"),
                        Payload.wrap(kept.getReply().toByteArray()));
            }
            case FAILED -> new Remembered.Failed(p.getFailed());
            case LOST -> new Remembered.Lost(p.getLost());
            case WHAT_NOT_SET ->
                    throw new IllegalArgumentException("the answer is of no kind known here");
        };
    }
}
