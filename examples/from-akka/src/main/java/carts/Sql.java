package carts;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Shorthands for JDBC. */
final class Sql {
    private Sql() {}

    static void update(Connection sql, String text, Object... values) throws SQLException {
        try (PreparedStatement statement = sql.prepareStatement(text)) {
            bind(statement, values).execute();
        }
    }

    /** The first column of the result. */
    static List<String> column(Connection sql, String text, Object... values) throws SQLException {
        try (PreparedStatement statement = sql.prepareStatement(text);
                ResultSet row = bind(statement, values).executeQuery()) {
            List<String> column = new ArrayList<>();
            while (row.next()) column.add(row.getString(1));
            return column;
        }
    }

    static long number(Connection sql, String text, Object... values) throws SQLException {
        return Long.parseLong(column(sql, text, values).get(0));
    }

    private static PreparedStatement bind(PreparedStatement statement, Object... values)
            throws SQLException {
        for (int i = 0; i < values.length; i++) statement.setObject(i + 1, values[i]);
        return statement;
    }
}
