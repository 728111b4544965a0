package io.ringfence.benchmarks.ringfence;

import static io.ringfence.benchmarks.load.ReadModel.ENTITIES;
import static io.ringfence.benchmarks.load.ReadModel.EVENTS_PER_DECISION;
import static io.ringfence.benchmarks.ringfence.Entities.print;
import static io.ringfence.benchmarks.ringfence.Entities.secondsSince;

import io.ringfence.benchmarks.ringfence.Entities.Writes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Three nodes with a {@link ConsumerLoad} or a {@link KeyLoad}. The leader's node writes. */
final class ConsumerCluster implements AutoCloseable {
    /** Default JVM options, except for a limit with which six heaps fit into the memory. */
    static final String HEAP = "-Xmx2g";

    private static final int NODES = 3;
    private static final int LIVE_PER_SECOND = 500;

    /** Does not count, because the snapshots in this time store the events of the previous turn. */
    private static final int LEAD_SECONDS = 2;

    private final HostCluster cluster;
    private long waiting;
    private long written;

    ConsumerCluster() throws IOException {
        this(Host.Application.CONSUMERS);
    }

    ConsumerCluster(Host.Application application) throws IOException {
        cluster = new HostCluster(application, 1, NODES, 0);
    }

    void start(String... jvmOptions) throws IOException, InterruptedException {
        List<String> options = new ArrayList<>(List.of(HEAP));
        options.addAll(List.of(jvmOptions));
        cluster.useOptions(options);
        cluster.startAll();
    }

    HostCluster nodes() {
        return cluster;
    }

    /** The writes to all kinds. */
    long written() {
        return written;
    }

    /** The events of the kind {@code waiting}. */
    long waiting() {
        return waiting;
    }

    List<String> ask(String line) throws IOException {
        return cluster.ask(leader(), line);
    }

    private int leader() throws IOException {
        return Integer.parseInt(cluster.ask(0, "leaders").get(0).substring(1));
    }

    /** Writes that many events, with many in each decision. */
    void fill(String kind, long events) throws IOException {
        long decisions = (Math.max(0, events) + EVENTS_PER_DECISION - 1) / EVENTS_PER_DECISION;
        fill(kind, decisions, EVENTS_PER_DECISION);
    }

    /** Gives each entity of that kind a state. */
    void create(String kind) throws IOException {
        fill(kind, ENTITIES, 1);
    }

    /** Creates that many {@link Value}s. Only a cluster that has not written yet can do so. */
    void createValues(int entities) throws IOException {
        count("value", 1, ask("fill 0 " + entities));
    }

    void fill(String kind, long decisions, int events) throws IOException {
        ask("use " + kind + " " + events);
        count(kind, events, ask("fill 0 " + decisions));
    }

    private long count(String kind, int events, List<String> figures) throws IOException {
        Writes writes = Writes.of(figures);
        if (writes.failed() > 0) throw new IOException(writes.failed() + " writes have failed");
        if (kind.equals("waiting")) waiting += writes.done() * events;
        written += writes.done();
        return writes.done();
    }

    /** The writes a second, with one event each. */
    double writes(String kind, int seconds) throws IOException, InterruptedException {
        int node = leader();
        cluster.ask(node, "use " + kind + " 1");
        cluster.ask(node, "start " + ENTITIES + " 0");
        TimeUnit.SECONDS.sleep(LEAD_SECONDS);
        count(kind, 1, cluster.ask(node, "figures"));
        long startNanos = System.nanoTime();
        TimeUnit.SECONDS.sleep(seconds);
        return count(kind, 1, cluster.ask(node, "stop")) / secondsSince(startNanos);
    }

    /** The events a second that the consumer gets. */
    double catchUp(String consumer, int seconds) throws IOException {
        long startNanos = System.nanoTime();
        List<String> events = ask("catch-up " + consumer + " " + waiting + " " + seconds);
        return Long.parseLong(events.get(0)) / secondsSince(startNanos);
    }

    /** The p99 in ms of a few writes to the kind whose events wait. */
    double live(boolean catchingUp, int seconds) throws IOException, InterruptedException {
        int node = leader();
        cluster.ask(node, "use waiting 1");
        cluster.ask(node, "p99");
        cluster.ask(node, "start " + ENTITIES + " " + LIVE_PER_SECOND);
        if (catchingUp) {
            print("  beside the live writes: %,.0f events a second", catchUp("batches", seconds));
        } else {
            TimeUnit.SECONDS.sleep(seconds);
        }
        count("waiting", 1, cluster.ask(node, "stop"));
        return Long.parseLong(cluster.ask(node, "p99").get(0)) / 1e3;
    }

    /** Returns when all nodes have a snapshot of the whole log. */
    void snapshot() throws IOException, InterruptedException {
        long index = Long.parseLong(ask("snapshot").get(0));
        for (int node = 0; node < NODES; node++) {
            await(node, replica -> Long.parseLong(replica.get(2)) >= index);
        }
    }

    /** The seconds from the start of a follower's JVM until its replica has applied the log. */
    double restart() throws IOException, InterruptedException {
        int follower = (leader() + 1) % NODES;
        cluster.stop(follower);
        long applied = Long.parseLong(cluster.ask((follower + 1) % NODES, "replica").get(1));
        long startNanos = System.nanoTime();
        cluster.start(follower);
        await(follower, replica -> Long.parseLong(replica.get(1)) >= applied);
        double seconds = secondsSince(startNanos);
        cluster.awaitEven();
        return seconds;
    }

    private void await(int node, Predicate<List<String>> replica)
            throws IOException, InterruptedException {
        while (!replica.test(cluster.ask(node, "replica"))) TimeUnit.MILLISECONDS.sleep(50);
    }

    @Override
    public void close() throws IOException {
        cluster.close();
    }
}
