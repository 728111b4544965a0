package io.ringfence.benchmarks.load;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The server processes of one run, and whatever they started themselves. */
final class Servers implements AutoCloseable {
    private static final long STOP_SECONDS = 30;

    private final Peer peer;
    private final Site site;
    private final List<Process> processes = new ArrayList<>();
    private boolean closed;

    Servers(Peer peer, Site site) {
        this.peer = peer;
        this.site = site;
    }

    synchronized void start() throws IOException {
        if (closed) throw new IOException("the run was ended");
        for (int i = 0; i < site.servers(); i++) processes.add(start(i));
    }

    /** Keeps the server's standard input open while this process runs; see {@link Tethered}. */
    private Process start(int server) throws IOException {
        return new ProcessBuilder(peer.server(server, site))
                .directory(site.directory(server).toFile())
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(log(server).toFile()))
                .start();
    }

    /** Sends {@code kill -9}, and does not wait for the process to exit. */
    synchronized void kill(int server) {
        processes.get(server).destroyForcibly();
    }

    /** Kills the server, and starts it again. */
    synchronized void restart(int server) throws IOException {
        if (closed) throw new IOException("the run was ended");
        processes.get(server).destroyForcibly().onExit().join();
        processes.set(server, start(server));
    }

    /** The server's heap usage after a full garbage collection. */
    synchronized long liveHeapBytes(int server) throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        String pid = String.valueOf(processes.get(server).pid());
        Process asked = new ProcessBuilder(jcmd, pid, "GC.class_histogram").start();
        try (BufferedReader lines = asked.inputReader()) {
            // Total, instances, bytes.
            return lines.lines()
                    .filter(line -> line.startsWith("Total"))
                    .mapToLong(line -> Long.parseLong(line.split(" +")[2]))
                    .findFirst()
                    .orElseThrow(() -> new IOException("jcmd did not tell the heap of " + pid));
        }
    }

    private Path log(int server) {
        return site.directory().resolve("server" + server + ".log");
    }

    /** Throws, with the path of the server's log, if a server has exited. */
    synchronized void requireAlive() throws IOException {
        for (int i = 0; i < processes.size(); i++) {
            Process process = processes.get(i);
            if (process.isAlive()) continue;
            throw new IOException(
                    "a server ended with " + process.exitValue() + "; its log is " + log(i));
        }
    }

    synchronized Stream<ProcessHandle> jvms() {
        return List.copyOf(processes).stream().map(Process::toHandle);
    }

    /** The total CPU time of all server processes so far. */
    Duration processorTime() {
        return all().map(handle -> handle.info().totalCpuDuration().orElse(Duration.ZERO))
                .reduce(Duration.ZERO, Duration::plus);
    }

    /**
     * Includes databases, which are detached from their servers: every process with the run's
     * directory on its command line, and its children.
     */
    private Stream<ProcessHandle> all() {
        String directory = site.directory() + "/";
        long self = ProcessHandle.current().pid();
        List<ProcessHandle> roots =
                ProcessHandle.allProcesses()
                        .filter(handle -> handle.pid() != self)
                        .filter(handle -> names(handle, directory))
                        .toList();
        return Stream.concat(
                        Stream.concat(processes.stream().map(Process::toHandle), roots.stream()),
                        roots.stream().flatMap(ProcessHandle::descendants))
                .distinct();
    }

    private static boolean names(ProcessHandle handle, String directory) {
        return handle.info()
                .arguments()
                .filter(words -> Stream.of(words).anyMatch(word -> word.contains(directory)))
                .isPresent();
    }

    /** Stops all servers. Deletes their data and logs only after a successful run. */
    void end(boolean done) {
        try {
            close();
            if (done) site.delete();
            else Measurement.say("what the servers said is in " + site.directory());
        } catch (IOException e) {
            e.printStackTrace();
        }
    }

    /** Stops all servers gracefully, and kills those that do not exit in time. */
    @Override
    public synchronized void close() throws IOException {
        if (closed) return;
        closed = true;
        processes.forEach(Process::destroy);
        CompletableFuture<?>[] ends =
                processes.stream().map(Process::onExit).toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(ends)
                .completeOnTimeout(null, STOP_SECONDS, TimeUnit.SECONDS)
                .join();
        List<ProcessHandle> left = all().filter(ProcessHandle::isAlive).toList();
        left.forEach(ProcessHandle::destroyForcibly);
        for (ProcessHandle handle : left) handle.onExit().join();
        peer.clean(site);
    }
}
