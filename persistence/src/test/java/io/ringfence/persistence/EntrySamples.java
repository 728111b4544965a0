package io.ringfence.persistence;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Acknowledgement.Kind;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.FeedChange;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.effects.Subscription;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Entries of every kind of content. */
final class EntrySamples {
    private EntrySamples() {}

    /** Creates new entries on each call, because an entry caches its encoding. */
    static List<Entry> entries() {
        return List.of(
                Entry.of(EntryId.of(4, 42), 1_700_000_000_000L, command("x")),
                Entry.of(EntryId.of(6, 43), 1_700_000_000_001L, new Content.NoOp()),
                Entry.of(EntryId.of(7, 44), 1_700_000_000_001L, command("")),
                Entry.of(
                        EntryId.of(7, 45),
                        1_700_000_000_002L,
                        new Content.Readmitted(Samples.R2, Samples.THIRD)),
                Entry.of(EntryId.of(7, 46), 1_700_000_000_002L, new Content.SnapshotMarker()));
    }

    /** Session entries. */
    static List<Entry> sessionEntries() {
        Content command =
                new Content.Command(
                        Payload.utf8("x"), Optional.of(new InSession(EntryId.of(7, 41), 12, 9)));
        return List.of(
                Entry.of(
                        EntryId.of(7, 42),
                        1_700_000_000_000L,
                        new Content.OpenSession(Samples.LIMITS, false)),
                Entry.of(EntryId.of(7, 43), 1_700_000_000_001L, command));
    }

    /** Entries that close or evict sessions before they expire. */
    static List<Entry> endOfSessionEntries() {
        return List.of(
                Entry.of(
                        EntryId.of(7, 42),
                        1_700_000_000_000L,
                        new Content.OpenSession(Samples.LIMITS, true)),
                Entry.of(
                        EntryId.of(7, 43),
                        1_700_000_000_001L,
                        new Content.CloseSession(EntryId.of(7, 41))));
    }

    /** Membership change entries. */
    static List<Entry> changingEntries() {
        return List.of(
                Entry.of(
                        EntryId.of(7, 42),
                        1_700_000_000_000L,
                        new Content.MembersChanged(Samples.MEMBERS)));
    }

    /** Entries of commands that the leader handled. */
    static List<Entry> decidedEntries() {
        Optional<InSession> session = Optional.of(new InSession(EntryId.of(7, 41), 12, 9));
        Content.Decided made =
                new Content.Decided(
                        List.of(Payload.utf8("x"), Payload.utf8("")),
                        Payload.utf8("reply"),
                        Optional.empty(),
                        session);
        Content.Decided refused = Content.Decided.refused("sold out \u2717", Optional.empty());
        return List.of(
                Entry.of(EntryId.of(7, 42), 1_700_000_000_000L, new Content.VersionRaised(2)),
                Entry.of(EntryId.of(7, 43), 1_700_000_000_001L, made),
                Entry.of(EntryId.of(7, 44), 1_700_000_000_001L, refused));
    }

    /** A message that causes another one, and a message that is parked. */
    static List<Entry> messageEntries() {
        EntryEffects received =
                EntryEffects.NONE.acknowledging(
                        new Acknowledgement("from.3", new EventId(EntryId.of(2, 9), 1), true));
        return List.of(
                Entry.of(
                        EntryId.of(7, 42),
                        1_700_000_000_000L,
                        Content.Decided.of(
                                List.of(Payload.utf8("x")),
                                received.sending(List.of(Sent.to(17, Payload.utf8("credit")))))),
                Entry.of(
                        EntryId.of(7, 43),
                        1_700_000_000_001L,
                        Content.Decided.of(
                                List.of(),
                                received.sending(
                                        List.of(
                                                Sent.parked(
                                                        Payload.utf8("credit"), "it throws"))))));
    }

    /** A subscription, records in the direct encoding, and each request that changes the feed. */
    static List<Entry> feedEntries() {
        EventId id = new EventId(EntryId.of(7, 42), 0);
        OutboxEvent event = new OutboxEvent(id, 5, Payload.utf8("x"), -2, Metadata.NONE);
        List<Subscription> subscribed =
                List.of(
                        Subscription.toEvents("o", List.of("a", "b"), true),
                        Subscription.keeping("a", Long.MAX_VALUE));
        List<Content> all = new ArrayList<>();
        all.add(fed(subscribed, new FeedChange.Append(0, 0, 0, 1, 60)));
        all.add(fed(List.of(), new FeedChange.Append(0, 1, 60, 1, 300)));
        for (Acknowledgement each :
                List.of(
                        Acknowledgement.of(Kind.UP_TO, "o", id),
                        Acknowledgement.of(Kind.REWIND, "o", EventId.ZERO),
                        Acknowledgement.of(Kind.TAKE, "o", id)
                                .with(Acknowledgement.Detail.ofEvents(List.of(event.again()))),
                        Acknowledgement.of(Kind.REMOVE, "gone", EventId.ZERO),
                        Acknowledgement.erasing(List.of("a/\u00fc"), id))) {
            all.add(Content.Decided.of(List.of(), EntryEffects.NONE.acknowledging(each)));
        }
        return IntStream.range(0, all.size())
                .mapToObj(i -> Entry.of(EntryId.of(7, 42 + i), 1_700_000_000_000L, all.get(i)))
                .toList();
    }

    private static Content fed(List<Subscription> subscribed, FeedChange.Append append) {
        return Content.Decided.of(List.of(Payload.utf8("x")), EntryEffects.NONE)
                .feeding(EntryEffects.NONE, new FeedChange(subscribed, -2, List.of(append)));
    }

    static List<Entry> stepEntries() {
        Content step = new Content.ClockStep(86_400_000);
        return List.of(Entry.of(EntryId.of(7, 42), 1_700_000_000_000L, step));
    }

    static List<Entry> purgeEntries() {
        Content purge = new Content.SnapshotMarker(Index.of(40));
        return List.of(Entry.of(EntryId.of(7, 42), 1_700_000_000_000L, purge));
    }

    static Content command(String text) {
        return new Content.Command(Payload.utf8(text));
    }
}
