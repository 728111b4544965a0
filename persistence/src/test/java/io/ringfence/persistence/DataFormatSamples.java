package io.ringfence.persistence;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Report;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.Round;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The {@link Samples} that contain a data format. */
final class DataFormatSamples {
    static final Snapshot SNAPSHOT =
            new Snapshot(
                    new LogPosition(
                            EntryId.of(3, 2),
                            1_700_000_000_001L,
                            987,
                            List.of(),
                            Optional.empty(),
                            2,
                            List.of(),
                            1,
                            0),
                    Samples.SNAPSHOT.chain(),
                    Samples.SNAPSHOT.state(),
                    Samples.SNAPSHOT.content(),
                    3,
                    786_433);

    static final Snapshot AFTER_STEPS =
            new Snapshot(
                    new LogPosition(
                            EntryId.of(3, 2),
                            1_700_000_000_001L,
                            987,
                            List.of(),
                            Optional.empty(),
                            2,
                            List.of(),
                            3,
                            86_400_000),
                    Samples.SNAPSHOT.chain(),
                    Samples.SNAPSHOT.state(),
                    Samples.SNAPSHOT.content(),
                    3,
                    786_433);

    static final TypeShape SHAPE =
            new TypeShape(
                    "@ record\n events Order\nOrder record\n größe int\n note java.lang.String\n",
                    new TreeMap<>(Map.of("Order.größe", "5", "Order.note", "\"web\"")));

    static final Snapshot SHAPED =
            new Snapshot(
                    new LogPosition(
                            EntryId.of(3, 2),
                            1_700_000_000_001L,
                            987,
                            List.of(),
                            Optional.empty(),
                            2,
                            List.of(),
                            4,
                            0,
                            SHAPE),
                    Samples.SNAPSHOT.chain(),
                    Samples.SNAPSHOT.state(),
                    Samples.SNAPSHOT.content(),
                    3,
                    786_433);

    private DataFormatSamples() {}

    static void addEvents(Map<String, Event> all) {
        Content raised = new Content.VersionRaised(2, 1, true);
        List<Entry> entries = List.of(Entry.of(EntryId.of(7, 42), 1_700_000_000_000L, raised));
        all.put(
                "EntriesAppended-format",
                new Event.EntriesAppended(Samples.PREVIOUS, entries, Samples.COMMIT));
        all.put("SnapshotTaken-format", new Event.SnapshotTaken(SNAPSHOT, EntryId.of(3, 1)));
        all.put("SnapshotInstalled-format", new Event.SnapshotInstalled(SNAPSHOT));
        all.put(
                "EntriesAppended-step",
                new Event.EntriesAppended(
                        Samples.PREVIOUS, EntrySamples.stepEntries(), Samples.COMMIT));
        all.put(
                "EntriesAppended-purge",
                new Event.EntriesAppended(
                        Samples.PREVIOUS, EntrySamples.purgeEntries(), Samples.COMMIT));
        all.put(
                "EntriesAppended-messages",
                new Event.EntriesAppended(
                        Samples.PREVIOUS, EntrySamples.messageEntries(), Samples.COMMIT));
        all.put(
                "EntriesAppended-feed",
                new Event.EntriesAppended(
                        Samples.PREVIOUS, EntrySamples.feedEntries(), Samples.COMMIT));
        all.put("SnapshotTaken-steps", new Event.SnapshotTaken(AFTER_STEPS, EntryId.of(3, 1)));
        Content shaped = new Content.VersionRaised(2, 4, false, SHAPE);
        all.put(
                "EntriesAppended-shape",
                new Event.EntriesAppended(
                        Samples.PREVIOUS,
                        List.of(Entry.of(EntryId.of(7, 42), 1_700_000_000_000L, shaped)),
                        Samples.COMMIT));
        all.put("SnapshotTaken-shape", new Event.SnapshotTaken(SHAPED, EntryId.of(3, 1)));
    }

    static void addMessages(Map<String, Message> all) {
        all.put(
                "StreamOpened-format",
                new Response.StreamOpened(
                        Samples.VOTER,
                        Samples.TERM,
                        Samples.L1,
                        Samples.STREAM,
                        Samples.PREVIOUS,
                        Samples.COMMIT,
                        new Program(false, 2, 1)));
        all.put(
                "FoundAccepted-format",
                new Response.FoundAccepted(
                        Samples.VOTER,
                        Samples.TERM,
                        Samples.L1,
                        Samples.FOUNDING.group(),
                        2,
                        1,
                        TypeShape.NONE,
                        false));
        all.put(
                "InstallSnapshot-format",
                new Message.InstallSnapshot(
                        Samples.TERM, Samples.L1, Samples.STREAM, SNAPSHOT, Samples.R2, false));
        all.put(
                "InstallSnapshot-steps",
                new Message.InstallSnapshot(
                        Samples.TERM, Samples.L1, Samples.STREAM, AFTER_STEPS, Samples.R2, false));
        addShapedMessages(all);
    }

    private static void addShapedMessages(Map<String, Message> all) {
        all.put(
                "StreamOpened-shape",
                new Response.StreamOpened(
                        Samples.VOTER,
                        Samples.TERM,
                        Samples.L1,
                        Samples.STREAM,
                        Samples.PREVIOUS,
                        Samples.COMMIT,
                        new Program(false, 2, 4, SHAPE, true)));
        all.put(
                "FoundAccepted-shape",
                new Response.FoundAccepted(
                        Samples.VOTER,
                        Samples.TERM,
                        Samples.L1,
                        Samples.FOUNDING.group(),
                        2,
                        4,
                        SHAPE,
                        true));
        all.put(
                "InstallSnapshot-shape",
                new Message.InstallSnapshot(
                        Samples.TERM, Samples.L1, Samples.STREAM, SHAPED, Samples.R2, false));
        Report report = new Report(List.of(), Optional.of(SHAPED.with(TypeShape.NONE)));
        all.put(
                "Appended-shape-left-out",
                new Response.Appended(
                        Samples.VOTER,
                        Samples.TERM,
                        Samples.L1,
                        Samples.STREAM,
                        Samples.COMMIT,
                        Round.ZERO,
                        report));
    }
}
