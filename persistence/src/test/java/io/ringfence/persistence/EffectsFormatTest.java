package io.ringfence.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.persistence.internal.codec.EffectsCodec;
import io.ringfence.persistence.internal.codec.EntryCodec;
import io.ringfence.persistence.internal.snapshot.RecordChunker;
import io.ringfence.persistence.internal.snapshot.SnapshotRecords;
import io.ringfence.persistence.proto.Proto;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.DeadLetter;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.session.Sessions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Timers and outboxes in entries and in snapshots. */
class EffectsFormatTest {
    private static final EntryId ID = EntryId.of(7, 42);
    private static final List<Payload> EVENTS = List.of(Payload.utf8("a"), Payload.EMPTY);
    private static final EntryEffects EFFECTS =
            new EntryEffects(
                    Optional.of(""),
                    Optional.of(new Acknowledgement("in", EventId.endOf(EntryId.of(7, 1)))),
                    List.of("b"),
                    List.of(new ScheduledTimer("ü😀", 9, 2)),
                    List.of("out"),
                    0,
                    List.of());

    private static byte[] entry(EntryEffects effects) {
        return EntryCodec.encode(Entry.of(ID, 5, Content.Decided.of(EVENTS, effects)));
    }

    private static byte[] snapshot(PendingEffects effects) {
        return new RecordChunker(
                        new SnapshotRecords(
                                Sessions.NONE, effects, List.of(new byte[] {1}).iterator()),
                        4_096)
                .next()
                .toByteArray();
    }

    @Test
    void anEntryWithEffectsIsAKindThatEarlierBuildsReject() throws IOException {
        assertThat(Proto.Entry.parseFrom(entry(EFFECTS)).getContentCase().getNumber())
                .isEqualTo(15);
        assertThat(EntryCodec.decode(entry(EFFECTS)).content())
                .isEqualTo(Content.Decided.of(EVENTS, EFFECTS));
    }

    @Test
    void anEntryCancelsTheTimersOfOneOwner() {
        EntryEffects all = EntryEffects.NONE.cancellingAllOf("a/1");
        PendingEffects pending = PendingEffects.NONE;
        for (String key : List.of("a/1", "a/1#", "a/1#t", "a/1#t#u", "a/1$t", "a/12#t")) {
            pending = pending.with(new ScheduledTimer(key, 9));
        }

        assertThat(EffectsCodec.encode(all)).asHexString().isEqualTo("4203612F31");
        assertThat(EntryCodec.decode(entry(all)).content())
                .isEqualTo(Content.Decided.of(EVENTS, all));
        assertThat(pending.after(ID, 5, EVENTS, all).timers())
                .map(ScheduledTimer::key)
                .containsExactly("a/1", "a/1#t#u", "a/1$t", "a/12#t");
    }

    @Test
    void originsAndWhatWasWrittenAreStoredOnlyIfPresent() {
        EventId last = new EventId(EntryId.of(7, 1), 0);
        EntryEffects tracked =
                EFFECTS.acknowledging(new Acknowledgement("in", last, true)).in(3, -2);
        PendingEffects pending = PendingEffects.NONE.after(ID, 5, EVENTS, tracked);
        List<byte[]> records = new ArrayList<>();
        EffectsCodec.encode(pending).forEach(part -> part.forEachRemaining(records::add));

        PendingEffects restored = EffectsCodec.decode(records.iterator());

        assertThat(EntryCodec.decode(entry(tracked)).content())
                .isEqualTo(Content.Decided.of(EVENTS, tracked));
        assertThat(restored.written("in")).isEqualTo(last);
        assertThat(restored.outbox("out").oldest().orElseThrow().originText())
                .isEqualTo("fffffffffffffffe");
        EntryEffects plain =
                EntryEffects.of(List.of(), List.of(), List.of("o"))
                        .acknowledging(new Acknowledgement("i", last, false));
        assertThat(EffectsCodec.encode(plain))
                .asHexString()
                .isEqualTo(
                        "121C0A01691212090700000000000000110100000000000000"
                                + "1D00000000"
                                + "2A016F");
    }

    @Test
    void aGroupWithoutEffectsWritesTheBytesOfEarlierBuilds() {
        assertThat(entry(EntryEffects.NONE))
                .asHexString()
                .isEqualTo(
                        "090700000000000000"
                                + "112A00000000000000"
                                + "190500000000000000"
                                + "62050A01610A00");
        assertThat(snapshot(PendingEffects.NONE))
                .asString(StandardCharsets.ISO_8859_1)
                .isEqualTo("ringfence snapshot 1\n\0\0\0\1\1");
    }

    @Test
    void theRecordsOfASnapshotRestoreTheTimersAndTheOutboxes() {
        PendingEffects pending = PendingEffects.NONE.after(ID, 5, EVENTS, EFFECTS);
        List<byte[]> records = new ArrayList<>();
        EffectsCodec.encode(pending).forEach(part -> part.forEachRemaining(records::add));

        assertThat(EffectsCodec.decode(records.iterator())).isEqualTo(pending);
        assertThat(snapshot(pending))
                .asString(StandardCharsets.ISO_8859_1)
                .startsWith("ringfence snapshot 3\n");
        assertThatThrownBy(
                        () ->
                                EffectsCodec.verify(
                                        pending.with(new ScheduledTimer("c", 1)),
                                        records.iterator()))
                .hasMessageContaining("differ");
    }

    @Test
    void deadLettersAndMetadataSurviveEntriesAndSnapshots() {
        Metadata metadata = Metadata.of(Map.of("user", "änn", "empty", ""));
        EntryEffects publishes = EntryEffects.of(List.of(), List.of(), List.of("o"));
        PendingEffects pending = PendingEffects.NONE.after(ID, 5, EVENTS, publishes, metadata);
        DeadLetter.Cause cause = new DeadLetter.Cause(3, "404");
        long index = 50;
        for (Acknowledgement each :
                List.of(
                        Acknowledgement.dead("o", new EventId(ID, 0), cause),
                        Acknowledgement.dead("o", new EventId(ID, 1), cause),
                        Acknowledgement.of(Acknowledgement.Kind.RETRY, "o", new EventId(ID, 1)))) {
            EntryEffects effects = EntryEffects.NONE.acknowledging(each);
            Entry entry =
                    Entry.of(
                            EntryId.of(7, ++index),
                            index,
                            new Content.Decided(
                                    List.of(),
                                    Payload.EMPTY,
                                    Optional.empty(),
                                    Optional.empty(),
                                    effects,
                                    metadata,
                                    "Pay"));
            assertThat(EntryCodec.decode(EntryCodec.encode(entry))).isEqualTo(entry);
            pending = pending.after(entry.id(), index, List.of(), effects);
        }
        List<byte[]> records = new ArrayList<>();
        EffectsCodec.encode(pending).forEach(part -> part.forEachRemaining(records::add));

        assertThat(pending.outbox("o").deadLetters()).hasSize(1);
        assertThat(EffectsCodec.decode(records.iterator())).isEqualTo(pending);
        Entry command =
                Entry.of(ID, 5, new Content.Command(Payload.utf8("c"), Optional.empty(), metadata));
        assertThat(EntryCodec.decode(EntryCodec.encode(command))).isEqualTo(command);
    }

    @Test
    void theFeedHasTheseBytesInASnapshot() throws IOException {
        PendingEffects pending = PendingEffects.NONE;
        for (Entry entry : EntrySamples.feedEntries()) {
            Content.Decided content = (Content.Decided) entry.content();
            pending =
                    pending.after(entry.id(), content.feed())
                            .after(entry.id(), 5, List.of(), content.effects());
            byte[] bytes = EntryCodec.encode(entry);
            assertThat(Proto.Entry.parseFrom(bytes).toByteArray()).isEqualTo(bytes);
        }
        List<byte[]> records = new ArrayList<>();
        EffectsCodec.encode(pending).forEach(part -> part.forEachRemaining(records::add));

        assertThat(EffectsCodec.decode(records.iterator())).isEqualTo(pending);
        assertThat(records)
                .map(HexFormat.of()::formatHex)
                .isEqualTo(Files.readAllLines(Path.of("src/test/resources/golden/feed.hex")));
    }

    @Test
    void aRequestKeepsTheRewindThatItsSenderKnew() {
        for (EntryId rewound : List.of(EntryId.ZERO, ID)) {
            Acknowledgement request =
                    new Acknowledgement("o", new EventId(ID, 1))
                            .with(
                                    new Acknowledgement.Detail(
                                            Optional.of(rewound), List.of(), List.of()));
            Payload bytes = EffectsCodec.encode(request, Optional.empty());

            assertThat(EffectsCodec.acknowledge(1, bytes).acknowledgement()).isEqualTo(request);
        }
    }

    @Test
    void theKeyOfAHeldMessageSurvivesEntriesAndSnapshots() {
        EntryEffects holds = EntryEffects.NONE.sending(List.of(Sent.held(Payload.utf8("c"))));
        String longKey = "k" + "😀".repeat(50_000);
        List<String> keys =
                Stream.of("", "a b\n\0", "?", "\uD83D", longKey, longKey + 1)
                        .map(Envelope::heldKey)
                        .toList();
        PendingEffects pending = PendingEffects.NONE;
        for (String key : keys) {
            Metadata metadata = Envelope.holding(key, Metadata.NONE);
            Content content =
                    new Content.Decided(
                            List.of(),
                            Payload.EMPTY,
                            Optional.empty(),
                            Optional.empty(),
                            holds,
                            metadata,
                            "");
            Entry entry = Entry.of(EntryId.of(7, 1 + keys.indexOf(key)), 5, content);
            assertThat(EntryCodec.decode(EntryCodec.encode(entry))).isEqualTo(entry);
            assertThat(metadata.sizeBytes()).isLessThan(2_048);
            pending = pending.after(entry.id(), 5, List.of(), holds, metadata);
        }
        List<byte[]> records = new ArrayList<>();
        EffectsCodec.encode(pending).forEach(part -> part.forEachRemaining(records::add));

        assertThat(EffectsCodec.decode(records.iterator()).outbox("messages.held").heldKeys())
                .containsExactlyInAnyOrderElementsOf(keys);
    }

    @Test
    void aHeldMessageIsStoredInTheFieldsOfEarlierDataFormats() {
        Metadata metadata = Envelope.holding(Envelope.heldKey("a\uD83D"), Metadata.NONE);

        assertThat(metadata.pairs()).containsExactly("ringfence.message", "held for a?...e3fc");
        assertThatThrownBy(() -> Metadata.of(metadata.values())).hasMessageContaining("reserved");
        assertThat(
                        EffectsCodec.encode(
                                EntryEffects.NONE.sending(List.of(Sent.held(EVENTS.get(0))))))
                .asHexString()
                .isEqualTo("3A120A0D6D657373616765732E68656C64120161");
    }

    @Test
    void aLeaderOfAnEarlierBuildRemovesNothingForAnAcknowledgementOfOneEvent() throws IOException {
        Payload request =
                EffectsCodec.encode(
                        Acknowledgement.of(Acknowledgement.Kind.ONE, "o", new EventId(ID, 1)),
                        Optional.empty());
        Proto.Acknowledge.Builder known =
                Proto.Acknowledge.parseFrom(request.toByteArray()).toBuilder();
        known.getAcknowledgementBuilder().clearSelection();

        assertThat(
                        EffectsCodec.acknowledge(1, Payload.wrap(known.build().toByteArray()))
                                .acknowledgement())
                .isEqualTo(new Acknowledgement("o", EventId.ZERO));
    }

    @Test
    void anEntryCountsAsLargeAsItsChangesOnEveryReplica() {
        for (EntryEffects effects : List.of(EntryEffects.NONE, EFFECTS)) {
            Content content = Content.Decided.of(EVENTS, effects).withChangeBytes(500_000);
            byte[] bytes = EntryCodec.encode(Entry.of(ID, 5, content));

            assertThat(bytes).hasSizeLessThan(1_000);
            assertThat(EntryCodec.decode(bytes).content()).isEqualTo(content);
            assertThat(EntryCodec.decode(bytes).sizeBytes()).isEqualTo(500_000);
        }
    }
}
