package io.ringfence.testkit;

import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventCodec;
import io.ringfence.api.EventSourced;
import io.ringfence.api.SnapshotCodec;
import java.util.Iterator;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Keeps the last parcel, with codecs of its own.
 *
 * @param lossy the codec that has a mistake
 * @param loss what that codec writes in place of a parcel
 */
record Depot(Part lossy, UnaryOperator<Parcel> loss)
        implements EventSourced<List<Parcel>, Parcel, Parcel, Parcel> {
    enum Part {
        COMMANDS,
        EVENTS,
        REPLIES,
        SNAPSHOTS
    }

    @Override
    public List<Parcel> empty() {
        return List.of();
    }

    @Override
    public Decision<Parcel, Parcel> decide(List<Parcel> state, Context context, Parcel command) {
        return Decision.persist(command, command);
    }

    @Override
    public List<Parcel> apply(List<Parcel> state, Parcel event) {
        return List.of(event);
    }

    private byte[] bytes(Part part, Parcel parcel) {
        return (part == lossy ? loss.apply(parcel) : parcel).bytes();
    }

    @Override
    public Codec<Parcel, Parcel> codec() {
        return new Codec<>() {
            @Override
            public byte[] encodeCommand(Parcel command) {
                return bytes(Part.COMMANDS, command);
            }

            @Override
            public Parcel decodeCommand(byte[] bytes) {
                return Parcel.of(bytes);
            }

            @Override
            public byte[] encodeReply(Parcel reply) {
                return bytes(Part.REPLIES, reply);
            }

            @Override
            public Parcel decodeReply(byte[] bytes) {
                return Parcel.of(bytes);
            }
        };
    }

    @Override
    public EventCodec<Parcel> events() {
        return new EventCodec<>() {
            @Override
            public byte[] encode(Parcel event) {
                return bytes(Part.EVENTS, event);
            }

            @Override
            public Parcel decode(byte[] bytes) {
                return Parcel.of(bytes);
            }
        };
    }

    @Override
    public SnapshotCodec<List<Parcel>> snapshots() {
        return new SnapshotCodec<>() {
            @Override
            public Iterator<byte[]> encode(List<Parcel> state) {
                return state.stream().map(parcel -> bytes(Part.SNAPSHOTS, parcel)).iterator();
            }

            @Override
            public List<Parcel> decode(Iterator<byte[]> records) {
                return records.hasNext() ? List.of(Parcel.of(records.next())) : List.of();
            }
        };
    }
}
