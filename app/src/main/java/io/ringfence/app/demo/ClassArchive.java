package io.ringfence.app.demo;

import io.ringfence.app.LogConfiguration;
import io.ringfence.fence.internal.DurableFile;
import io.ringfence.internal.runtime.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Writes a class data sharing archive, with which a node starts faster ({@code
 * -XX:SharedArchiveFile}). It runs two nodes with this JVM's options, and records one of them while
 * leadership moves back and forth, so that the archive includes the classes of a failover.
 *
 * <p>{@code java -cp ringfence.jar io.ringfence.app.demo.ClassArchive FILE}
 */
public final class ClassArchive {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(4);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** Long, because the JVM writes the archive when it exits. */
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(3);

    private ClassArchive() {}

    /** The only argument is the archive file, which is replaced once the new one is complete. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        LogConfiguration.useDefault();
        if (arguments.length != 1) {
            System.err.println("Give one argument: the file to write the archive to.");
            System.exit(2);
        }
        try {
            write(DurableFile.resolveLinks(Path.of(arguments[0]).toAbsolutePath()));
        } catch (DemoException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private static void write(Path archive) throws IOException, InterruptedException {
        if (Files.exists(archive) && !Files.isRegularFile(archive)) {
            throw new DemoException(
                    archive + " is not a regular file: name an existing file or a new one");
        }
        Path directory = Files.createTempDirectory("ringfence-classes");
        // A JVM that maps a partial archive crashes, so the file is renamed when it is complete.
        Path unfinished =
                archive.resolveSibling(archive.getFileName() + "." + directory.getFileName());
        try {
            record(directory, unfinished);
            DurableFile.move(unfinished, archive);
        } finally {
            Files.deleteIfExists(unfinished);
            delete(directory);
        }
    }

    private static void record(Path directory, Path archive) throws InterruptedException {
        List<HostPort> addresses = DemoPlan.freeAddresses(4);
        List<String> group = List.of("--voters", "r1,r2", "--seeds", addresses.get(0).toString());
        DemoNode recorded =
                new DemoNode(
                        "r1",
                        directory.resolve("r1"),
                        addresses.get(0),
                        addresses.get(1).port(),
                        group,
                        List.of("-XX:ArchiveClassesAtExit=" + archive));
        DemoNode other =
                new DemoNode(
                        "r2",
                        directory.resolve("r2"),
                        addresses.get(2),
                        addresses.get(3).port(),
                        group,
                        List.of());
        List<DemoNode> nodes = List.of(other, recorded);
        try {
            nodes.forEach(DemoNode::start);
            NodeProbe probe = new NodeProbe();
            for (DemoNode next : List.of(recorded, other, recorded)) {
                await(nodes, () -> probe.transfer(recorded, next) && probe.exercise(recorded));
            }
        } finally {
            // The recorded node stops last, so that it records the handling of a node's exit.
            for (DemoNode node : nodes) {
                node.requestStop();
                node.awaitStop(STOP_TIMEOUT);
            }
        }
        if (!Files.exists(archive)) {
            throw new DemoException(
                    "this JVM writes no archive of classes: " + recorded.lastLine());
        }
    }

    private static void await(List<DemoNode> nodes, BooleanSupplier served)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        while (!served.getAsBoolean()) {
            boolean late = System.nanoTime() - startNanos > START_TIMEOUT.toNanos();
            for (DemoNode node : nodes) {
                if (late || !node.alive()) {
                    throw new DemoException(
                            "a node is not serving; its last log line: " + node.lastLine());
                }
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    private static void delete(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
