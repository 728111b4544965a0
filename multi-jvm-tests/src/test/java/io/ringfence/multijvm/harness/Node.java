package io.ringfence.multijvm.harness;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A replica's ports and directory, and its current process, if any. */
public final class Node {
    private static final Duration STOP = Duration.ofMinutes(2);

    /** The request timeout. A cold JVM on a busy machine takes seconds. */
    private static final Duration OUTCOME = Duration.ofSeconds(20);

    private final String replica;
    private final int port;
    private final int httpPort;
    private final Path directory;
    private final ClientAccess access;
    private NodeProcess process;
    private boolean paused;
    private volatile boolean stopped;

    /** A node without TLS or tokens. */
    public Node(String replica, Path directory) {
        this(replica, directory, ClientAccess.of(List.of()));
    }

    Node(String replica, Path directory, ClientAccess access) {
        this.replica = replica;
        this.access = access;
        this.directory = directory;
        this.port = Ports.free();
        this.httpPort = Ports.free();
    }

    public String replica() {
        return replica;
    }

    public String address() {
        return "127.0.0.1:" + port;
    }

    public int port() {
        return port;
    }

    public int httpPort() {
        return httpPort;
    }

    public Path dataDirectory() {
        return directory.resolve(replica);
    }

    public NodeClient client() {
        return NodeClient.at(httpPort, access).within(OUTCOME);
    }

    /** With a short timeout, because it is polled. */
    private Answer<ReplicaView> status() {
        return NodeClient.at(httpPort, access).status();
    }

    /** The response to a GET request; a {@code MissingNode} if the request fails. */
    public JsonNode get(String target) {
        Answer<JsonNode> answer = NodeClient.at(httpPort, access).raw("GET", target, new byte[0]);
        return answer.isDone() ? answer.done() : MissingNode.getInstance();
    }

    public ProcessSet database() {
        return ProcessSet.database(dataDirectory());
    }

    public NodeProcess process() {
        return process;
    }

    /** How often the node has replaced its actor system. */
    public long joinings() {
        return linesWith("joining the cluster again");
    }

    /** How often a cluster has welcomed the node. */
    public long welcomes() {
        return linesWith("Welcome from");
    }

    /** How many lines of the log have those words, across restarts. */
    public long linesWith(String words) {
        return process().output().stream().filter(line -> line.contains(words)).count();
    }

    /** Whether this process, or an earlier one of the node, has printed the text. */
    public boolean hasLogged(String text) {
        return linesWith(text) > 0
                || process().errorOutput().stream().anyMatch(line -> line.contains(text));
    }

    public synchronized boolean isRunning() {
        return process != null && process.isAlive();
    }

    /** Whether the node is running and not paused. */
    synchronized boolean isResponsive() {
        return isRunning() && !paused;
    }

    public void start(List<String> arguments) {
        start(arguments, SharedClasses.options());
    }

    public synchronized void start(List<String> arguments, List<String> jvm) {
        if (isRunning()) throw new IllegalStateException(replica + " runs already");
        process = NodeProcess.start(jvm, arguments, directory, replica);
        paused = false;
        stopped = false;
    }

    /**
     * Sends SIGKILL to the JVM only. Its database survives, as it does in a real crash.
     *
     * @return the time of the signal, by {@link System#nanoTime}
     */
    public synchronized long kill() {
        paused = false;
        return process.kill();
    }

    /** Sends SIGTERM, and waits for the exit. */
    int stop() {
        return stop(STOP);
    }

    /**
     * @param atMost for a process whose shutdown takes longer than a node's
     */
    public int stop(Duration atMost) {
        stopped = true;
        process.terminate();
        return process.exitCode(atMost);
    }

    /** Notes that the process will stop by itself, as it does after SIGTERM. */
    public void expectStop() {
        stopped = true;
    }

    /** Whether its last process was told to stop. That process may still be running. */
    public boolean wasStopped() {
        return stopped;
    }

    public synchronized void pause() {
        paused = true;
        process.send(Signal.STOP);
    }

    public synchronized void resume() {
        process.send(Signal.CONT);
        paused = false;
    }

    /** The node's own status; empty if it does not respond. */
    public Optional<ReplicaView> view() {
        if (!isResponsive()) return Optional.empty();
        return status() instanceof Answer.Done<ReplicaView> done
                ? Optional.of(done.value())
                : Optional.empty();
    }

    public String describe() {
        if (!isRunning()) return replica + " is not running" + theEnd();
        if (!isResponsive()) return replica + " is paused";
        Answer<ReplicaView> status = status();
        return status.isDone() ? status.done().toString() : replica + " answers " + status;
    }

    private String theEnd() {
        if (process == null) return "";
        List<String> complaints = process.errorOutput();
        String last = complaints.isEmpty() ? "" : ": " + complaints.get(complaints.size() - 1);
        return ", it ended with " + process.exitCode(Duration.ZERO) + last;
    }
}
