package io.ringfence.persistence.internal.jdbc;

import com.typesafe.config.Config;
import io.ringfence.fence.internal.Sql;
import io.ringfence.persistence.StartupException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;

/** Finds the tables of an Akka application, which have the same names as a journal's. */
public final class ForeignTables {
    /**
     * A new table would also hide one that is later in the search path, from an application that
     * logs in as the same user.
     */
    private static final String IN_THE_WAY =
            """
            SELECT format('%I.%I', nspname, relname), quote_ident(current_user)
            FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
            WHERE relname IN ('event_journal', 'event_tag', 'snapshot', 'durable_state')
              AND (nspname = current_schema() OR nspname = ANY (current_schemas(false))
                   AND has_table_privilege(c.oid, 'INSERT'))
              AND NOT EXISTS (
                SELECT FROM pg_class WHERE relnamespace = n.oid AND relname = 'ringfence_schema')
            ORDER BY relname <> 'event_journal', 1 LIMIT 1
            """;

    private static final String EVENTS = ".tables.event_journal";

    private ForeignTables() {}

    /**
     * Returns if the journal's tables can be created in the current schema.
     *
     * @throws StartupException if another application has one of them, even an empty one
     */
    public static void requireNone(Statement statement, String database) throws SQLException {
        try (ResultSet row = statement.executeQuery(IN_THE_WAY)) {
            if (!row.next()) return;
            throw new StartupException(
                    ("the table %s in %s belongs to another application, and nothing was changed."
                                    + " Give Ringfence a schema of its own: run CREATE SCHEMA"
                                    + " ringfence_journal AUTHORIZATION %s, and add the parameter"
                                    + " currentSchema=ringfence_journal to Ringfence's JDBC URL")
                            .formatted(row.getString(1), database, row.getString(2)));
        }
    }

    /**
     * Earlier builds wrote to the table that an application's {@code jdbc-journal} names. A replica
     * with events there must not start empty.
     *
     * @throws StartupException if that table has events of these replicas, and theirs has none
     */
    public static void requireNoEvents(Connection connection, Config config, List<String> ids)
            throws SQLException {
        String theirs = name(config.getConfig("jdbc-journal" + EVENTS));
        String ours = name(config.getConfig("ringfence.journal" + EVENTS));
        if (!hasEvents(connection, theirs, ids) || hasEvents(connection, ours, ids)) return;
        throw new StartupException(
                "an earlier build wrote this node's journal to the application's table "
                        + theirs
                        + ". To keep it there, set ringfence.journal.tables ="
                        + " ${jdbc-journal.tables} and ringfence.snapshot-store.tables ="
                        + " ${jdbc-snapshot-store.tables}");
    }

    private static String name(Config table) {
        return Optional.of(table.getString("schemaName").strip())
                        .filter(schema -> !schema.isEmpty())
                        .map(schema -> quoted(schema) + ".")
                        .orElse("")
                + quoted(table.getString("tableName"));
    }

    public static String quoted(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    /** False also if the table is missing, has other columns, or may not be read. */
    public static boolean hasEvents(Connection connection, String table, List<String> ids)
            throws SQLException {
        String query = "SELECT FROM " + table + " WHERE persistence_id = ANY (?::text[])";
        try {
            return Sql.finds(connection, query, (Object) ids.toArray(String[]::new));
        } catch (SQLException e) {
            // SQLSTATE class 42 is an unknown name or a missing privilege, and 3F a missing schema.
            if (String.valueOf(e.getSQLState()).matches("(42|3F).*")) return false;
            throw e;
        }
    }
}
