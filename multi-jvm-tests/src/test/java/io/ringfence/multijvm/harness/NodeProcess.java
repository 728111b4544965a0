package io.ringfence.multijvm.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A JVM that runs {@code ringfence.jar}, and the two files to which it writes. */
public final class NodeProcess {
    private static final Duration KILL = Duration.ofMinutes(1);
    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

    private static final List<String> JVM =
            List.of(
                    "-Xss512k",
                    "-Dringfence.log.membership=INFO",
                    "-XX:+IgnoreUnrecognizedVMOptions");

    /** Without a class archive, a JVM spends a third of its start on verifying classes. */
    static final List<String> UNVERIFIED =
            List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote");

    private static final AtomicInteger REQUESTS = new AtomicInteger();

    /** As the serial collector or G1 reports it. */
    private static final Pattern USED_HEAP =
            Pattern.compile("(?:generation|garbage-first heap) +total \\d+K, used (\\d+)K");

    private final Process process;
    private final Path out;
    private final Path err;

    private NodeProcess(Process process, Path out, Path err) {
        this.process = process;
        this.out = out;
        this.err = err;
    }

    /**
     * @param arguments the application's arguments
     * @param logs the directory of {@code NAME.log} (stdout) and {@code NAME.err} (stderr), which
     *     are appended to
     */
    public static NodeProcess start(List<String> arguments, Path logs, String name) {
        return start(SharedClasses.options(), arguments, logs, name);
    }

    /**
     * @param jvm additional JVM options, which may end with another {@code -jar} or {@code -cp}
     */
    public static NodeProcess start(
            List<String> jvm, List<String> arguments, Path logs, String name) {
        List<String> words = new ArrayList<>(jvm);
        if (!jvm.contains("-jar") && !jvm.contains("-cp")) {
            words.addAll(List.of(databaseTemplate(), "-jar", jar().toString()));
        }
        words.addAll(arguments);
        return launch(words, logs, name);
    }

    /**
     * @param words the JVM's command line, after the common options
     */
    public static NodeProcess launch(List<String> words, Path logs, String name) {
        return launch(words, Map.of(), logs, name);
    }

    /**
     * @param variables the only Ringfence variables in the environment
     */
    public static NodeProcess launch(
            List<String> words, Map<String, String> variables, Path logs, String name) {
        List<String> command = new ArrayList<>(List.of(JAVA.toString()));
        command.addAll(SmallJvm.OPTIONS);
        command.addAll(JVM);
        command.addAll(words);
        Path out = logs.resolve(name + ".log");
        Path err = logs.resolve(name + ".err");
        try {
            ProcessBuilder builder = new ProcessBuilder(command);
            builder.environment().keySet().removeIf(key -> key.startsWith("RINGFENCE_"));
            builder.environment().putAll(variables);
            Files.createDirectories(logs);
            builder.redirectOutput(Redirect.appendTo(out.toFile()));
            builder.redirectError(Redirect.appendTo(err.toFile()));
            return new NodeProcess(builder.start(), out, err);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + command, e);
        }
    }

    /** The options that speed up the start of that build. Only the current one has an archive. */
    public static List<String> optionsOf(Path jar) {
        if (!jar.equals(jar())) return UNVERIFIED;
        return Stream.concat(SharedClasses.options().stream(), Stream.of(databaseTemplate()))
                .toList();
    }

    /** New databases are copies of the build's template, which is faster than initdb. */
    public static String databaseTemplate() {
        String setting = "ringfence.embedded-postgres.template-directory";
        return "-D" + setting + "=" + System.getProperty(setting, "");
    }

    public static Path jar() {
        Path jar = Path.of(System.getProperty("ringfence.jar")).toAbsolutePath().normalize();
        if (Files.isRegularFile(jar)) return jar;
        throw new IllegalStateException("no " + jar + ": the stories run in mvn verify");
    }

    public long pid() {
        return process.pid();
    }

    /** Writes a line to the standard input. */
    public synchronized void tell(String line) {
        try {
            process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(lastLines(20), e);
        }
    }

    /**
     * Sends a line that starts with the topic and a unique number. The application responds with a
     * line that starts with the same word.
     *
     * @return the rest of the response
     */
    public String ask(String topic, Object... arguments) {
        String name = topic + REQUESTS.incrementAndGet();
        tell(
                Stream.of(arguments)
                        .map(word -> " " + word)
                        .collect(Collectors.joining("", name, "")));
        Supplier<Optional<String>> response =
                () -> output().stream().filter(line -> line.startsWith(name + " ")).findFirst();
        Await.until(
                name + " has a response",
                TestCluster.FORMING,
                () -> !isAlive() || response.get().isPresent(),
                () -> lastLines(20));
        return response.get()
                .orElseThrow(() -> new AssertionError("exited\n" + lastLines(20)))
                .substring(name.length() + 1);
    }

    /** Closes standard input, so that a process that reads it exits. Leaves nothing running. */
    public void endInput(Duration atMost) {
        try {
            process.getOutputStream().close();
            exitCode(atMost);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            kill();
        }
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public void send(Signal signal) {
        signal.send(process.toHandle());
    }

    /** Sends SIGTERM, as a service manager does. */
    public void terminate() {
        process.destroy();
    }

    /**
     * Kills the process and its descendants, such as a database that is being created.
     *
     * @return the time of the signal, by {@link System#nanoTime}
     */
    public long kill() {
        List<ProcessHandle> below = process.descendants().toList();
        long sentNanos = System.nanoTime();
        process.destroyForcibly();
        below.forEach(ProcessHandle::destroyForcibly);
        exitCode(KILL);
        return sentNanos;
    }

    /** Waits for the exit. */
    public int exitCode(Duration atMost) {
        try {
            if (process.waitFor(atMost.toMillis(), TimeUnit.MILLISECONDS)) {
                return process.exitValue();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
        throw new AssertionError("still runs after %s%n%s".formatted(atMost, lastLines(20)));
    }

    /** The file behind {@link #output}. */
    public Path outputFile() {
        return out;
    }

    /** The output of this process, and of earlier ones with the same name. */
    public List<String> output() {
        return lines(out);
    }

    public List<String> errorOutput() {
        return lines(err);
    }

    public String lastLines(int count) {
        return Stream.of(out, err)
                .filter(file -> file.toFile().length() > 0)
                .map(file -> "--- " + file + "\n" + String.join("\n", last(count, lines(file))))
                .reduce("", (text, more) -> text + more + "\n");
    }

    /** Writes a thread dump to {@code NAME.threads}, and returns the suspicious threads. */
    String threads() {
        return ThreadDump.of(pid(), beside(".threads")).conspicuous();
    }

    /** The current heap usage, including garbage. */
    public long heapBytes() {
        String said = Jcmd.ask(pid(), beside(".heap"), "GC.heap_info");
        Matcher generations = USED_HEAP.matcher(said);
        long bytes = 0;
        while (generations.find()) bytes += Long.parseLong(generations.group(1)) * 1024;
        return bytes;
    }

    private Path beside(String suffix) {
        return out.resolveSibling(out.getFileName().toString().replace(".log", suffix));
    }

    private static List<String> last(int count, List<String> lines) {
        return lines.subList(Math.max(0, lines.size() - count), lines.size());
    }

    private static List<String> lines(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
