package io.ringfence.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.persistence.internal.codec.CorruptRecord;
import io.ringfence.persistence.internal.codec.EventCodec;
import io.ringfence.persistence.internal.codec.MessageCodec;
import io.ringfence.persistence.internal.codec.StateCodec;
import io.ringfence.protocol.internal.message.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Decoding damaged bytes gives a value or a corrupt record, and never another exception. */
class DamageTest {
    private static final long SEED = 17;
    private static final int TRIES = 300;
    private static final Pattern REASON = Pattern.compile("(?s)corrupt record M1(:\\w+)?: .+");

    static Set<String> events() {
        return Samples.events().keySet();
    }

    static Set<String> messages() {
        return Samples.messages().keySet();
    }

    static Set<String> states() {
        return Samples.states().keySet();
    }

    @ParameterizedTest
    @MethodSource("events")
    @DisplayName("V7 a corrupt journal row is rejected, whichever bit flips")
    void everyDamagedEventIsRejected(String name) {
        byte[] whole = EventCodec.encode(Samples.events().get(name));
        forEachDamage(whole, bytes -> assertThat(corrupt(bytes, EventCodec::decode)).isPresent());
    }

    @ParameterizedTest
    @MethodSource("states")
    @DisplayName("V7 a corrupt snapshot is rejected, whichever bit flips")
    void everyDamagedStateIsRejected(String name) {
        byte[] whole = StateCodec.encode(Samples.states().get(name));
        forEachDamage(whole, bytes -> assertThat(corrupt(bytes, StateCodec::decode)).isPresent());
    }

    @ParameterizedTest
    @MethodSource("messages")
    void aDamagedMessageIsRejectedOrDecodesToAValidMessage(String name) {
        forEachDamage(
                MessageCodec.encode(Samples.messages().get(name)), DamageTest::valueOrCorrupt);
    }

    @Test
    void randomBytesAreRejectedOrDecodeToAValidMessage() {
        Random random = new Random(SEED);
        for (int i = 0; i < TRIES; i++) {
            byte[] bytes = new byte[random.nextInt(64)];
            random.nextBytes(bytes);
            valueOrCorrupt(bytes);
            assertThat(corrupt(bytes, EventCodec::decode)).isPresent();
            assertThat(corrupt(bytes, StateCodec::decode)).isPresent();
        }
    }

    @Test
    @DisplayName("V7 the error names the record and the problem")
    void theErrorNamesTheRecordAndTheProblem() {
        byte[] row = EventCodec.encode(Samples.events().get("VoteGranted"));
        assertThatThrownBy(() -> EventCodec.decode("E1:VoteGranted", flipped(row, 100)))
                .isInstanceOf(CorruptRecord.class)
                .hasMessageMatching(
                        "corrupt record E1:VoteGranted: its checksum is [0-9a-f]{8},"
                                + " but its 21 bytes have [0-9a-f]{8}");
        assertThatThrownBy(() -> EventCodec.decode("E1:VoteGranted", new byte[3]))
                .hasMessage(
                        "corrupt record E1:VoteGranted:"
                                + " its 3 bytes end before its checksum does");
    }

    /** Checks on another thread, whose short stack makes the many exceptions cheap. */
    private static void forEachDamage(byte[] whole, Consumer<byte[]> check) {
        List<byte[]> damaged = new ArrayList<>();
        for (int size = 0; size < whole.length; size++) damaged.add(Arrays.copyOf(whole, size));
        for (int bit = 0; bit < whole.length * 8; bit++) damaged.add(flipped(whole, bit));
        Random random = new Random(SEED);
        for (int i = 0; i < TRIES; i++) damaged.add(mauled(whole, random));
        damaged.removeIf(bytes -> Arrays.equals(bytes, whole));
        CompletableFuture.runAsync(() -> damaged.forEach(check)).join();
    }

    /** Throws unless the result is a corrupt record, or a message that survives a round trip. */
    private static void valueOrCorrupt(byte[] bytes) {
        Optional<CorruptRecord> corrupt = corrupt(bytes.clone(), MessageCodec::decode);
        if (corrupt.isPresent()) {
            assertThat(corrupt.get().getMessage()).matches(REASON);
            return;
        }
        Message read = MessageCodec.decode(bytes);
        assertThat(MessageCodec.decode(MessageCodec.encode(read))).isEqualTo(read);
    }

    private static <T> Optional<CorruptRecord> corrupt(byte[] bytes, Function<byte[], T> decode) {
        try {
            return Optional.ofNullable(decode.apply(bytes)).flatMap(value -> Optional.empty());
        } catch (CorruptRecord e) {
            return Optional.of(e);
        }
    }

    private static byte[] flipped(byte[] whole, int bit) {
        byte[] bytes = whole.clone();
        bytes[bit / 8] ^= (byte) (1 << bit % 8);
        return bytes;
    }

    /** Changes some bytes, and often cuts out a range. */
    private static byte[] mauled(byte[] whole, Random random) {
        byte[] bytes = whole.clone();
        for (int i = random.nextInt(4); i >= 0; i--) {
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
        }
        if (random.nextBoolean()) return bytes;
        int from = random.nextInt(bytes.length);
        int to = from + random.nextInt(bytes.length - from) + 1;
        byte[] rest = Arrays.copyOf(bytes, bytes.length - (to - from));
        System.arraycopy(bytes, to, rest, from, bytes.length - to);
        return rest;
    }
}
