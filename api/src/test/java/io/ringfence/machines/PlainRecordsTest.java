package io.ringfence.machines;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.ringfence.api.Codec;
import io.ringfence.api.internal.wire.ProtoValues;
import io.ringfence.machines.RegistryCommand.Condition;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.RegistryReply.Changed;
import io.ringfence.machines.RegistryReply.Stored;
import io.ringfence.machines.RegistryReply.Value;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Compares the hand-written encoding with that of the generated classes. */
class PlainRecordsTest {
    private static final int RECORDS = 3_000;

    private final SplittableRandom chance = new SplittableRandom(1);

    private String anyKey() {
        return "k".repeat(1 + chance.nextInt(200)) + (chance.nextInt(5) == 0 ? "é€😀" : "");
    }

    private Value anyValue() {
        byte[] bytes = new byte[chance.nextInt(1 << chance.nextInt(16))];
        chance.nextBytes(bytes);
        return new Value(Index.of(chance.nextLong(1L << chance.nextInt(63))), Payload.wrap(bytes));
    }

    private static byte[] generated(Put put) {
        return RegistryProto.Command.newBuilder()
                .setPut(RegistryCodec.put(put))
                .build()
                .toByteArray();
    }

    @Test
    void commandsAndRepliesHaveTheGeneratedBytes() {
        Codec<RegistryCommand, RegistryReply> codec = Registry.codec();
        for (int i = 0; i < RECORDS; i++) {
            Value value = anyValue();
            Put put =
                    new Put(
                            anyKey(),
                            value.bytes(),
                            i % 10 == 0 ? new Condition.IfAbsent() : Condition.NONE);
            assertThat(codec.encodeCommand(put)).isEqualTo(generated(put));
            assertThat(codec.decodeCommand(generated(put))).isEqualTo(put);
            for (RegistryReply reply :
                    List.of(
                            new Stored(value.version()),
                            new Changed(put.key(), Optional.of(value)))) {
                assertThat(codec.encodeReply(reply))
                        .isEqualTo(RegistryCodec.message(reply).toByteArray());
                assertThat(codec.decodeReply(codec.encodeReply(reply))).isEqualTo(reply);
            }
        }
    }

    @Test
    void recordsOfSnapshotsHaveTheGeneratedBytes() {
        for (int i = 0; i < RECORDS; i++) {
            String key = anyKey();
            Value value = anyValue();
            byte[] generated =
                    RegistryProto.Kept.newBuilder()
                            .setKey(key)
                            .setVersion(value.version().value())
                            .setValue(ProtoValues.bytes(value.bytes()))
                            .build()
                            .toByteArray();
            assertThat(Registry.machine().snapshots().encode(KeyTree.EMPTY.plus(key, value)).next())
                    .isEqualTo(generated);
            assertThat(RegistrySnapshots.entry(generated)).isEqualTo(Map.entry(key, value));
        }
    }

    @Test
    void damagedBytesAreReadAsByTheGeneratedClassesOrLeftToThem()
            throws InvalidProtocolBufferException {
        int read = 0;
        for (int i = 0; i < RECORDS; i++) {
            byte[] whole = generated(new Put("key", Payload.utf8("value"), Condition.NONE));
            byte[] bytes =
                    Arrays.copyOf(whole, whole.length + (i % 2 == 0 ? 0 : chance.nextInt(-5, 3)));
            bytes[chance.nextInt(bytes.length)] = (byte) chance.nextInt();
            Put plain = PlainRecords.decodePut(bytes);
            if (plain == null) continue;
            assertThat(plain)
                    .isEqualTo(RegistryCodec.put(RegistryProto.Command.parseFrom(bytes).getPut()));
            read++;
        }
        assertThat(read).isBetween(100, RECORDS / 2);
    }
}
