package io.ringfence.internal.replica.core;

import static java.util.Objects.requireNonNull;

import io.ringfence.api.Codec;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.SizeLimits;
import io.ringfence.api.internal.codec.JsonCommands;
import io.ringfence.internal.legacy.OldReplay;
import io.ringfence.internal.replica.context.ExceptionText;
import io.ringfence.internal.replica.context.MachineErrors;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.session.Remembered;
import java.util.Optional;
import java.util.function.Function;

/**
 * Turns the replies and exceptions of a state machine into outcomes for clients, and into what
 * sessions remember.
 *
 * @param sizes limit one reply
 * @param common encodes a reply for a session, if the codec would do that differently in another
 *     release
 * @param old present while entries of an old data format are replayed
 */
record Replies<S, C, R>(
        Codec<C, R> codec,
        SizeLimits sizes,
        MachineErrors errors,
        Optional<Function<R, byte[]>> common,
        Optional<OldReplay<S, C, R>> old) {
    private static final String ENCODING = "encoding a reply";
    private static final String NO_BYTES = "applied, but its reply has no bytes: ";
    private static final String NULL_BYTES = "encodeReply returned null";

    /**
     * The result of a session's command.
     *
     * @param what must be equal on every replica, because it is part of the compared state
     * @param first the first response, which may say more about a failure; empty if the reply has
     *     to be encoded for it
     */
    record Kept(Remembered what, Optional<Outcome<Payload>> first) {}

    /**
     * @param version the active state machine version
     * @throws CannotApply when other replicas may be able to encode the reply
     */
    Kept toRemember(Reply<R> reply, int version) {
        if (reply.thrown().isPresent()) {
            Throwable thrown = reply.thrown().get();
            Remembered what =
                    new Remembered.Failed(
                            oldText(thrown).orElseGet(() -> ExceptionText.forSession(thrown)));
            return new Kept(what, Optional.of(failed(FailureText.of(thrown))));
        }
        try {
            if (common.isPresent()) {
                Payload bytes = Payload.wrap(common.get().apply(reply.result()));
                return new Kept(new Remembered.Kept(reply.entry(), bytes), Optional.empty());
            }
            byte[] encoded = requireNonNull(remembered(reply.result(), version), NULL_BYTES);
            Remembered what = new Remembered.Kept(reply.entry(), Payload.wrap(encoded));
            return new Kept(what, Optional.of(outcome(what)));
        } catch (Throwable e) {
            Outcome<Payload> first = withoutBytes(e);
            if (CannotApply.dependsOnJvm(e)) throw CannotApply.ofJvm(ENCODING, e);
            // A codec's message may show a value in an order that differs between JVMs.
            String why = oldText(e).orElse(e.getClass().getName());
            return new Kept(new Remembered.Lost(NO_BYTES + why), Optional.of(first));
        }
    }

    private byte[] remembered(R result, int version) {
        if (old.isPresent()) return old.get().remembered(result, version);
        return codec instanceof JsonCommands<C, R> json
                ? json.remembered(result)
                : codec.encodeReply(result, version);
    }

    private Optional<String> oldText(Throwable thrown) {
        return old.flatMap(replay -> replay.failure(thrown));
    }

    Outcome<Payload> outcome(Remembered what) {
        if (what instanceof Remembered.Kept r) {
            return done(
                    codec instanceof JsonCommands<C, R> json
                            ? json.forClient(r.reply())
                            : r.reply(),
                    r.at());
        }
        if (what instanceof Remembered.Failed r) return failed(r.message());
        if (what instanceof Remembered.Lost r) {
            return new Outcome.Unknown<>(FailureText.truncate(r.why()));
        }
        throw new AssertionError("no outcome of " + what);
    }

    /** The outcome of a command that was applied, for its client. */
    Outcome<Payload> outcome(Reply<R> reply) {
        if (reply.outcome().isPresent()) return reply.outcome().get();
        if (reply.thrown().isPresent()) return failed(FailureText.of(reply.thrown().get()));
        try {
            return done(encoded(reply.result()), reply.entry());
        } catch (Throwable e) {
            return withoutBytes(e);
        }
    }

    /** The outcome of a query. Throws what the codec throws. */
    Outcome<Payload> answer(R result, EntryId at) {
        Payload encoded = encoded(result);
        return sizes.answerRefusal(codec, encoded)
                .map(Replies::failed)
                .orElseGet(() -> new Outcome.Done<>(encoded, at));
    }

    private Payload encoded(R result) {
        return Payload.wrap(requireNonNull(codec.encodeReply(result), NULL_BYTES));
    }

    private Outcome<Payload> withoutBytes(Throwable thrown) {
        errors.log(ENCODING, thrown);
        return new Outcome.Unknown<>(NO_BYTES + FailureText.part(thrown));
    }

    private Outcome<Payload> done(Payload reply, EntryId at) {
        int bytesMax = sizes.bytesMax(codec, reply);
        if (reply.size() <= bytesMax) return new Outcome.Done<>(reply, at);
        return new Outcome.Unknown<>(
                "applied, but its reply of "
                        + reply.size()
                        + " bytes is larger than a reply may be, "
                        + bytesMax);
    }

    private static Outcome<Payload> failed(String message) {
        return new Outcome.Rejected<>(new Rejection.Failed(FailureText.truncate(message)));
    }
}
