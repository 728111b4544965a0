package io.ringfence.persistence;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.internal.journal.DirectoryLock;
import io.ringfence.persistence.internal.postgres.PostgresBinaries;
import io.ringfence.persistence.internal.postgres.PostgresDataDirectory;
import io.ringfence.persistence.internal.postgres.PostgresLauncher;
import io.ringfence.persistence.internal.postgres.PostgresSettings;
import io.ringfence.persistence.internal.postgres.PostgresStopper;
import io.ringfence.persistence.internal.postgres.Privileges;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The embedded PostgreSQL server of a node, with its data in the node's data directory.
 *
 * <p>The server is detached from the JVM: it keeps running if the JVM is killed, and Ctrl-C does
 * not reach it. The node calls {@link #stop} after its actor system has terminated, because actors
 * may write until then. Only one server runs on a directory, because the caller holds the
 * directory's lock, and stops a server that an earlier process left running.
 */
public final class EmbeddedPostgres {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedPostgres.class);

    private final PostgresDataDirectory dataDirectory;
    private final Database database;
    private final Duration stopLimit;

    // The last known postmaster pid. Checking one process avoids scanning all of them.
    private volatile OptionalLong postmaster = OptionalLong.empty();

    private EmbeddedPostgres(PostgresDataDirectory dataDirectory, int port, Duration stopLimit) {
        this.dataDirectory = dataDirectory;
        this.database = dataDirectory.database(port, PostgresDataDirectory.DATABASE);
        this.stopLimit = stopLimit;
    }

    /** Like {@link #start(DataDirectory, Config)}, with the configuration on the class path. */
    public static EmbeddedPostgres start(DataDirectory directory) throws InterruptedException {
        return start(directory, ConfigFactory.load());
    }

    /**
     * Starts the server in {@code DIR/postgres}. First it stops one that a killed process left
     * running there, so that the earlier process cannot write any more. The first start creates the
     * database; later ones never clear it. When this returns, the server accepts connections, and
     * commits are on disk.
     *
     * <p>Called before a journal is opened, and again if the server has exited, on a thread that
     * may block. Usually takes 1 s, and longer while PostgreSQL recovers. After an interrupt or an
     * error a server may keep running; the next start finds it.
     *
     * @throws StartupException if the server cannot be started
     */
    public static EmbeddedPostgres start(DataDirectory directory, Config config)
            throws InterruptedException {
        PostgresSettings settings = PostgresSettings.of(config);
        PostgresBinaries binaries =
                PostgresBinaries.ready(
                        settings.binariesDirectory(), Privileges.detect(directory.postgres()));
        synchronized (directory) {
            PostgresDataDirectory data = new PostgresDataDirectory(directory.postgres());
            int port = new PostgresLauncher(data, settings, binaries).launch();
            return new EmbeddedPostgres(data, port, settings.stopLimit());
        }
    }

    /** The address and login of the server's database. */
    public Database database() {
        return database;
    }

    /** Whether the server's main process is running, though it may hang. Does not block. */
    public boolean alive() {
        OptionalLong known = postmaster;
        if (known.isPresent() && dataDirectory.isRunBy(known.getAsLong())) return true;
        postmaster = dataDirectory.processes().postmaster();
        return postmaster.isPresent();
    }

    /**
     * Moves the end of {@code postgres.log} to {@code postgres.log.1} if the log has more than 1
     * MiB. A node calls this every second, on a thread that may block, and never during a start. A
     * failure is logged.
     */
    public void rotateLog() {
        dataDirectory.rotateLog();
    }

    /**
     * Stops the server, which rolls back uncommitted transactions, and returns how long that took.
     * A server that does not stop within {@code stop-timeout} is killed, which only delays the next
     * start. Call it after the actor system has terminated, on a thread that may block; it ignores
     * interrupts. It does nothing if the server is not running.
     */
    public Duration stop() {
        return stop(dataDirectory, stopLimit);
    }

    /**
     * Stops a server that a killed process left running, and returns how long that took; empty if
     * no server is running.
     *
     * @param directory the node's data directory, as for {@link DataDirectory#open}
     * @throws StartupException if a running process holds the directory's lock
     */
    public static Optional<Duration> stopLeftover(Path directory) {
        if (!Files.isDirectory(directory)) return Optional.empty();
        try (DirectoryLock lock = DirectoryLock.take(directory)) {
            PostgresDataDirectory dataDirectory =
                    new PostgresDataDirectory(DataDirectory.postgresOf(lock.directory()));
            if (dataDirectory.processes().none()) return Optional.empty();
            return Optional.of(
                    stop(dataDirectory, PostgresSettings.of(ConfigFactory.load()).stopLimit()));
        }
    }

    private static Duration stop(PostgresDataDirectory dataDirectory, Duration limit) {
        if (dataDirectory.processes().none()) return Duration.ZERO;
        Duration took = PostgresStopper.stop(dataDirectory, limit);
        LOG.info("PostgreSQL in {} stopped in {} ms", dataDirectory.directory(), took.toMillis());
        return took;
    }
}
