package io.ringfence.persistence.internal.journal;

import com.typesafe.config.Config;
import io.ringfence.fence.internal.Sql;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.snapshot.ChunkConnections;
import io.ringfence.protocol.ReplicaId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * A PostgreSQL session that takes the advisory locks of one node's replicas in order, and holds
 * them until it is closed. A lock key is a hash of the schema, group and replica. Not thread-safe.
 */
public final class AdvisoryLockConnection implements AutoCloseable {
    private static final String SESSION_INFO = "SELECT pg_backend_pid(), current_schema()";
    private static final String TRY = "SELECT pg_try_advisory_lock(?)";
    private static final String CONFIRM = "SELECT pg_backend_pid(), current_setting('fsync')";

    /** {@code pg_locks} shows a 64-bit key as two halves, with {@code objsubid} 1. */
    private static final String HOLDER =
            "SELECT l.pid, a.application_name, host(a.client_addr), a.backend_start FROM pg_locks l"
                + " LEFT JOIN pg_stat_activity a ON a.pid = l.pid WHERE l.locktype = 'advisory' AND"
                + " l.granted AND l.database = (SELECT oid FROM pg_database WHERE datname ="
                + " current_database()) AND l.classid = ((?::bigint >> 32) & 4294967295)::oid AND"
                + " l.objid = (?::bigint & 4294967295)::oid AND l.objsubid = 1";

    private static final String SHARED =
            "the connection to the database is shared with another process, through a connection"
                + " pooler: connect to PostgreSQL directly, because a replica's lock belongs to one"
                + " database session";

    private static final String NO_FSYNC =
            "the database may lose acknowledged writes: fsync is off, and must be on";

    /** The session that holds a lock, with the details that the server reveals. */
    public record Holder(
            int pid,
            Optional<String> application,
            Optional<String> client,
            Optional<OffsetDateTime> since) {
        @Override
        public String toString() {
            return "%s at %s, connected since %s"
                    .formatted(
                            application.filter(a -> !a.isBlank()).orElse("another process"),
                            client.orElse("an address that is not shown"),
                            since.map(AdvisoryLockConnection::text)
                                    .orElse("a time that is not shown"));
        }
    }

    private static String text(OffsetDateTime time) {
        return time.withOffsetSameInstant(ZoneOffset.UTC)
                .truncatedTo(ChronoUnit.SECONDS)
                .toString();
    }

    private final Connection connection;
    private final PreparedStatement confirmation;
    private final int pid;

    /** The keys of the locks that are not taken yet. */
    private final Deque<Long> keys;

    private AdvisoryLockConnection(Connection connection, int pid, List<Long> keys)
            throws SQLException {
        this.connection = connection;
        this.confirmation = connection.prepareStatement(CONFIRM);
        this.pid = pid;
        this.keys = new ArrayDeque<>(keys);
    }

    /** Pass the groups in a fixed order, or two processes could each take one lock and deadlock. */
    public static AdvisoryLockConnection open(
            Database database, Config properties, List<String> groups, ReplicaId replica)
            throws SQLException {
        String name = "ringfence %s, process %d".formatted(replica, ProcessHandle.current().pid());
        Connection connection = database.connect(properties, name);
        try (PreparedStatement here = connection.prepareStatement(SESSION_INFO);
                ResultSet row = here.executeQuery()) {
            row.next();
            String schema = row.getString(2);
            List<Long> keys =
                    groups.stream()
                            .map(group -> key(schema, Journal.persistenceId(group, replica)))
                            .toList();
            return new AdvisoryLockConnection(connection, row.getInt(1), keys);
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /** Includes the schema, so that replicas in different schemas do not share a lock. */
    private static long key(String schema, String persistenceId) {
        try {
            byte[] name = (schema + "\n" + persistenceId).getBytes(StandardCharsets.UTF_8);
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(name)).getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** Whether this session has all its locks. */
    public boolean hasAll() {
        return keys.isEmpty();
    }

    /**
     * The current owner of the next lock that is to be taken.
     *
     * @throws StartupException when this session has the lock without having taken it, because
     *     other clients share the session
     */
    public Optional<Holder> holder() throws SQLException {
        return Sql.first(connection, this::holder, HOLDER, keys.element(), keys.element());
    }

    private Holder holder(ResultSet row) throws SQLException {
        if (row.getInt(1) == pid) throw new StartupException(SHARED);
        return new Holder(
                row.getInt(1),
                Optional.ofNullable(row.getString(2)),
                Optional.ofNullable(row.getString(3)),
                Optional.ofNullable(row.getObject(4, OffsetDateTime.class)));
    }

    /** Takes the next lock if it is free. */
    public void tryLock() throws SQLException {
        if (Sql.one(connection, row -> row.getBoolean(1), TRY, keys.element())) keys.remove();
    }

    /**
     * Returns once the server has confirmed that this session is alive, and so still holds its
     * locks, and that {@code fsync} is on. A reload can turn {@code fsync} off, and no session can
     * prevent that.
     */
    public void confirm() throws SQLException {
        try (ResultSet row = confirmation.executeQuery()) {
            row.next();
            if (row.getInt(1) != pid) {
                throw new SQLException("the connection has switched to another session");
            }
            if (row.getString(2).equals("off")) throw new SQLException(NO_FSYNC);
        }
    }

    public <T> T run(ChunkConnections.Work<T> work) throws SQLException {
        return work.on(connection);
    }

    /** Aborts the session, which releases the locks. Thread-safe, even during a blocked query. */
    @Override
    public void close() {
        try {
            connection.abort(Runnable::run);
        } catch (SQLException e) {
            throw new IllegalStateException("the session of a lock cannot be ended", e);
        }
    }
}
