package io.ringfence.persistence.internal.postgres;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A local process. Read from {@code /proc} where available, because that also has complete data for
 * other users' processes and in containers.
 *
 * @param words the command line; empty for a zombie
 */
public record OsProcess(long pid, List<String> words) {
    private static final Path PROC = Path.of("/proc");

    /** The charset that this JVM uses for paths. */
    private static final Charset PATHS = Charset.forName(System.getProperty("sun.jnu.encoding"));

    private static final Duration SIGNAL_LIMIT = Duration.ofSeconds(10);

    static List<OsProcess> all() {
        if (!hasProcFs()) return ProcessHandle.allProcesses().map(OsProcess::of).toList();
        try (Stream<Path> entries = Files.list(PROC)) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> name.chars().allMatch(Character::isDigit))
                    .map(name -> fromProc(Long.parseLong(name)))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Looks up one process without scanning all of them. */
    static OsProcess at(long pid) {
        if (hasProcFs()) return fromProc(pid);
        return ProcessHandle.of(pid).map(OsProcess::of).orElse(new OsProcess(pid, List.of()));
    }

    private static boolean hasProcFs() {
        return Files.isDirectory(PROC.resolve("self"));
    }

    private static OsProcess fromProc(long pid) {
        return new OsProcess(pid, words(PROC.resolve(Long.toString(pid)).resolve("cmdline")));
    }

    private static OsProcess of(ProcessHandle process) {
        Stream<String> command = process.info().command().stream();
        Stream<String> arguments = process.info().arguments().stream().flatMap(Stream::of);
        return new OsProcess(process.pid(), Stream.concat(command, arguments).toList());
    }

    private static List<String> words(Path commandLine) {
        try {
            return List.of(new String(Files.readAllBytes(commandLine), PATHS).split("\0"));
        } catch (IOException e) {
            return List.of(); // The process has just exited.
        }
    }

    /** Whether the process runs that program with {@code -D directory}. */
    boolean runs(String program, Path directory) {
        return runs(program, "-D", directory);
    }

    boolean runs(String program, String named, Path directory) {
        int option = words.indexOf(named);
        return option > 0
                && option + 1 < words.size()
                && words.get(option + 1).equals(directory.toString())
                && words.subList(0, option).stream().anyMatch(word -> word.endsWith("/" + program));
    }

    /** Empty if this process is not permitted to read it. */
    Optional<Path> workingDirectory() {
        Path link = PROC.resolve(Long.toString(pid)).resolve("cwd");
        return Files.isReadable(link) ? Optional.of(link) : Optional.empty();
    }

    boolean isChildOf(long other) {
        return ProcessHandle.of(pid)
                .flatMap(ProcessHandle::parent)
                .filter(parent -> parent.pid() == other)
                .isPresent();
    }

    /**
     * Sends a signal to the processes, ignoring those that have exited. An interrupt may end the
     * shell before it has sent the signal, so the signal is then sent again.
     */
    public static void signal(String signal, List<Long> pids) {
        String names = pids.stream().map(String::valueOf).collect(Collectors.joining(" "));
        List<String> kill = List.of("/bin/sh", "-c", "kill -s " + signal + " " + names);
        try {
            Command.run(kill, Path.of("/"), SIGNAL_LIMIT);
        } catch (InterruptedException e) {
            signal(signal, pids);
            Thread.currentThread().interrupt();
        }
    }
}
