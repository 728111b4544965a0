package io.ringfence.app.internal.demo;

import io.ringfence.app.internal.node.NodeSettings;
import io.ringfence.fence.internal.LogFile;
import io.ringfence.internal.node.runtime.HostPort;
import io.ringfence.persistence.EmbeddedPostgres;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A demo node, which runs in its own process. */
final class DemoNode {
    private static final String LOOPBACK = "127.0.0.1";
    private static final int SIGNAL_BASE = 128;
    private static final int SIGKILL = 9;

    private final String replica;
    private final Path directory;
    private final HostPort cluster;
    private final int httpPort;
    private final List<String> arguments;
    private final List<String> jvm;
    private volatile Process process;

    /** {@code jvm} are options in addition to those of this JVM. */
    DemoNode(
            String replica,
            Path directory,
            HostPort cluster,
            int httpPort,
            List<String> arguments,
            List<String> jvm) {
        this.jvm = jvm;
        this.replica = replica;
        this.directory = directory;
        this.cluster = cluster;
        this.httpPort = httpPort;
        this.arguments = arguments;
    }

    String replica() {
        return replica;
    }

    URI url() {
        return URI.create("http://" + LOOPBACK + ":" + httpPort);
    }

    /** The Akka address of the node. */
    String seed() {
        return "akka://" + NodeSettings.SYSTEM + "@" + cluster;
    }

    Path log() {
        return directory.resolve("node.log");
    }

    void rotateLog() throws IOException {
        new LogFile(log()).rotate();
    }

    long pid() {
        return process.pid();
    }

    boolean alive() {
        return process != null && process.isAlive();
    }

    String describeExit() {
        int exitValue = process.exitValue();
        if (exitValue == SIGNAL_BASE + SIGKILL) return "by kill -9";
        if (exitValue > SIGNAL_BASE) return "by signal " + (exitValue - SIGNAL_BASE);
        return "with exit code " + exitValue;
    }

    CompletableFuture<Process> onExit() {
        return process.onExit();
    }

    /** Starts the node. It stops by itself when this process exits and its input closes. */
    void start() {
        try {
            Files.createDirectories(directory);
            ProcessBuilder builder = ringfence(jvm, command());
            File log = log().toFile();
            builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log));
            process = builder.start();
        } catch (IOException e) {
            throw new DemoException(replica + " cannot be started: " + e.getMessage(), e);
        }
    }

    /** A {@code ringfence} process with this JVM's options, but without this process's settings. */
    static ProcessBuilder ringfence(List<String> jvm, List<String> line) {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        List<String> command = new ArrayList<>();
        command.add(java.toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(jvm);
        command.addAll(
                List.of("-cp", System.getProperty("java.class.path"), "io.ringfence.app.Main"));
        command.addAll(line);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> name.startsWith("RINGFENCE_"));
        return builder;
    }

    private List<String> command() {
        List<String> command = new ArrayList<>();
        command.addAll(List.of("node", "--replica", replica, "--stop-at-end-of-input"));
        command.addAll(List.of("--host", cluster.host(), "--port", "" + cluster.port()));
        command.addAll(List.of("--http-host", LOOPBACK, "--http-port", "" + httpPort));
        command.addAll(List.of("--data-dir", directory.toString()));
        command.addAll(arguments);
        return command;
    }

    /** The last line of the node's log, which often shows why the node exited. */
    String lastLine() {
        try (Stream<String> lines = Files.lines(log())) {
            return lines.filter(line -> !line.isBlank())
                    .reduce((earlier, later) -> later)
                    .orElse("it said nothing");
        } catch (IOException e) {
            return "its log cannot be read: " + e.getMessage();
        }
    }

    /** Sends SIGTERM, and returns at once. */
    void requestStop() {
        if (alive()) process.destroy();
    }

    /** Waits for the node to exit, kills it after the limit, and stops its database. */
    void awaitStop(Duration limit) {
        if (process == null) return;
        boolean inTime =
                onExit().thenApply(ended -> true)
                        .completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS)
                        .join();
        if (!inTime) process.destroyForcibly().onExit().join();
        EmbeddedPostgres.stopLeftover(directory);
    }
}
