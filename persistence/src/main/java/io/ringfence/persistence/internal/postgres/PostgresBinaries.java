package io.ringfence.persistence.internal.postgres;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ringfence.fence.internal.DurableFile;
import io.ringfence.persistence.StartupException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The PostgreSQL binaries, unpacked once per version into a directory that all nodes of this
 * machine and user share.
 *
 * <p>If nodes start at the same time, one unpacks and the others wait. The directory gets its final
 * name only when it is complete. The binaries are run once as a test, because the file system may
 * be mounted {@code noexec}.
 */
public final class PostgresBinaries {
    private static final Pattern VERSION =
            Pattern.compile("postgres \\(PostgreSQL\\) (\\d+)\\.\\S+");

    /** {@code initdb} passes the path of the binaries to a shell, in double quotes. */
    private static final Pattern SHELL_METACHARACTERS = Pattern.compile("[\"$`\\\\]");

    private static final Duration COMMAND_LIMIT = Duration.ofMinutes(2);

    /** Lists the expected files. Written after all of them are on disk. */
    private static final String FILES = "ringfence.files";

    private final Path home;
    private final Privileges privileges;
    private final String digest;
    private final String major;

    private PostgresBinaries(Path home, Privileges privileges, String digest, String major) {
        this.home = home;
        this.privileges = privileges;
        this.digest = digest;
        this.major = major;
    }

    /** Finds or unpacks the binaries in that directory, or else in the first usable default. */
    public static PostgresBinaries ready(Optional<Path> directory, Privileges privileges)
            throws InterruptedException {
        PostgresArchive archive = PostgresArchive.ofThisMachine();
        List<String> failures = new ArrayList<>();
        for (Path place : directory.map(List::of).orElseGet(PostgresBinaries::defaultDirectories)) {
            try {
                Path home = unpacked(archive, place.toAbsolutePath().normalize());
                FileModes.repairPrograms(home);
                return new PostgresBinaries(
                        home, privileges, archive.digest(), major(home, privileges));
            } catch (IOException e) {
                failures.add(place + " (" + e + ")");
            }
        }
        throw new StartupException(
                "PostgreSQL's programs cannot be unpacked and run in "
                        + String.join(", nor in ", failures)
                        + ": set ringfence.embedded-postgres.binaries-directory");
    }

    private static List<Path> defaultDirectories() {
        List<Path> places = new ArrayList<>();
        absolute(System.getenv("XDG_CACHE_HOME"))
                .or(() -> absolute(System.getProperty("user.home")).map(h -> h.resolve(".cache")))
                .or(() -> absolute(System.getenv("HOME")).map(h -> h.resolve(".cache")))
                .ifPresent(cache -> places.add(cache.resolve("ringfence")));
        String user = Privileges.user();
        places.add(Path.of(System.getProperty("java.io.tmpdir"), "ringfence-" + user));
        return places;
    }

    /** Java reports the home of a user without one as "?". */
    private static Optional<Path> absolute(String name) {
        return Optional.ofNullable(name)
                .filter(n -> !n.isBlank())
                .map(Path::of)
                .filter(Path::isAbsolute);
    }

    private static synchronized Path unpacked(PostgresArchive archive, Path place)
            throws IOException {
        if (SHELL_METACHARACTERS.matcher(place.toString()).find()) {
            throw new IOException("PostgreSQL takes no path with one of \" $ ` \\ in it");
        }
        Path home = place.resolve("postgres-" + archive.digest().substring(0, 16));
        Files.createDirectories(place);
        checkOwner(place);
        if (isComplete(home)) return home;
        try (FileChannel channel = FileChannel.open(place.resolve("lock"), CREATE, WRITE)) {
            channel.lock();
            if (isComplete(home)) return home;
            if (Files.exists(home)) {
                unpack(archive, home);
                return home;
            }
            Path unfinished = place.resolve("unfinished");
            delete(unfinished);
            Files.createDirectory(unfinished);
            unpack(archive, unfinished);
            DurableFile.move(unfinished, home);
            return home;
        }
    }

    private static void unpack(PostgresArchive archive, Path directory) throws IOException {
        List<String> files = archive.unpack(directory);
        DurableFile.write(directory.resolve(FILES), String.join("\n", files));
    }

    /** Checks every file, because temp file cleaners delete them individually. */
    static boolean isComplete(Path home) throws IOException {
        Path list = home.resolve(FILES);
        if (!Files.exists(list)) return false;
        for (String line : Files.readAllLines(list)) {
            int space = line.indexOf(' ');
            Path file = home.resolve(line.substring(space + 1));
            if (!PostgresArchive.isComplete(file, Long.parseLong(line.substring(0, space)))) {
                return false;
            }
        }
        return true;
    }

    /** Another user who owns the directory could have planted binaries in it. */
    private static void checkOwner(Path place) throws IOException {
        Path probe = Files.createTempFile(place, "owner", "");
        try {
            if (!Files.getOwner(probe).equals(Files.getOwner(place))) {
                throw new IOException("it belongs to another user");
            }
        } finally {
            Files.delete(probe);
        }
    }

    private static String major(Path home, Privileges privileges)
            throws IOException, InterruptedException {
        Command result =
                Command.run(
                        privileges.command(List.of(program(home, "postgres"), "--version")),
                        home,
                        COMMAND_LIMIT);
        Matcher version = VERSION.matcher(result.output());
        if (!version.matches()) {
            throw new IOException("postgres --version says: " + result.output());
        }
        return version.group(1);
    }

    String program(String name) {
        return program(home, name);
    }

    private static String program(Path home, String name) {
        return home.resolve("bin").resolve(name).toString();
    }

    public static void delete(Path root) throws IOException {
        if (!Files.exists(root)) return;
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : (Iterable<Path>) files.sorted(Comparator.reverseOrder())::iterator) {
                Files.delete(file);
            }
        }
    }

    /** Runs one of the binaries, and waits for it to exit. */
    Command run(String program, List<String> arguments) throws InterruptedException {
        return run(program, arguments, Map.of(), COMMAND_LIMIT);
    }

    Command run(
            String program, List<String> arguments, Map<String, String> variables, Duration limit)
            throws InterruptedException {
        List<String> commandLine = new ArrayList<>(List.of(program(home, program)));
        commandLine.addAll(arguments);
        return Command.run(privileges.command(commandLine), variables, "", home, limit);
    }

    /** Runs one SQL statement on the data of a stopped server. Nothing is forced to disk. */
    Command execute(Path data, String statement) throws InterruptedException {
        List<String> commandLine =
                List.of(
                        program("postgres"),
                        "--single",
                        "-F",
                        "-D",
                        data.toString(),
                        "-c",
                        "exit_on_error=on",
                        "-c",
                        "log_min_error_statement=panic",
                        // A long random password needs no stretching, which costs CPU time for each
                        // connection.
                        "-c",
                        "scram_iterations=1",
                        "postgres");
        return Command.run(
                privileges.command(commandLine), Map.of(), statement + "\n", home, COMMAND_LIMIT);
    }

    Privileges privileges() {
        return privileges;
    }

    String digest() {
        return digest;
    }

    /** The major version, such as 17, which must match that of the data. */
    String major() {
        return major;
    }
}
