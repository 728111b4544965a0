package io.ringfence.internal.replica.table;

import static java.util.stream.Collectors.partitioningBy;

import io.ringfence.fence.internal.FenceTable;
import io.ringfence.internal.replica.table.RefusedRows.Due;
import io.ringfence.internal.replica.table.RefusedRows.Refused;
import io.ringfence.internal.replica.table.RefusedRows.Summary;
import io.ringfence.internal.replica.table.RefusedRows.Taken;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Writes one partition's batches, so that a row that is refused holds up no other (ADR 0082). A
 * batch that is refused is set aside as a whole. Its rows are then written in ever smaller groups,
 * until each that remains has been refused alone. Each attempt is a transaction of its own, because
 * a savepoint undoes neither a framework's state nor a failure at the commit.
 */
final class RowWriter<S> {
    /** After so many refused changes without an accepted one, the fault is likely the table's. */
    private static final int REFUSALS_IN_A_ROW_MAX = 20;

    /** New decisions get their turn after attempts for this long. */
    private static final long ATTEMPTS_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Attempts that achieve nothing get one in this many parts of the time. */
    private static final int FUTILE_SHARE = 10;

    /** An erasure or another partition may have changed the rows meanwhile. */
    private static final long PAUSE_MILLIS_MAX = 1_000;

    /** Runs transactions in which the partition's position is locked, and is the expected one. */
    interface Locked {
        <T> T run(String subject, FenceTable.Work<T> work)
                throws ExecutionException, InterruptedException;
    }

    /** Which of a batch's rows are set aside without an attempt. */
    private enum Aside {
        /** Those whose keys have rows there. Otherwise one busy entity would fail each batch. */
        FOLLOWERS,
        CHANGES,
        ALL
    }

    /**
     * @param accepted whether the table has got a change
     */
    private record Written(Batch batch, boolean setAside, boolean accepted) {}

    private final TableRows<S> rows;
    private final StateWriter<S> states;
    private final RefusedRows refused;
    private final TablePositions positions;
    private final RowFormat<S> format;
    private final Locked locked;
    private Summary summary = Summary.NONE;
    private int refusalsInARow;
    private long retryNanos = System.nanoTime();
    private long exchangeNanos = System.nanoTime();

    RowWriter(
            TableRows<S> rows,
            RefusedRows refused,
            TablePositions positions,
            RowFormat<S> format,
            Locked locked) {
        this.rows = rows;
        this.states = new StateWriter<>(rows.table());
        this.refused = refused;
        this.positions = positions;
        this.format = format;
        this.locked = locked;
    }

    Summary summary() {
        return summary;
    }

    /** When {@link #retry} is next due, while rows are set aside. */
    long retryNanos() {
        return retryNanos;
    }

    /** How many changes were refused since the last accepted one, if these are many; or 0. */
    int refusalsInARow() {
        return refusalsInARow >= REFUSALS_IN_A_ROW_MAX ? refusalsInARow : 0;
    }

    /**
     * Returns the position with which a leader continues. Changes that were set aside are stale if
     * the table has missed entries, or a build that ignores them has written it. A refill then
     * finds those entities again.
     */
    TablePosition resume(Connection sql, TablePosition found, TablePosition next)
            throws SQLException {
        // They were dropped with their table, or a backup lacks them.
        if (!RefusedRows.isInUse(sql, rows.table())) {
            return found.refusing() ? refilling(next) : next;
        }
        if (found.start() == TablePosition.Start.EMPTY) {
            refused.remove(sql, true, Long.MAX_VALUE);
        }
        boolean current = found.refusing() && next.progress().equals(found.progress());
        boolean stale = !current && refused.hasChanges(sql);
        if (stale) refused.remove(sql, true, 0);
        summary = refused.summary(sql);
        return (stale ? refilling(next) : next).refusing(summary.rows() > 0);
    }

    private static TablePosition refilling(TablePosition at) {
        return at.refilling(true, at.progress().index(), at.progress().stampMillis());
    }

    /** Returns what it has written or set aside, which may be only the start of the batch. */
    Batch write(Batch batch) throws ExecutionException, InterruptedException {
        String subject = "the entries up to " + batch.to().entry();
        Written written = null;
        for (int attempt = 0; written == null; attempt++) {
            Aside aside = Aside.values()[attempt];
            try {
                written = locked.run(subject, sql -> write(sql, batch, aside));
            } catch (ExecutionException e) {
                if (aside == Aside.ALL) throw e;
                Refusal cause = Refusal.of(e.getCause()).orElseThrow(() -> e);
                locked.run("its refused rows", sql -> run(() -> refused.create(sql, cause)));
            }
        }
        if (written.accepted()) refusalsInARow = 0;
        if (written.setAside() && !summary.waiting()) {
            summary = summary.afterAdding();
            retryNanos = System.nanoTime();
        }
        return written.batch();
    }

    private Written write(Connection sql, Batch all, Aside aside) throws SQLException {
        BatchRows<S> batch = BatchRows.of(sql, rows, format, all);
        Set<String> changed = Set.of();
        Set<String> explained = Set.of();
        if (all.from().refusing()) {
            var keys = batch.changes().stream().map(each -> SqlText.key(each.key()));
            changed = refused.among(sql, keys, false);
            keys = batch.history().stream().map(row -> row[HistoryRows.KEY]);
            explained = refused.among(sql, keys, true);
        }
        return write(sql, batch, aside, new Waiting(changed, explained));
    }

    /** The keys that have a change set aside, and those that have rows of the history there. */
    private record Waiting(Set<String> changed, Set<String> explained) {
        boolean has(RowChange<?> change) {
            return changed.contains(SqlText.key(change.key()));
        }

        boolean has(String[] row) {
            return explained.contains(row[HistoryRows.KEY]);
        }
    }

    private Written write(Connection sql, BatchRows<S> batch, Aside aside, Waiting waiting)
            throws SQLException {
        Map<Boolean, List<RowChange<S>>> changes =
                batch.changes().stream()
                        .collect(partitioningBy(c -> aside != Aside.FOLLOWERS || waiting.has(c)));
        Map<Boolean, List<String[]>> history =
                batch.history().stream()
                        .collect(partitioningBy(row -> aside == Aside.ALL || waiting.has(row)));
        refused.addChanges(sql, changes.get(true));
        List<String> ids = rows.history().reserve(sql, history.get(true).size());
        refused.addHistory(sql, history.get(true), ids);
        states.write(sql, changes.get(false), () -> rows.history().insert(sql, history.get(false)));
        boolean setAside = !changes.get(true).isEmpty() || !history.get(true).isEmpty();
        Batch written = setAside ? batch.batch().refusing() : batch.batch();
        if (!written.to().equals(written.from())) positions.write(sql, written.to());
        return new Written(written, setAside, !changes.get(false).isEmpty());
    }

    /**
     * Tries rows that are due, for a short time. Returns the error of a row that was refused for
     * the first time.
     *
     * @param expiredMillis rows of the history up to this time are deleted
     */
    Optional<String> retry(long expiredMillis) throws ExecutionException, InterruptedException {
        long startNanos = System.nanoTime();
        List<Due> due =
                locked.run(
                        "its refused rows",
                        sql -> {
                            refused.remove(sql, false, expiredMillis);
                            return refused.due(sql, rows.charsMax());
                        });
        List<Refused> failed = new ArrayList<>();
        List<Due> accepted = attempt(due, failed, startNanos + ATTEMPTS_NANOS);
        summary =
                locked.run(
                        "its refused rows",
                        sql -> {
                            refused.refuse(sql, failed);
                            return refused.summary(sql);
                        });
        List<Refused> first = failed.stream().filter(each -> each.row().isNew()).toList();
        refusalsInARow += (int) first.stream().filter(each -> each.row().id() == 0).count();
        if (summary.rows() == 0 || accepted.stream().anyMatch(row -> row.id() == 0)) {
            refusalsInARow = 0;
        }
        if (failed.stream().anyMatch(each -> each.why().clash() && each.row().attempts() > 0)) {
            exchange();
        }
        long nowNanos = System.nanoTime();
        boolean futile = accepted.isEmpty() && !summary.waiting();
        long restNanos = (nowNanos - startNanos) * (futile ? FUTILE_SHARE - 1 : 1);
        long dueMillis = Math.min(summary.dueInMillis(), PAUSE_MILLIS_MAX);
        retryNanos = nowNanos + Math.max(restNanos, TimeUnit.MILLISECONDS.toNanos(dueMillis));
        return first.stream().findFirst().map(each -> each.why().error());
    }

    /** Returns the accepted rows. It accepts or refuses at least one, however long that takes. */
    private List<Due> attempt(List<Due> due, List<Refused> failed, long endNanos)
            throws ExecutionException, InterruptedException {
        List<Due> accepted = new ArrayList<>();
        Deque<List<Due>> groups = new ArrayDeque<>();
        // Rows that were refused before are likely to be refused again, and would split the others.
        for (List<Due> each : due.stream().collect(partitioningBy(Due::isNew)).values()) {
            if (!each.isEmpty()) groups.push(each);
        }
        while (!groups.isEmpty()
                && (System.nanoTime() - endNanos < 0 || (accepted.isEmpty() && failed.isEmpty()))) {
            List<Due> group = groups.pop();
            Optional<Refusal> refusal = attempt(sql -> run(() -> write(sql, group)));
            if (refusal.isEmpty()) {
                accepted.addAll(group);
            } else if (group.size() == 1) {
                failed.add(new Refused(group.get(0), refusal.get()));
            } else {
                groups.push(group.subList(group.size() / 2, group.size()));
                groups.push(group.subList(0, group.size() / 2));
            }
        }
        return accepted;
    }

    private Optional<Refusal> attempt(FenceTable.Work<Boolean> work)
            throws ExecutionException, InterruptedException {
        try {
            locked.run("its refused rows", work);
            return Optional.empty();
        } catch (ExecutionException e) {
            return Optional.of(Refusal.of(e.getCause()).orElseThrow(() -> e));
        }
    }

    private void write(Connection sql, List<Due> group) throws SQLException {
        List<RowChange<S>> changes = new ArrayList<>();
        List<Taken> history = new ArrayList<>();
        for (Taken each : refused.take(sql, group)) {
            if (each.id() == 0) changes.add(each.change(format));
            else history.add(each);
        }
        states.write(sql, changes, () -> rows.history().insertLate(sql, history));
    }

    /** If the database refuses this too, the rows keep their own errors. */
    private void exchange() throws ExecutionException, InterruptedException {
        long startNanos = System.nanoTime();
        if (startNanos - exchangeNanos < 0) return;
        attempt(sql -> run(() -> new ValueExchange(sql, rows.table()).run()));
        exchangeNanos = startNanos + FUTILE_SHARE * (System.nanoTime() - startNanos);
    }

    private static boolean run(StateWriter.Statements statements) throws SQLException {
        statements.run();
        return true;
    }
}
