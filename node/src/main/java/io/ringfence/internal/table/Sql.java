package io.ringfence.internal.table;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs prepared statements. A parameter that is a {@code String[]} is written {@code ?::text[]},
 * because the driver sends no types with {@code preferQueryMode=simple}.
 */
final class Sql {
    /** Reads the current row. */
    interface Row<T> {
        T read(ResultSet row) throws SQLException;
    }

    private Sql() {}

    static <T> List<T> query(Connection sql, Row<T> reader, String query, Object... parameters)
            throws SQLException {
        try (PreparedStatement statement = sql.prepareStatement(query)) {
            bind(sql, statement, parameters);
            try (ResultSet rows = statement.executeQuery()) {
                List<T> all = new ArrayList<>();
                while (rows.next()) all.add(reader.read(rows));
                return all;
            }
        }
    }

    static int update(Connection sql, String command, Object... parameters) throws SQLException {
        try (PreparedStatement statement = sql.prepareStatement(command)) {
            bind(sql, statement, parameters);
            return statement.executeUpdate();
        }
    }

    /**
     * Takes a qualified name. Reads the catalog with this statement's snapshot, which a cached
     * lookup might not.
     */
    static boolean exists(Connection sql, String table) throws SQLException {
        String query =
                "SELECT FROM parse_ident(?) AS given, pg_class JOIN pg_namespace n ON n.oid ="
                    + " relnamespace WHERE nspname = given[1]::name AND relname = given[2]::name";
        return !query(sql, row -> true, query, table).isEmpty();
    }

    /** Takes a qualified name. False also without the table. */
    static boolean hasColumn(Connection sql, String table, String column) throws SQLException {
        String query = "SELECT FROM pg_attribute WHERE attrelid = to_regclass(?) AND attname = ?";
        return !query(sql, row -> true, query, table, column).isEmpty();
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
    static Object[] columns(List<String[]> rows) {
        Object[] columns = new Object[rows.get(0).length];
        for (int c = 0; c < columns.length; c++) {
            String[] column = new String[rows.size()];
            for (int r = 0; r < column.length; r++) column[r] = rows.get(r)[c];
            columns[c] = column;
        }
        return columns;
    }
}
