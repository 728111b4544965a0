package io.ringfence.app.internal.registry;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A command and all its descendants. An orphan loses the link to its parent but keeps the inherited
 * environment, so the command gets a marker variable. Where environments cannot be read, as on
 * macOS, only processes whose parents still run are found.
 */
final class StartedProcesses {
    /** Contains this lock's marker, and those of enclosing locks. */
    static final String VARIABLE = "RINGFENCE_LOCKS";

    private final Process command;
    private final String mark;

    private StartedProcesses(Process command, String mark) {
        this.command = command;
        this.mark = mark;
    }

    static StartedProcesses start(ProcessBuilder builder) throws IOException {
        String mark = UUID.randomUUID().toString();
        builder.environment().merge(VARIABLE, mark, (outer, own) -> outer + " " + own);
        return new StartedProcesses(builder.start(), mark);
    }

    Process command() {
        return command;
    }

    /** Whether the terminal, if there is any, sends Ctrl-C to this process. */
    static boolean isThisInForeground() {
        return ProcessStat.of(ProcessHandle.current().pid())
                .map(stat -> stat.foreground() == stat.group())
                .orElseGet(() -> System.console() != null);
    }

    List<ProcessHandle> running() {
        Stream<ProcessHandle> marked = ProcessHandle.allProcesses().filter(this::isMarked);
        return Stream.concat(Stream.of(command.toHandle()), marked)
                .flatMap(each -> Stream.concat(Stream.of(each), each.descendants()))
                .distinct()
                .filter(StartedProcesses::isRunning)
                .toList();
    }

    /** The running processes, except daemons, which start their own session to outlive others. */
    List<ProcessHandle> inThisSession() {
        Optional<Long> session = session(ProcessHandle.current());
        return running().stream().filter(each -> session(each).equals(session)).toList();
    }

    private static Optional<Long> session(ProcessHandle process) {
        return ProcessStat.of(process.pid()).map(ProcessStat::session);
    }

    private static boolean isRunning(ProcessHandle process) {
        boolean ended = ProcessStat.of(process.pid()).filter(ProcessStat::zombie).isPresent();
        return !ended && process.isAlive();
    }

    private boolean isMarked(ProcessHandle process) {
        Path environment = Path.of("/proc", Long.toString(process.pid()), "environ");
        try {
            byte[] bytes = Files.readAllBytes(environment);
            return new String(bytes, StandardCharsets.ISO_8859_1).contains(mark);
        } catch (IOException e) {
            // The process has just exited, or belongs to another user.
            return false;
        }
    }

    /**
     * The fields of Linux's {@code /proc/PID/stat}.
     *
     * @param zombie whether the process is a zombie
     * @param foreground the foreground process group of its terminal; negative without a terminal
     */
    record ProcessStat(boolean zombie, long group, long session, long foreground) {
        private static final Path PROC = Path.of("/proc");

        /** Empty when there is no such process any more, and on other systems. */
        static Optional<ProcessStat> of(long pid) {
            String text;
            try {
                Path file = PROC.resolve(Long.toString(pid)).resolve("stat");
                text = Files.readString(file, StandardCharsets.ISO_8859_1);
            } catch (IOException e) {
                return Optional.empty();
            }
            // The fields follow the process name, which is in parentheses and may contain any text.
            String[] fields = text.substring(text.lastIndexOf(')') + 2).split(" ");
            return Optional.of(
                    new ProcessStat(
                            fields[0].equals("Z") || fields[0].equals("X"),
                            Long.parseLong(fields[2]),
                            Long.parseLong(fields[3]),
                            Long.parseLong(fields[5])));
        }
    }
}
