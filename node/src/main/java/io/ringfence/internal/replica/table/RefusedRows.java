package io.ringfence.internal.replica.table;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.ringfence.api.internal.Partition;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.fence.internal.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The rows that one partition has set aside, because their transaction was refused (ADR 0082). The
 * database keeps them beside the positions: the last change of each key, and rows of the history.
 * All writes run while the partition's position is locked.
 */
final class RefusedRows {
    static final String TABLE = "ringfence_table_refused";

    /**
     * {@code id} is 0 for a change, whose {@code fields} are the stored state in Base64, the JSON
     * and the revision. {@code attempts} counts from the last change. {@code due} and {@code
     * changed} are in milliseconds. {@code clash} is a violation of a unique index.
     */
    private static final String CREATE =
            """
            CREATE TABLE %1$s (
              table_name text, key text COLLATE "C", id bigint, error text,
              clash boolean NOT NULL DEFAULT false, attempts integer NOT NULL DEFAULT 0,
              due bigint NOT NULL, changed bigint NOT NULL, hash bigint NOT NULL,
              chars integer NOT NULL, fields text[] NOT NULL, PRIMARY KEY (table_name, key, id));
            CREATE INDEX ON %1$s (table_name, due)
            """;

    /** A new row is due before all that have been tried, and in the order of its arrival. */
    private static final String ADD =
            """
            INSERT INTO %s AS r (table_name, key, id, due, changed, hash, chars, fields)
            SELECT ?, key, id::bigint, (extract(epoch FROM now()) * 1000 - 1e15)::bigint,
              changed::bigint, hash::bigint, length(fields),
              ARRAY (SELECT jsonb_array_elements_text(fields::jsonb))
            FROM unnest(?::text[], ?::text[], ?::text[], ?::text[], ?::text[])
              AS n (key, id, changed, hash, fields)
            ON CONFLICT (table_name, key, id) DO UPDATE
            SET attempts = 0, clash = false, due = least(r.due, excluded.due),
              changed = excluded.changed, chars = excluded.chars, fields = excluded.fields
            """;

    private static final String NOW = "(extract(epoch FROM now()) * 1000)::bigint";

    private static final String DUE =
            """
            SELECT key, id, attempts, error IS NULL FROM (
              SELECT *, sum(chars) OVER (ORDER BY due, id, key ROWS UNBOUNDED PRECEDING) AS total
              FROM (SELECT key, id, attempts, error, due, chars FROM %s AND due <= %s
                    ORDER BY due LIMIT %s) AS oldest) AS sums
            WHERE total - chars < %s ORDER BY total
            """;

    private static final String TAKE =
            """
            WITH n AS (SELECT * FROM unnest(?::text[], ?::bigint[]) WITH ORDINALITY AS n (k, i, o)),
              taken AS (DELETE FROM %s r USING n WHERE table_name = ? AND key = k AND id = i
                        RETURNING key, id, changed, fields, o)
            SELECT * FROM taken ORDER BY o
            """;

    /** The pause doubles from 0.1 s to 30 s, because the database logs each refusal. */
    private static final String REFUSE =
            """
            UPDATE %s SET error = n.why, clash = n.clashes::boolean, attempts = attempts + 1,
              due = %s + least(100 << least(attempts, 9), 30000)
            FROM unnest(?::text[], ?::text[], ?::text[], ?::text[]) AS n (k, i, why, clashes)
            WHERE table_name = ? AND key = k AND id = i::bigint
            """;

    private static final int DUE_MAX = 250;
    private static final int NAMED_MAX = 5;

    /** A status has a text for each partition, and has to fit a message between nodes. */
    private static final int NAMED_CHARS_MAX = 200;

    /**
     * A row that is due.
     *
     * @param key as a column has it
     * @param isNew whether the database has never refused it alone
     */
    record Due(String key, long id, int attempts, boolean isNew) {}

    /** A row that the database has refused alone. */
    record Refused(Due row, Refusal why) {}

    /**
     * A row that is no longer set aside.
     *
     * @param id 0 for a change; otherwise {@code fields} are a row of the history
     */
    record Taken(String key, long id, long changedMillis, String[] fields) {
        <S> RowChange<S> change(RowFormat<S> format) {
            return RowChange.of(format, key, Base64.getDecoder().decode(fields[0]), changedMillis);
        }
    }

    /**
     * What a partition has set aside.
     *
     * @param refused how many of the rows the database has refused alone
     * @param waiting whether some have not been tried since their last change
     * @param text names the first refused rows and an error; empty without one
     */
    record Summary(long rows, long refused, boolean waiting, long dueInMillis, String text) {
        static final Summary NONE = new Summary(0, 0, false, 0, "");

        Summary afterAdding() {
            return new Summary(Math.max(1, rows), refused, true, 0, text);
        }
    }

    private final TableDefinition<?> table;
    private final String kind;
    private final String name;

    /** The table, and the condition for this partition's rows. */
    private final String own;

    RefusedRows(TableDefinition<?> table, String kind, Partition partition) {
        this.table = table;
        this.kind = kind;
        this.name = nameOf(table);
        this.own =
                "%s WHERE table_name = '%s' AND hash %% %s = %s"
                        .formatted(name, table.name(), partition.count(), partition.number());
    }

    /** Qualified, for a statement. */
    static String nameOf(TableDefinition<?> table) {
        String positions = table.positions();
        return positions.substring(0, positions.lastIndexOf('.') + 1) + TABLE;
    }

    /** Whether the key's last change is set aside. The table must exist. */
    static boolean hasChange(Connection sql, TableDefinition<?> table, String key)
            throws SQLException {
        String query = "SELECT FROM %s WHERE table_name = ? AND key = ? AND id = 0";
        return !Sql.query(
                        sql,
                        row -> true,
                        query.formatted(nameOf(table)),
                        table.name(),
                        SqlText.key(key))
                .isEmpty();
    }

    /** False also if another service has created the table, and this one has never been let in. */
    static boolean isInUse(Connection sql, TableDefinition<?> table) throws SQLException {
        String query = "SELECT has_table_privilege(?, 'SELECT')";
        return Sql.exists(sql, nameOf(table))
                && Sql.query(sql, row -> row.getBoolean(1), query, nameOf(table)).get(0);
    }

    /** Most databases never refuse a row, so this is called at the first refusal. */
    void create(Connection sql, Refusal cause) throws SQLException {
        if (Sql.exists(sql, name)) return;
        TablePositions.serialize(sql);
        try {
            if (!Sql.exists(sql, name)) Sql.update(sql, CREATE.formatted(name));
        } catch (SQLException e) {
            throw new SQLException(
                    "let the nodes' role create %s (%s), to set aside a row that is refused: %s"
                            .formatted(name, e.getMessage(), cause.error()),
                    e.getSQLState(),
                    e);
        }
    }

    /** Those of the keys that have a change here, or rows of the history. All are as a column's. */
    Set<String> among(Connection sql, Stream<String> keys, boolean history) throws SQLException {
        String[] distinct = keys.distinct().toArray(String[]::new);
        if (distinct.length == 0) return Set.of();
        String query =
                """
                SELECT k FROM unnest(?::text[]) AS k,
                  LATERAL (SELECT FROM %s WHERE table_name = ? AND key = k AND id %s 0 LIMIT 1) AS r
                """
                        .formatted(name, history ? ">" : "=");
        return new HashSet<>(
                Sql.query(sql, row -> row.getString(1), query, distinct, table.name()));
    }

    void addChanges(Connection sql, Collection<? extends RowChange<?>> changes)
            throws SQLException {
        List<String[]> rows = new ArrayList<>();
        for (RowChange<?> each : changes) {
            String stored = Base64.getEncoder().encodeToString(each.stored());
            String[] fields = {stored, each.state().json(), each.state().revision()};
            rows.add(row(each.key(), "0", each.changedMillis(), fields));
        }
        add(sql, rows);
    }

    /** Takes the ids that are reserved for those rows. */
    void addHistory(Connection sql, List<String[]> history, List<String> ids) throws SQLException {
        List<String[]> rows = new ArrayList<>();
        for (String[] each : history) {
            long millis = Instant.parse(each[HistoryRows.TIME]).toEpochMilli();
            rows.add(row(SqlText.keyOf(each[HistoryRows.KEY]), ids.get(rows.size()), millis, each));
        }
        add(sql, rows);
    }

    private String[] row(String key, String id, long changedMillis, String[] fields) {
        ArrayNode json = JsonNodeFactory.instance.arrayNode();
        for (String each : fields) json.add(each);
        String hash = String.valueOf(Partition.hash(EntityIds.of(kind, key)));
        return new String[] {
            SqlText.key(key), id, String.valueOf(changedMillis), hash, json.toString()
        };
    }

    private void add(Connection sql, List<String[]> rows) throws SQLException {
        if (rows.isEmpty()) return;
        Object[] of = Sql.columns(rows);
        Sql.update(sql, ADD.formatted(name), table.name(), of[0], of[1], of[2], of[3], of[4]);
    }

    /** The next rows to try. The last one may exceed the limit. */
    List<Due> due(Connection sql, int charsMax) throws SQLException {
        Sql.Row<Due> reader =
                row -> new Due(row.getString(1), row.getLong(2), row.getInt(3), row.getBoolean(4));
        return Sql.query(sql, reader, DUE.formatted(own, NOW, DUE_MAX, charsMax));
    }

    /** Removes the rows, and returns those that an erasure has not removed first. */
    List<Taken> take(Connection sql, List<Due> rows) throws SQLException {
        Sql.Row<Taken> reader =
                row ->
                        new Taken(
                                SqlText.keyOf(row.getString(1)),
                                row.getLong(2),
                                row.getLong(3),
                                (String[]) row.getArray(4).getArray());
        String[] keys = rows.stream().map(Due::key).toArray(String[]::new);
        String[] ids = rows.stream().map(row -> String.valueOf(row.id())).toArray(String[]::new);
        return Sql.query(sql, reader, TAKE.formatted(name), keys, ids, table.name());
    }

    void refuse(Connection sql, List<Refused> refused) throws SQLException {
        if (refused.isEmpty()) return;
        List<String[]> rows = new ArrayList<>();
        for (Refused each : refused) {
            rows.add(
                    new String[] {
                        each.row().key(),
                        String.valueOf(each.row().id()),
                        SqlText.text(each.why().error()),
                        String.valueOf(each.why().clash())
                    });
        }
        Object[] of = Sql.columns(rows);
        Sql.update(sql, REFUSE.formatted(name, NOW), of[0], of[1], of[2], of[3], table.name());
    }

    boolean hasChanges(Connection sql) throws SQLException {
        return !Sql.query(sql, row -> true, "SELECT FROM " + own + " AND id = 0 LIMIT 1").isEmpty();
    }

    /** Removes the changes, and the rows of the history up to that time. */
    void remove(Connection sql, boolean changes, long untilMillis) throws SQLException {
        String command = "DELETE FROM %s AND CASE WHEN id = 0 THEN %s ELSE changed <= %s END";
        Sql.update(sql, command.formatted(own, changes, untilMillis));
    }

    Summary summary(Connection sql) throws SQLException {
        String text = describe(sql);
        String query =
                "SELECT count(*), count(error), bool_or(attempts = 0), min(due) - %s FROM %s";
        Sql.Row<Summary> reader =
                row ->
                        new Summary(
                                row.getLong(1),
                                row.getLong(2),
                                row.getBoolean(3),
                                Math.max(0, row.getLong(4)),
                                text);
        return Sql.query(sql, reader, query.formatted(NOW, own)).get(0);
    }

    private String describe(Connection sql) throws SQLException {
        String query =
                "SELECT DISTINCT ON (key) key, id > 0, error FROM %s AND error IS NOT NULL"
                        + " ORDER BY key, id LIMIT %s";
        Sql.Row<String[]> reader =
                row -> {
                    String key = JsonNodeFactory.instance.textNode(row.getString(1)).toString();
                    return new String[] {
                        row.getBoolean(2) ? "the history of " + key : key, row.getString(3)
                    };
                };
        List<String[]> first = Sql.query(sql, reader, query.formatted(own, NAMED_MAX + 1));
        if (first.isEmpty()) return "";
        StringBuilder text = new StringBuilder(first.get(0)[0]);
        int named = 1;
        while (named < Math.min(first.size(), NAMED_MAX) && text.length() < NAMED_CHARS_MAX) {
            text.append(", ").append(first.get(named++)[0]);
        }
        if (named < first.size()) text.append(" and others, which " + TABLE + " lists");
        return text + ". Correct the entity or the database. The first error is " + first.get(0)[1];
    }
}
