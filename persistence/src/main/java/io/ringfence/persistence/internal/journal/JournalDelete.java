package io.ringfence.persistence.internal.journal;

import static io.ringfence.persistence.internal.jdbc.ForeignTables.quoted;

import akka.persistence.jdbc.config.EventJournalTableColumnNames;
import akka.persistence.jdbc.config.EventJournalTableConfiguration;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/**
 * The statement that deletes rows of the plugin's event table. Like the plugin, it keeps the last
 * of them and marks it as deleted, so that the highest sequence number stays known. The plugin
 * compiles two queries for each deletion, and updates every row before it deletes that row.
 */
public final class JournalDelete {
    private static final String STATEMENT =
            """
            WITH kept AS (
              UPDATE %1$s SET %4$s = true
              WHERE %2$s = ? AND %3$s = (SELECT max(%3$s) FROM %1$s WHERE %2$s = ? AND %3$s <= ?)
              RETURNING %3$s AS last)
            DELETE FROM %1$s WHERE %2$s = ? AND %3$s < (SELECT last FROM kept)
            """;

    private final String statement;

    public JournalDelete(EventJournalTableConfiguration table) {
        EventJournalTableColumnNames names = table.columnNames();
        this.statement =
                STATEMENT.formatted(
                        JournalInsert.name(table),
                        quoted(names.persistenceId()),
                        quoted(names.sequenceNumber()),
                        quoted(names.deleted()));
    }

    /** Deletes the events of that persistence id, up to and including that sequence number. */
    public void run(Connection connection, String persistenceId, long upTo) throws SQLException {
        try (PreparedStatement delete = connection.prepareStatement(statement)) {
            delete.setString(1, persistenceId);
            delete.setString(2, persistenceId);
            delete.setLong(3, upTo);
            delete.setString(4, persistenceId);
            delete.executeUpdate();
        }
    }
}
