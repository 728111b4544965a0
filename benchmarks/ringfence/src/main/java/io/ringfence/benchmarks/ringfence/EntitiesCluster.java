package io.ringfence.benchmarks.ringfence;

import static io.ringfence.benchmarks.ringfence.Entities.print;
import static io.ringfence.benchmarks.ringfence.Entities.secondsSince;

import io.ringfence.ReplicaRole;
import io.ringfence.benchmarks.load.Directories;
import io.ringfence.benchmarks.load.Tethered;
import io.ringfence.benchmarks.ringfence.Entities.Writes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** Three {@link Host}s with a number of entities, and what {@link Entities} does to them. */
final class EntitiesCluster implements AutoCloseable {
    private static final int NODES = 3;
    private static final int ENTITY_BYTES = 140;
    private static final double MEBIBYTE = 1 << 20;

    /** The copies of the state on all disks while it is prepared, with the room that nodes need. */
    private static final int COPIES = 14;

    /** For all that is not measured. The stored state does not depend on these options. */
    private static final List<String> PREPARING =
            List.of(
                    "-Xms1g",
                    "-Xmx2g",
                    "-XX:+UseSerialGC",
                    "-Dringfence.chunk-store.written-bytes-per-second=1GiB",
                    "-D" + EntityLoad.OUTSTANDING_PROPERTY + "=2048");

    private static final int IDLE_PARTITIONS = 2;
    private static final int FILL_STEP = 250_000;
    private static final int REPORT_SECONDS = 15;
    private static final int QUIET_SECONDS_MAX = 30;
    private static final int STEADY_PER_SECOND = 1_000;
    private static final Duration WAIT_MAX = Duration.ofMinutes(30);

    record Kill(double failoverSeconds, double restartSeconds) {}

    private record Replica(
            String role, long applied, long snapshot, long term, boolean newestFormat) {
        boolean votes() {
            return role.equals(ReplicaRole.FOLLOWER.toString())
                    || role.equals(ReplicaRole.LEADER.toString());
        }
    }

    private final HostCluster cluster;
    private final String name;
    private final int keys;
    private final List<String> measuring;

    EntitiesCluster(String build, String classPath, int keys, int heapMebibytes)
            throws IOException {
        long free =
                Files.getFileStore(Path.of(System.getProperty("java.io.tmpdir"))).getUsableSpace();
        long needed = (long) keys * ENTITY_BYTES * COPIES;
        if (free < needed) {
            throw new IOException(
                    "%,d entities need %,d bytes of disk, and %,d are free"
                            .formatted(keys, needed, free));
        }
        this.name = String.format(Locale.ROOT, "%,d entities%s", keys, build);
        this.keys = keys;
        this.measuring = Tethered.quickOptions(heapMebibytes);
        this.cluster = new HostCluster(Host.Application.ENTITIES, 1, NODES, heapMebibytes);
        cluster.useClassPath(classPath);
        print("  %s are in %s", name, cluster.path(""));
    }

    /** Starts the nodes, and writes each entity. */
    void fill() throws IOException, InterruptedException {
        cluster.startAll();
        inSteps("fill", keys);
    }

    /** Starts the nodes from a generated backup, and writes to that many random keys. */
    void restore(int writes) throws IOException, InterruptedException {
        Path backup = Path.of(cluster.path("generated"));
        new EntitiesBackup(keys, EntityLoad.VALUE_BYTES, 4).write(backup);
        print("  the backup is generated");
        cluster.useOptions(PREPARING);
        restoreAll(backup.toString(), 1);
        Directories.delete(backup);
        for (int node = 0; node < NODES; node++) cluster.start(node);
        for (int node = 0; node < NODES; node++) {
            await(node, replica -> replica.votes() && replica.newestFormat());
        }
        snapshot();
        if (!cluster.ask(leader(), "sample " + keys).get(0).equals("true")) {
            throw new IOException("some entities were not restored");
        }
        print("  all replicas have the state in their newest data format");
        inSteps("churn " + keys, writes);
        snapshot();
        cluster.restartAll(measuring);
    }

    /** Starts the nodes with large entities, and reports their CPU time without any requests. */
    void idle(int valueBytes, int seconds) throws IOException, InterruptedException {
        Path backup = Path.of(cluster.path("generated"));
        new EntitiesBackup(keys, valueBytes, 5).write(backup);
        cluster.useOptions(PREPARING);
        restoreAll(backup.toString(), IDLE_PARTITIONS);
        Directories.delete(backup);
        cluster.startAll(IDLE_PARTITIONS);
        cluster.restartAll(measuring);
        for (int passed = 0; passed < seconds; passed += 60) {
            long[] before = cluster.cpuMicros();
            TimeUnit.MINUTES.sleep(1);
            long[] after = cluster.cpuMicros();
            for (int node = 0; node < NODES; node++) {
                print(
                        "%s of %,d bytes, minute %d: r%d and its database take %.2f %% of a core",
                        name,
                        valueBytes,
                        1 + passed / 60,
                        node,
                        (after[node] - before[node]) / 6e5);
            }
        }
    }

    private void restoreAll(String backup, int partitions)
            throws IOException, InterruptedException {
        for (int node = 0; node < NODES; node++) {
            cluster.command(
                    "restore",
                    backup,
                    "--partitions=" + partitions,
                    "--voters=r0,r1,r2",
                    "--replica=r" + node,
                    "--data-dir=" + cluster.path("r" + node));
            print("  r%d is restored", node);
        }
    }

    private void inSteps(String request, int count) throws IOException, InterruptedException {
        for (int from = 0; from < count; from += FILL_STEP) {
            int to = Math.min(count, from + FILL_STEP);
            int leader = leader();
            long startNanos = System.nanoTime();
            Writes writes = Writes.of(cluster.ask(leader, request + " " + from + " " + to));
            print("  %,d of %,d writes: %s", to, count, writes.in(secondsSince(startNanos)));
            if (writes.failed() > 0) throw new IOException("the state could not be prepared");
        }
    }

    /** Writes to random keys; with a rate of 0, with 512 outstanding. */
    Writes load(int perSecond, int seconds) throws IOException, InterruptedException {
        int node = leader();
        long term = replica(node).term();
        cluster.ask(node, "start " + keys + " " + perSecond);
        Writes all = watch(node, seconds).plus(Writes.of(cluster.ask(node, "stop")));
        long elections = replica(node).term() - term;
        if (elections > 0) print("  %s: %d elections", name, elections);
        return all;
    }

    private Writes watch(int node, int seconds) throws IOException, InterruptedException {
        Writes all = Writes.NONE;
        for (int passed = 0; passed < seconds; passed += REPORT_SECONDS) {
            int step = Math.min(REPORT_SECONDS, seconds - passed);
            TimeUnit.SECONDS.sleep(step);
            Writes writes = Writes.of(cluster.ask(node, "figures"));
            print(
                    "  %s, after %d s: %s; snapshot at %,d",
                    name, passed + step, writes.in(step), replica(node).snapshot());
            all = all.plus(writes);
        }
        return all;
    }

    /** The nodes may still write a snapshot, which would slow the next cluster down. */
    void awaitQuiet() throws IOException, InterruptedException {
        for (int second = 0; second < QUIET_SECONDS_MAX; second++) {
            long before = LongStream.of(cluster.cpuMicros()).sum();
            TimeUnit.SECONDS.sleep(1);
            if (LongStream.of(cluster.cpuMicros()).sum() - before < 250_000) return;
        }
    }

    void stopFollower(int seconds) throws IOException, InterruptedException {
        int leader = leader();
        int follower = (leader + 1) % NODES;
        cluster.stop(follower);
        long startNanos = System.nanoTime();
        cluster.ask(leader, "start " + keys + " " + STEADY_PER_SECOND);
        Writes before = watch(leader, seconds);
        double catchUpSeconds = rejoin(follower, leader);
        Writes writes = before.plus(Writes.of(cluster.ask(leader, "stop")));
        long fetched = Long.parseLong(cluster.ask(follower, "received").get(0));
        print(
                "%s, a follower stopped for %d s: it fetches %,d bytes, %.3f of the state, and has"
                        + " caught up after %.0f s; %s",
                name,
                seconds,
                fetched,
                (double) fetched / keys / ENTITY_BYTES,
                catchUpSeconds,
                writes.in(secondsSince(startNanos)));
    }

    void wipeFollower() throws IOException, InterruptedException {
        int leader = leader();
        int follower = (leader + 1) % NODES;
        cluster.wipe(follower);
        cluster.ask(leader, "start " + keys + " " + STEADY_PER_SECOND);
        double seconds = rejoin(follower, leader);
        print(
                "%s, a wiped follower: it votes after %.0f s, and has fetched %s bytes; %s",
                name,
                seconds,
                cluster.ask(follower, "received").get(0),
                Writes.of(cluster.ask(leader, "stop")).in(seconds));
    }

    /** The seconds until the node votes, and has applied what was written until then. */
    private double rejoin(int node, int leader) throws IOException, InterruptedException {
        long missed = replica(leader).applied();
        long startNanos = System.nanoTime();
        cluster.start(node, "-D" + Host.METRICS_PROPERTY + "=true");
        await(node, replica -> replica.votes() && replica.applied() >= missed);
        long applied = replica(leader).applied();
        await(node, replica -> replica.applied() >= applied);
        return secondsSince(startNanos);
    }

    /** The restart lasts from the start of the JVM until its replica has applied the whole log. */
    Kill killLeader() throws IOException, InterruptedException {
        int victim = leader();
        int witness = (victim + 1) % NODES;
        cluster.ask(witness, "start " + keys + " 200");
        TimeUnit.SECONDS.sleep(3);
        cluster.ask(witness, "figures");
        cluster.kill(victim);
        TimeUnit.SECONDS.sleep(2);
        Writes writes = Writes.of(cluster.ask(witness, "stop"));
        long applied = replica(witness).applied();
        long startNanos = System.nanoTime();
        cluster.start(victim);
        await(victim, replica -> replica.votes() && replica.applied() >= applied);
        Kill kill = new Kill(writes.longestMillis() / 1e3, secondsSince(startNanos));
        print(
                "  %s: failover %.2f s, %d writes failed, restart %.1f s",
                name, kill.failoverSeconds(), writes.failed(), kill.restartSeconds());
        return kill;
    }

    /** Clients cannot write from the start of the backup until the new nodes are ready. */
    void split(int partitions) throws IOException, InterruptedException {
        String before = checksum();
        String backup = cluster.path("backup");
        String url = cluster.ask(0, "url").get(0);
        long startNanos = System.nanoTime();
        cluster.command("backup", "--freeze", backup, "--url", url, "--http-token", Host.TOKEN);
        print("  saved after %.0f s", secondsSince(startNanos));
        for (int node = 0; node < NODES; node++) cluster.wipe(node);
        print("  stopped after %.0f s", secondsSince(startNanos));
        restoreAll(backup, partitions);
        cluster.startAll(partitions);
        print("%d partitions are ready after %.0f s", partitions, secondsSince(startNanos));
        if (!checksum().equals(before)) throw new IOException("the entities have changed");
        print("all %s are unchanged", name);
    }

    private String checksum() throws IOException, InterruptedException {
        print("  reading all entities");
        return cluster.ask(leader(), "checksum " + keys).get(0);
    }

    /**
     * Gives each entity a timer, and restarts the nodes with clocks that are past all of them. The
     * heaps with and without timers are those of nodes that have just started from a snapshot.
     */
    void timers() throws IOException, InterruptedException {
        cluster.useOptions(PREPARING);
        cluster.startAll();
        inSteps("wind", keys);
        snapshot();
        cluster.restartAll(measuring);
        double with = settledHeapMebibytes();
        print("%s with a timer each: %.1f MiB of live heap", name, with);

        List<String> later = new ArrayList<>(measuring);
        later.add("-Dringfence.clock-offset=" + Alarm.DELAY.multipliedBy(2).toHours() + "h");
        cluster.stopAll();
        cluster.useOptions(later);
        for (int node = 0; node < NODES; node++) cluster.start(node);
        fire();

        snapshot();
        cluster.restartAll(later);
        double without = settledHeapMebibytes();
        print("without timers: %.1f MiB, so the timers took %.1f MiB", without, with - without);
        long once = Long.parseLong(cluster.ask(leader(), "fired-once").get(0));
        print("%,d of %,d timers have fired exactly once", once, keys);
        if (once != keys) throw new IOException("a timer was lost or repeated");
    }

    private void fire() throws IOException, InterruptedException {
        await(0, Replica::votes);
        long startNanos = System.nanoTime();
        cluster.ask(0, "start " + keys + " 100");
        double peak = 0;
        long fired = 0;
        for (int second = 0; fired < keys; second++) {
            if (second > WAIT_MAX.toSeconds()) throw new IOException(fired + " timers have fired");
            TimeUnit.SECONDS.sleep(1);
            fired = Long.parseLong(cluster.ask(0, "fired " + keys).get(0));
            if (second % REPORT_SECONDS > 0) continue;
            double heap = heapMebibytes(1);
            peak = Math.max(peak, heap);
            print("  %,d timers have fired; %.1f MiB of live heap", fired, heap);
        }
        double seconds = secondsSince(startNanos);
        print(
                "the timers fire in %.0f s, %,.0f a second, with at most %.1f MiB of live heap",
                seconds, keys / seconds, peak);
        print(
                "meanwhile a client that tries 100 a second gets %s",
                Writes.of(cluster.ask(0, "stop")).in(seconds));
    }

    /** Only every fourth full collection leaves no garbage. */
    private double settledHeapMebibytes() throws IOException, InterruptedException {
        awaitQuiet();
        return heapMebibytes(4);
    }

    /** Of the node that has the most. */
    private double heapMebibytes(int collections) throws IOException {
        return cluster.askAll("heap " + collections).stream()
                .mapToDouble(words -> Long.parseLong(words.get(0)) / MEBIBYTE)
                .max()
                .orElseThrow();
    }

    /** Leaves no log to replay. */
    void snapshot() throws IOException, InterruptedException {
        long index = Long.parseLong(cluster.ask(leader(), "snapshot").get(0));
        for (int node = 0; node < NODES; node++) {
            await(node, replica -> replica.snapshot() >= index);
        }
    }

    private int leader() throws IOException, InterruptedException {
        cluster.awaitEven();
        return Integer.parseInt(cluster.ask(0, "leaders").get(0).substring(1));
    }

    private Replica replica(int node) throws IOException {
        List<String> words = cluster.ask(node, "replica");
        return new Replica(
                words.get(0),
                Long.parseLong(words.get(1)),
                Long.parseLong(words.get(2)),
                Long.parseLong(words.get(3)),
                Boolean.parseBoolean(words.get(4)));
    }

    private void await(int node, Predicate<Replica> condition)
            throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        int reports = 1;
        while (!condition.test(replica(node))) {
            if (secondsSince(startNanos) > WAIT_MAX.toSeconds()) {
                throw new IOException("after " + WAIT_MAX + ", r" + node + " is " + replica(node));
            }
            if (secondsSince(startNanos) > reports * REPORT_SECONDS) {
                reports = 1 + (int) secondsSince(startNanos) / REPORT_SECONDS;
                String resync = String.join(" ", cluster.ask(node, "resync"));
                print("  waiting for r%d: %s %s", node, replica(node), resync);
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    @Override
    public void close() throws IOException {
        cluster.close();
    }

    @Override
    public String toString() {
        return name;
    }
}
