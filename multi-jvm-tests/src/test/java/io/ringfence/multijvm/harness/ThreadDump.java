package io.ringfence.multijvm.harness;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A thread dump from {@code jcmd}. */
record ThreadDump(Path file, String text) {
    private static final int LINES_OF_A_THREAD = 14;

    /**
     * @param file receives the complete dump
     */
    static ThreadDump of(long pid, Path file) {
        return new ThreadDump(file, Jcmd.ask(pid, file, "Thread.print", "-l"));
    }

    /**
     * The threads that wait for a lock, for class initialization, or in our code outside its idle
     * loops.
     */
    String conspicuous() {
        return Stream.of(text.split("\n\n"))
                .filter(ThreadDump::isConspicuous)
                .map(ThreadDump::shortened)
                .collect(Collectors.joining("\n", "--- " + file + "\n", "\n"));
    }

    private static boolean isConspicuous(String stack) {
        boolean waitsForClass =
                stack.contains("in Object.wait()") && stack.contains("State: RUNNABLE");
        boolean ours = stack.contains("at io.ringfence.") && !stack.startsWith("\"main\"");
        return stack.contains("State: BLOCKED")
                || stack.contains("<clinit>")
                || waitsForClass
                || ours
                || stack.contains("deadlock");
    }

    private static String shortened(String stack) {
        List<String> lines = stack.lines().toList();
        return String.join("\n", lines.subList(0, Math.min(LINES_OF_A_THREAD, lines.size())));
    }
}
