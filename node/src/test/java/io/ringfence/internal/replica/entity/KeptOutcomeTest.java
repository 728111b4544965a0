package io.ringfence.internal.replica.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.entity.internal.Addressed;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.FeedChange;
import io.ringfence.protocol.internal.effects.FeedStream;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.effects.Streams;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A table reads a decision from the log, or after an outage from the feed, with one result. */
class KeptOutcomeTest {
    private static final FeedStream HISTORY =
            new FeedStream(Streams.history("account"), 0, EventId.ZERO, EventId.ZERO, 0, 0);
    private static final Payload MESSAGE =
            Payload.wrap(
                    new Addressed("transfer/1", Frames.bytes("{\"transfer\":{\"No\":{}}}"))
                            .bytes());

    private static KeptOutcome kept(byte[] reply, Sent... sent) {
        var appended = new FeedChange.Append(0, 0, 0, 1, 100);
        var logged =
                new Content.Decided(
                        List.of(),
                        Payload.wrap(reply),
                        Optional.empty(),
                        Optional.empty(),
                        EntryEffects.NONE.sending(List.of(sent)),
                        Metadata.NONE,
                        "Debit/account/a1",
                        0,
                        new FeedChange(List.of(), 0, List.of(appended)));
        var record = FeedEntries.records(Entry.of(EntryId.of(1, 7), 1, logged), HISTORY).get(0);
        var copy = (Content.Decided) FeedEntries.entryOf(record).content();
        assertThat(KeptOutcome.of(copy, false)).isEqualTo(KeptOutcome.of(logged, false));
        return KeptOutcome.of(copy, false);
    }

    private static byte[] reply(String json) {
        return Frames.bytes("{\"account\":" + json + "}");
    }

    @Test
    void aDeclinedCommandKeepsItsReplyAndItsMessages() {
        KeptOutcome kept = kept(reply("false"), Sent.to(1, MESSAGE));

        assertThat(kept.replyJson()).contains("false");
        assertThat(kept.messages())
                .map(each -> each.id() + " " + each.json())
                .containsExactly("transfer/1 {\"No\":{}}");
    }

    @Test
    void aReceiptIsNotAReply() {
        assertThat(kept(Frames.bytes("1/7.0")).replyJson()).isEmpty();
        assertThat(kept(reply("null")).replyJson()).isEmpty();
    }

    @Test
    void aParkedMessageKeepsOnlyItsRejection() {
        assertThat(kept(Frames.bytes("1/7.0"), Sent.parked(MESSAGE, "too late")))
                .isEqualTo(new KeptOutcome(Payload.EMPTY, List.of(), Optional.of("too late")));
    }

    @Test
    void noCopyOfALargeStateIsKept() {
        String large = '"' + "x".repeat(2_998) + '"';
        byte[] withState =
                Frames.join(
                        Frames.bytes("S"),
                        Frames.bytes("account/a1"),
                        Frames.bytes(large),
                        reply("7"));

        assertThat(kept(reply(large)).replyJson()).contains("\"… 3000 bytes\"");
        assertThat(kept(withState).reply()).isEqualTo(Payload.wrap(reply("7")));
    }
}
