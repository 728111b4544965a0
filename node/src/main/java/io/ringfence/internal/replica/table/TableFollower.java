package io.ringfence.internal.replica.table;

import io.ringfence.LeaderTask;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.Partition;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.entity.internal.Kind;
import io.ringfence.fence.internal.FenceTable;
import io.ringfence.fence.internal.SqlTimeouts;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.GroupEffects;
import io.ringfence.internal.replica.delivery.DeliveryRun;
import io.ringfence.internal.replica.delivery.HandlerCalls;
import io.ringfence.internal.replica.table.TablePosition.Progress;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.effects.Backoff;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one partition's rows of a table up to date during one epoch (ADR 0082). Each transaction
 * locks the position, and writes nothing unless that is the expected one. So a leader that was
 * replaced, or a database that was restored, never makes the rows disagree with the position.
 */
final class TableFollower<S> {
    private static final Logger LOG = LoggerFactory.getLogger(TableFollower.class);
    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(10);

    /** How often the history expires, and an idle table notices that its database was restored. */
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The pauses after a transaction with and without decisions, in which entries gather. */
    private static final long BUSY_PAUSE_MILLIS = 25;

    private static final long QUIET_PAUSE_MILLIS = 100;

    /** A table that the log has left behind may need a refill, so it tries again soon. */
    private static final long RETRY_MILLIS_MAX = 1_000;

    /** How often an idle table checks whether a rollout has ended. */
    private static final long ROLLOUT_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A table that has had no entry for this long acknowledges its position. */
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int FAILURES_PER_WARNING = 60;

    private static final long WARNING_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The position is not the expected one, so the transaction has written nothing. */
    private static final class Moved extends RuntimeException {
        Moved() {
            super(null, null, false, false);
        }
    }

    private final GroupContext shared;
    private final GroupEffects effects;
    private final TableDefinition<S> table;
    private final String name;
    private final Partition partition;
    private final Kind<S, ?, ?, ?> kind;
    private final TableRelease release;
    private final LeaderTask.Leadership leadership;
    private final BiConsumer<TablePosition, RefusedRows.Summary> written;
    private final HistoryConsumer consumer;
    private final PartitionReader reader;
    private final HandlerCalls calls;
    private final DeliveryRun run;
    private final RefillPace pace;

    /** For the schemas in which the table was found when the position was read. */
    private TablePositions positions;

    private TableRows<S> rows;
    private TableSchema schema;
    private RowWriter<S> writer;

    /** What the database has; null if it has to be read. */
    private TablePosition position;

    /** For the shape that was active when the position was read. */
    private RowFormat<S> format;

    private int failures;
    private int entriesMax = Integer.MAX_VALUE;
    private long checkNanos = System.nanoTime();
    private long pageNanos = System.nanoTime();
    private long warningNanos = System.nanoTime();

    /**
     * @param written gets each position that the database is known to have, and what is set aside
     */
    TableFollower(
            GroupContext shared,
            Requester<?, ?> requester,
            TableDefinition<S> table,
            Kind<S, ?, ?, ?> kind,
            TableRelease release,
            Partition partition,
            LeaderTask.Leadership leadership,
            BiConsumer<TablePosition, RefusedRows.Summary> written) {
        this.shared = shared;
        this.effects = shared.effects();
        this.table = table;
        this.name = GroupEffects.TABLE + table.name();
        this.partition = partition;
        this.release = release;
        this.kind = kind;
        this.leadership = leadership;
        this.written = written;
        this.reader = new PartitionReader(shared, partition, table, kind.name());
        SqlTimeouts timeouts = new SqlTimeouts(shared.settings().groups().statementTimeout());
        this.positions = new TablePositions(table, kind.name(), partition.number(), timeouts);
        this.calls = new HandlerCalls(shared, name);
        this.run = new DeliveryRun(shared, requester, CONFIRM_TIMEOUT);
        this.consumer = new HistoryConsumer(shared, run, name, kind.name(), leadership.token());
        this.pace = new RefillPace(partition.count(), System.nanoTime(), writesNanos());
    }

    void run() throws InterruptedException {
        try {
            while (leadership.isActive()) step();
        } finally {
            calls.close();
            effects.succeeded(name);
        }
    }

    private void step() throws InterruptedException {
        try {
            if (table.history().isPresent()) consumer.subscribe();
            if (position != null && consumer.isDue() && consumer.lacks(position)) {
                consumer.acknowledge(position);
            }
            if (position == null || release.owesRefill(position)) open();
            else if (System.nanoTime() - checkNanos >= 0) check();
            else if (position.refusing() && System.nanoTime() - writer.retryNanos() >= 0) retry();
            else follow();
        } catch (Moved e) {
            position = null;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TableClaim.Foreign foreign) stop(foreign);
            else failed(e.getCause());
        } catch (StateUnavailable e) {
            failed(e);
        }
    }

    /** Creates what is missing, and reads the position. */
    private void open() throws ExecutionException, InterruptedException {
        position = null;
        EntryId token = leadership.token();
        format = new RowFormat<>(table, kind, shared.types().release(), reader.shape(token));
        var own = release.writer(format.layout());
        TableClaim claim = reader.claim(token, own, effects.isAccepted(name));
        Optional<TablePosition> stored = locate(claim);
        if (stored.isEmpty()) return;
        TablePosition found = stored.get();
        if (!claim.mayTake(found) || (found.owner() != null && !reader.isOwn(token, found))) {
            try {
                found = claim.release(List.of(found));
            } catch (TableClaim.Foreign e) {
                throw new ExecutionException(e);
            }
        }
        if (found.start() == TablePosition.Start.UNKNOWN && !isStillLeading()) return;
        Optional<Integer> revision = format.revisionAt(found);
        call("its columns", sql -> schema.addRevisions(sql, revision));
        if (found.start() == TablePosition.Start.UNKNOWN) claim = afterRecorded(claim);
        TableClaim.Resumed resumed = claim.resume(found);
        TablePosition next = resume(stored.get(), found, resumed);
        if (next.refill() != null && !next.refill().equals(found.refill())) logRefill(found, next);
        advanced(next);
        // A handler's failure stays in the status until a batch is written.
        if (effects.isAccepted(name) || isIdle()) succeeded();
    }

    /** Without a position, only the history shows which of the feed's decisions it has. */
    private TableClaim afterRecorded(TableClaim claim)
            throws ExecutionException, InterruptedException {
        if (claim.log().kept().isEmpty()) return claim;
        Progress recorded = claim.log().kept().get();
        EntryId applied = claim.log().applied().entry();
        while (true) {
            List<LoggedDecision> next = reader.keptAfter(leadership.token(), recorded.entry());
            if (next.isEmpty()) return claim.after(recorded);
            EntryId last =
                    call("its history", sql -> rows.history().lastEntry(sql, next, applied))
                            .orElse(EntryId.ZERO);
            for (LoggedDecision each : next) {
                if (each.entry().compareTo(last) > 0) return claim.after(recorded);
                recorded = Progress.at(each.entry(), each.stampMillis());
            }
        }
    }

    private Optional<TablePosition> locate(TableClaim claim)
            throws ExecutionException, InterruptedException {
        TablePositions former = positions;
        TableDefinition<S> located = table.at(call("its schema", sql -> former.locate(sql, claim)));
        positions = former.of(located);
        rows = new TableRows<>(located, kind, partition.count());
        schema = new TableSchema(located, rows.history());
        var refused = new RefusedRows(located, kind.name(), partition);
        writer = new RowWriter<>(rows, refused, positions, format, this::locked);
        return call(
                "its position",
                sql -> {
                    positions.create(sql, schema);
                    positions.prepare(sql, claim, schema);
                    return lock(sql, claim.group().owner());
                });
    }

    private TablePosition resume(
            TablePosition stored, TablePosition found, TableClaim.Resumed resumed)
            throws ExecutionException, InterruptedException {
        RowWriter<S> used = writer;
        return locked(
                stored,
                resumed.position().owner(),
                "its position",
                sql -> {
                    TablePosition next = used.resume(sql, found, resumed.position());
                    if (next.equals(stored)) return next;
                    markGap(sql, resumed);
                    positions.write(sql, next);
                    return next;
                });
    }

    private void markGap(Connection sql, TableClaim.Resumed resumed) throws SQLException {
        if (table.history().isEmpty() || resumed.gapSinceMillis().isEmpty()) return;
        long sinceMillis = resumed.gapSinceMillis().get();
        String[] row = rows.history().gap(resumed.position(), partition.number(), sinceMillis);
        rows.history().insert(sql, List.<String[]>of(row));
    }

    private void logRefill(TablePosition found, TablePosition next) {
        if (found.start() == null
                && found.history()
                && next.history()
                && next.progress().index() > found.progress().index()) {
            LOG.warn(
                    "the table {} of group {} refills, and its history has a gap from {} to {}."
                            + " These decisions were skipped, were lost by its database, or are"
                            + " from before data format 6",
                    table.name(),
                    shared.group(),
                    found.entry(),
                    next.entry());
        } else {
            LOG.info("the table {} of group {} refills", table.name(), shared.group());
        }
    }

    private Optional<TablePosition> lock(Connection sql, String owner) throws SQLException {
        return positions.lock(sql, owner, leadership.epoch(), effects.nextAttempt());
    }

    private <T> T locked(String subject, FenceTable.Work<T> work)
            throws ExecutionException, InterruptedException {
        return locked(position, position.owner(), subject, work);
    }

    /** Runs the work while the position is locked. Throws {@link Moved}. */
    private <T> T locked(
            TablePosition expected, String owner, String subject, FenceTable.Work<T> work)
            throws ExecutionException, InterruptedException {
        FenceTable.Work<Optional<T>> guarded =
                sql ->
                        lock(sql, owner).equals(Optional.of(expected))
                                ? Optional.of(work.on(sql))
                                : Optional.empty();
        return call(subject, guarded).orElseThrow(Moved::new);
    }

    private void check() throws ExecutionException, InterruptedException {
        checkNanos = System.nanoTime() + CHECK_NANOS;
        locked("its position", sql -> true);
        if (table.history().isEmpty() || partition.number() > 0) return;
        long nowMillis = nowMillis();
        // New decisions get their turn between the batches.
        if (call("the expiry of its history", sql -> rows.history().expire(sql, nowMillis))) {
            checkNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(QUIET_PAUSE_MILLIS);
        }
    }

    private long nowMillis() {
        return shared.published().timeMillis(shared.clock().moment());
    }

    private void retry() throws ExecutionException, InterruptedException {
        Optional<String> error = writer.retry(rows.history().expiredMillis(nowMillis()));
        TablePosition next = position.refusing(writer.summary().rows() > 0);
        if (!next.equals(position)) {
            locked(
                    "its position",
                    sql -> {
                        positions.write(sql, next);
                        return true;
                    });
        }
        advanced(next);
        if (failures == 0 || isIdle()) succeeded();
        if (error.isEmpty() || System.nanoTime() - warningNanos < 0) return;
        warningNanos = System.nanoTime() + WARNING_PAUSE_NANOS;
        LOG.warn(
                "the table {} of group {} has set aside a row that is refused: {}",
                table.name(),
                shared.group(),
                oneLine(error.get()));
    }

    private static String oneLine(String text) {
        return text.replaceAll("[\\p{Cc}\\v]", " ");
    }

    private boolean isIdle() {
        return position.refill() == null
                && !writer.summary().waiting()
                && !shared.published().applied().at().isAfter(position.entry().index());
    }

    private void follow() throws ExecutionException, InterruptedException {
        Refill refill = position.refill();
        long startNanos = System.nanoTime();
        boolean pages = refill != null && startNanos - pageNanos >= 0;
        if (!pages) {
            long waitNanos = (refill == null ? checkNanos : pageNanos) - startNanos;
            if (position.code() == null) waitNanos = Math.min(waitNanos, ROLLOUT_CHECK_NANOS);
            if (position.refusing()) {
                waitNanos = Math.min(waitNanos, writer.retryNanos() - startNanos);
            }
            boolean owes = consumer.lacks(position);
            if (owes) waitNanos = Math.min(waitNanos, IDLE_NANOS);
            if (!shared.published()
                    .awaitState(position.entry().index().next(), Duration.ofNanos(waitNanos))) {
                if (owes) consumer.acknowledge(position);
                return;
            }
            startNanos = System.nanoTime();
        }
        Optional<List<String>> page = pages ? Optional.of(List.of()) : Optional.empty();
        if (pages && refill.sweeps()) {
            page = Optional.of(call("its keys", sql -> rows.keysAfter(sql, refill.after())));
        }
        Batch read =
                reader.read(leadership.token(), position, format.active(), entriesMax, page)
                        .orElse(null);
        if (read == null) {
            position = null;
            return;
        }
        Batch batch = writer.write(read);
        entriesMax = (int) Math.min(2L * entriesMax, Integer.MAX_VALUE);
        advanced(batch.to());
        succeeded();
        if (batch.behind()) {
            afterBacklog(batch, System.nanoTime() - startNanos);
            return;
        }
        if (pages) afterPage(refill, System.nanoTime() - startNanos);
        long millis = batch.decisions().isEmpty() ? QUIET_PAUSE_MILLIS : BUSY_PAUSE_MILLIS;
        long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
        if (refill != null) nanos = Math.min(nanos, pageNanos - System.nanoTime());
        TimeUnit.NANOSECONDS.sleep(nanos);
    }

    private long writesNanos() {
        return shared.metrics().leader().commitNanos();
    }

    /** Only the feed waits for a table that rests. */
    private void afterBacklog(Batch batch, long tookNanos) throws InterruptedException {
        if (!reader.isKept(position.entry())) return;
        long passed = batch.to().progress().index() - batch.from().progress().index();
        long applied = shared.published().applied().at().value();
        long restNanos =
                pace.afterBatch(tookNanos, System.nanoTime(), writesNanos(), passed, applied);
        TimeUnit.NANOSECONDS.sleep(Math.min(restNanos, CHECK_NANOS));
    }

    private void afterPage(Refill refill, long tookNanos) {
        long restNanos = pace.afterPage(tookNanos, System.nanoTime(), writesNanos());
        pageNanos = System.nanoTime() + Math.min(restNanos, CHECK_NANOS);
        if (position.refill() != null) return;
        LOG.info(
                "the table {} of group {} is refilled, after about {} comparisons",
                table.name(),
                shared.group(),
                refill.compared());
    }

    private void advanced(TablePosition to) {
        position = to;
        written.accept(to, writer.summary());
    }

    private <T> T call(String subject, FenceTable.Work<T> work)
            throws ExecutionException, InterruptedException {
        try {
            return calls.call(subject, () -> positions.inTransaction(work), leadership::isActive);
        } catch (HandlerCalls.Unwanted e) {
            throw new InterruptedException("the epoch has ended");
        }
    }

    /**
     * A leader that was replaced would take its successor's position for another group's, and would
     * refill a table without a position from an old state.
     */
    private boolean isStillLeading() throws InterruptedException {
        boolean confirmed = DeliveryRun.outcomeOf(run.confirmEpoch()) instanceof Outcome.Done<?>;
        if (!confirmed) pause(RETRY_MILLIS_MAX);
        return confirmed && leadership.isActive();
    }

    /** Waits for an operator, or for the next check: the database may have been put right. */
    private void stop(TableClaim.Foreign foreign) throws InterruptedException {
        if (!isStillLeading()) return;
        String why = foreign.getMessage() + ". To replace its rows by this group's entities";
        run.stop(name, ++failures, why, foreign.kind);
        Duration pause = Duration.ofMillis(Backoff.DEFAULT.millisAfter(failures));
        effects.awaitPosition(() -> effects.isAccepted(name), pause);
    }

    private void failed(Throwable cause) throws InterruptedException {
        if (!leadership.isActive()) return;
        position = null;
        entriesMax = 1;
        String why = FailureText.withClass(cause);
        effects.failed(name, ++failures, why);
        if (failures % FAILURES_PER_WARNING == 1) {
            LOG.warn(
                    "the table {} of group {} cannot be written, and is tried again: {}",
                    table.name(),
                    shared.group(),
                    oneLine(why),
                    failures == 1 ? cause : null);
        }
        pause(Math.min(Backoff.DEFAULT.millisAfter(failures), RETRY_MILLIS_MAX));
    }

    private void succeeded() {
        failures = 0;
        int refusals = writer.refusalsInARow();
        if (refusals == 0) {
            effects.succeeded(name);
            return;
        }
        String why = "the database has refused the last %s rows, and accepted none: %s";
        effects.failed(name, refusals, why.formatted(refusals, writer.summary().text()));
    }

    private static void pause(long millis) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(millis);
    }
}
