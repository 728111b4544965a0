package io.ringfence.fence.internal;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs statements. A parameter that is a {@code String[]} is written {@code ?::text[]}, because the
 * driver sends no types with {@code preferQueryMode=simple}.
 */
public final class Sql {
    /** Reads the current row. */
    public interface Row<T> {
        T read(ResultSet row) throws SQLException;
    }

    private Sql() {}

    public static <T> List<T> query(
            Connection sql, Row<T> reader, String query, Object... parameters) throws SQLException {
        try (PreparedStatement statement = sql.prepareStatement(query)) {
            bind(sql, statement, parameters);
            try (ResultSet rows = statement.executeQuery()) {
                List<T> all = new ArrayList<>();
                while (rows.next()) all.add(reader.read(rows));
                return all;
            }
        }
    }

    /** The first row, if there is any. */
    public static <T> Optional<T> first(
            Connection sql, Row<T> reader, String query, Object... parameters) throws SQLException {
        return query(sql, reader, query, parameters).stream().findFirst();
    }

    /** For a query that always returns one row. The reader may return null. */
    public static <T> T one(Connection sql, Row<T> reader, String query, Object... parameters)
            throws SQLException {
        return query(sql, reader, query, parameters).get(0);
    }

    /** Whether the query, which has no limit, returns a row. */
    public static boolean finds(Connection sql, String query, Object... parameters)
            throws SQLException {
        return !query(sql, row -> true, query + " LIMIT 1", parameters).isEmpty();
    }

    /** Runs statements without parameters, and ignores their results. */
    public static void execute(Connection sql, String commands) throws SQLException {
        try (Statement statement = sql.createStatement()) {
            statement.execute(commands);
        }
    }

    public static int update(Connection sql, String command, Object... parameters)
            throws SQLException {
        try (PreparedStatement statement = sql.prepareStatement(command)) {
            bind(sql, statement, parameters);
            return statement.executeUpdate();
        }
    }

    /**
     * Takes a qualified name. Reads the catalog with this statement's snapshot, which a cached
     * lookup might not.
     */
    public static boolean exists(Connection sql, String table) throws SQLException {
        String query =
                "SELECT FROM parse_ident(?) AS given, pg_class JOIN pg_namespace n ON n.oid ="
                    + " relnamespace WHERE nspname = given[1]::name AND relname = given[2]::name";
        return finds(sql, query, table);
    }

    /** Takes a qualified name. False also without the table. */
    public static boolean hasColumn(Connection sql, String table, String column)
            throws SQLException {
        String query = "SELECT FROM pg_attribute WHERE attrelid = to_regclass(?) AND attname = ?";
        return finds(sql, query, table, column);
    }

    private static void bind(Connection sql, PreparedStatement statement, Object[] parameters)
            throws SQLException {
        for (int i = 0; i < parameters.length; i++) {
            if (parameters[i] instanceof String[] texts) {
                statement.setArray(i + 1, sql.createArrayOf("text", texts));
            } else {
                statement.setObject(i + 1, parameters[i]);
            }
        }
    }

    /** Turns rows into one array for each column, for {@code unnest}. */
    public static Object[] columns(List<String[]> rows) {
        Object[] columns = new Object[rows.get(0).length];
        for (int c = 0; c < columns.length; c++) {
            String[] column = new String[rows.size()];
            for (int r = 0; r < column.length; r++) column[r] = rows.get(r)[c];
            columns[c] = column;
        }
        return columns;
    }
}
