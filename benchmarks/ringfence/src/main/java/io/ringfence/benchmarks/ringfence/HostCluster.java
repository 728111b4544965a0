package io.ringfence.benchmarks.ringfence;

import io.ringfence.benchmarks.load.Directories;
import io.ringfence.benchmarks.load.Tethered;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The processes of some {@link Host}s, which use the quick compiler. */
final class HostCluster implements AutoCloseable {
    private static final Duration FORMING = Duration.ofMinutes(15);

    private final Path directory = Files.createTempDirectory("ringfence-hosts");
    private final List<String> addresses = new ArrayList<>();
    private final Host.Application application;
    private final Process[] hosts;

    private List<String> options;
    private String classPath = System.getProperty("java.class.path");
    private int count;
    private Process service;

    /**
     * @param count the partitions or the groups of the application
     */
    HostCluster(Host.Application application, int count, int nodes, int heapMebibytes)
            throws IOException {
        this.application = application;
        this.count = count;
        this.hosts = new Process[nodes];
        this.options = Tethered.quickOptions(heapMebibytes);
        while (addresses.size() < nodes) addresses.add(OutboxCalls.freeAddress());
    }

    int size() {
        return hosts.length;
    }

    String address(int node) {
        return addresses.get(node);
    }

    void startAll() throws IOException, InterruptedException {
        System.err.println("starting " + this);
        for (int node = 0; node < size(); node++) start(node);
        awaitEven();
    }

    void startAll(int partitions) throws IOException, InterruptedException {
        count = partitions;
        startAll();
    }

    String path(String name) {
        return directory.resolve(name).toString();
    }

    /** Runs a command of Ringfence, with the heap of a node. */
    void command(String... words) throws IOException, InterruptedException {
        command(System.err, words);
    }

    void commandInto(Path file, String... words) throws IOException, InterruptedException {
        try (OutputStream output = Files.newOutputStream(file)) {
            command(output, words);
        }
    }

    private void command(OutputStream output, String... words)
            throws IOException, InterruptedException {
        Process command = launch(words[0], List.of(), "io.ringfence.app.Main", words);
        command.getInputStream().transferTo(output);
        if (command.waitFor() != 0) {
            throw new IOException(Files.readString(directory.resolve(words[0] + ".log")));
        }
    }

    /** For the processes that start from now on. */
    void useOptions(List<String> jvmOptions) {
        options = jvmOptions;
    }

    void useClassPath(String ofBuild) {
        classPath = ofBuild;
    }

    void stopAll() {
        Stream.of(hosts).forEach(Process::destroy);
        Stream.of(hosts).forEach(host -> host.onExit().join());
    }

    void restartAll(List<String> jvmOptions) throws IOException, InterruptedException {
        stopAll();
        useOptions(jvmOptions);
        startAll();
    }

    void start(int node, String... moreOptions) throws IOException {
        hosts[node] =
                launch(
                        "r" + node,
                        List.of(moreOptions),
                        Host.class.getName(),
                        "r" + node,
                        directory.resolve("r" + node).toString(),
                        addresses.get(node),
                        String.join(",", addresses),
                        application.name(),
                        String.valueOf(count));
    }

    private Process launch(String name, List<String> moreOptions, String main, String... arguments)
            throws IOException {
        List<String> words = new ArrayList<>();
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.addAll(options);
        words.addAll(moreOptions);
        words.addAll(List.of("-cp", classPath, main));
        words.addAll(List.of(arguments));
        return new ProcessBuilder(words)
                .redirectError(
                        ProcessBuilder.Redirect.appendTo(directory.resolve(name + ".log").toFile()))
                .start();
    }

    /** Asks a {@link PartitionsService}, whose CPU time belongs to no node. */
    List<String> askService(String line) throws IOException {
        if (service == null) {
            service =
                    launch(
                            "service",
                            List.of(),
                            PartitionsService.class.getName(),
                            addresses.get(0));
        }
        service.outputWriter().append(line + "\n").flush();
        return result(service, "service");
    }

    /** Does not wait for the exit, which is part of a failover. */
    void kill(int node) {
        hosts[node].destroyForcibly();
    }

    void stop(int node) {
        hosts[node].destroy();
        hosts[node].onExit().join();
    }

    /** Stops the node, and deletes its data directory. */
    void wipe(int node) throws IOException {
        stop(node);
        Directories.delete(directory.resolve("r" + node));
    }

    /** Waits until all nodes are ready, and lead equally many partitions. */
    void awaitEven() throws IOException, InterruptedException {
        long endNanos = System.nanoTime() + FORMING.toNanos();
        while (!isEven()) {
            if (System.nanoTime() - endNanos > 0) {
                throw new IOException(this + " are not ready after " + FORMING);
            }
            TimeUnit.MILLISECONDS.sleep(500);
        }
    }

    private boolean isEven() throws IOException {
        if (!askAll("ready").stream().allMatch(words -> words.get(0).equals("true"))) return false;
        List<String> leaders = ask(0, "leaders");
        if (application != Host.Application.PARTITIONS) return !leaders.contains("-");
        return IntStream.range(0, size())
                .allMatch(node -> Collections.frequency(leaders, "r" + node) == count / size());
    }

    List<String> ask(int node, String line) throws IOException {
        hosts[node].outputWriter().append(line + "\n").flush();
        return result(node);
    }

    List<List<String>> askAll(String line) throws IOException {
        for (Process host : hosts) host.outputWriter().append(line + "\n").flush();
        List<List<String>> results = new ArrayList<>();
        for (int node = 0; node < size(); node++) results.add(result(node));
        return results;
    }

    private List<String> result(int node) throws IOException {
        return result(hosts[node], "r" + node);
    }

    private List<String> result(Process process, String name) throws IOException {
        BufferedReader output = process.inputReader();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.startsWith(Host.RESULT)) {
                return List.of(line.substring(Host.RESULT.length()).split(" ", -1));
            }
        }
        throw new IOException(
                name + " has exited:\n" + Files.readString(directory.resolve(name + ".log")));
    }

    /** The CPU time of each node so far, with that of its PostgreSQL. */
    long[] cpuMicros() throws IOException {
        long[] micros = new long[size()];
        for (int node = 0; node < size(); node++) {
            String pid =
                    Files.readAllLines(directory.resolve("r" + node + "/postgres/postmaster.pid"))
                            .get(0);
            ProcessHandle postgres = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
            micros[node] =
                    Stream.concat(Stream.of(hosts[node].toHandle(), postgres), postgres.children())
                            .flatMap(process -> process.info().totalCpuDuration().stream())
                            .mapToLong(time -> time.toNanos() / 1_000)
                            .sum();
        }
        return micros;
    }

    /** Shows the first errors of each node, because their logs are deleted. */
    private void printErrors() throws IOException {
        for (int node = 0; node < size(); node++) {
            Path log = directory.resolve("r" + node + ".log");
            if (!Files.exists(log)) continue;
            try (Stream<String> lines = Files.lines(log)) {
                lines.filter(line -> line.startsWith("ERROR"))
                        .distinct()
                        .limit(3)
                        .forEach(line -> Entities.print("  %s: %s", log.getFileName(), line));
            }
        }
    }

    @Override
    public void close() throws IOException {
        try {
            printErrors();
        } finally {
            stopAndDelete();
        }
    }

    private void stopAndDelete() throws IOException {
        List<Process> started =
                Stream.concat(Stream.of(service), Stream.of(hosts))
                        .filter(Objects::nonNull)
                        .toList();
        started.forEach(Process::destroy);
        started.forEach(host -> host.onExit().join());
        Directories.delete(directory);
    }

    @Override
    public String toString() {
        return size()
                + " nodes with "
                + count
                + (application == Host.Application.GROUPS ? " group" : " partition")
                + (count == 1 ? "" : "s");
    }
}
