package io.ringfence.internal.replica.table;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.ringfence.api.internal.Partition;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.fence.internal.Sql;
import io.ringfence.fence.internal.SqlTimeouts;
import io.ringfence.protocol.EntryId;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * Rows of one entity's history, with the gaps of its partition, the newest first.
 *
 * @param next the id of the first row that was not read
 * @param at the last entry of the entity's partition that the table has
 */
public record HistoryPage(List<Row> rows, OptionalLong next, Optional<EntryId> at) {
    /** One row, as the inspector shows it. */
    public record Row(long id, ObjectNode json) {}

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final int PAGE_CHARS_MAX = 256 << 10;

    /** Of a longer value, only the start is shown, as a text. */
    private static final int VALUE_CHARS_MAX = 64 << 10;

    private static final int START_CHARS = 2_000;

    /** One query reads this many rows. The simple query mode would ignore a fetch size. */
    private static final int FETCHED_ROWS = 8;

    /** Each half follows the index on the key and the id. The database cuts large values. */
    private static final String SELECT =
            """
            SELECT id, key IS NULL AS keyless, entry, time, command, timer, rejection, gap,
              metadata::text, metadata ->> 'since' AS since, left(events::text, %2$s) AS events,
              left(before::text, %2$s) AS before, left(after::text, %2$s) AS after, %4$s
            FROM ((SELECT * FROM %1$s WHERE key = ? AND id <= ? ORDER BY id DESC LIMIT %3$s)
                  UNION ALL
                  (SELECT * FROM %1$s WHERE key IS NULL AND id <= ?
                     AND concat(metadata ->> 'partition', '/', metadata ->> 'partitions') =
                       ANY (?::text[])
                   ORDER BY key DESC, id DESC LIMIT %3$s)
                  ORDER BY id DESC LIMIT %3$s) AS page
            ORDER BY id DESC
            """;

    /** The columns that the history of an earlier build lacks. */
    private static final String ADDED =
            "before_revision, after_revision, reply::text, left(sent::text, %s) AS sent";

    private static final String NOT_ADDED =
            "NULL::integer AS before_revision, NULL::integer AS after_revision,"
                    + " NULL AS reply, NULL AS sent";

    /**
     * The state that a decision has left as it was: that after the last earlier change, that before
     * the next one, or that of the table.
     */
    private static final String UNCHANGED =
            """
            SELECT left(state::text, %3$s), revision FROM (
              (SELECT after, after_revision FROM %1$s WHERE key = ? AND id < ? AND after IS NOT NULL
               ORDER BY id DESC LIMIT 1)
              UNION ALL
              (SELECT before, before_revision FROM %1$s WHERE key = ? AND id > ?
                 AND before IS NOT NULL ORDER BY id LIMIT 1)
              UNION ALL
              SELECT state, revision FROM %2$s WHERE key = ?) AS nearest (state, revision)
            LIMIT 1
            """;

    /**
     * Blocks. It reads fewer rows if they are large.
     *
     * @param id of the entity
     * @param from the highest id of a row
     * @throws IllegalStateException if the database fails
     */
    public static HistoryPage read(
            TableDefinition<?> table, String id, long from, int rowsMax, Duration within) {
        try {
            return TablePositions.transactions(table, new SqlTimeouts(within))
                    .durably(sql -> read(sql, table.located(sql), id, from, rowsMax));
        } catch (SQLException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    private static HistoryPage read(
            Connection sql, TableDefinition<?> table, String id, long from, int rowsMax)
            throws SQLException {
        // Read first, so that the rows have at least that entry.
        Optional<EntryId> at = TablePositions.reached(sql, table, id);
        String added =
                HistoryRows.hasAllColumns(sql, table)
                        ? ADDED.formatted(VALUE_CHARS_MAX + 1)
                        : NOT_ADDED;
        String query =
                SELECT.formatted(table.decisions(), VALUE_CHARS_MAX + 1, FETCHED_ROWS, added);
        String key = SqlText.key(EntityIds.key(id));
        String[] partitions = partitions(id);
        Sql.Row<Row> reader = found -> new Row(found.getLong("id"), json(found));
        List<Row> rows = new ArrayList<>();
        ObjectNode unchanged = null;
        long chars = 0;
        for (long next = from; ; next = rows.get(rows.size() - 1).id() - 1) {
            List<Row> some = Sql.query(sql, reader, query, key, next, next, partitions);
            for (Row each : some) {
                if (rows.size() == rowsMax || chars >= PAGE_CHARS_MAX) {
                    return new HistoryPage(rows, OptionalLong.of(each.id()), at);
                }
                if (isUnchanged(each.json())) {
                    if (unchanged == null) unchanged = unchanged(sql, table, key, each.id());
                    each.json().setAll(unchanged);
                } else {
                    unchanged = null;
                }
                rows.add(each);
                chars += each.json().toString().length();
            }
            if (some.size() < FETCHED_ROWS) return new HistoryPage(rows, OptionalLong.empty(), at);
        }
    }

    /** Such a row has only the revision of its state. */
    private static boolean isUnchanged(ObjectNode row) {
        return row.has("afterRevision") && row.get("after").isNull();
    }

    private static ObjectNode unchanged(
            Connection sql, TableDefinition<?> table, String key, long id) throws SQLException {
        String query = UNCHANGED.formatted(table.decisions(), table.states(), VALUE_CHARS_MAX + 1);
        Sql.Row<ObjectNode> reader =
                row -> {
                    ObjectNode states = JSON.objectNode();
                    for (String state : List.of("before", "after")) {
                        states.set(state, value(row.getString(1)));
                        states.put(state + "Revision", row.getObject(2, Integer.class));
                    }
                    return states;
                };
        return Sql.first(sql, reader, query, key, id, key, id, key).orElseGet(JSON::objectNode);
    }

    /** The entity's partition among each number of partitions that the group may have had. */
    private static String[] partitions(String id) {
        return IntStream.rangeClosed(1, Partition.COUNT_MAX)
                .mapToObj(count -> Partition.of(id, count) + "/" + count)
                .toArray(String[]::new);
    }

    private static ObjectNode json(ResultSet row) throws SQLException {
        ObjectNode json =
                JSON.objectNode()
                        .put("id", row.getString("entry"))
                        .put(
                                "time",
                                row.getObject("time", OffsetDateTime.class).toInstant().toString())
                        .put("kind", kind(row))
                        .put("gap", row.getBoolean("gap"));
        if (row.getBoolean("keyless")) return json.put("since", row.getString("since"));
        putText(json, "commandType", row.getString("command"));
        putText(json, "timer", row.getString("timer"));
        putText(json, "rejection", row.getString("rejection"));
        String metadata = row.getString("metadata");
        if (!metadata.equals("{}")) json.set("metadata", value(metadata));
        for (String column : List.of("events", "before", "after")) {
            json.set(column, value(row.getString(column)));
        }
        for (String column : List.of("reply", "sent")) {
            if (row.getString(column) != null) json.set(column, value(row.getString(column)));
        }
        for (String state : List.of("before", "after")) {
            Integer revision = row.getObject(state + "_revision", Integer.class);
            if (revision != null) json.put(state + "Revision", revision);
        }
        return json;
    }

    private static String kind(ResultSet row) throws SQLException {
        if (row.getBoolean("keyless")) return row.getString("since") == null ? "start" : "gap";
        if (row.getString("timer") != null) return "timer";
        boolean unexplained = row.getString("command") == null && row.getString("events") == null;
        return row.getBoolean("gap") && unexplained ? "missed" : "decision";
    }

    private static void putText(ObjectNode json, String field, String text) {
        if (text != null) json.put(field, text);
    }

    /** The database's JSON is passed on as it is, so that numbers stay exact. */
    private static JsonNode value(String json) {
        if (json == null) return JSON.nullNode();
        if (json.length() <= VALUE_CHARS_MAX) return JSON.rawValueNode(new RawValue(json));
        return JSON.textNode(json.substring(0, json.offsetByCodePoints(0, START_CHARS)) + "…");
    }
}
