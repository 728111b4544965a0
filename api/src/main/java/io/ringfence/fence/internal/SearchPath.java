package io.ringfence.fence.internal;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * The tables of one name that a connection can see, and the choice among them (ADR 0060). A service
 * keeps its rows in its default schema. Earlier builds used the first table on the search path, so
 * a row that they have left in a later schema stays there.
 *
 * @param own the qualified name in the default schema, whether or not that table exists
 * @param mayCreate whether the user may create a table there
 * @param found the qualified names of the existing tables, in the order of the path. Those in later
 *     schemas count only if the user may write them
 */
public record SearchPath(String own, boolean mayCreate, List<String> found) {
    /** The last column of a table of fences or positions. Earlier builds fill it unawares. */
    public static final String CREATOR = "created_in text DEFAULT current_schema()";

    /** Reads the catalog with this statement's snapshot, which a cached lookup might not. */
    private static final String TABLES =
            """
            SELECT format('%I.%I', nspname, given.name), has_schema_privilege(n.oid, 'CREATE'),
              c.oid IS NOT NULL AND (place = 1 OR has_table_privilege(c.oid, 'UPDATE'))
            FROM (SELECT ?::text) AS given (name)
              CROSS JOIN unnest(current_schemas(false)) WITH ORDINALITY AS path (schema, place)
              JOIN pg_namespace n ON nspname = path.schema
              LEFT JOIN pg_class c ON relnamespace = n.oid AND relname = given.name::name
            ORDER BY place
            """;

    /** Null in a table that an earlier build has created, which lacks the column. */
    private static final String CREATED_HERE = "(to_jsonb(t) ->> 'created_in' = current_schema())";

    /** Whose a row is, by its content. */
    public enum Owner {
        THIS,
        OTHER,
        /** The row does not say, or does not exist. */
        UNKNOWN
    }

    /** What a caller knows of its rows. Each method gets the qualified name of a table. */
    public interface Rows {
        Owner owner(String table) throws SQLException;

        /** Whether the table may have further rows of this service. */
        default boolean hasOthers(Connection sql, String table) throws SQLException {
            return Sql.finds(
                    sql, "SELECT FROM " + table + " t WHERE " + CREATED_HERE + " IS NOT FALSE");
        }
    }

    /**
     * @param table without quotes
     */
    public static SearchPath of(Connection sql, String table) throws SQLException {
        try (PreparedStatement statement = sql.prepareStatement(TABLES)) {
            statement.setString(1, table);
            try (ResultSet row = statement.executeQuery()) {
                if (!row.next()) {
                    throw new SQLException(
                            "the search path has no schema that this user may use: create the"
                                    + " schema, or correct currentSchema in the JDBC URL");
                }
                String own = row.getString(1);
                boolean mayCreate = row.getBoolean(2);
                List<String> found = new ArrayList<>();
                do {
                    if (row.getBoolean(3)) found.add(row.getString(1));
                } while (row.next());
                return new SearchPath(own, mayCreate, List.copyOf(found));
            }
        }
    }

    /** Whether the default schema has the table. */
    public boolean hasOwn() {
        return found.contains(own);
    }

    /**
     * The qualified name of the table that has this service's row of that name, or is to get it.
     */
    public String locate(Connection sql, String row, Rows rows) throws SQLException {
        if (found.isEmpty() || found.equals(List.of(own))) return own;
        for (String table : found) {
            if (hasOwnRow(sql, table, row, rows)) return table;
        }
        if (hasOwn()) return own;
        String first = found.get(0);
        if (!mayCreate) return first;
        // A new table would hide the service's other rows from its nodes of an earlier build.
        return rows.owner(first) != Owner.OTHER && rows.hasOthers(sql, first) ? first : own;
    }

    private boolean hasOwnRow(Connection sql, String table, String row, Rows rows)
            throws SQLException {
        String query = "SELECT FROM " + table + " t WHERE name = ?";
        if (table.equals(own)) return Sql.finds(sql, query, row);
        if (Sql.finds(sql, query + " AND " + CREATED_HERE, row)) return true;
        Owner owner = rows.owner(table);
        if (owner != Owner.UNKNOWN) return owner == Owner.THIS;
        // An earlier build has never looked beyond the first table.
        return table.equals(found.get(0))
                && Sql.finds(sql, query + " AND " + CREATED_HERE + " IS NULL", row);
    }

    /**
     * Waits until no other transaction creates tables in the default schema, and keeps them from it
     * until this one ends.
     *
     * @param key that earlier builds lock for the whole database
     */
    public static void lockSchema(Connection sql, long key) throws SQLException {
        String locks =
                "SELECT pg_advisory_xact_lock_shared(%1$s),"
                        + " pg_advisory_xact_lock(%1$s # hashtextextended(current_schema(), 0))";
        Sql.finds(sql, locks.formatted(key));
    }
}
