package io.ringfence.benchmarks.load;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Measures failover: kills the leader with {@code kill -9}, starts its node again, and kills the
 * next leader. A client starts a write every {@value #WRITE_MILLIS} ms at the running nodes in
 * turn. The time runs from the signal to the first acknowledgement of a write that was started
 * after the signal. The number of elections is the number of terms that were used.
 */
public final class FailoverTimes {
    private static final long WRITE_MILLIS = 40;
    private static final long POLL_MILLIS = 200;
    private static final long TIMEOUT_SECONDS = 120;

    /** The pause between all nodes being ready and the next kill. */
    private static final long REST_MILLIS = 2_000;

    /** The pause after the first write, so that a spurious election after it is counted. */
    private static final long SETTLE_MILLIS = 1_000;

    private static final int WARM_UP_OUTSTANDING = 8;
    private static final byte[] VALUE = new byte[100];

    private record Leader(int server, long term) {}

    private final JarNodes nodes;
    private final Site site;
    private final Servers servers;
    private final int warmUpSeconds;
    private final Set<Integer> running = ConcurrentHashMap.newKeySet();

    /** Completed with {@link System#nanoTime} by a write that was started after it was set. */
    private volatile CompletableFuture<Long> written = new CompletableFuture<>();

    private volatile boolean done;
    private OptionalInt killed = OptionalInt.empty();
    private int writes;

    private FailoverTimes(Path jar, Path directory, int warmUpSeconds) throws IOException {
        this.nodes = new JarNodes(jar);
        this.site = Site.make(directory, Site.SERVERS, nodes.portsPerServer());
        this.servers = new Servers(nodes, site);
        this.warmUpSeconds = warmUpSeconds;
    }

    /**
     * Arguments: the jar, a data directory, the number of kills of cold JVMs, the number of kills
     * of warm JVMs, and the seconds of load before each warm kill.
     */
    public static void main(String[] arguments) {
        int code = 1;
        try {
            Path jar = Path.of(arguments[0]);
            new FailoverTimes(jar, Path.of(arguments[1]), Integer.parseInt(arguments[4]))
                    .run(Integer.parseInt(arguments[2]), Integer.parseInt(arguments[3]));
            code = 0;
        } catch (Exception e) {
            e.printStackTrace();
        }
        System.exit(code);
    }

    private void run(int youngKills, int warmKills) throws Exception {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> servers.end(done), "stop-servers"));
        servers.start();
        Executors.newSingleThreadScheduledExecutor()
                .scheduleAtFixedRate(this::write, 0, WRITE_MILLIS, TimeUnit.MILLISECONDS);
        measure(youngKills, false);
        if (warmKills > 0) measure(warmKills, true);
        done = true;
    }

    private void measure(int kills, boolean warm) throws Exception {
        String title = "failover, " + (warm ? "warm" : "young") + " JVMs: ";
        long elections = 0;
        for (int kill = 0; kill < kills; kill++) {
            if (killed.isPresent()) servers.restart(killed.getAsInt());
            for (int server = 0; server < Site.SERVERS; server++) awaitReady(server);
            if (warm) warmUp();
            TimeUnit.MILLISECONDS.sleep(REST_MILLIS);
            elections += failOver(title);
        }
        // The table shows medians, which would hide a second election that is rare.
        Measurement.result(title + "elections for each kill", (double) elections / kills);
    }

    /** A write that fails is expected while there is no leader. */
    private void write() {
        List<Integer> targets = new ArrayList<>(running);
        if (targets.isEmpty()) return;
        CompletableFuture<Long> first = written;
        int server = targets.get(writes++ % targets.size());
        nodes.client(site, server).put("k", VALUE).thenRun(() -> first.complete(System.nanoTime()));
    }

    private void awaitReady(int server) throws Exception {
        await(
                "r" + server + " is not ready",
                () -> {
                    servers.requireAlive();
                    boolean ready = nodes.ready(site, server).handle((r, e) -> e == null).join();
                    return ready ? Optional.of(server) : Optional.empty();
                });
        running.add(server);
    }

    /** Every node gets the requests for a third of the time. */
    private void warmUp() throws InterruptedException {
        for (int server = 0; server < Site.SERVERS; server++) {
            Client client = nodes.client(site, server);
            ClosedLoop load = ClosedLoop.start(() -> client.put("k", VALUE), WARM_UP_OUTSTANDING);
            TimeUnit.MILLISECONDS.sleep(TimeUnit.SECONDS.toMillis(warmUpSeconds) / Site.SERVERS);
            load.stop();
        }
    }

    /** Returns the number of elections. */
    private long failOver(String title) throws Exception {
        Leader before = await("no node leads", this::leader);
        killed = OptionalInt.of(before.server());
        running.remove(before.server());
        long signalled = System.nanoTime();
        servers.kill(before.server());
        written = new CompletableFuture<>();
        double millis = (firstWrite() - signalled) / 1e6;
        TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS);
        Leader after = await("no node leads", this::leader);
        long elections = after.term() - before.term();
        Measurement.say(
                "r%d killed: first write after %.0f ms, r%d leads, elections: %d"
                        .formatted(before.server(), millis, after.server(), elections));
        Measurement.result(title + "first write, ms", millis);
        return elections;
    }

    private long firstWrite() throws InterruptedException, ExecutionException, IOException {
        try {
            return written.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new IOException("no write was done " + TIMEOUT_SECONDS + " s after a kill", e);
        }
    }

    private Optional<Leader> leader() {
        for (int server : running) {
            OptionalLong term = nodes.leaderTerm(site, server);
            if (term.isPresent()) return Optional.of(new Leader(server, term.getAsLong()));
        }
        return Optional.empty();
    }

    private static <T> T await(String failure, Callable<Optional<T>> poll) throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (System.nanoTime() < end) {
            Optional<T> found = poll.call();
            if (found.isPresent()) return found.get();
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        throw new IOException(failure + " after " + TIMEOUT_SECONDS + " s");
    }
}
