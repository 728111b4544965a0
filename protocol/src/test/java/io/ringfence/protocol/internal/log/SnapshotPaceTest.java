package io.ringfence.protocol.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients write all that the pace allows, to a log that has a snapshot after each 16 MiB. */
class SnapshotPaceTest {
    private static final long MIB = 1 << 20;
    private static final long SPACING_BYTES = 16 * MIB;
    private static final long TAIL_BYTES = 4 * MIB;
    private static final LogLimit LIMIT = new LogLimit(54 * MIB, false);
    private static final Content COMMAND =
            new Content.Command(Payload.wrap(new byte[8_192]), Optional.empty());

    private Log log = Log.EMPTY;
    private SnapshotPace pace = SnapshotPace.idle(TAIL_BYTES);
    private LogPosition at = log.origin();
    private long nowMillis;
    private long lastBytes;

    @ParameterizedTest
    @CsvSource({
        "25, 25, 0, 600",
        "90, 90, 0, 600",
        "90, 25, 0, 600",
        "25, 60, 0, 600",
        "45, 45, 20, 600",
        "25, 50, 0, 1200"
    })
    void eachSecondOfASnapshotHasAPartOfTheRoom(int before, int seconds, int idle, int mebibytes) {
        assertThat(take(before, 0, 600).getMin()).as("the first snapshot").isPositive();
        for (int i = 0; i < 6; i++) {
            LongSummaryStatistics perSecond = take(seconds, idle, mebibytes);
            assertThat(perSecond.getMin()).isGreaterThan(SPACING_BYTES / seconds / 5);
            assertThat(log.sizeBytes()).isLessThan(LIMIT.highBytes());
        }
    }

    @Test
    void afterAQuickSnapshotTheNextOneIsNotPacedUntilItIsSlow() {
        take(0, 0, 1);
        start();
        assertThat(report(0, 0).isPacing()).isFalse();
        nowMillis += 1_000;
        assertThat(report(0, 0).isPacing()).isTrue();
    }

    /** A marker that has waited for the previous snapshot may lie right after it. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 8})
    void aSnapshotThatFreesNothingLeavesHalfOfTheRoomToTheNext(int freeMebibytes) {
        take(25, 0, 600);
        fill(new LogLimit(LIMIT.bytes(), false, freeMebibytes * MIB));

        at = log.position(at.id().index().next());
        long marked = write(25, 0, 600).getSum();
        at = log.position(log.lastId().index());
        LongSummaryStatistics next = write(25, 0, 600);

        assertThat(next.getMin()).as("bytes in each second of the next snapshot").isPositive();
        assertThat(marked).isBetween(freeMebibytes * MIB / 3, freeMebibytes * MIB / 2);
    }

    private LongSummaryStatistics take(int seconds, int idle, int mebibytes) {
        start();
        return write(seconds, idle, mebibytes);
    }

    /** The bytes that were written in each second. The first {@code idle} ones show no progress. */
    private LongSummaryStatistics write(int seconds, int idle, int mebibytes) {
        fill(report(0, 0));
        LongSummaryStatistics perSecond = new LongSummaryStatistics();
        for (int second = 1; second <= seconds; second++) {
            nowMillis += 1_000;
            double done = Math.max(0.0, second - idle) / (seconds - idle);
            long writtenBytes = Math.round(Math.min(1, done / 0.8) * mebibytes * MIB);
            perSecond.accept(fill(report(writtenBytes, Math.max(0, done - 0.8) / 0.2)));
        }
        lastBytes = mebibytes * MIB;
        log = log.compactUpTo(log.firstWithTotalBytes(at.totalBytes() - TAIL_BYTES));
        return perSecond;
    }

    private void start() {
        while (totalBytes() / SPACING_BYTES == at.totalBytes() / SPACING_BYTES) append();
        at = log.position(log.firstWithTotalBytes(totalBytes() / SPACING_BYTES * SPACING_BYTES));
    }

    private LogLimit report(long writtenBytes, double readBack) {
        SnapshotPace.Work work = new SnapshotPace.Work(at, lastBytes, writtenBytes, readBack);
        pace = pace.after(Optional.of(work), log, LIMIT, nowMillis);
        return pace.saving(log, LIMIT);
    }

    private long fill(LogLimit limit) {
        long before = totalBytes();
        while (log.sizeBytes() < limit.bytes() - limit.reserveBytes() - limit.savedBytes()) {
            append();
        }
        return totalBytes() - before;
    }

    private void append() {
        log =
                log.append(
                        List.of(
                                Entry.of(
                                        EntryId.of(1, log.lastId().index().value() + 1),
                                        0,
                                        COMMAND)));
    }

    private long totalBytes() {
        return log.totalBytes(log.lastId().index());
    }
}
