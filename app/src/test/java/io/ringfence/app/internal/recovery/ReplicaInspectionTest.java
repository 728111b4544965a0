package io.ringfence.app.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.persistence.internal.inspection.JournalFinding;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.replica.Event;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ReplicaInspectionTest {
    private static final Incarnation FIRST = Incarnation.first("a");

    private final JournalCommand.ReplicaInspection r1 =
            new JournalCommand.ReplicaInspection("ringfence|g|r1", 20);
    private long number;

    private void found(Event event) {
        JournalFinding.Row row =
                new JournalFinding.Row(++number, "E1", 1, "w", Instant.ofEpochSecond(number));
        r1.onEvent(new JournalFinding.ReadableRow(row, event));
    }

    private static Founding founding() {
        TreeMap<ReplicaId, Incarnation> voters = new TreeMap<>();
        voters.put(ReplicaId.of("r1"), FIRST);
        return new Founding(new GroupId("g", "1"), Term.of(1), voters);
    }

    /** Entries of an epoch that follow the given entry. */
    private static Event append(EntryId previous, long epoch, int count, long commit) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            EntryId id = EntryId.of(epoch, previous.index().value() + i);
            entries.add(Entry.of(id, 0, new Content.NoOp()));
        }
        return new Event.EntriesAppended(previous, entries, Index.of(commit));
    }

    private static Event installed(EntryId at) {
        LogPosition position = new LogPosition(at, 0, 1_000, List.of());
        Digest any = new Digest("aa");
        return new Event.SnapshotInstalled(new Snapshot(position, any, any, any, 1, 10));
    }

    @Test
    @DisplayName("F11 discarded entries are reported and counted, whatever replaced them")
    void discardedEntriesAreReportedAndCounted() {
        found(new Event.Started(FIRST));
        found(new Event.GroupFounded(founding()));
        found(append(EntryId.ZERO, 1, 5, 2));
        found(append(EntryId.of(1, 4), 2, 2, 4));
        found(installed(EntryId.of(3, 9)));
        found(append(EntryId.of(3, 9), 3, 2, 10));
        found(new Event.Quarantined("damage"));
        found(new Event.RebuildStarted(founding()));
        assertThat(r1.json().get("discarded").intValue()).isEqualTo(4);
        assertThat(r1.json().get("damage")).isEmpty();
        assertThat(r1.lines())
                .anyMatch(line -> line.endsWith("discarded [1/5]"))
                .anyMatch(line -> line.endsWith("discarded unless committed [2/5, 2/6]"))
                .anyMatch(line -> line.endsWith("discarded unless committed [3/11]"))
                .anyMatch(line -> line.contains("8 events in the journal, 4 entries discarded"));
    }
}
