package io.ringfence.persistence.snapshot;

import io.ringfence.persistence.ChunkedSnapshot;
import io.ringfence.protocol.EntryId;
import java.nio.ByteBuffer;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.BitSet;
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
        try (PreparedStatement claim = connection.prepareStatement(CLAIM)) {
            claim.setString(1, persistenceId);
            try (ResultSet row = claim.executeQuery()) {
                row.next();
                return row.getLong(1);
            }
        }
    }

    /** Returns 1, or 0 if the chunk exists, or empty if another process has the claim. */
    public Optional<Integer> insert(
            Connection connection, long claim, Key key, int number, ChunkFiles.Placed chunk)
            throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
            int next = setKey(insert, setHeld(insert, claim), key);
            insert.setInt(next++, number);
            insert.setInt(next++, chunk.crc32c());
            insert.setBytes(next++, chunk.inRow());
            insert.setString(next++, chunk.file());
            insert.setInt(next, chunk.fileBytes());
            return count(insert);
        }
    }

    /**
     * Changes the content key of the draft's chunks, except where the target chunk exists. Does not
     * read or move payloads. Returns false if another process has the claim.
     */
    boolean rekey(Connection connection, long claim, Key draft, String name, int from, int to)
            throws SQLException {
        try (PreparedStatement update = connection.prepareStatement(REKEY)) {
            int next = setHeld(update, claim);
            update.setString(next++, name);
            next = setKey(update, next, draft);
            update.setInt(next++, from);
            update.setInt(next++, to);
            update.setString(next, name);
            return held(update);
        }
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
        try (PreparedStatement delete = connection.prepareStatement(DELETE)) {
            int next = setKey(delete, setKey(delete, setHeld(delete, claim), key), key);
            delete.setInt(next++, from);
            delete.setInt(next++, to);
            delete.setInt(next, max);
            try (ResultSet row = delete.executeQuery()) {
                row.next();
                if (row.getInt(1) == 0) return Optional.empty();
                Array files = row.getArray(2);
                return Optional.of(
                        files == null ? List.of() : List.of((String[]) files.getArray()));
            }
        }
    }

    public Optional<Stored> read(Connection connection, Key key, int number) throws SQLException {
        return read(connection, key, number, new ChunkFiles(Optional.empty()));
    }

    /** Reads the chunk's file directly if this process can, and otherwise through PostgreSQL. */
    Optional<Stored> read(Connection connection, Key key, int number, ChunkFiles files)
            throws SQLException {
        String query = READ.formatted(knowsFiles ? "file" : "NULL");
        try (PreparedStatement read = connection.prepareStatement(query)) {
            read.setInt(setKey(read, 1, key), number);
            try (ResultSet row = read.executeQuery()) {
                if (!row.next()) return Optional.empty();
                String file = row.getString(3);
                if (file == null) return Optional.of(new Stored(row.getInt(1), row.getBytes(2)));
                Optional<byte[]> direct = files.read(file);
                byte[] payload = direct.isPresent() ? direct.get() : readFile(connection, file);
                return Optional.of(new Stored(row.getInt(1), payload));
            }
        }
    }

    /** Returns an empty array if the file does not exist. */
    private static byte[] readFile(Connection connection, String file) throws SQLException {
        try (PreparedStatement read = connection.prepareStatement(READ_FILE)) {
            read.setString(1, file);
            try (ResultSet row = read.executeQuery()) {
                row.next();
                byte[] payload = row.getBytes(1);
                return payload == null ? new byte[0] : payload;
            }
        }
    }

    /** All files that rows of any replica refer to. */
    static Set<String> files(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(FILES)) {
            Set<String> files = new HashSet<>();
            while (row.next()) files.add(row.getString(1));
            return files;
        }
    }

    /** The numbers of the existing chunks in that range. */
    BitSet numbers(Connection connection, Key key, int from, int to) throws SQLException {
        try (PreparedStatement numbers = connection.prepareStatement(NUMBERS)) {
            int next = setKey(numbers, 1, key);
            numbers.setInt(next++, from);
            numbers.setInt(next, to);
            BitSet found = new BitSet();
            try (ResultSet row = numbers.executeQuery()) {
                while (row.next()) found.set(row.getInt(1));
            }
            return found;
        }
    }

    /** Ordered by entry id. Reads no payload. */
    List<Summary> summaries(Connection connection) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(SUMMARIES)) {
            statement.setString(1, persistenceId);
            List<Summary> found = new ArrayList<>();
            try (ResultSet row = statement.executeQuery()) {
                while (row.next()) {
                    EntryId id = EntryId.of(row.getLong(1), row.getLong(2));
                    Key key = new Key(id, row.getString(3));
                    found.add(new Summary(key, row.getInt(4), row.getLong(5)));
                }
            }
            return found;
        }
    }

    private int setHeld(PreparedStatement statement, long claim) throws SQLException {
        statement.setString(1, persistenceId);
        statement.setLong(2, claim);
        return 3;
    }

    private int setKey(PreparedStatement statement, int first, Key key) throws SQLException {
        statement.setString(first, persistenceId);
        statement.setLong(first + 1, key.entryId().epoch().value());
        statement.setLong(first + 2, key.entryId().index().value());
        statement.setString(first + 3, key.contentKey());
        return first + 4;
    }

    /** How many rows it changed; empty when another process has the claim. */
    private static Optional<Integer> count(PreparedStatement statement) throws SQLException {
        try (ResultSet row = statement.executeQuery()) {
            row.next();
            return row.getInt(1) == 0 ? Optional.empty() : Optional.of(row.getInt(2));
        }
    }

    private static boolean held(PreparedStatement statement) throws SQLException {
        try (ResultSet row = statement.executeQuery()) {
            row.next();
            return row.getInt(1) > 0;
        }
    }
}
