package io.ringfence.internal.replica.table;

import io.ringfence.fence.internal.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes refused rows that have exchanged the values of a unique index, so that none can be first.
 * It empties their states, and then writes the new ones. They may be of any partition, and stay set
 * aside until their own leader has given them to the handler.
 */
final class ValueExchange {
    /** Only while a position says so, its partition's changes are known to be the last ones. */
    private static final String CANDIDATES =
            """
            SELECT key FROM (
              SELECT key, sum(chars) OVER (ROWS UNBOUNDED PRECEDING) - chars AS earlier FROM (
                SELECT key, chars FROM %1$s r
                WHERE table_name = ? AND id = 0 AND clash AND changed >= 0
                  AND EXISTS (SELECT FROM %2$s t WHERE t.key = r.key)
                  AND EXISTS (SELECT FROM %3$s WHERE (position ->> 'refusing')::boolean
                    AND name = r.table_name || '/' || hash %% (position ->> 'partitions')::integer)
                ORDER BY random() LIMIT 250 FOR UPDATE SKIP LOCKED) AS locked) AS sums
            WHERE earlier < 16000000
            """;

    private static final String EMPTY = "UPDATE %s SET state = '{}' WHERE key = ANY (?::text[])";

    private static final String WRITE =
            """
            UPDATE %s t SET state = r.fields[2]::jsonb, revision = r.fields[3]::integer FROM %s r
            WHERE r.table_name = ? AND r.id = 0 AND r.key = ANY (?::text[]) AND t.key = r.key
            """;

    private static final String MAKE_DUE =
            """
            UPDATE %s SET due = 0, attempts = 0, clash = false
            WHERE table_name = ? AND id = 0 AND key = ANY (?::text[])
            """;

    /** A real duplicate keeps its former value, for which another row may be waiting in turn. */
    private static final int ROUNDS_MAX = 8;

    private final Connection sql;
    private final TableDefinition<?> table;
    private final String refused;

    ValueExchange(Connection sql, TableDefinition<?> table) {
        this.sql = sql;
        this.table = table;
        this.refused = RefusedRows.nameOf(table);
    }

    void run() throws SQLException {
        String query = CANDIDATES.formatted(refused, table.states(), table.positions());
        List<String> keys = Sql.query(sql, row -> row.getString(1), query, table.name());
        for (int round = 0; round < ROUNDS_MAX && keys.size() > 1; round++) {
            Savepoint start = sql.setSavepoint();
            Sql.update(sql, EMPTY.formatted(table.states()), (Object) array(keys));
            List<String> written = write(keys);
            if (written.size() == keys.size()) {
                Sql.update(sql, MAKE_DUE.formatted(refused), table.name(), array(keys));
                return;
            }
            sql.rollback(start);
            keys = written;
        }
    }

    /** Returns the keys whose rows were accepted. */
    private List<String> write(List<String> keys) throws SQLException {
        Savepoint before = sql.setSavepoint();
        try {
            Sql.update(sql, WRITE.formatted(table.states(), refused), table.name(), array(keys));
            return keys;
        } catch (SQLException e) {
            if (Refusal.of(e).isEmpty()) throw e;
            sql.rollback(before);
        }
        if (keys.size() == 1) return List.of();
        List<String> written = new ArrayList<>(write(keys.subList(0, keys.size() / 2)));
        written.addAll(write(keys.subList(keys.size() / 2, keys.size())));
        return written;
    }

    private static String[] array(List<String> keys) {
        return keys.toArray(String[]::new);
    }
}
