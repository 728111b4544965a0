package io.ringfence.app.internal.demo;

import io.ringfence.fence.internal.DurableFile;
import io.ringfence.internal.node.runtime.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Records the classes that nodes and commands load. It runs two nodes with this JVM's options, and
 * records one of them while leadership moves back and forth, so that the archive includes the
 * classes of a failover. A second archive can record a {@code put} and a {@code get}.
 */
public final class ClassRecording {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(4);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** Long, because the JVM writes the archive when it exits. */
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(3);

    /** These override the collector among this JVM's options. */
    private static final List<String> WITH_G1 =
            List.of("-XX:-UseSerialGC", "-XX:-UseParallelGC", "-XX:-UseZGC", "-XX:+UseG1GC");

    private ClassRecording() {}

    /** Replaces the files once the new archives are complete, or throws a {@link DemoException}. */
    public static void writeTo(String... files) throws IOException, InterruptedException {
        List<Path> archives = new ArrayList<>();
        for (String name : files) archives.add(archive(name));
        write(archives);
    }

    private static Path archive(String name) throws IOException {
        Path archive = DurableFile.resolveLinks(Path.of(name).toAbsolutePath());
        if (Files.exists(archive) && !Files.isRegularFile(archive)) {
            throw new DemoException(
                    archive + " is not a regular file: name an existing file or a new one");
        }
        return archive;
    }

    private static void write(List<Path> archives) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("ringfence-classes");
        // A JVM that maps a partial archive crashes, so the file is renamed when it is complete.
        List<Path> unfinished =
                archives.stream().map(a -> Path.of(a + "." + directory.getFileName())).toList();
        try {
            record(directory, unfinished);
            for (int i = 0; i < archives.size(); i++) {
                DurableFile.move(unfinished.get(i), archives.get(i));
            }
        } finally {
            for (Path each : unfinished) Files.deleteIfExists(each);
            delete(directory);
        }
    }

    private static void record(Path directory, List<Path> archives)
            throws IOException, InterruptedException {
        List<HostPort> addresses = DemoPlan.freeAddresses(4);
        List<String> group = List.of("--voters", "r1,r2", "--seeds", addresses.get(0).toString());
        DemoNode recorded =
                new DemoNode(
                        "r1",
                        directory.resolve("r1"),
                        addresses.get(0),
                        addresses.get(1).port(),
                        group,
                        List.of("-XX:ArchiveClassesAtExit=" + archives.get(0)));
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
            if (archives.size() > 1) recordCommands(recorded, directory, archives.get(1));
        } finally {
            // The recorded node stops last, so that it records the handling of a node's exit.
            for (DemoNode node : nodes) {
                node.requestStop();
                node.awaitStop(STOP_TIMEOUT);
            }
        }
        if (!archives.stream().allMatch(Files::exists)) {
            throw new DemoException(
                    "this JVM writes no archive of classes: " + recorded.lastLine());
        }
    }

    /**
     * Writes a static archive. Unlike a dynamic one, it can hold picocli's class files of Java 5,
     * and with G1 the objects that the JVM would create at each start. It replaces the JDK's own
     * archive, so it includes the JDK's classes.
     */
    private static void recordCommands(DemoNode node, Path directory, Path archive)
            throws IOException, InterruptedException {
        Path list = directory.resolve("classes");
        Path ofJdk = Path.of(System.getProperty("java.home"), "lib", "classlist");
        StringBuilder classes =
                new StringBuilder(Files.exists(ofJdk) ? Files.readString(ofJdk) : "");
        for (String command : List.of("put a b --json", "get a")) {
            List<String> line = List.of((command + " --url " + node.url()).split(" "));
            run(List.of("-XX:DumpLoadedClassList=" + list), line);
            classes.append(Files.readString(list));
        }
        // Later JDKs number the classes of each list.
        Files.writeString(list, classes.toString().replaceAll(" id: \\d+", ""));
        List<String> dump = new ArrayList<>(WITH_G1);
        dump.addAll(List.of("-Xshare:dump", "-XX:SharedClassListFile=" + list));
        dump.add("-XX:SharedArchiveFile=" + archive);
        run(dump, List.of());
    }

    /** A command that fails has loaded most of its classes too, so its exit code is ignored. */
    private static void run(List<String> jvm, List<String> line)
            throws IOException, InterruptedException {
        Process command =
                DemoNode.ringfence(jvm, line)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        if (command.waitFor(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) return;
        command.destroyForcibly().waitFor();
        throw new DemoException("a command did not exit, so its classes were not recorded");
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
