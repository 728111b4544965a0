package io.ringfence.persistence;

import static io.ringfence.persistence.internal.postgres.ServerSpace.SEGMENT_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.persistence.internal.postgres.ServerSpace;
import io.ringfence.protocol.ReplicaId;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The WAL is limited when the disk is short of room, so limiting it must take none. */
class ServerSpaceTest {
    private static final String IDLE_SESSIONS =
            " FROM pg_stat_activity WHERE application_name = 'session'";

    @TempDir private Path temporary;
    private DataDirectory directory;
    private EmbeddedPostgres server;
    private ServerSpace space;

    @BeforeEach
    void start() throws InterruptedException {
        directory = DataDirectory.open(temporary, "g", ReplicaId.of("r1"));
        server = EmbeddedPostgres.start(directory);
        space = new ServerSpace(server.database(), directory.postgres(), 256 << 20);
    }

    @AfterEach
    void stop() {
        server.stop();
        directory.close();
    }

    @Test
    void limitingAWalOfOneAlmostFullSegmentAddsNoSegment() throws SQLException {
        writeWalUpTo(SEGMENT_BYTES * 7 / 8);
        assertThat(space.walBytes()).isEqualTo(SEGMENT_BYTES);

        space.limitWal(true);

        assertThat(space.walBytes()).isEqualTo(SEGMENT_BYTES);
    }

    @Test
    void limitingALargerWalReleasesItsEarlierSegments() throws SQLException {
        String released =
                "SELECT (redo_wal_file = pg_walfile_name(pg_current_wal_insert_lsn()))::text"
                        + " FROM pg_control_checkpoint()";
        writeWalUpTo(SEGMENT_BYTES * 9 / 8);
        assertThat(SharedServer.rows(server.database(), released)).containsExactly("false");

        space.limitWal(true);

        assertThat(SharedServer.rows(server.database(), released)).containsExactly("true");
    }

    @Test
    void onlySessionsThatMayKeepARemovedSegmentOpenAreClosed() throws Exception {
        try (Connection writer = session("SELECT pg_logical_emit_message(true, '', 'x')");
                Connection locker = session("SELECT pg_advisory_lock(1)")) {
            writeWalUpTo(SEGMENT_BYTES * 9 / 8);
            space.limitWal(true);
            awaitTrue("now() > checkpoint_time + '1 s' FROM pg_control_checkpoint()");
            try (Connection younger = session("SELECT 1")) {
                awaitTrue("now() > max(state_change) + '1 s'" + IDLE_SESSIONS);

                space.releaseRemovedWal();

                awaitTrue("count(*) = 2" + IDLE_SESSIONS);
                assertThat(writer.isValid(0)).isFalse();
                assertThat(locker.isValid(0)).isTrue();
                assertThat(younger.isValid(0)).isTrue();
            }
        }
    }

    private Connection session(String sql) throws SQLException {
        Connection connection = server.database().connect(Duration.ofMinutes(1));
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET application_name = 'session'");
            statement.execute(sql);
        }
        return connection;
    }

    private void awaitTrue(String selected) throws Exception {
        Eventually.until(
                selected,
                () -> SharedServer.rows(server.database(), "SELECT " + selected).contains("t"));
    }

    /** The bytes count from the start of the current segment. */
    private void writeWalUpTo(long bytes) throws SQLException {
        String message =
                """
                SELECT pg_logical_emit_message(true, '', repeat('x', %s - file_offset))
                FROM pg_walfile_name_offset(pg_current_wal_insert_lsn())
                """;
        SharedServer.run(server.database(), message.formatted(bytes));
    }
}
