package io.ringfence.persistence.internal.journal;

import com.typesafe.config.Config;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Schema;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.jdbc.ForeignTables;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Identifies one set of journal tables.
 *
 * @param schema where the connection creates tables; empty if its search path has no schema
 * @param tablesCreated when the tables there were created, to the microsecond; dumps and standbys
 *     keep this time. Empty without tables
 */
public record StoreIdentity(String schema, Optional<String> tablesCreated) {
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(60);

    private static final String READABLE_JOURNALS =
            """
            SELECT n.nspname, quote_ident(n.nspname)
            FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
            WHERE c.relname = 'event_journal'
              AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')
              AND EXISTS (
                SELECT FROM pg_class WHERE relnamespace = n.oid AND relname = 'ringfence_schema')
            ORDER BY 1
            """;

    public static StoreIdentity of(Database database) {
        try (Connection connection = database.connect(QUERY_TIMEOUT);
                Statement statement = connection.createStatement()) {
            String schema = Optional.ofNullable(connection.getSchema()).orElse("");
            if (Schema.version(statement) == 0) return new StoreIdentity(schema, Optional.empty());
            try (ResultSet row =
                    statement.executeQuery(
                            "SELECT made_at FROM ringfence_schema ORDER BY version LIMIT 1")) {
                row.next();
                String created = row.getObject(1, OffsetDateTime.class).toInstant().toString();
                return new StoreIdentity(schema, Optional.of(created));
            }
        } catch (SQLException e) {
            throw unreadable(database, e);
        }
    }

    /** The schemas whose journal has events of one of these replicas. */
    static List<String> schemasWith(Database database, List<String> persistenceIds) {
        List<String> schemas = new ArrayList<>();
        try (Connection connection = database.connect(QUERY_TIMEOUT);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(READABLE_JOURNALS)) {
            while (row.next()) {
                String table = row.getString(2) + ".event_journal";
                if (ForeignTables.hasEvents(connection, table, persistenceIds)) {
                    schemas.add(row.getString(1));
                }
            }
            return schemas;
        } catch (SQLException e) {
            throw unreadable(database, e);
        }
    }

    /** See {@link ForeignTables#requireNoEvents}. */
    public static void requireNoEventsElsewhere(
            Database database, Config config, List<String> ids) {
        try (Connection connection = database.connect(QUERY_TIMEOUT)) {
            ForeignTables.requireNoEvents(connection, config, ids);
        } catch (SQLException e) {
            throw unreadable(database, e);
        }
    }

    private static StartupException unreadable(Database database, SQLException e) {
        return new StartupException(
                "the tables in " + database + " cannot be read: " + e.getMessage(), e);
    }
}
