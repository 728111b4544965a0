package io.ringfence.internal.replica.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.internal.replica.table.TablePosition.Progress;
import io.ringfence.protocol.EntryId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Where a leader continues: after the positions of another group, and below the feed's floor. */
class TableClaimTest {
    private static final EntryId ORIGIN = EntryId.of(1_000, 1_000);
    private static final long BACKUP_MILLIS = 500;
    private static final Progress RESTORED = Progress.at(ORIGIN, BACKUP_MILLIS);
    private static final Progress LATER = Progress.at(EntryId.of(1_001, 2_000), 900);
    private static final TableClaim.Writer WRITER = new TableClaim.Writer("layout", "code", false);

    private static TableClaim claim(Progress base, boolean accepted) {
        var group = new TableClaim.Claimant("new", 3, ORIGIN, true);
        var log = new TableClaim.Span(base, LATER, Optional.empty(), false);
        return new TableClaim(group, log, WRITER, true, accepted);
    }

    private static TablePosition frozen(long changedMillis) {
        return frozen(changedMillis, "layout", true);
    }

    private static TablePosition frozen(long changedMillis, String layout, boolean history) {
        Progress progress = new Progress(1, 70, changedMillis + 1, changedMillis, true);
        return new TablePosition("old", null, 2, layout, "code", history, progress, null);
    }

    private static TableClaim.Resumed resume(TableClaim claim, TablePosition... others) {
        return claim.resume(claim.release(List.of(others)));
    }

    @Test
    void theTableOfItsBackupContinuesWithoutAGap() {
        var resumed = resume(claim(RESTORED, false), frozen(400), frozen(BACKUP_MILLIS));

        assertThat(resumed.gapSinceMillis()).isEmpty();
        assertThat(resumed.position().entry()).isEqualTo(ORIGIN);
        assertThat(resumed.position().refill()).isEqualTo(Refill.CHECK);
    }

    @Test
    void theComparisonAfterAReleaseDoesNotPreventThat() {
        TablePosition comparing = frozen(400).with(frozen(400).progress(), Refill.CONVERSION);

        var resumed = resume(claim(RESTORED, false), comparing);

        assertThat(resumed.gapSinceMillis()).isEmpty();
        assertThat(resumed.position().refill()).isEqualTo(Refill.CHECK);
    }

    @Test
    void anOlderBackupTakesOverNoLaterTableEvenAfterACompaction() {
        TablePosition later = frozen(BACKUP_MILLIS + 1);
        for (Progress base : List.of(RESTORED, LATER)) {
            assertThatThrownBy(() -> resume(claim(base, false), frozen(400), later))
                    .isInstanceOfSatisfying(
                            TableClaim.Foreign.class,
                            stop -> assertThat(stop.kind).isEqualTo("restored"));
            assertThat(resume(claim(base, true), frozen(400), later).gapSinceMillis())
                    .contains(401L);
        }
    }

    @Test
    void aTakeoverFinishesWhatAnyFormerPartitionHadLeftUndone() {
        TableClaim claim = claim(RESTORED, true);
        TablePosition rewriting = frozen(450).refilling(true, 0, 0);
        TablePosition outdated = frozen(450, "former layout", true);

        assertThat(resume(claim, rewriting).position().refill().rewrites()).isTrue();
        assertThat(resume(claim, frozen(400), outdated).position().refill().rewrites()).isTrue();
        assertThat(resume(claim, frozen(400), frozen(450, "layout", false)).gapSinceMillis())
                .contains(0L);
    }

    private static TableClaim.Resumed resumeBelow(Progress floor, boolean complete, Progress at) {
        var group = new TableClaim.Claimant("new", 3, EntryId.ZERO, false);
        var log = new TableClaim.Span(LATER, LATER, Optional.of(floor), complete);
        var found = new TablePosition("new", null, 3, "layout", "code", true, at, null);
        return new TableClaim(group, log, WRITER, true, false).resume(found);
    }

    @Test
    void onlyAFloorThatHasPassedDecisionsMakesAGap() {
        Progress early = Progress.at(EntryId.of(1, 2), 100);
        Progress floor = Progress.at(EntryId.of(1, 5), 200);

        assertThat(resumeBelow(early, false, floor).gapSinceMillis()).isEmpty();
        assertThat(resumeBelow(floor, false, floor).position().refill()).isNull();
        assertThat(resumeBelow(floor, false, early).gapSinceMillis()).contains(100L);
        assertThat(resumeBelow(floor, false, early).position().entry()).isEqualTo(floor.entry());
        assertThat(resumeBelow(floor, true, early).gapSinceMillis()).isEmpty();
        assertThat(resumeBelow(floor, true, early).position().entry()).isEqualTo(floor.entry());
    }
}
