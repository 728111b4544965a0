package io.ringfence.multijvm.harness;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The node and database processes of a directory: those whose command line names it, and their
 * descendants. A database outlives its node, so no single process tree contains them all.
 *
 * @param path as it appears in command lines: one of our directories with a slash, or a database
 *     directory
 */
public record ProcessSet(String path) {
    private static final Duration END = Duration.ofMinutes(1);

    /** A database that has not quit by then is killed. */
    private static final Duration QUIT = Duration.ofSeconds(5);

    /** All processes that use a path below the directory. */
    public static ProcessSet below(Path directory) {
        return new ProcessSet(directory + "/");
    }

    /** The PostgreSQL of a data directory, also while it is being created. */
    public static ProcessSet database(Path dataDirectory) {
        return new ProcessSet(dataDirectory.resolve("postgres").toString());
    }

    public List<ProcessHandle> alive() {
        return ProcessHandle.allProcesses()
                .filter(process -> isNode(process) || isDatabase(process))
                .filter(process -> process.info().commandLine().orElse("").contains(path))
                .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
                .distinct()
                .filter(ProcessSet::isRunning)
                .toList();
    }

    private static boolean isNode(ProcessHandle process) {
        return process.info().command().orElse("").endsWith("/java");
    }

    private static boolean isDatabase(ProcessHandle process) {
        return process.info().command().orElse("").contains("postgres");
    }

    /**
     * Kills all processes, as a power loss would. They are paused first, because a child that a
     * database forks meanwhile would survive and could not be found.
     */
    public void kill() {
        pause();
        List<ProcessHandle> all = alive();
        all.forEach(Signal.KILL::send);
        Await.until("what runs in " + path + " is dead", END, () -> !anyOf(all));
    }

    /**
     * Pauses all processes, which keep their resources. It signals twice, to catch a child that was
     * forked during the first round.
     */
    public void pause() {
        for (int pass = 0; pass < 2; pass++) alive().forEach(Signal.STOP::send);
    }

    public void resume() {
        alive().forEach(Signal.CONT::send);
    }

    /** Stops all processes at the end of a test, without regard to their data. */
    public void end() {
        List<ProcessHandle> all = alive();
        for (ProcessHandle process : all) {
            (isNode(process) ? Signal.KILL : Signal.QUIT).send(process);
        }
        all.forEach(Signal.CONT::send);
        if (Await.holds(QUIT, () -> !anyOf(all)) && alive().isEmpty()) return;
        alive().forEach(Signal.KILL::send);
        Await.until("nothing runs in " + path, END, () -> alive().isEmpty());
    }

    /** A zombie counts as alive, but has no command. */
    private static boolean isRunning(ProcessHandle process) {
        return process.isAlive() && process.info().command().isPresent();
    }

    private static boolean anyOf(List<ProcessHandle> processes) {
        return processes.stream().anyMatch(ProcessSet::isRunning);
    }
}
