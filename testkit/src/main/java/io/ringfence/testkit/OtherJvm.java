package io.ringfence.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A child JVM with the same class path, which applies entries to its own state machine. */
final class OtherJvm implements AutoCloseable {
    private static final int LIMIT_SECONDS = 120;
    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

    private static final List<String> OPTIONS =
            List.of(
                    "-XX:+IgnoreUnrecognizedVMOptions",
                    "-XX:+UnlockExperimentalVMOptions",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UseSerialGC");

    private final Path directory;
    private final Process process;
    private final int entries;

    private OtherJvm(Path directory, Process process, int entries) {
        this.directory = directory;
        this.process = process;
        this.entries = entries;
    }

    /** Starts a JVM that differs from this one in the given settings. */
    static OtherJvm start(RemoteCheck remoteCheck, List<JvmSetting> settings) {
        try {
            Path directory = Files.createTempDirectory("ringfence-testkit");
            try (DataOutputStream out = out(directory.resolve("log"))) {
                remoteCheck.write(out);
            }
            ProcessBuilder builder = new ProcessBuilder(command(settings));
            builder.directory(Path.of("").toAbsolutePath().toFile());
            builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
            builder.command().addAll(List.of(OtherMain.class.getName(), directory.toString()));
            builder.redirectErrorStream(true);
            builder.redirectOutput(directory.resolve("said").toFile());
            return new OtherJvm(directory, builder.start(), remoteCheck.log().size());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start another JVM", e);
        }
    }

    private static List<String> command(List<JvmSetting> settings) {
        List<String> words = new ArrayList<>(List.of(JAVA.toString()));
        // Options that open modules or enable previews are needed there too.
        for (String option : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            if (option.startsWith("--")) words.add(option);
        }
        words.addAll(OPTIONS);
        JvmSetting.current().forEach(each -> words.addAll(each.options()));
        settings.forEach(each -> words.addAll(each.options()));
        return words;
    }

    static DataOutputStream out(Path file) throws IOException {
        return new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)));
    }

    static DataInputStream in(Path file) throws IOException {
        return new DataInputStream(new BufferedInputStream(Files.newInputStream(file)));
    }

    /** The results of each entry in that JVM. Blocks. */
    List<Result> results() {
        try {
            boolean ended = process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS);
            if (!ended || process.exitValue() != 0) {
                throw new IllegalStateException(
                        "another JVM "
                                + (ended ? "failed" : "takes more than " + LIMIT_SECONDS + " s")
                                + ": "
                                + new String(Files.readAllBytes(directory.resolve("said")), UTF_8));
            }
            return read();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while another JVM runs", e);
        }
    }

    private List<Result> read() throws IOException {
        List<Result> results = new ArrayList<>(entries);
        try (DataInputStream in = in(directory.resolve("results"))) {
            for (int i = 0; i < entries; i++) {
                results.add(new Result(in.readUTF(), in.readUTF(), in.readUTF(), in.readUTF()));
            }
        }
        return results;
    }

    /** Kills the process if it is still running, and deletes its files. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        try {
            for (String file : List.of("log", "said", "results")) {
                Files.deleteIfExists(directory.resolve(file));
            }
            Files.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
