package io.ringfence.persistence.internal.postgres;

import io.ringfence.fence.internal.DurableFile;
import io.ringfence.fence.internal.LogFile;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.StartupException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data directory of an embedded PostgreSQL server.
 *
 * <p>It is created once, under a temporary name until it is complete, and never removed. Only the
 * holder of the parent's {@code DirectoryLock} may change it.
 */
public final class PostgresDataDirectory {
    public static final String DATABASE = "ringfence";

    private static final Logger LOG = LoggerFactory.getLogger(PostgresDataDirectory.class);
    private static final String USER = "ringfence";

    private static final int SECRET_BYTES = 24;
    private static final int STATUS_LINE = 7;
    private static final Pattern PORT_OPTION = Pattern.compile("\"-p\" \"(\\d+)\"");

    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private final Path directory;
    private volatile boolean rotationFails;

    public PostgresDataDirectory(Path directory) {
        this.directory = directory;
    }

    public Path directory() {
        return directory;
    }

    /** The name of this server's processes, which PostgreSQL shows in their titles. */
    String name() {
        UUID digest = UUID.nameUUIDFromBytes(directory.toString().getBytes(StandardCharsets.UTF_8));
        return "ringfence-" + digest.toString().substring(0, 8);
    }

    public ServerProcesses processes() {
        return ServerProcesses.of(directory, name());
    }

    /** Whether that process is the postmaster. Backends show a title instead of a command line. */
    public boolean isRunBy(long pid) {
        return OsProcess.at(pid).runs("postgres", directory);
    }

    boolean exists() {
        return Files.exists(versionFile());
    }

    /** A database on this server, with the random password that only this user can read. */
    public Database database(int port, String name) {
        return new Database(
                "jdbc:postgresql://127.0.0.1:" + port + "/" + name,
                USER,
                read(passwordFile()),
                Optional.of(directory.resolve("ringfence_chunks")));
    }

    /**
     * Creates the database cluster atomically. Unless a template is used, it is on disk on return.
     */
    void create(PostgresBinaries binaries, Optional<PostgresTemplate> template)
            throws IOException, InterruptedException {
        Path unfinished = directory.resolveSibling("postgres.unfinished");
        PostgresBinaries.delete(unfinished);
        Files.createDirectory(unfinished);
        Path secret = directory.resolveSibling("postgres.secret");
        String password = random();
        DurableFile.write(secret, password, OWNER_ONLY);
        binaries.privileges().own(secret);
        if (template.filter(PostgresTemplate::exists).isPresent()) {
            template.get().copyTo(unfinished);
            binaries.privileges().own(unfinished);

        } else {
            binaries.privileges().own(unfinished);
            require(initdb(binaries, unfinished, secret));
            if (template.isPresent()) {
                require(binaries.execute(unfinished, ServerQueries.CREATE));
                template.get().save(unfinished);
            }
        }
        if (template.isPresent()) {
            String change = "ALTER ROLE " + USER + " PASSWORD '" + password + "'";
            require(binaries.execute(unfinished, change));
        }
        DurableFile.move(secret, unfinished.resolve(passwordFile().getFileName()));
        DurableFile.move(unfinished, directory);
    }

    private static Command initdb(PostgresBinaries binaries, Path data, Path secret)
            throws InterruptedException {
        return binaries.run(
                "initdb",
                List.of(
                        "-D",
                        data.toString(),
                        "-U",
                        USER,
                        "--pwfile=" + secret,
                        "-A",
                        "scram-sha-256",
                        "-E",
                        "UTF8",
                        "--no-locale",
                        "--data-checksums",
                        "--no-instructions"));
    }

    private void require(Command step) {
        if (step.succeeded()) return;
        throw new StartupException(
                "a PostgreSQL database cannot be created in "
                        + directory
                        + ": "
                        + Command.lastLines(step.output()));
    }

    private static String random() {
        byte[] bytes = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** Rejects data of another major version, which these binaries cannot read. */
    void check(PostgresBinaries binaries) {
        String version = read(versionFile());
        if (!version.equals(binaries.major())) {
            throw new StartupException(
                    directory
                            + " was written by PostgreSQL "
                            + version
                            + ", and this Ringfence carries "
                            + binaries.major()
                            + ": start the Ringfence that wrote it. Or, while all groups and"
                            + " partitions serve without this node, keep this directory and start"
                            + " the node with a new one: they rebuild it, one node after the"
                            + " other");
        }
    }

    void configure(ServerSettings settings, PostgresBinaries binaries) throws IOException {
        Path file = directory.resolve("postgresql.conf");
        Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
        DurableFile.write(file, settings.file());
        Files.setPosixFilePermissions(file, mode);
        binaries.privileges().own(directory);
    }

    /** Returns whether the directory had a mode that PostgreSQL refuses. */
    boolean repairModes() {
        try {
            boolean repaired = FileModes.repairData(directory);
            if (!Files.isSymbolicLink(directory)) FileModes.repairSecret(passwordFile());
            return repaired;
        } catch (IOException e) {
            throw new StartupException(
                    ("the modes in %s cannot be repaired: %s. Run the node as the directory's"
                                    + " owner, or run 'chmod -R go-rwx' on the directory")
                            .formatted(directory, e),
                    e);
        }
    }

    /** Keeps the log small. Must not run during a start, which quotes the log from a position. */
    public void rotateLog() {
        LogFile log = new LogFile(log());
        try {
            if (log.rotate(OWNER_ONLY)) FileOwner.inherit(log.previous());
            rotationFails = false;
        } catch (ClosedByInterruptException e) {
            LOG.debug("the node is stopping, and did not finish rotating {}", log(), e);
        } catch (IOException e) {
            if (!rotationFails) LOG.warn("{} cannot be rotated: {}", log(), e.toString());
            rotationFails = true;
        }
    }

    /** The server's own status: starting, ready, stopping. */
    public String status() {
        return pidFileLine(STATUS_LINE).orElse("");
    }

    private Optional<String> pidFileLine(int number) {
        try (Stream<String> lines = Files.lines(pidFile())) {
            return lines.skip(number)
                    .findFirst()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty());
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty();
        }
    }

    /**
     * After a power loss, the pid file may be empty or name an unrelated process, and PostgreSQL
     * would not start. A file that names a dead process is kept, because PostgreSQL uses it to
     * check whether the old server's shared memory is still in use.
     */
    void removeMisleadingPidFile() throws IOException {
        Optional<Long> pid = pidFileLine(0).filter(line -> line.matches("\\d+")).map(Long::valueOf);
        if (pid.isEmpty() || ProcessHandle.of(pid.get()).isPresent()) {
            Files.deleteIfExists(pidFile());
        }
    }

    /** The port of the last start. */
    OptionalInt lastPort() {
        try {
            Matcher option =
                    PORT_OPTION.matcher(Files.readString(directory.resolve("postmaster.opts")));
            return option.find()
                    ? OptionalInt.of(Integer.parseInt(option.group(1)))
                    : OptionalInt.empty();
        } catch (IOException e) {
            return OptionalInt.empty();
        }
    }

    Path log() {
        return directory.resolve("postgres.log");
    }

    long logBytes() throws IOException {
        return Files.exists(log()) ? Files.size(log()) : 0;
    }

    /** What the server logged after the given position. */
    String logFrom(long position) throws IOException {
        if (!Files.exists(log())) return "";
        byte[] all = Files.readAllBytes(log());
        int from = (int) Math.min(position, all.length);
        return new String(all, from, all.length - from, StandardCharsets.UTF_8).strip();
    }

    private Path versionFile() {
        return directory.resolve("PG_VERSION");
    }

    private Path passwordFile() {
        return directory.resolve("ringfence.password");
    }

    private Path pidFile() {
        return directory.resolve("postmaster.pid");
    }

    private static String read(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            throw new StartupException(
                    "the embedded database is damaged: " + file + " cannot be read: " + e, e);
        }
    }
}
