package io.ringfence.internal.replica.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.internal.replica.table.TableClaim.Writer;
import io.ringfence.internal.replica.table.TablePosition.Progress;
import io.ringfence.protocol.EntryId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The leaders of two releases take over one position from each other. */
class TableRolloutTest {
    private static final Progress APPLIED = Progress.at(EntryId.of(1, 10), 100);
    private static final TablePosition BY_FIRST =
            new TablePosition("shop", null, 1, "old", "first", true, APPLIED, null);

    private static TablePosition after(TablePosition found, Writer... leaders) {
        var group = new TableClaim.Claimant("shop", 1, EntryId.ZERO, false);
        var log = new TableClaim.Span(Progress.NONE, APPLIED, Optional.empty(), false);
        TablePosition position = found;
        for (Writer each : leaders) {
            TableClaim.Resumed resumed =
                    new TableClaim(group, log, each, true, false).resume(position);
            assertThat(resumed.gapSinceMillis()).isEmpty();
            position = resumed.position();
        }
        return position;
    }

    private static Writer alone(String layout, String code) {
        return new Writer(layout, code, false);
    }

    private static Writer waiting(String code) {
        return new Writer("old", code, true);
    }

    @Test
    void theSameReleaseStartsNoRefill() {
        assertThat(after(BY_FIRST, alone("old", "first"), waiting("first"))).isEqualTo(BY_FIRST);
    }

    @Test
    void otherCodeComparesTheRowsWithoutDoubtingTheHistory() {
        Refill refill = after(BY_FIRST, alone("old", "second")).refill();

        assertThat(refill.findsChanges()).isFalse();
        assertThat(refill.rewrites()).isFalse();
        assertThat(refill.doubts("new", -1)).isFalse();
    }

    @Test
    void leadersThatAlternateInARolloutLeaveOneRefillForItsEnd() {
        TablePosition mixed =
                after(BY_FIRST, waiting("second"), waiting("first"), waiting("second"));

        assertThat(mixed.refill()).isNull();
        assertThat(after(mixed, alone("old", "first")).refill()).isEqualTo(Refill.CONVERSION);
        assertThat(after(mixed, alone("new", "second")).refill().rewrites()).isTrue();
    }

    /** As after a rollback, or if only one release has a handler. */
    @Test
    void afterLeadersWithTwoLayoutsTheHandlerGetsAllRowsWhicheverRemains() {
        TablePosition mixed = after(BY_FIRST, new Writer("new", "second", true), waiting("first"));

        assertThat(mixed.refill()).isNull();
        assertThat(after(mixed, alone("old", "first")).refill().rewrites()).isTrue();
        assertThat(after(mixed, alone("new", "second")).refill().rewrites()).isTrue();
    }

    @Test
    void anActivationReplacesTheComparisonThatItsReleaseHasStarted() {
        TablePosition comparing = after(BY_FIRST, alone("old", "second"));
        comparing = comparing.with(APPLIED, comparing.refill().afterPage("k", 1));

        assertThat(after(comparing, alone("new", "second")).refill())
                .isEqualTo(after(BY_FIRST, alone("new", "second")).refill());
    }

    @Test
    void theLastReleaseComparesEachRowWithinTwoRounds() {
        Random random = new Random(1);
        for (int run = 0; run < 1_000; run++) {
            List<String> rows = new ArrayList<>(List.of("first", "first", "first", "first"));
            TablePosition position = BY_FIRST;
            for (int turn = 0; turn < 6; turn++) {
                String code = random.nextBoolean() ? "first" : "second";
                position = after(position, new Writer("old", code, random.nextBoolean()));
                rows.set(random.nextInt(rows.size()), code);
                position = pages(position, random.nextInt(4), rows, code);
            }
            String last = random.nextBoolean() ? "first" : "second";

            position = pages(after(position, alone("old", last)), 2 * rows.size() + 2, rows, last);

            assertThat(position.refill()).isNull();
            assertThat(rows).containsOnly(last);
        }
    }

    /** A page has one row, which then names the code that has written it. */
    private static TablePosition pages(
            TablePosition from, int count, List<String> rows, String code) {
        Refill refill = from.refill();
        for (int page = 0; page < count && refill != null; page++) {
            int next = refill.after().isEmpty() ? 0 : Integer.parseInt(refill.after()) + 1;
            if (!refill.sweeps()) rows.set(next, code);
            boolean ends = refill.sweeps() || next == rows.size() - 1;
            refill = refill.afterPage(ends ? null : String.valueOf(next), 1);
        }
        return from.with(from.progress(), refill);
    }
}
