package io.ringfence.benchmarks.ringfence;

import io.ringfence.ReplicaRole;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Five million entities on three nodes with heaps of 256 MiB: their writes, the rebuild of a wiped
 * follower, and restarts and failovers beside those of 10,000 entities. The arguments select among
 * {@code steady}, {@code full}, {@code wipe}, {@code kills} and {@code split}, which changes to
 * four partitions.
 */
public final class Entities {
    private static final List<String> PARTS = List.of("steady", "full", "wipe", "kills", "split");
    private static final int NODES = 3;
    private static final int HEAP_MEBIBYTES = 256;

    /** A larger heap needs fewer snapshots, so the entities are created sooner. */
    private static final int FILLING_MEBIBYTES = 2_048;

    private static final int MANY = 5_000_000;
    private static final int FEW = 10_000;
    private static final int FILL_STEP = 500_000;
    private static final int REPORT_SECONDS = 30;

    /** Single failovers differ by a factor of five, so a median needs many. */
    private static final int TURNS = 21;

    private static final Duration WAIT_MAX = Duration.ofMinutes(10);

    record Writes(long done, long failed, long longestMillis) {
        static Writes of(List<String> words) {
            if (!words.get(1).equals("0")) {
                print("  a write failed: %s", String.join(" ", words.subList(3, words.size())));
            }
            return new Writes(
                    Long.parseLong(words.get(0)),
                    Long.parseLong(words.get(1)),
                    Long.parseLong(words.get(2)));
        }

        Writes plus(Writes other) {
            return new Writes(
                    done + other.done,
                    failed + other.failed,
                    Math.max(longestMillis, other.longestMillis));
        }

        String in(double seconds) {
            return String.format(
                    Locale.ROOT,
                    "%,.0f writes a second, %d failed, the longest took %d ms",
                    done / seconds,
                    failed,
                    longestMillis);
        }
    }

    private record Replica(String role, long applied, long snapshot, long term) {
        boolean votes() {
            return role.equals(ReplicaRole.FOLLOWER.toString())
                    || role.equals(ReplicaRole.LEADER.toString());
        }
    }

    private record Kill(double failoverSeconds, double restartSeconds) {}

    private final PartitionsCluster cluster;
    private final int keys;

    private Entities(PartitionsCluster cluster, int keys) {
        this.cluster = cluster;
        this.keys = keys;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<String> parts = arguments.length == 0 ? PARTS : List.of(arguments);
        if (!PARTS.containsAll(parts)) {
            System.err.println(
                    "usage: benchmarks/run entities [steady] [full] [wipe] [kills] [split]");
            System.exit(2);
        }
        try (PartitionsCluster large = newCluster()) {
            Entities many = new Entities(large, MANY).fill();
            if (parts.contains("full")) many.load("512 outstanding", 0, Duration.ofMinutes(10));
            if (parts.contains("wipe")) many.wipe();
            if (parts.contains("kills")) compareKills(many);
            if (parts.contains("steady")) many.load("a steady rate", 1_000, Duration.ofMinutes(10));
            if (parts.contains("split")) many.split(4);
        }
    }

    private static PartitionsCluster newCluster() throws IOException {
        return new PartitionsCluster(EntitiesHost.class, NODES, false, FILLING_MEBIBYTES);
    }

    private Entities fill() throws IOException, InterruptedException {
        cluster.startAll();
        for (int from = 0; from < keys; from += FILL_STEP) {
            int to = Math.min(keys, from + FILL_STEP);
            long startNanos = System.nanoTime();
            Writes writes = Writes.of(cluster.ask(leader(), "fill " + from + " " + to));
            print("  %,d entities: %s", to, writes.in(secondsSince(startNanos)));
            if (writes.failed() > 0) throw new IOException("not all entities were created");
        }
        snapshot();
        cluster.restartAll(HEAP_MEBIBYTES);
        return this;
    }

    private void load(String title, int perSecond, Duration length)
            throws IOException, InterruptedException {
        int node = leader();
        long term = replica(node).term();
        long startNanos = System.nanoTime();
        cluster.ask(node, "start " + keys + " " + perSecond);
        Writes all = new Writes(0, 0, 0);
        for (int seconds = REPORT_SECONDS;
                seconds <= length.toSeconds();
                seconds += REPORT_SECONDS) {
            TimeUnit.SECONDS.sleep(REPORT_SECONDS);
            Writes writes = Writes.of(cluster.ask(node, "figures"));
            print(
                    "  after %d s: %s; snapshot at %,d",
                    seconds, writes.in(REPORT_SECONDS), replica(node).snapshot());
            all = all.plus(writes);
        }
        all = all.plus(Writes.of(cluster.ask(node, "stop")));
        print(
                "%s for %d minutes: %s; %d elections",
                title,
                length.toMinutes(),
                all.in(secondsSince(startNanos)),
                replica(node).term() - term);
    }

    private void wipe() throws IOException, InterruptedException {
        int leader = leader();
        int follower = (leader + 1) % NODES;
        cluster.wipe(follower);
        long applied = replica(leader).applied();
        long startNanos = System.nanoTime();
        cluster.ask(leader, "start " + keys + " 500");
        cluster.start(follower);
        await(follower, replica -> replica.votes() && replica.applied() > applied);
        double seconds = secondsSince(startNanos);
        print(
                "a wiped follower votes again after %.0f s, under %s",
                seconds, Writes.of(cluster.ask(leader, "stop")).in(seconds));
    }

    /** Clients cannot write from the start of the backup until the new nodes are ready. */
    private void split(int partitions) throws IOException, InterruptedException {
        String before = checksum();
        String backup = cluster.path("backup");
        String url = cluster.ask(0, "url").get(0);
        long startNanos = System.nanoTime();
        cluster.command("backup", "--freeze", backup, "--url", url);
        print("  saved after %.0f s", secondsSince(startNanos));
        for (int node = 0; node < NODES; node++) cluster.wipe(node);
        print("  stopped after %.0f s", secondsSince(startNanos));
        for (int node = 0; node < NODES; node++) {
            cluster.command(
                    "restore",
                    backup,
                    "--partitions=" + partitions,
                    "--voters=r0,r1,r2",
                    "--replica=r" + node,
                    "--data-dir=" + cluster.path("r" + node));
            print("  r%d restored after %.0f s", node, secondsSince(startNanos));
        }
        cluster.startAll(partitions);
        print("%d partitions are ready after %.0f s", partitions, secondsSince(startNanos));
        if (!checksum().equals(before)) throw new IOException("the entities have changed");
        print("all %,d entities are unchanged", keys);
        load("a steady rate", 1_000, Duration.ofMinutes(1));
    }

    private String checksum() throws IOException, InterruptedException {
        print("  reading all entities");
        return cluster.ask(leader(), "checksum " + keys).get(0);
    }

    private static void compareKills(Entities many) throws IOException, InterruptedException {
        try (PartitionsCluster small = newCluster()) {
            Entities few = new Entities(small, FEW).fill();
            many.snapshot();

            List<Kill> ofMany = new ArrayList<>();
            List<Kill> ofFew = new ArrayList<>();
            for (int turn = 0; turn < TURNS; turn++) {
                ofFew.add(few.killLeader());
                ofMany.add(many.killLeader());
            }
            compare("failover", ofMany, ofFew, Kill::failoverSeconds);
            compare("restart", ofMany, ofFew, Kill::restartSeconds);
        }
    }

    private static void compare(
            String what, List<Kill> many, List<Kill> few, Function<Kill, Double> figure) {
        double large = Partitions.median(many.stream().map(figure).toList());
        double small = Partitions.median(few.stream().map(figure).toList());
        print(
                "%s, %,d : %,d entities: %.2f s : %.2f s = %.2f",
                what, MANY, FEW, large, small, large / small);
    }

    /** Leaves no log to replay. */
    private void snapshot() throws IOException, InterruptedException {
        long index = Long.parseLong(cluster.ask(leader(), "snapshot").get(0));
        for (int node = 0; node < NODES; node++) {
            await(node, replica -> replica.snapshot() >= index);
        }
    }

    /** The restart lasts from the start of the JVM until its replica has applied the whole log. */
    private Kill killLeader() throws IOException, InterruptedException {
        int victim = leader();
        int witness = (victim + 1) % NODES;
        cluster.ask(witness, "start " + keys + " 200");
        TimeUnit.SECONDS.sleep(4);
        cluster.ask(witness, "figures");
        cluster.kill(victim);
        TimeUnit.SECONDS.sleep(3);
        Writes writes = Writes.of(cluster.ask(witness, "stop"));
        long applied = replica(witness).applied();
        long startNanos = System.nanoTime();
        cluster.start(victim);
        await(victim, replica -> replica.votes() && replica.applied() >= applied);
        Kill kill = new Kill(writes.longestMillis() / 1e3, secondsSince(startNanos));
        print(
                "  %,d entities: failover %.2f s, %d writes failed, restart %.1f s",
                keys, kill.failoverSeconds(), writes.failed(), kill.restartSeconds());
        return kill;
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
                Long.parseLong(words.get(3)));
    }

    private void await(int node, Predicate<Replica> condition)
            throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        while (!condition.test(replica(node))) {
            if (secondsSince(startNanos) > WAIT_MAX.toSeconds()) {
                throw new IOException("after " + WAIT_MAX + ", r" + node + " is " + replica(node));
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is in a library that we do not use
    static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }
}
