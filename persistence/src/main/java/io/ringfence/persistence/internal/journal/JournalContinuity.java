package io.ringfence.persistence.internal.journal;

import akka.persistence.jdbc.config.EventJournalTableConfiguration;
import io.ringfence.fence.internal.Sql;
import io.ringfence.persistence.internal.jdbc.ForeignTables;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.postgresql.PGConnection;

/**
 * Keeps gaps out of a journal. A pool reconnects silently, perhaps to a server that lacks the last
 * events, and a later event there would hide that loss. So a replica's first write in a session
 * fails unless its previous event is there. For one thread.
 */
final class JournalContinuity {
    /** A checkpoint stands for all events up to its own. */
    private static final String QUERY =
            """
            SELECT FROM %s WHERE %s = ? AND %s >= ?
            UNION ALL SELECT FROM snapshot WHERE persistence_id = ? AND sequence_number >= ? LIMIT 1
            """;

    private final String query;
    private final Set<String> checked = new HashSet<>();
    private PGConnection session;

    JournalContinuity(EventJournalTableConfiguration table) {
        query =
                QUERY.formatted(
                        JournalInsert.name(table),
                        ForeignTables.quoted(table.columnNames().persistenceId()),
                        ForeignTables.quoted(table.columnNames().sequenceNumber()));
    }

    /** Returns if these rows continue their journals in the session of that statement. */
    void require(PreparedStatement insert, List<JournalInsert.Row> rows) throws SQLException {
        PGConnection now = insert.getConnection().unwrap(PGConnection.class);
        if (!now.equals(session)) checked.clear();
        session = now;
        for (JournalInsert.Row row : rows) {
            String id = row.event().persistenceId();
            if (checked.contains(id)) continue;
            long previous = row.event().sequenceNr() - 1;
            if (previous > 0) require(insert, id, previous);
            checked.add(id);
        }
    }

    private void require(PreparedStatement insert, String id, long event) throws SQLException {
        if (Sql.first(insert.getConnection(), row -> true, query, id, event, id, event).isEmpty()) {
            throw new SQLException("the database has lost event " + event + " of " + id);
        }
    }
}
