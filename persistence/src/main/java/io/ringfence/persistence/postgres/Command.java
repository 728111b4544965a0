package io.ringfence.persistence.postgres;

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

/**
 * A program that was run to its end. Its output must be short: it is read when the program has
 * ended.
 */
public record Command(int exitCode, String output) {
    private static final int REASON_LINES = 3;

    /**
     * Runs it in the given directory, without the caller's PostgreSQL settings and in English.
     *
     * @throws UncheckedIOException when it cannot be started
     */
    public static Command run(List<String> words, Path directory, Duration limit)
            throws InterruptedException {
        return run(words, Map.of(), "", directory, limit);
    }

    /**
     * The same with these environment variables, and a short text as its input.
     *
     * @throws UncheckedIOException when it cannot be started
     */
    static Command run(
            List<String> words,
            Map<String, String> variables,
            String input,
            Path directory,
            Duration limit)
            throws InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(words).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
        builder.environment().put("LC_ALL", "C");
        builder.environment().putAll(variables);
        try {
            return finish(builder.start(), words, input, limit);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Command finish(Process process, List<String> words, String input, Duration limit)
            throws IOException, InterruptedException {
        try {
            try (OutputStream stream = process.getOutputStream()) {
                stream.write(input.getBytes(StandardCharsets.UTF_8));
            }
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new StartupException(
                        words.get(0) + " did not end within " + limit.toSeconds() + " s");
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

    /** The last lines of a program's output, where the reason is, as one line. */
    static String lastLines(String said) {
        List<String> lines =
                said.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
        return String.join(
                "; ", lines.subList(Math.max(0, lines.size() - REASON_LINES), lines.size()));
    }
}
