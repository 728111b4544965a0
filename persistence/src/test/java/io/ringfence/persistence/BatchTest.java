package io.ringfence.persistence;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.persistence.internal.codec.CorruptRecord;
import io.ringfence.persistence.internal.codec.MessageCodec;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.message.Message;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The codec rejects entries that are not consecutive, before the protocol sees them. */
class BatchTest {
    @Test
    void aBatchWithAGapIsRejected() {
        refused(entry(4, 43, 5));
        refused(entry(4, 42, 5), entry(4, 44, 5));
    }

    @Test
    void aBatchThatRepeatsAnIndexIsRejected() {
        refused(entry(4, 41, 5));
        refused(entry(4, 42, 5), entry(4, 42, 5));
    }

    @Test
    void aBatchWithDecreasingEpochsIsRejected() {
        refused(entry(3, 42, 5));
        refused(entry(6, 42, 5), entry(5, 43, 5));
    }

    @Test
    void aBatchWithDecreasingTimestampsIsRejected() {
        refused(entry(4, 42, 5), entry(4, 43, 4));
    }

    private static void refused(Entry... entries) {
        byte[] append =
                MessageCodec.encode(
                        new Message.Append(
                                Samples.TERM,
                                Samples.L1,
                                Samples.STREAM,
                                Samples.PREVIOUS,
                                List.of(entries),
                                Samples.COMMIT,
                                Samples.ROUND,
                                false,
                                0));
        assertThatThrownBy(() -> MessageCodec.decode(append))
                .isInstanceOf(CorruptRecord.class)
                .hasMessageMatching("corrupt record M1:Append: entry .* does not follow .*");
    }

    private static Entry entry(long epoch, long index, long stampMillis) {
        return Entry.of(EntryId.of(epoch, index), stampMillis, new Content.NoOp());
    }
}
