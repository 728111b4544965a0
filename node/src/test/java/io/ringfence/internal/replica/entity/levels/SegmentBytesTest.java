package io.ringfence.internal.replica.entity.levels;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.persistence.internal.snapshot.RecordStream;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Replicas compare the digests of their heads, so any change of these bytes needs a new data
 * format.
 */
class SegmentBytesTest {
    private static final HexFormat HEX = HexFormat.of();

    private final ChangeHistory history = new ChangeHistory();
    private final MemorySegments replica = new MemorySegments(Merges.Sizes.FORMAT);

    @Test
    void aSegmentAndItsHeadKeepTheirBytes() {
        history.put("k/a", new byte[] {1, 2});
        history.put("k/é", new byte[] {3});
        history.mergeFully();
        history.delete("k/a");
        SegmentLayout layout = replica.after(history).layout.with(new SegmentLayout.Timers(7, 9));
        List<byte[]> records = new ArrayList<>();
        layout.records().forEachRemaining(records::add);
        SegmentLayout read = SegmentLayout.read(records.get(0), records.listIterator(1));

        assertThat(layout.segments())
                .map(Segment::name)
                .containsExactly("3-0-b6dc56b1d5d8ced2", "4-0-eda9c0af0e7c58e5");
        assertThat(layout.segments())
                .map(replica::bytesOf)
                .map(HEX::formatHex)
                .containsExactly(
                        "03026b2f610102"
                                + "04016b2fc3a903"
                                + "00000001"
                                + "0000000e7ffa3bd200000000",
                        "03006b2f61" + "00000001" + "00000005f240ba2400000000");
        assertThat(records)
                .map(HEX::formatHex)
                .containsExactly(
                        "02"
                                + "0000000000000004"
                                + "00000000000000050000000000000005"
                                + "00000000000000070000000000000009",
                        "0000"
                                + "000000000000000400000000eda9c0af0e7c58e5"
                                + "000000050000001000000001"
                                + "00036b2f6100036b2f61",
                        "0000"
                                + "000000000000000300000000b6dc56b1d5d8ced2"
                                + "0000000e0000001000000002"
                                + "00036b2f6100046b2fc3a9");
        assertThat(read.records()).toIterable().containsExactlyElementsOf(records);
    }

    /** The bodies are opaque, so these bytes do not depend on the encoding of events. */
    @Test
    void aSegmentOfTheFeedAndItsHeadKeepTheirBytes() {
        EventId id = new EventId(EntryId.of(2, 5), 1);
        EventId later = new EventId(EntryId.of(2, 9), 0);
        OutboxEvent event =
                new OutboxEvent(
                        id,
                        300,
                        Payload.wrap(new byte[] {1, 2}),
                        7,
                        Metadata.ofPairs(List.of("k", "v")));
        List<FeedRecord> added =
                List.of(
                        new FeedRecord(event, 4, 200),
                        new FeedRecord(event.at(later, 300), 6, 400));
        FeedStream stream = new FeedStream("events.k", 3, EventId.ZERO, later, 7, 500);
        FeedChanges changes =
                new FeedChanges() {
                    @Override
                    public List<FeedStream> streams() {
                        return List.of(stream);
                    }

                    @Override
                    public Iterator<FeedRecord> added(FeedStream any, Index covered) {
                        return added.iterator();
                    }
                };

        SegmentLayout layout =
                SegmentLayout.EMPTY.with(
                        new FeedWriter(Merges.Sizes.FORMAT, replica, FeedLayout.NONE, changes)
                                .write());
        List<byte[]> records = new ArrayList<>();
        layout.records().forEachRemaining(records::add);
        SegmentLayout read = SegmentLayout.read(records.get(0), records.listIterator(1));

        assertThat(layout.segments())
                .map(replica::bytesOf)
                .map(HEX::formatHex)
                .containsExactly(
                        "14150000000000000002000000000000000500000001"
                                + "04c801ac0207000000000000000002016b01760102"
                                + "14290000000000000002000000000000000900000000"
                                + "069003ac020700000000000000"
                                + "140000000000000002000000000000000500000001"
                                + "02016b01760102"
                                + "000000010000006abe82b45000000000");
        assertThat(records)
                .map(HEX::formatHex)
                .containsExactly(
                        "03"
                                + "000000000000000000000000000000000000000000000000"
                                + "00000000000000007fffffffffffffff"
                                + "00000001",
                        "0000",
                        "000400000003"
                                + "000030000000000480010002e855c51126a2e8f1"
                                + "0000006a0000001000000002"
                                + "00140000000000000002000000000000000500000001"
                                + "00140000000000000002000000000000000900000000");
        assertThat(read.records()).toIterable().containsExactlyElementsOf(records);
        assertThat(read.feed().after(stream, EventId.ZERO, replica)).toIterable().isEqualTo(added);
    }

    /** The smaller sizes reach several levels. */
    @ParameterizedTest
    @CsvSource({
        "0, 5900, 3, 040da58d0af4bf4fd8c7d08955061b2669816ec1bff2e4e02f2ee35cc1363e8f",
        "10, 8000, 4, ab1d1bdf3344c251b9b4803405fb5d5d8ba6de60235160e65abb13a8da5e8005"
    })
    void aLongHistoryKeepsTheDigestOfItsHead(int shift, int changes, int levels, String digest) {
        Merges.Sizes format = Merges.Sizes.FORMAT;
        MemorySegments stored =
                new MemorySegments(
                        new Merges.Sizes(
                                format.segmentBytes() >> shift,
                                format.stepBytes() >> shift,
                                format.sweepBytes() >> shift));
        Random random = new Random(1);
        byte[][] values = new byte[16][];
        for (int i = 0; i < values.length; i++) {
            values[i] = new byte[i * i * (shift == 0 ? 300 : 2)];
            random.nextBytes(values[i]);
        }
        for (int n = 0; n < changes; n++) {
            if (n == 100) history.mergeFully();
            history.put("k/" + random.nextInt(4 * changes), values[random.nextInt(values.length)]);
        }

        stored.after(history);

        assertThat(stored.layout.levels())
                .hasSize(levels)
                .as("a sweep has ended midway")
                .anyMatch(level -> level.cursor().length > 0);
        assertThat(HEX.formatHex(RecordStream.sha256().digest(stored.head()))).isEqualTo(digest);
    }

    @Test
    void eachDamagedByteOfASegmentIsFound() throws IOException {
        history.put("k/a", new byte[] {1});
        history.put("k/b", new byte[8_200]);
        Segment segment = replica.after(history).layout.segments().get(0);
        byte[] bytes = replica.bytesOf(segment);
        assertThat(segment.matches(new ByteArrayInputStream(bytes))).isTrue();

        for (int at = 0; at < bytes.length; at += at == 20 ? 8_160 : 1) {
            bytes[at] ^= 1;
            assertThat(segment.matches(new ByteArrayInputStream(bytes))).isFalse();
            assertThatThrownBy(() -> replica.from("")).isInstanceOf(StateUnavailable.class);
            bytes[at] ^= 1;
        }
    }
}
