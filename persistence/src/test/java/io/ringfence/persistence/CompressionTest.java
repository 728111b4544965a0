package io.ringfence.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.persistence.internal.codec.Checksummed;
import io.ringfence.persistence.internal.codec.CorruptRecord;
import io.ringfence.persistence.internal.codec.RingfenceSerializer;
import io.ringfence.persistence.internal.journal.Compression;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.replica.Event;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CompressionTest {
    private static final String MANIFEST = "E8:EntriesAppended";

    /** An append of 2,000 zeros, as journals have stored it. */
    private static final String STORED =
            "0ca62d8a00000815b3524627792a8e100a120900010013110800630012ee0f09010d00"
                    + "1411090014190900332ad00f1c000f0200ffffffffffffffbd90190000000000000000";

    private final RingfenceSerializer serializer = new RingfenceSerializer();
    private final Compression compression = new Compression();

    private static Event append(byte[] command) {
        Entry entry = Entry.of(EntryId.of(1, 1), 1, new Content.Command(Payload.wrap(command)));
        return new Event.EntriesAppended(EntryId.ZERO, List.of(entry), Index.ZERO);
    }

    @ParameterizedTest
    @CsvSource({"2000, 0", "2000, 2000", "1000000, 0", "1000000, 500000", "1000000, 1000000"})
    void aLargeAppendTakesLittleMoreThanItsRandomBytes(int bytes, int randomBytes) {
        byte[] random = new byte[randomBytes];
        new Random(1).nextBytes(random);
        Event event = append(Arrays.copyOf(random, bytes));

        Object stored = compression.toJournal(event);
        byte[] row = serializer.toBinary(stored);

        assertThat(serializer.manifest(stored)).isEqualTo(MANIFEST);
        assertThat(row.length).isLessThan(randomBytes + bytes / 100 + 100);
        assertThat(serializer.fromBinary(row, MANIFEST)).isEqualTo(event);
    }

    @Test
    void aSmallAppendStaysPlain() {
        Event event = append(new byte[1_000]);
        assertThat(compression.toJournal(event)).isSameAs(event);
    }

    @Test
    void aStoredRowStaysReadable() {

        assertThat(serializer.fromBinary(stored(), MANIFEST)).isEqualTo(append(new byte[2_000]));
    }

    @Test
    void anyDamageIsFound() {
        for (int at = 0; at < stored().length; at++) {
            byte[] row = stored();
            row[at] ^= 1;
            assertCorrupt(row);
            assertCorrupt(Arrays.copyOf(stored(), at));
            if (at >= Checksummed.BYTES) {
                assertCorrupt(Checksummed.seal(Arrays.copyOf(stored(), at)));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1_000, 3_000, Integer.MAX_VALUE})
    void aWrongLengthIsFoundDespiteItsChecksum(int length) {
        byte[] row = stored();
        ByteBuffer.wrap(row).putInt(Checksummed.BYTES, length);
        assertCorrupt(Checksummed.seal(row));
    }

    private static byte[] stored() {
        return HexFormat.of().parseHex(STORED);
    }

    private void assertCorrupt(byte[] row) {
        assertThatThrownBy(() -> serializer.fromBinary(row, MANIFEST))
                .isInstanceOf(CorruptRecord.class);
    }
}
