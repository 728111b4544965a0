package io.ringfence.api.internal.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.proto.ClientProto;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;

/** The binary format of outcomes. */
public final class OutcomeFormat {
    private OutcomeFormat() {}

    public static ByteString encode(Outcome<Payload> outcome) {
        return record(outcome).toByteString();
    }

    /**
     * @throws IllegalArgumentException if the bytes are malformed
     */
    public static Outcome<Payload> decode(ByteString bytes) {
        try {
            return outcome(ClientProto.Outcome.parseFrom(bytes));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("no outcome: " + e.getMessage(), e);
        }
    }

    public static ClientProto.Outcome record(Outcome<Payload> outcome) {
        ClientProto.Outcome.Builder record = ClientProto.Outcome.newBuilder();
        if (outcome instanceof Outcome.Done<Payload> o) {
            record.getDoneBuilder()
                    .setResult(ProtoValues.bytes(o.result()))
                    .setAt(ProtoValues.record(o.at()));
            if (o.ageMillis() > 0) record.getDoneBuilder().setAgeMillis(o.ageMillis());
        } else if (outcome instanceof Outcome.Rejected<Payload> o) {
            record.setRejected(record(o.rejection()));
        } else if (outcome instanceof Outcome.Unknown<Payload> o) {
            record.setUnknown(o.reason());
        } else {
            throw new AssertionError("no record for " + outcome);
        }
        return record.build();
    }

    private static Outcome<Payload> done(ClientProto.Outcome.Done done) {
        ProtoValues.present(done.hasResult() && done.hasAt());
        return new Outcome.Done<>(
                ProtoValues.payload(done.getResult()),
                ProtoValues.entryId(done.getAt()),
                done.getAgeMillis());
    }

    public static Outcome<Payload> outcome(ClientProto.Outcome record) {
        return switch (record.getOutcomeCase()) {
            case DONE -> done(record.getDone());
            case REJECTED -> new Outcome.Rejected<>(rejection(record.getRejected()));
            case UNKNOWN -> new Outcome.Unknown<>(record.getUnknown());
            default -> throw new IllegalArgumentException("an outcome of no known kind");
        };
    }

    private static ClientProto.Rejection record(Rejection rejection) {
        ClientProto.Rejection.Builder record = ClientProto.Rejection.newBuilder();
        if (rejection instanceof Rejection.NotServing r) {
            record.setNotServing(r.reason());
        } else if (rejection instanceof Rejection.Overloaded r) {
            record.setOverloadedRetryAfterMillis(r.retryAfterMillis());
            if (!r.equals(new Rejection.Overloaded(r.retryAfterMillis()))) {
                record.setOverloadedReason(r.reason()).setOverloadedFull(r.full());
            }
        } else if (rejection instanceof Rejection.TooLarge r) {
            record.setTooLarge(
                    ClientProto.Rejection.TooLarge.newBuilder()
                            .setBytes(r.bytes())
                            .setBytesMax(r.bytesMax()));
        } else if (rejection instanceof Rejection.Failed r) {
            record.setFailed(r.message());
        } else if (rejection instanceof Rejection.SessionExpired r) {
            record.setSessionExpired(ProtoValues.record(r.session()));
        } else if (rejection instanceof Rejection.SessionsFull r) {
            record.setSessionsFull(
                    ClientProto.Rejection.SessionsFull.newBuilder()
                            .setReason(r.reason())
                            .setRetryAfterMillis(r.retryAfterMillis()));
        } else if (rejection instanceof Rejection.ChangesGone r) {
            record.setChangesGoneFirst(r.first().value());
        } else if (rejection instanceof Rejection.BadRequest r) {
            record.setBadRequest(r.reason());
        } else {
            throw new AssertionError("no record for " + rejection);
        }
        return record.build();
    }

    private static Rejection rejection(ClientProto.Rejection record) {
        return switch (record.getRejectionCase()) {
            case NOT_SERVING -> new Rejection.NotServing(record.getNotServing());
            case OVERLOADED_RETRY_AFTER_MILLIS -> {
                long retryAfterMillis = record.getOverloadedRetryAfterMillis();
                yield record.hasOverloadedReason()
                        ? new Rejection.Overloaded(
                                retryAfterMillis,
                                record.getOverloadedReason(),
                                record.getOverloadedFull())
                        : new Rejection.Overloaded(retryAfterMillis);
            }
            case TOO_LARGE -> {
                ProtoValues.present(
                        record.getTooLarge().hasBytes() && record.getTooLarge().hasBytesMax());
                yield new Rejection.TooLarge(
                        record.getTooLarge().getBytes(), record.getTooLarge().getBytesMax());
            }
            case FAILED -> new Rejection.Failed(record.getFailed());
            case SESSION_EXPIRED ->
                    new Rejection.SessionExpired(ProtoValues.entryId(record.getSessionExpired()));
            case SESSIONS_FULL -> {
                ClientProto.Rejection.SessionsFull full = record.getSessionsFull();
                ProtoValues.present(full.hasReason() && full.hasRetryAfterMillis());
                yield new Rejection.SessionsFull(full.getReason(), full.getRetryAfterMillis());
            }
            case CHANGES_GONE_FIRST ->
                    new Rejection.ChangesGone(Index.of(record.getChangesGoneFirst()));
            case BAD_REQUEST -> new Rejection.BadRequest(record.getBadRequest());
            default -> throw new IllegalArgumentException("a rejection of no known kind");
        };
    }
}
