package io.ringfence.internal.replica.table;

import io.ringfence.fence.internal.SearchPath;
import io.ringfence.fence.internal.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;

/**
 * Makes the ids of new rows of a history follow those of its rows, whatever its sequence says.
 * Logical replication copies the rows, and not the sequence. The sequence is moved and not
 * bypassed, because nodes of an earlier build draw their ids from it.
 */
final class HistoryOrder {
    /** "historid" as a number. */
    private static final long LOCK = 0x686973746f726964L;

    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    /** The rows are those of the statement's start, and the sequence is read afterwards. */
    private static final String CHECK =
            """
            SELECT sequence, highest, CASE WHEN has_sequence_privilege(sequence, 'UPDATE')
                AND has_sequence_privilege(sequence, 'SELECT, USAGE')
              THEN coalesce(pg_sequence_last_value(sequence::regclass), 0) END
            FROM pg_get_serial_sequence(?, 'id') AS sequence,
              (SELECT coalesce(max(id), 0) FROM %s) AS ids (highest)
            """;

    private static final String DRAW =
            """
            INSERT INTO %s (entry, time, metadata, gap) VALUES ('', now(), '{}', true)
            ON CONFLICT DO NOTHING RETURNING id
            """;

    /**
     * @param drawn the sequence's last value; null if the user may not change it
     */
    private record Ids(String sequence, long highest, Long drawn) {}

    private HistoryOrder() {}

    /** Runs in the transaction that then inserts rows. */
    static void keep(Connection sql, String history) throws SQLException {
        Ids ids = read(sql, history);
        if (ids.drawn() == null) {
            requireAhead(sql, history, ids);
        } else if (ids.drawn() < ids.highest()) {
            // A second partition must not move the sequence back to what it has read before.
            SearchPath.lockSchema(sql, LOCK);
            Ids now = read(sql, history);
            if (now.drawn() >= now.highest()) return;
            String move = "SELECT setval(?::regclass, ?::bigint)";
            Sql.query(sql, row -> true, move, now.sequence(), now.highest());
        }
    }

    private static Ids read(Connection sql, String history) throws SQLException {
        Sql.Row<Ids> reader =
                row -> new Ids(row.getString(1), row.getLong(2), row.getObject(3, Long.class));
        return Sql.query(sql, reader, CHECK.formatted(history), history).get(0);
    }

    /** Such a user sees the sequence only in the id of a row. */
    private static void requireAhead(Connection sql, String history, Ids ids) throws SQLException {
        Savepoint before = sql.setSavepoint();
        boolean ahead =
                Sql.query(sql, row -> row.getLong(1) > ids.highest(), DRAW.formatted(history))
                        .contains(true);
        sql.rollback(before);
        sql.releaseSavepoint(before);
        if (ahead) return;
        throw new SQLException(
                ("the ids of %s are ahead of their sequence, as after logical replication. Run"
                                + " GRANT ALL ON SEQUENCE %s TO the nodes' role")
                        .formatted(history, ids.sequence()),
                INSUFFICIENT_PRIVILEGE);
    }
}
