package io.ringfence.testkit;

import io.ringfence.api.Codec;
import io.ringfence.api.EventCodec;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.internal.values.Difference;
import io.ringfence.api.internal.values.ReadBackFailure;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Checks that a codec decodes what it encoded to the same value.
 *
 * @param <T> values
 * @param <B> their encoded form
 */
record RoundTrip<T, B>(Property property, Function<T, B> encoder, Function<B, T> decoder) {
    static <C> RoundTrip<C, byte[]> ofCommands(Codec<C, ?> codec) {
        return new RoundTrip<>(
                Property.COMMANDS_SURVIVE, codec::encodeCommand, codec::decodeCommand);
    }

    static <R> RoundTrip<R, byte[]> ofReplies(Codec<?, R> codec) {
        return new RoundTrip<>(Property.REPLIES_SURVIVE, codec::encodeReply, codec::decodeReply);
    }

    static <E> RoundTrip<E, byte[]> ofEvents(EventCodec<E> codec) {
        return new RoundTrip<>(Property.EVENTS_SURVIVE, codec::encode, codec::decode);
    }

    static <S> RoundTrip<S, List<byte[]>> ofStates(SnapshotCodec<S> codec, int version) {
        return new RoundTrip<>(
                Property.SNAPSHOTS_RESTORE,
                state -> Digests.records(codec, state, version),
                records -> codec.decode(records.iterator()));
    }

    /** Returns the decoded command, which a node must accept too. */
    static <C> C requireCommand(Codec<C, ?> codec, LogEntry at, C command) {
        return requireFitting(ofCommands(codec), at, command, NodeLimits::requireCommand);
    }

    /** A node must be able to send the reply too. */
    static <R> void requireReply(Codec<?, R> codec, LogEntry at, R reply) {
        requireFitting(
                ofReplies(codec), at, reply, bytes -> NodeLimits.requireAnswer(codec, bytes));
    }

    private static <T> T requireFitting(
            RoundTrip<T, byte[]> trip, LogEntry at, T value, Consumer<byte[]> limit) {
        byte[] bytes = trip.encode(at, value);
        NodeLimits.check(at, () -> limit.accept(bytes));
        return trip.decode(at, value, bytes);
    }

    /** Returns the decoded value. The encoder must accept the value. */
    T require(LogEntry at, T value) {
        return decode(at, value, encode(at, value));
    }

    B encode(LogEntry at, T value) {
        return orViolation(at, value, "cannot be encoded", () -> encoder.apply(value));
    }

    /** Returns the decoded value, which must be the one that was encoded. */
    T decode(LogEntry at, T value, B encoded) {
        T read = orViolation(at, value, "cannot be decoded", () -> decoder.apply(encoded));
        Optional<String> difference = Difference.between(value, read);
        if (difference.isEmpty()) return read;
        throw new Violation(
                property,
                at,
                difference.get(),
                "written: " + Result.text(value),
                "read: " + Result.text(read));
    }

    /** Returns the decoded value, or empty when the encoder rejects the value. */
    Optional<T> unlessRejected(LogEntry at, T value) {
        B encoded;
        try {
            encoded = encoder.apply(value);
        } catch (ReadBackFailure e) {
            throw violation(at, value, "does not come back", e);
        } catch (Exception e) {
            return Optional.empty();
        } catch (Error e) {
            throw violation(at, value, "cannot be encoded", e);
        }
        return Optional.of(decode(at, value, encoded));
    }

    /** Returns the decoded value without comparing it, or empty if the codec throws. */
    Optional<T> unchecked(T value) {
        try {
            return Optional.ofNullable(decoder.apply(encoder.apply(value)));
        } catch (Exception | AssertionError e) {
            return Optional.empty();
        }
    }

    /** Whether both values have the same bytes, or the encoder rejects both. */
    boolean sameBytes(T one, T other) {
        return Objects.deepEquals(bytes(one).orElse(null), bytes(other).orElse(null));
    }

    private Optional<B> bytes(T value) {
        try {
            return Optional.ofNullable(value).map(encoder);
        } catch (Exception e) {
            return Optional.empty();
        }
    }

    private <X> X orViolation(LogEntry at, T value, String what, Supplier<X> call) {
        try {
            return call.get();
        } catch (Exception | Error e) {
            throw violation(at, value, what, e);
        }
    }

    private Violation violation(LogEntry at, T value, String what, Throwable cause) {
        String why = cause instanceof ReadBackFailure ? cause.getMessage() : Result.text(cause);
        return new Violation(property, at, "written: " + Result.text(value), what + ": " + why)
                .causedBy(cause);
    }
}
