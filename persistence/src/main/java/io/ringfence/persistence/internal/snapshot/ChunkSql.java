package io.ringfence.persistence.internal.snapshot;

import io.ringfence.fence.internal.Sql;
import io.ringfence.protocol.EntryId;
import java.nio.ByteBuffer;
import java.sql.Array;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * The SQL statements of a chunk store, each of which is one transaction. Writes and deletions take
 * a share lock on the claim row, and do nothing if another process has the claim. A new claim waits
 * for those locks.
 *
 * @param knowsFiles whether the schema has version 3 or later, so payloads may be in files
 */
public record ChunkSql(String persistenceId, boolean knowsFiles) {
    /** Identifies the chunks of a snapshot or draft. */
    public record Key(EntryId entryId, String contentKey) {
        public static Key of(ChunkedSnapshot snapshot) {
            return new Key(snapshot.entryId(), snapshot.contentKey());
        }
    }

    /** The number and size of the chunks with a key. */
    record Summary(Key key, int chunks, long bytes) {}

    /** A stored chunk, with the checksum that was computed when it was written. */
    public record Stored(int crc32c, byte[] bytes) {}

    private static final String CLAIM =
            "INSERT INTO ringfence_chunk_claim AS c VALUES (?, 1) ON CONFLICT (persistence_id)"
                    + " DO UPDATE SET claim = c.claim + 1 RETURNING claim";
    private static final String HELD =
            "WITH held AS (SELECT 1 FROM ringfence_chunk_claim WHERE persistence_id = ? AND claim ="
                    + " ? FOR SHARE), ";
    private static final String KEY =
            "persistence_id = ? AND epoch = ? AND log_index = ? AND content_key = ?";
    private static final String INSERT =
            HELD
                    + "put AS (INSERT INTO ringfence_chunk (persistence_id, epoch, log_index,"
                    + " content_key, number, crc32c, payload, file, file_bytes) SELECT ?, ?, ?, ?,"
                    + " ?, ?, ?, ?, ? FROM held"
                    + " ON CONFLICT DO NOTHING RETURNING 1)"
                    + " SELECT (SELECT count(*) FROM held), (SELECT count(*) FROM put)";
    private static final String DELETE =
            HELD
                    + ("gone AS (DELETE FROM ringfence_chunk USING held WHERE " + KEY)
                    + (" AND number IN (SELECT number FROM ringfence_chunk WHERE " + KEY)
                    + " AND number >= ? AND number <= ? ORDER BY number LIMIT ?) RETURNING"
                    + " coalesce(file, '') AS file) SELECT (SELECT count(*) FROM held), (SELECT"
                    + " array_agg(file) FROM gone)";
    private static final String REKEY =
            HELD
                    + "named AS (UPDATE ringfence_chunk d SET content_key = ? FROM held WHERE "
                    + KEY
                    + " AND number >= ? AND number < ? AND NOT EXISTS (SELECT 1 FROM"
                    + " ringfence_chunk f WHERE f.persistence_id = d.persistence_id AND f.epoch ="
                    + " d.epoch AND f.log_index = d.log_index AND f.content_key = ? AND f.number ="
                    + " d.number)) SELECT count(*) FROM held";
    private static final String READ =
            "SELECT crc32c, payload, %s FROM ringfence_chunk WHERE " + KEY + " AND number = ?";
    private static final String READ_FILE = "SELECT pg_read_binary_file(?, true)";
    private static final String FILES = "SELECT file FROM ringfence_chunk WHERE file IS NOT NULL";
    private static final String NUMBERS =
            "SELECT number FROM ringfence_chunk WHERE " + KEY + " AND number >= ? AND number < ?";
    private static final String SUMMARIES =
            "SELECT epoch, log_index, content_key, count(*), sum(octet_length(payload) +"
                    + " file_bytes) FROM ringfence_chunk WHERE persistence_id = ? GROUP BY 1, 2, 3"
                    + " ORDER BY 1, 2, 3";

    static int crc32c(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    /** Claims the replica's chunks. On return, all statements of earlier claims have finished. */
    long claim(Connection connection) throws SQLException {
        return Sql.one(connection, row -> row.getLong(1), CLAIM, persistenceId);
    }

    /** Returns 1, or 0 if the chunk exists, or empty if another process has the claim. */
    public Optional<Integer> insert(
            Connection connection, long claim, Key key, int number, ChunkFiles.Placed chunk)
            throws SQLException {
        Object[] values =
                parameters(
                        persistenceId,
                        claim,
                        key,
                        number,
                        chunk.crc32c(),
                        chunk.inRow(),
                        chunk.file(),
                        chunk.fileBytes());
        return whileHeld(connection, row -> row.getInt(2), INSERT, values);
    }

    /**
     * Changes the content key of the draft's chunks, except where the target chunk exists. Does not
     * read or move payloads. Returns false if another process has the claim.
     */
    boolean rekey(Connection connection, long claim, Key draft, String name, int from, int to)
            throws SQLException {
        Object[] values = parameters(persistenceId, claim, name, draft, from, to, name);
        return whileHeld(connection, row -> true, REKEY, values).isPresent();
    }

    /**
     * Removes at most this many chunks. Returns the file of each, or an empty string. Empty when
     * another process has the claim.
     */
    Optional<List<String>> deleteSome(Connection connection, long claim, Key key, int max)
            throws SQLException {
        return delete(connection, claim, key, 0, Integer.MAX_VALUE, max);
    }

    Optional<List<String>> deleteOne(Connection connection, long claim, Key key, int number)
            throws SQLException {
        return delete(connection, claim, key, number, number, 1);
    }

    private Optional<List<String>> delete(
            Connection connection, long claim, Key key, int from, int to, int max)
            throws SQLException {
        Object[] values = parameters(persistenceId, claim, key, key, from, to, max);
        return whileHeld(connection, row -> texts(row.getArray(2)), DELETE, values);
    }

    private static List<String> texts(Array array) throws SQLException {
        return array == null ? List.of() : List.of((String[]) array.getArray());
    }

    public Optional<Stored> read(Connection connection, Key key, int number) throws SQLException {
        return read(connection, key, number, new ChunkFiles(Optional.empty()));
    }

    /** Reads the chunk's file directly if this process can, and otherwise through PostgreSQL. */
    Optional<Stored> read(Connection connection, Key key, int number, ChunkFiles files)
            throws SQLException {
        String query = READ.formatted(knowsFiles ? "file" : "NULL");
        Sql.Row<Stored> reader =
                row -> {
                    String file = row.getString(3);
                    if (file == null) return new Stored(row.getInt(1), row.getBytes(2));
                    Optional<byte[]> direct = files.read(file);
                    byte[] payload = direct.isPresent() ? direct.get() : readFile(connection, file);
                    return new Stored(row.getInt(1), payload);
                };
        return Sql.first(connection, reader, query, parameters(key, number));
    }

    /** Returns an empty array if the file does not exist. */
    private static byte[] readFile(Connection connection, String file) throws SQLException {
        byte[] payload = Sql.one(connection, row -> row.getBytes(1), READ_FILE, file);
        return payload == null ? new byte[0] : payload;
    }

    /** All files that rows of any replica refer to. */
    static Set<String> files(Connection connection) throws SQLException {
        return new HashSet<>(Sql.query(connection, row -> row.getString(1), FILES));
    }

    /** The numbers of the existing chunks in that range. */
    BitSet numbers(Connection connection, Key key, int from, int to) throws SQLException {
        BitSet found = new BitSet();
        Sql.query(connection, row -> row.getInt(1), NUMBERS, parameters(key, from, to))
                .forEach(found::set);
        return found;
    }

    /** Ordered by entry id. Reads no payload. */
    List<Summary> summaries(Connection connection) throws SQLException {
        Sql.Row<Summary> reader =
                row -> {
                    Key key = new Key(EntryId.of(row.getLong(1), row.getLong(2)), row.getString(3));
                    return new Summary(key, row.getInt(4), row.getLong(5));
                };
        return Sql.query(connection, reader, SUMMARIES, persistenceId);
    }

    /** Replaces each key by the four parameters of {@link #KEY}. */
    private Object[] parameters(Object... values) {
        List<Object> all = new ArrayList<>();
        for (Object value : values) {
            if (value instanceof Key key) {
                EntryId id = key.entryId();
                Collections.addAll(
                        all,
                        persistenceId,
                        id.epoch().value(),
                        id.index().value(),
                        key.contentKey());
            } else {
                all.add(value);
            }
        }
        return all.toArray();
    }

    /** Runs a statement that starts with {@link #HELD}. Empty if another process has the claim. */
    private static <T> Optional<T> whileHeld(
            Connection connection, Sql.Row<T> reader, String statement, Object[] parameters)
            throws SQLException {
        Sql.Row<T> ifHeld = row -> row.getInt(1) == 0 ? null : reader.read(row);
        return Optional.ofNullable(Sql.one(connection, ifHeld, statement, parameters));
    }
}
