package io.ringfence.outbox.internal;

import io.ringfence.fence.internal.FenceTable;
import io.ringfence.fence.internal.RowLock;
import io.ringfence.fence.internal.SearchPath.Owner;
import io.ringfence.fence.internal.Sql;
import io.ringfence.fence.internal.SqlTimeouts;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.Published;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.effects.EventId;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * Writes each event once: its transaction also locks and advances the position of the outbox.
 *
 * <p>The owner of a position is in a second row, because the table may not be ours to alter, and
 * earlier builds share it. That row has the two halves of the owner as {@code epoch} and {@code
 * idx}. In a table outside the default schema, a third row names that schema.
 */
public final class SqlTarget<E> implements Outbox.BatchHandler<E>, PositionedTarget<Published<E>> {
    private static final String TABLE = "ringfence_outbox_position";
    private static final String COLUMNS =
            "epoch BIGINT NOT NULL, idx BIGINT NOT NULL, position INT NOT NULL, time_millis BIGINT"
                    + " NOT NULL";
    private static final String OWNER = "/owner";

    private static final String READ =
            "SELECT epoch, idx, position, time_millis FROM %s WHERE name = ?";
    private static final String ADVANCE =
            "UPDATE %s SET epoch = ?, idx = ?, position = ?, time_millis = ? WHERE name = ?";
    private static final String CLAIM =
            "INSERT INTO %s VALUES (?, ?, ?, 0, 0) ON CONFLICT (name) DO UPDATE SET epoch ="
                    + " excluded.epoch, idx = excluded.idx";

    private static final String SCHEMA_ROW = "?::text || '/in/' || current_schema()";
    private static final String NAME_SCHEMA =
            "INSERT INTO %s SELECT "
                    + SCHEMA_ROW
                    + ", 0, 0, 0, 0"
                    + " WHERE (parse_ident(?))[1] <> current_schema() ON CONFLICT DO NOTHING";

    private final String outbox;
    private final DataSource target;
    private final Outbox.SqlBatchHandler<E> handler;
    private final Optional<Transactions> transactions;

    /** The qualified name of the table that has a row, if its last transaction has succeeded. */
    private final Map<String, String> prepared = new ConcurrentHashMap<>();

    public SqlTarget(String outbox, DataSource target, Outbox.SqlBatchHandler<E> handler) {
        this(outbox, target, handler, Optional.empty());
    }

    private SqlTarget(
            String outbox,
            DataSource target,
            Outbox.SqlBatchHandler<E> handler,
            Optional<Transactions> transactions) {
        this.transactions = transactions;
        this.outbox = outbox;
        this.target = Objects.requireNonNull(target, "target");
        this.handler = Objects.requireNonNull(handler, "handler");
    }

    @Override
    public SqlTarget<E> in(Function<DataSource, Transactions> others) {
        return new SqlTarget<>(outbox, target, handler, Optional.of(others.apply(target)));
    }

    /** For tests, which have no group whose history the position could be checked against. */
    @Override
    public void handle(String group, List<Published<E>> events) throws SQLException {
        UUID nobody = new UUID(0, 0);
        write(
                new Attempt(
                        group,
                        nobody,
                        false,
                        0,
                        0,
                        SqlTimeouts.DEFAULT.statement(),
                        Set.of(),
                        (found, retired) -> found),
                events.stream()
                        .map(each -> new Placed<>(id(each), each.time().toEpochMilli(), each))
                        .toList());
    }

    @Override
    public Position write(Attempt attempt, List<Placed<Published<E>>> events) throws SQLException {
        return PoolShare.run(target, "outbox " + outbox, () -> inTurn(attempt, events));
    }

    private Position inTurn(Attempt attempt, List<Placed<Published<E>>> events)
            throws SQLException {
        SqlTimeouts timeouts = new SqlTimeouts(attempt.statementTimeout());
        String row = attempt.group() + "/" + outbox;
        boolean first = !prepared.containsKey(row);
        FenceTable table = prepare(attempt, row, timeouts);
        RowLock lock =
                new RowLock(table, row, row + attempt.owner(), attempt.epoch(), attempt.number());
        FenceTable.Work<Position> work =
                sql -> {
                    Position next = write(sql, lock, attempt, events);
                    if (first) nameSchema(sql, table.table(), row);
                    return next;
                };
        Position written =
                transactions.isEmpty()
                        ? table.durably(work)
                        : transactions.get().run(timeouts, sql -> table.within(sql, work));
        prepared.put(row, table.table());
        return written;
    }

    /** After a failure the row is created again: an operator may have deleted it. */
    private FenceTable prepare(Attempt attempt, String row, SqlTimeouts timeouts)
            throws SQLException {
        FenceTable table = new FenceTable(target, TABLE, COLUMNS, "0, 0, 0, 0", timeouts);
        String known = prepared.remove(row);
        if (known != null) return table.at(known);
        return table.prepare(row, sql -> found -> whose(sql, found, row, attempt));
    }

    /** Another group with the same default schema would write the same read model. */
    private static Owner whose(Connection sql, String table, String row, Attempt attempt)
            throws SQLException {
        String named = "SELECT FROM " + table + " WHERE name = " + SCHEMA_ROW;
        if (Sql.finds(sql, named, row)) return Owner.THIS;
        Optional<UUID> owner = owner(sql, table, row);
        if (Position.isOf(owner, attempt.owner())) return Owner.THIS;
        return owner.isEmpty() || attempt.restored() ? Owner.UNKNOWN : Owner.OTHER;
    }

    private static void nameSchema(Connection sql, String table, String row) throws SQLException {
        Sql.update(sql, NAME_SCHEMA.formatted(table), row, table);
    }

    public Outbox.SqlBatchHandler<E> handler() {
        return handler;
    }

    public <F> SqlTarget<F> with(Outbox.SqlBatchHandler<F> other) {
        return new SqlTarget<>(outbox, target, other, transactions);
    }

    private Position write(
            Connection sql, RowLock lock, Attempt attempt, List<Placed<Published<E>>> events)
            throws SQLException {
        String table = lock.table().table();
        String row = lock.row();
        Position found = lock.acquire(sql, locking -> lock(locking, table, row));
        Position next = attempt.resume().apply(found, retired(sql, table, attempt, found));
        List<Placed<Published<E>>> fresh = after(next, row, events);
        if (!fresh.isEmpty()) {
            List<Published<E>> batch = fresh.stream().map(Placed::event).toList();
            HandlerTransaction.run(sql, lent -> handler.handle(lent, batch));
            Placed<?> last = fresh.get(fresh.size() - 1);
            next = new Position(last.id(), last.timeMillis(), next.owner());
        }
        if (!next.equals(found)) advance(sql, table, row, next);
        if (!next.owner().equals(found.owner())) claim(sql, table, row, next.owner().orElseThrow());
        return next;
    }

    private Map<String, EventId> retired(
            Connection sql, String table, Attempt attempt, Position own) throws SQLException {
        if (own.isOf(attempt.owner())) return Map.of();
        Map<String, EventId> all = new TreeMap<>();
        for (String group : attempt.retired()) {
            String row = group + "/" + outbox;
            all.put(
                    group,
                    Sql.first(sql, SqlTarget::event, READ.formatted(table), row)
                            .orElse(EventId.ZERO));
        }
        return all;
    }

    private static EventId event(ResultSet row) throws SQLException {
        return new EventId(EntryId.of(row.getLong(1), row.getLong(2)), row.getInt(3));
    }

    private static <P> List<Placed<P>> after(Position written, String row, List<Placed<P>> events)
            throws SQLException {
        for (Placed<P> each : events) {
            // Within one log, an earlier event never has a later time.
            if (!each.id().isAfter(written.event()) && each.timeMillis() > written.timeMillis()) {
                throw new SQLException(
                        ("the row '%s' of %s is at event %s, but the newer event %s comes before"
                                        + " it: another group of this name wrote the row. Rebuild"
                                        + " the read model, and delete the row")
                                .formatted(row, TABLE, written.event(), each.id()));
            }
        }
        return events.stream().filter(each -> each.id().isAfter(written.event())).toList();
    }

    private static EventId id(Published<?> event) {
        return new EventId(event.id(), event.position());
    }

    private static Position lock(Connection sql, String table, String row) throws SQLException {
        Sql.Row<Position> reader =
                found -> new Position(event(found), found.getLong(4), owner(sql, table, row));
        return Sql.first(sql, reader, READ.formatted(table) + " FOR UPDATE", row)
                .orElseThrow(() -> deleted(row));
    }

    /** A statement of its own, which sees what the previous holder of the lock has committed. */
    private static Optional<UUID> owner(Connection sql, String table, String row)
            throws SQLException {
        Sql.Row<UUID> reader = found -> new UUID(found.getLong(1), found.getLong(2));
        return Sql.first(sql, reader, READ.formatted(table), row + OWNER);
    }

    private static void advance(Connection sql, String table, String row, Position to)
            throws SQLException {
        long epoch = to.event().entry().epoch().value();
        long index = to.event().entry().index().value();
        Object[] values = {epoch, index, to.event().position(), to.timeMillis(), row};
        if (Sql.update(sql, ADVANCE.formatted(table), values) == 0) throw deleted(row);
    }

    private static void claim(Connection sql, String table, String row, UUID owner)
            throws SQLException {
        long high = owner.getMostSignificantBits();
        Sql.update(sql, CLAIM.formatted(table), row + OWNER, high, owner.getLeastSignificantBits());
    }

    private static SQLException deleted(String row) {
        return new SQLException("the row '" + row + "' of " + TABLE + " was deleted");
    }
}
