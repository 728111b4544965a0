package io.ringfence.persistence.internal.postgres;

import io.ringfence.persistence.Database;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What an embedded server takes of its disk, and how it gives some of that back (ADR 0078). All
 * methods block.
 *
 * @param directory the server's data directory
 * @param walBytesMax its configured {@code max_wal_size}
 */
public record ServerSpace(Database database, Path directory, long walBytesMax) {
    /** The WAL grows by one file of this size. */
    public static final long SEGMENT_BYTES = 16 << 20;

    /** The least {@code max_wal_size} that PostgreSQL accepts. */
    public static final long LIMITED_WAL_BYTES = 2 * SEGMENT_BYTES;

    private static final Pattern SIZE = Pattern.compile("\\s*([\\d.]+)\\s*([kmgt]?)(b?)\\s*");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** A replica's write waits for a lock for one second. */
    static final String BRIEFLY = "SET statement_timeout = 800";

    /**
     * A removed segment precedes the last checkpoint, whose time has whole seconds. The pools check
     * a connection that was idle for half a second, and replace it.
     */
    private static final String CLOSE_IDLE =
            """
            SELECT pg_terminate_backend(pid) FROM pg_stat_activity
            WHERE backend_type = 'client backend' AND state = 'idle'
              AND state_change < now() - interval '1 s'
              AND backend_start < (SELECT checkpoint_time FROM pg_control_checkpoint()) + '1 s'
              AND NOT EXISTS (SELECT FROM pg_locks WHERE pg_locks.pid = pg_stat_activity.pid)
            """;

    private static final String SIZES =
            "SELECT pg_total_relation_size('event_journal'), pg_total_relation_size('snapshot')";

    /** A row also has a header, some small columns, and entries in two indexes. */
    private static final String ROWS =
            """
            SELECT
              (SELECT coalesce(sum(pg_column_size(event_payload) + 256), 0) FROM event_journal),
              (SELECT coalesce(sum(pg_column_size(snapshot_payload)), 0) FROM snapshot)
            """;

    /** Parses a size as {@code max_wal_size} takes it. */
    public static long bytesOf(String setting) {
        Matcher size = SIZE.matcher(setting.toLowerCase(Locale.ROOT));
        if (!size.matches()) throw new IllegalArgumentException("invalid size: " + setting);
        String unit = (size.group(2) + size.group(3)).isEmpty() ? "m" : size.group(2);
        int shift = unit.isEmpty() ? 0 : 10 * ("kmgt".indexOf(unit) + 1);
        return Math.round(Double.parseDouble(size.group(1)) * (1L << shift));
    }

    /** The size of the WAL's files, including those that PostgreSQL keeps for reuse. */
    public long walBytes() {
        File[] files = directory.resolve("pg_wal").toFile().listFiles(File::isFile);
        long bytes = 0;
        for (int i = 0; files != null && i < files.length; i++) bytes += files[i].length();
        return bytes;
    }

    /** Whether {@link #limitWal} is in effect. It survives a restart. */
    public boolean isWalLimited() throws IOException {
        Path altered = directory.resolve("postgresql.auto.conf");
        return Files.exists(altered) && Files.readString(altered).contains("max_wal_size");
    }

    /** Shrinks the WAL to {@link #LIMITED_WAL_BYTES}, or restores its configured size. */
    public void limitWal(boolean limited) throws SQLException {
        String size = limited ? "'" + (LIMITED_WAL_BYTES >> 20) + "MB'" : "DEFAULT";
        try (Connection connection = database.connect(TIMEOUT);
                Statement statement = connection.createStatement()) {
            statement.execute("ALTER SYSTEM SET min_wal_size = " + size);
            statement.execute("ALTER SYSTEM SET max_wal_size = " + size);
            statement.execute("SELECT pg_reload_conf()");
            // A checkpoint frees nothing of a sole segment, and adds one if that is almost full.
            if (limited && walBytes() > SEGMENT_BYTES) statement.execute("CHECKPOINT");
        }
    }

    /**
     * Frees the space of removed WAL segments. A session keeps the segment open that it last wrote
     * to, so this closes the idle sessions that may have one.
     */
    public void releaseRemovedWal() throws SQLException {
        try (Connection connection = database.connect(TIMEOUT);
                Statement statement = connection.createStatement()) {
            statement.execute(CLOSE_IDLE);
        }
    }

    /**
     * Rewrites the journal's tables if they are mostly empty. PostgreSQL reuses the room of deleted
     * rows, but returns it to the file system only at the end of a table.
     *
     * @param gainBytes the least that makes it worthwhile
     * @param roomBytes the most that the copy of a table may take
     * @param urgent whether writes may fail meanwhile. Otherwise this fails before they would
     */
    public void shrinkJournal(long gainBytes, long roomBytes, boolean urgent) throws SQLException {
        try (Connection connection = database.connect(TIMEOUT);
                Statement statement = connection.createStatement()) {
            long[] sizes = pair(statement, SIZES);
            if (sizes[0] + sizes[1] < gainBytes) return;
            long[] rows = pair(statement, ROWS);
            if (sizes[0] + sizes[1] - rows[0] - rows[1] < gainBytes) return;
            if (!urgent) statement.execute(BRIEFLY);
            if (isMostlyEmpty(sizes[0], rows[0], roomBytes)) {
                statement.execute("VACUUM FULL event_journal");
            }
            if (isMostlyEmpty(sizes[1], rows[1], roomBytes)) {
                statement.execute("VACUUM FULL snapshot");
            }
        }
    }

    private static boolean isMostlyEmpty(long tableBytes, long rowBytes, long roomBytes) {
        return rowBytes < tableBytes / 2 && rowBytes < roomBytes;
    }

    private static long[] pair(Statement statement, String query) throws SQLException {
        try (ResultSet row = statement.executeQuery(query)) {
            row.next();
            return new long[] {row.getLong(1), row.getLong(2)};
        }
    }
}
