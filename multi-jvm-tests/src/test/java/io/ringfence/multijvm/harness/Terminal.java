package io.ringfence.multijvm.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An interactive shell command that runs in a directory. */
public final class Terminal {
    private static final Duration ANSWER = TestCluster.FORMING;
    private static final String JAVA = Path.of(System.getProperty("java.home"), "bin").toString();

    private static final Set<String> NOT_AT_HOME =
            Set.of("CI", "TF_BUILD", "JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS");

    private final Process process;
    private final Path out;
    private final Path err;
    private int read;

    private Terminal(Process process, Path out, Path err) {
        this.process = process;
        this.out = out;
        this.err = err;
    }

    /**
     * @param name of the output files, {@code NAME.out} and {@code NAME.err}
     * @param jvm additional options of every JVM that the command starts
     */
    public static Terminal run(String command, Path directory, String name, String... jvm) {
        String path = JAVA + ":" + System.getenv("PATH");
        String options =
                Stream.of(
                                SmallJvm.OPTIONS,
                                NodeProcess.UNVERIFIED,
                                List.of(NodeProcess.databaseTemplate()),
                                List.of(jvm))
                        .flatMap(List::stream)
                        .collect(Collectors.joining("' '", "'", "'"));
        return run(command, Map.of("PATH", path, "JAVA_TOOL_OPTIONS", options), directory, name);
    }

    /**
     * @param variables additional environment variables
     */
    public static Terminal run(
            String command, Map<String, String> variables, Path directory, String name) {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", "exec " + command);
        builder.directory(directory.toFile());
        // Hide the CI variables: on a build server the project's test would write no history.
        builder.environment().keySet().removeAll(NOT_AT_HOME);
        builder.environment().putAll(variables);
        Path out = directory.resolve(name + ".out");
        Path err = directory.resolve(name + ".err");
        builder.redirectOutput(out.toFile()).redirectError(err.toFile());
        try {
            return new Terminal(builder.start(), out, err);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run " + command, e);
        }
    }

    public void type(String line) {
        try {
            process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(output(), e);
        }
    }

    /** Waits for the next line of output. */
    public String nextLine() {
        int next = read;
        Await.until(
                "line " + next + " is said",
                ANSWER,
                () -> lines().size() > next || !process.isAlive(),
                this::output);
        if (lines().size() <= next) throw new AssertionError("it ended: " + output());
        read++;
        return lines().get(next);
    }

    /** Complete lines only. */
    private List<String> lines() {
        String text = text(out);
        return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
    }

    /** Waits for the exit. */
    public int exitCode() {
        return exitCode(ANSWER);
    }

    public int exitCode(Duration atMost) {
        Await.until("it ends", atMost, () -> !process.isAlive(), this::output);
        return process.exitValue();
    }

    /** Waits for a successful exit, and leaves nothing running. */
    public void succeeds(Duration atMost) {
        try {
            assertThat(exitCode(atMost)).as(this::output).isZero();
        } finally {
            kill();
        }
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Sends SIGTERM. */
    public void terminate() {
        process.destroy();
    }

    /** Sends SIGTERM, and waits for the exit. */
    public void end() {
        terminate();
        exitCode();
    }

    public void kill() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }

    public String output() {
        return text(out) + text(err);
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
