package io.ringfence.outbox;

import io.ringfence.fence.internal.FenceTable;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.effects.EventId;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;

/** Writes each event once: its transaction also locks and advances the position of the outbox. */
final class SqlTarget<E> implements Outbox.BatchHandler<E> {
    private static final String TABLE = "ringfence_outbox_position";
    private static final String COLUMNS =
            "epoch BIGINT NOT NULL, idx BIGINT NOT NULL, position INT NOT NULL, time_millis BIGINT"
                    + " NOT NULL";

    /** A leader that is paused in a transaction must not keep the row from its successor. */
    private static final String IDLE_TIMEOUT =
            "SET LOCAL idle_in_transaction_session_timeout = '10s'";

    private static final String LOCK =
            "SELECT epoch, idx, position, time_millis FROM " + TABLE + " WHERE name = ? FOR UPDATE";
    private static final String ADVANCE =
            "UPDATE "
                    + TABLE
                    + " SET epoch = ?, idx = ?, position = ?, time_millis = ? WHERE name = ?";

    private final String outbox;
    private final FenceTable table;
    private final Outbox.SqlBatchHandler<E> handler;
    private final Set<String> prepared = ConcurrentHashMap.newKeySet();

    /** The last event that was written. */
    private record Position(EventId id, long timeMillis) {}

    SqlTarget(String outbox, DataSource target, Outbox.SqlBatchHandler<E> handler) {
        this.outbox = outbox;
        this.table =
                new FenceTable(
                        Objects.requireNonNull(target, "target"), TABLE, COLUMNS, "0, 0, 0, 0");
        this.handler = Objects.requireNonNull(handler, "handler");
    }

    @Override
    public void handle(String group, List<Published<E>> events) throws SQLException {
        String row = group + "/" + outbox;
        // After a failure the row is created again: an operator may have deleted it.
        if (!prepared.remove(row)) table.prepare(row);
        table.durably(sql -> write(sql, row, events));
        prepared.add(row);
    }

    private int write(Connection sql, String row, List<Published<E>> events) throws SQLException {
        Position written = lock(sql, row);
        List<Published<E>> fresh = new ArrayList<>();
        for (Published<E> each : events) {
            if (new EventId(each.id(), each.position()).isAfter(written.id())) fresh.add(each);
            else if (each.time().toEpochMilli() > written.timeMillis()) {
                throw writtenByAnotherGroup(row, written, each);
            }
        }
        if (fresh.isEmpty()) return 0;
        handler.handle(sql, List.copyOf(fresh));
        // Also fails if the handler has caught an error that aborted the transaction.
        return advance(sql, row, fresh.get(fresh.size() - 1));
    }

    /** Within one log, an earlier event never has a later time. */
    private static SQLException writtenByAnotherGroup(
            String row, Position written, Published<?> event) {
        return new SQLException(
                ("the row '%s' of %s is at event %s, but the newer event %s comes before it:"
                     + " another group of this name wrote the row. Rebuild the read model, and"
                     + " delete the row")
                        .formatted(row, TABLE, written.id(), event.key()));
    }

    private static Position lock(Connection sql, String row) throws SQLException {
        try (Statement limit = sql.createStatement();
                PreparedStatement lock = sql.prepareStatement(LOCK)) {
            limit.execute(IDLE_TIMEOUT);
            lock.setString(1, row);
            try (ResultSet found = lock.executeQuery()) {
                if (!found.next()) {
                    throw new SQLException("the row '" + row + "' of " + TABLE + " was deleted");
                }
                EntryId entry = EntryId.of(found.getLong(1), found.getLong(2));
                return new Position(new EventId(entry, found.getInt(3)), found.getLong(4));
            }
        }
    }

    private static int advance(Connection sql, String row, Published<?> last) throws SQLException {
        try (PreparedStatement advance = sql.prepareStatement(ADVANCE)) {
            advance.setLong(1, last.id().epoch().value());
            advance.setLong(2, last.id().index().value());
            advance.setInt(3, last.position());
            advance.setLong(4, last.time().toEpochMilli());
            advance.setString(5, row);
            return advance.executeUpdate();
        }
    }
}
