package io.ringfence.persistence.internal.postgres;

import io.ringfence.persistence.StartupException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The result of running a program. Output is read only after it exits, so must be short. */
public record Command(int exitCode, String output) {
    private static final int REASON_LINES = 3;

    /**
     * Runs a program in that directory, in the C locale and without {@code PG*} variables.
     *
     * @throws UncheckedIOException if the program cannot be started
     */
    public static Command run(List<String> commandLine, Path directory, Duration limit)
            throws InterruptedException {
        return run(commandLine, Map.of(), "", directory, limit);
    }

    /** Runs a program with additional environment variables and a short standard input. */
    static Command run(
            List<String> commandLine,
            Map<String, String> variables,
            String input,
            Path directory,
            Duration limit)
            throws InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(commandLine)
                        .directory(directory.toFile())
                        .redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
        builder.environment().put("LC_ALL", "C");
        builder.environment().putAll(variables);
        try {
            return finish(builder.start(), commandLine, input, limit);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Command finish(
            Process process, List<String> commandLine, String input, Duration limit)
            throws IOException, InterruptedException {
        try {
            try (OutputStream stream = process.getOutputStream()) {
                stream.write(input.getBytes(StandardCharsets.UTF_8));
            }
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new StartupException(
                        commandLine.get(0) + " did not end within " + limit.toSeconds() + " s");
            }
            String output =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Command(process.exitValue(), output.strip());
        } finally {
            process.destroyForcibly();
        }
    }

    boolean succeeded() {
        return exitCode == 0;
    }

    /** Joins the last lines of a program's output, which usually explain its failure. */
    static String lastLines(String output) {
        List<String> lines =
                output.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
        return String.join(
                "; ", lines.subList(Math.max(0, lines.size() - REASON_LINES), lines.size()));
    }
}
