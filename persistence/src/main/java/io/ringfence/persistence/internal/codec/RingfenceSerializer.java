package io.ringfence.persistence.internal.codec;

import akka.serialization.SerializerWithStringManifest;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.replica.Checkpoint;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaState;

/**
 * The Akka serializer for journal events, replica states and messages between nodes.
 *
 * <p>A manifest consists of a format and a kind, such as {@code E1:EntriesAppended}. The base
 * formats are {@link EventCodec#FORMAT}, {@link StateCodec#FORMAT} and {@link MessageCodec#FORMAT}.
 * A record has version 2 if it contains members, 3 if it contains a state machine version, and 4 if
 * it contains a data format. A {@link Checkpoint} has version 5, and is read as a state. Any record
 * with a sum of clock steps has version 6, and {@link CompressedEntries} have version 8.
 */
public final class RingfenceSerializer extends SerializerWithStringManifest {
    /** "RF_" followed by 1. Stored in every journal row, so it must never change. */
    public static final int IDENTIFIER = 0x52465F01;

    @Override
    public int identifier() {
        return IDENTIFIER;
    }

    @Override
    public String manifest(Object value) {
        if (value instanceof Event event) return EventCodec.manifest(event);
        if (value instanceof CompressedEntries) return CompressedEntries.MANIFEST;
        if (value instanceof Message message) return MessageCodec.manifest(message);
        if (value instanceof ReplicaState state) return StateCodec.manifest(state);
        if (value instanceof Checkpoint c) return StateCodec.checkpointManifest(c.state());
        throw unknown(value);
    }

    @Override
    public byte[] toBinary(Object value) {
        if (value instanceof Event event) return EventCodec.encode(event);
        if (value instanceof CompressedEntries entries) return entries.encode();
        if (value instanceof Message message) return MessageCodec.encode(message);
        if (value instanceof ReplicaState state) return StateCodec.encode(state);
        if (value instanceof Checkpoint checkpoint) return StateCodec.encode(checkpoint.state());
        throw unknown(value);
    }

    /** Throws {@link CorruptRecord}, which fails a recovery, or makes Akka drop the message. */
    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
        return switch (format(manifest)) {
            case EventCodec.FORMAT,
                    EventCodec.FORMAT_2,
                    EventCodec.FORMAT_3,
                    EventCodec.FORMAT_4,
                    EventCodec.FORMAT_6,
                    EventCodec.FORMAT_7 ->
                    EventCodec.decode(manifest, bytes);
            case CompressedEntries.FORMAT -> CompressedEntries.decode(manifest, bytes);
            case MessageCodec.FORMAT,
                    MessageCodec.FORMAT_2,
                    MessageCodec.FORMAT_3,
                    MessageCodec.FORMAT_4,
                    MessageCodec.FORMAT_6,
                    MessageCodec.FORMAT_7 ->
                    MessageCodec.decode(manifest, bytes);
            case StateCodec.FORMAT,
                    StateCodec.FORMAT_2,
                    StateCodec.FORMAT_3,
                    StateCodec.FORMAT_4,
                    StateCodec.FORMAT_5,
                    StateCodec.FORMAT_6,
                    StateCodec.FORMAT_7 ->
                    StateCodec.decode(manifest, bytes);
            default -> {
                String known = "this version reads E1 to E8, M1 to M7 and S1 to S7 only";
                throw new CorruptRecord(manifest, known);
            }
        };
    }

    private static String format(String manifest) {
        int colon = manifest.indexOf(':');
        return colon < 0 ? manifest : manifest.substring(0, colon);
    }

    private static IllegalArgumentException unknown(Object value) {
        return new IllegalArgumentException("no codec for a " + value.getClass().getName());
    }
}
