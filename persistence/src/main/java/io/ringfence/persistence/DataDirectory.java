package io.ringfence.persistence;

import io.ringfence.fence.internal.DurableFile;
import io.ringfence.persistence.internal.journal.DirectoryLock;
import io.ringfence.persistence.internal.journal.PropertiesFile;
import io.ringfence.persistence.internal.journal.StoreRecord;
import io.ringfence.persistence.internal.postgres.FileOwner;
import io.ringfence.protocol.ReplicaId;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Properties;

/**
 * The data directory of one replica, locked for this process.
 *
 * <p>The node opens it before anything else, and keeps it for the life of the process: the lock
 * prevents a second process from running the same replica, even while the first one is paused. The
 * directory contains
 *
 * <ul>
 *   <li>{@code lock}, see {@link DirectoryLock};
 *   <li>{@code replica.properties}, the identity of the replica, written once;
 *   <li>{@code store.properties}, the location of the journal, see {@link StoreRecord};
 *   <li>{@code acknowledged.properties}, what the replicas rely on in an external database;
 *   <li>{@code postgres}, the embedded database, if there is one.
 * </ul>
 */
public final class DataDirectory implements AutoCloseable {
    private static final String FORMAT = "1";

    /** An earlier release, which would run the trial as a real node, does not know this format. */
    private static final String TRIAL = "trial";

    private static final String IDENTITY = "replica.properties";

    private final DirectoryLock lock;

    private DataDirectory(DirectoryLock lock) {
        this.lock = lock;
    }

    /**
     * Opens the directory for a replica, and creates it at the first start. On return, the lock is
     * held and the identity is on disk. Call it once per process and directory, on any thread. It
     * does not wait for the lock.
     *
     * @throws StartupException if another process holds the lock, the directory belongs to another
     *     replica or group, or it cannot be read or written. Nothing is changed in that case
     */
    public static DataDirectory open(Path directory, String group, ReplicaId replica) {
        return open(directory, List.of(group), replica);
    }

    /**
     * Opens the directory for a node with replicas of several groups. The directory may belong to
     * any of these groups.
     *
     * @param groups at least one; a new directory belongs to the first
     */
    public static DataDirectory open(Path directory, List<String> groups, ReplicaId replica) {
        return open(directory, groups, replica, "give each replica a directory of its own", FORMAT);
    }

    /**
     * Creates a directory for the trial of a backup, unless it is one already.
     *
     * @throws StartupException if it is another data directory
     */
    public static void createTrial(Path directory, String group, ReplicaId replica) {
        if (!Files.exists(directory.resolve(IDENTITY))) {
            open(directory, List.of(group), replica, "name a new directory", TRIAL).close();
        }
        if (isTrial(directory)) return;
        throw new StartupException(
                directory + " is the data directory of a real node: name a new one for the trial");
    }

    /** Whether {@link #createTrial} has created the directory. That never changes. */
    public static boolean isTrial(Path directory) {
        return new PropertiesFile(directory.resolve(IDENTITY))
                .read()
                .filter(identity -> TRIAL.equals(identity.getProperty("format")))
                .isPresent();
    }

    private static DataDirectory open(
            Path directory, List<String> groups, ReplicaId replica, String advice, String format) {
        DirectoryLock lock = DirectoryLock.take(directory);
        try {
            DataDirectory opened = new DataDirectory(lock);
            opened.claim(groups, replica, advice, format);
            return opened;
        } catch (IOException e) {
            lock.close();
            throw new StartupException("data directory " + directory + " cannot be used: " + e, e);
        } catch (RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /**
     * Opens a data directory with an embedded database, of any replica. For tools. Creates nothing.
     *
     * @throws StartupException if a running process holds the lock, or it is not a data directory
     */
    public static DataDirectory reopen(Path directory) {
        requireExists(directory, directory.resolve(IDENTITY));
        requireExists(directory, postgresOf(directory));
        return new DataDirectory(DirectoryLock.take(directory));
    }

    /**
     * Opens the existing directory of a replica, which it may share with a replica of another
     * group. For tools. Creates nothing.
     *
     * @param embedded whether the directory must contain an embedded database
     */
    public static DataDirectory reopen(
            Path directory, String group, ReplicaId replica, boolean embedded) {
        requireExists(directory, directory.resolve(IDENTITY));
        if (embedded) requireExists(directory, postgresOf(directory));
        return open(
                directory,
                List.of(group, groupOf(directory)),
                replica,
                "correct --replica or --data-dir, or give each replica a directory of its own",
                FORMAT);
    }

    /** Whether the directory has a database, or belongs to a replica of another group. */
    public static boolean isShared(Path directory, String group, boolean embedded) {
        if (!Files.exists(directory.resolve(IDENTITY))) return false;
        return (embedded && Files.exists(postgresOf(directory)))
                || !groupOf(directory).equals(group);
    }

    private static String groupOf(Path directory) {
        Path identity = directory.resolve(IDENTITY);
        try {
            return String.valueOf(read(identity).getProperty("group"));
        } catch (IOException e) {
            throw new StartupException(identity + " cannot be read: " + e, e);
        }
    }

    private static void requireExists(Path directory, Path part) {
        if (Files.exists(part)) return;
        throw new StartupException(
                directory
                        + " is not a data directory with a database: it has no "
                        + part.getFileName());
    }

    /** The directory, as an absolute path without links. */
    public Path path() {
        return lock.directory();
    }

    /** The directory of the embedded database. */
    public Path postgres() {
        return postgresOf(path());
    }

    static Path postgresOf(Path directory) {
        return directory.resolve("postgres");
    }

    /** Releases the lock, for tests and tools. A node keeps the lock until its process exits. */
    @Override
    public void close() {
        lock.close();
    }

    private void claim(List<String> groups, ReplicaId replica, String advice, String format)
            throws IOException {
        Path identity = path().resolve(IDENTITY);
        if (Files.exists(identity)) {
            check(read(identity), identity, groups, replica, advice);
            return;
        }
        if (Files.exists(postgres())) {
            throw new StartupException(
                    path()
                            + " holds a database but no "
                            + identity.getFileName()
                            + ", so the replica that owns it is unknown: put that file back, or"
                            + " move the directory away");
        }
        new StoreRecord(path(), postgres()).recordNone();
        DurableFile.write(identity, identity(groups.get(0), replica, format));
        FileOwner.inherit(identity);
    }

    private static Properties read(Path identity) throws IOException {
        Properties read = new Properties();
        try {
            read.load(new StringReader(Files.readString(identity, StandardCharsets.UTF_8)));
        } catch (IllegalArgumentException e) {
            throw new StartupException(identity + " cannot be read: " + e.getMessage(), e);
        }
        return read;
    }

    private static String identity(String group, ReplicaId replica, String format)
            throws IOException {
        Properties identity = new Properties();
        identity.setProperty("format", format);
        identity.setProperty("group", group);
        identity.setProperty("replica", replica.name());
        identity.setProperty("created", Instant.now().toString());
        StringWriter text = new StringWriter();
        identity.store(text, "Whose directory this is. Never edit it, never copy it.");
        return text.toString();
    }

    private static void check(
            Properties read, Path identity, List<String> groups, ReplicaId replica, String advice) {
        if (!List.of(FORMAT, TRIAL).contains(read.getProperty("format", ""))) {
            throw new StartupException(
                    identity
                            + " is of format "
                            + read.getProperty("format")
                            + ", this version of Ringfence knows format "
                            + FORMAT
                            + " only");
        }
        String group = String.valueOf(read.getProperty("group"));
        String theirs = name(group, read.getProperty("replica"));
        String ours = name(groups.contains(group) ? group : groups.get(0), replica.name());
        if (!theirs.equals(ours)) {
            throw new StartupException(
                    "data directory "
                            + identity.getParent()
                            + " belongs to "
                            + theirs
                            + ", and not to "
                            + ours
                            + ": "
                            + advice);
        }
    }

    private static String name(String group, String replica) {
        return "replica '" + replica + "' of group '" + group + "'";
    }
}
