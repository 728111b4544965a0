package io.ringfence.multijvm;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A replica's place: its ports and its directory, and the process that runs there now, if any. */
final class Node {
    private static final Duration STOP = Duration.ofSeconds(40);

    private final String replica;
    private final int port;
    private final int httpPort;
    private final Path directory;
    private final ClientAccess access;
    private NodeProcess process;
    private boolean paused;

    /**
     * @param directory for its data and its logs
     */
    /** One whose clients need nothing to be let in. */
    Node(String replica, Path directory) {
        this(replica, directory, ClientAccess.of(List.of()));
    }

    Node(String replica, Path directory, ClientAccess access) {
        this.replica = replica;
        this.access = access;
        this.directory = directory;
        this.port = Ports.free();
        this.httpPort = Ports.free();
    }

    String replica() {
        return replica;
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    int port() {
        return port;
    }

    int httpPort() {
        return httpPort;
    }

    Path dataDirectory() {
        return directory.resolve(replica);
    }

    NodeClient client() {
        return NodeClient.at(httpPort, access);
    }

    ProcessesOf database() {
        return ProcessesOf.database(dataDirectory());
    }

    NodeProcess process() {
        return process;
    }

    /** How often it has replaced its actor system, up to now. */
    long joinings() {
        return linesWith("joining the cluster again");
    }

    /** How often a cluster has let it in, up to now. */
    long welcomes() {
        return linesWith("Welcome from");
    }

    private long linesWith(String words) {
        return process().output().stream().filter(line -> line.contains(words)).count();
    }

    synchronized boolean isRunning() {
        return process != null && process.isAlive();
    }

    /** It is there, and not paused. */
    synchronized boolean isResponsive() {
        return isRunning() && !paused;
    }

    void start(List<String> arguments) {
        start(arguments, SharedClasses.options());
    }

    synchronized void start(List<String> arguments, List<String> jvm) {
        if (isRunning()) throw new IllegalStateException(replica + " runs already");
        process = NodeProcess.start(jvm, arguments, directory, replica);
        paused = false;
    }

    /**
     * SIGKILL, to the node alone: its database lives on, as it does when a JVM is killed.
     *
     * @return when it was sent, as {@link System#nanoTime} tells it
     */
    synchronized long kill() {
        paused = false;
        return process.kill();
    }

    /** SIGTERM, and waits for the end. */
    int stop() {
        return stop(STOP);
    }

    /**
     * @param atMost for a process that has more to do at its end than a node
     */
    int stop(Duration atMost) {
        process.terminate();
        return process.exitCode(atMost);
    }

    synchronized void pause() {
        paused = true;
        process.send(Signal.STOP);
    }

    synchronized void resume() {
        process.send(Signal.CONT);
        paused = false;
    }

    /** Its own status; empty when it does not answer. */
    Optional<ReplicaView> view() {
        if (!isResponsive()) return Optional.empty();
        return client().status() instanceof Answer.Done<ReplicaView> done
                ? Optional.of(done.value())
                : Optional.empty();
    }

    String describe() {
        if (!isRunning()) return replica + " is not running" + theEnd();
        if (!isResponsive()) return replica + " is paused";
        Answer<ReplicaView> status = client().status();
        return status.isDone() ? status.done().toString() : replica + " answers " + status;
    }

    private String theEnd() {
        if (process == null) return "";
        List<String> complaints = process.complaints();
        String last = complaints.isEmpty() ? "" : ": " + complaints.get(complaints.size() - 1);
        return ", it ended with " + process.exitCode(Duration.ZERO) + last;
    }
}
