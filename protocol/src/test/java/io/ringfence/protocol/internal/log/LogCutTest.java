package io.ringfence.protocol.internal.log;

import static io.ringfence.protocol.Replicas.FOUNDING;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.commands;
import static io.ringfence.protocol.Replicas.entries;
import static io.ringfence.protocol.Replicas.entry;
import static io.ringfence.protocol.Replicas.id;
import static io.ringfence.protocol.Replicas.ids;
import static io.ringfence.protocol.Replicas.incarnation;
import static io.ringfence.protocol.Replicas.log;
import static io.ringfence.protocol.Replicas.readmission;
import static io.ringfence.protocol.Replicas.secondIncarnation;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.values.Invariants;
import io.ringfence.protocol.internal.values.Readmission;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compacted logs. */
class LogCutTest {
    private static final Log WHOLE = commands("1/1 1/2 3/3 3/4 3/5 6/6");
    private static final Log CUT = WHOLE.compactUpTo(Index.of(3));

    @Test
    void aCompactedLogHasTheEntriesAfterItsBase() {
        assertThat(CUT.base()).isEqualTo(id("3/3"));
        assertThat(CUT.size()).isEqualTo(3);
        assertThat(CUT.lastId()).isEqualTo(id("6/6"));
        assertThat(CUT.isEmpty()).isFalse();
        assertThat(CUT.range(Index.of(4), Index.of(6))).isEqualTo(entries("3/4 3/5 6/6"));
        assertThat(CUT.idsAfter(Index.of(4))).isEqualTo(ids("3/5 6/6"));
        assertThat(CUT.stampMillis()).isEqualTo(6);
    }

    @ParameterizedTest
    @CsvSource({"3/3, true", "2/3, false", "3/4, true", "1/2, false", "6/6, true", "6/7, false"})
    void aCompactedLogHoldsItsBaseAndNothingEarlier(String id, boolean held) {
        assertThat(CUT.holds(id(id))).isEqualTo(held);
    }

    @Test
    void entriesBeforeTheBaseAreUnavailable() {
        assertThat(CUT.idAt(Index.of(2))).isEmpty();
        assertThat(CUT.idAt(Index.of(3))).contains(id("3/3"));
        assertThatThrownBy(() -> CUT.entry(Index.of(3))).isInstanceOf(Invariants.Violation.class);
        assertThatThrownBy(() -> CUT.slice(Index.of(3), 9, 999))
                .isInstanceOf(Invariants.Violation.class);
        assertThatThrownBy(() -> CUT.compactUpTo(Index.of(2)))
                .isInstanceOf(Invariants.Violation.class);
        assertThatThrownBy(() -> CUT.truncateAfter(Index.of(2)))
                .isInstanceOf(Invariants.Violation.class);
    }

    @Test
    void compactionLeavesTheOriginalLogUnchanged() {
        assertThat(WHOLE.size()).isEqualTo(6);
        assertThat(CUT.append(entries("6/7")).lastId()).isEqualTo(id("6/7"));
        assertThat(WHOLE.append(entries("7/7")).entry(Index.of(7))).isEqualTo(entry("7/7"));
        assertThat(WHOLE.compactUpTo(Index.ZERO)).isSameAs(WHOLE);
    }

    @Test
    void aFullyCompactedLogContinuesFromItsBase() {
        Log none = WHOLE.compactUpTo(Index.of(6));
        assertThat(none.size()).isZero();
        assertThat(none.isEmpty()).isFalse();
        assertThat(none.lastId()).isEqualTo(id("6/6"));
        assertThat(none.stampMillis()).isEqualTo(6);
        assertThat(none.append(entries("6/7")))
                .isEqualTo(CUT.append(entries("6/7")).compactUpTo(Index.of(6)));
        assertThat(none).isEqualTo(Log.after(WHOLE.position(Index.of(6))));
    }

    @Test
    void timestampsAndEpochsContinueFromTheBase() {
        Log none = WHOLE.compactUpTo(Index.of(6));
        Entry early = Entry.of(id("6/7"), 5, new Content.NoOp());
        assertThatThrownBy(() -> none.append(List.of(early)))
                .isInstanceOf(Invariants.Violation.class)
                .hasMessageContaining("stamps never fall along a log");
        assertThatThrownBy(() -> none.append(entries("5/7")))
                .isInstanceOf(Invariants.Violation.class)
                .hasMessageContaining("epochs never fall along a log");
        assertThat(CUT.truncateAfter(Index.of(3)).stampMillis()).isEqualTo(3);
        assertThat(CUT.stampAt(Index.of(3))).isEqualTo(3);
        assertThat(CUT.stampAt(Index.of(4))).isEqualTo(4);
    }

    @Test
    void sizesCountOnlyTheRemainingEntries() {
        int one = entry("1/2").sizeBytes();
        assertThat(WHOLE.sizeBytes()).isEqualTo(6L * one);
        assertThat(CUT.sizeBytes()).isEqualTo(3L * one);
        assertThat(CUT.truncateAfter(Index.of(4)).sizeBytes()).isEqualTo(one);
        assertThat(CUT.append(entries("6/7")).sizeBytes()).isEqualTo(4L * one);
    }

    @Test
    void theStateMachineVersionSurvivesCompaction() {
        Log raised =
                commands("1/1")
                        .append(List.of(Entry.of(id("1/2"), 2, new Content.VersionRaised(1))))
                        .append(entries("1/3"))
                        .append(List.of(Entry.of(id("1/4"), 4, new Content.VersionRaised(3))));
        assertThat(raised.version()).isEqualTo(3);
        assertThat(raised.version(Index.of(1))).isZero();
        assertThat(raised.version(Index.of(3))).isEqualTo(1);
        assertThat(raised.truncateAfter(Index.of(3)).version()).isEqualTo(1);
        assertThat(raised.compactUpTo(Index.of(3)).version()).isEqualTo(3);
        assertThat(raised.compactUpTo(Index.of(3)).truncateAfter(Index.of(3)).version())
                .isEqualTo(1);
        assertThat(Log.after(raised.position(Index.of(4))).version()).isEqualTo(3);
        assertThatThrownBy(
                        () ->
                                raised.append(
                                        List.of(
                                                Entry.of(
                                                        id("1/5"),
                                                        5,
                                                        new Content.VersionRaised(3)))))
                .isInstanceOf(Invariants.Violation.class)
                .hasMessageContaining("versions rise along a log");
    }

    /** r2 was readmitted twice, and then r3 once. */
    private static Log readmitted() {
        return commands("1/1")
                .append(
                        List.of(
                                readmission("2/2", R2, incarnation(R2)),
                                readmission("2/3", R3, secondIncarnation(R3)),
                                readmission("2/4", R2, secondIncarnation(R2)),
                                entry("2/5")));
    }

    @Test
    @DisplayName("M21 A recovered group forgets the voters up to its origin")
    void aRecoveredGroupForgetsEarlierVoters() {
        TreeMap<ReplicaId, Incarnation> before = new TreeMap<>(Map.of(R3, secondIncarnation(R3)));
        Members changed = new Members(before, new TreeMap<>(), new TreeMap<>());
        Entry change = Entry.of(id("2/6"), 6, new Content.MembersChanged(changed));
        Log log = readmitted().append(List.of(change));
        assertThat(log.memberHistory().members(FOUNDING)).isEqualTo(changed);
        Founding anew =
                new Founding(new GroupId("g", "g2"), Term.of(9), FOUNDING.voters(), id("2/6"));
        assertThat(log.memberHistory().members(anew)).isEqualTo(anew.members());
        assertThat(log.memberHistory().namedMembers(anew)).isEmpty();
        assertThat(log.memberHistory().readmissionOf(R2, anew)).isEmpty();
        Log readmittedSince = log.append(List.of(readmission("9/7", R2, secondIncarnation(R2))));
        assertThat(readmittedSince.memberHistory().readmissionOf(R2, anew)).isPresent();
    }

    @Test
    void votersAreKnownAfterCompaction() {
        Log cut = readmitted().compactUpTo(Index.of(4));
        assertThat(cut.memberHistory().voter(FOUNDING, R2)).contains(secondIncarnation(R2));
        assertThat(cut.memberHistory().readmissionOf(R2).map(Readmission::at)).contains(id("2/4"));
        assertThat(cut.memberHistory().readmissionOf(R3).map(Readmission::at)).contains(id("2/3"));
        assertThat(cut.truncateAfter(Index.of(4)).memberHistory().readmissionOf(R2)).isPresent();
    }

    @Test
    void aPositionHasTheNewestReadmissionOfEachReplica() {
        assertThat(readmitted().position(Index.of(3)))
                .isEqualTo(
                        new LogPosition(
                                id("2/3"),
                                3,
                                67 + 2 * 320,
                                List.of(
                                        new Readmission(R2, incarnation(R2), id("2/2")),
                                        new Readmission(R3, secondIncarnation(R3), id("2/3")))));
        assertThat(readmitted().position(Index.of(1)).readmissions()).isEmpty();
        assertThat(readmitted().position(Index.ZERO)).isEqualTo(LogPosition.ZERO);
        Log cut = readmitted().compactUpTo(Index.of(4));
        assertThat(cut.position(Index.of(5)).readmissions())
                .isEqualTo(readmitted().position(Index.of(5)).readmissions());
        assertThat(cut.position(Index.of(4))).isEqualTo(cut.origin());
    }

    @Test
    void aReadmissionAfterTheBaseReplacesTheEarlierOne() {
        Log cut = readmitted().compactUpTo(Index.of(3));
        assertThat(cut.memberHistory().readmissionOf(R2).map(Readmission::at)).contains(id("2/4"));
        assertThat(
                        cut.truncateAfter(Index.of(3))
                                .memberHistory()
                                .readmissionOf(R2)
                                .map(Readmission::at))
                .contains(id("2/2"));
    }

    @Test
    void logsOfDifferentOriginsAreNotEqual() {
        LogPosition other = new LogPosition(id("3/3"), 2, 201, List.of());
        assertThat(Log.after(other)).isNotEqualTo(CUT.truncateAfter(Index.of(3)));
    }

    @Test
    void compactedEntriesAreReleased() {
        Entry cut = Entry.of(id("1/1"), 0, new Content.NoOp());
        WeakReference<Entry> seen = new WeakReference<>(cut);
        Log rest =
                Log.EMPTY
                        .append(List.of(cut))
                        .append(List.of(Entry.of(id("1/2"), 0, new Content.NoOp())))
                        .compactUpTo(Index.of(1));
        cut = null;
        for (int i = 0; i < 50 && seen.get() != null; i++) System.gc();
        assertThat(Optional.ofNullable(seen.get())).isEmpty();
        assertThat(rest.lastId()).isEqualTo(id("1/2"));
    }

    @Test
    void repeatedCompactionLeavesOnlyTheTail() {
        Log log = Log.EMPTY;
        for (long i = 1; i <= 10_000; i++) {
            log = log.append(List.of(Entry.of(EntryId.of(1, i), 0, new Content.NoOp())));
            if (i % 100 == 0) log = log.compactUpTo(Index.of(i - 10));
        }
        assertThat(log.size()).isEqualTo(10);
        assertThat(log.base()).isEqualTo(id("1/9990"));
    }

    @Test
    void totalBytesIncludeCompactedEntries() {
        for (long i = 3; i <= 6; i++) {
            assertThat(CUT.totalBytes(Index.of(i))).isEqualTo(WHOLE.totalBytes(Index.of(i)));
        }
        Log replaced = CUT.truncateAfter(Index.of(4)).append(entries("7/5"));
        assertThat(replaced.totalBytes(Index.of(5))).isEqualTo(5 * Replicas.ENTRY_BYTES);
        assertThat(Log.after(CUT.origin()).totalBytes(Index.of(3)))
                .isEqualTo(3 * Replicas.ENTRY_BYTES);
    }
}
