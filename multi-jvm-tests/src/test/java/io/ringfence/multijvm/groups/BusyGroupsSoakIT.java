package io.ringfence.multijvm.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.ClusterPlan;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.sample.BusyGroups;
import java.io.File;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Twelve groups on 512 MB with a paused follower, timers and a blocked outbox, under writes. {@code
 * -Dgroups.seconds} sets how long the follower is paused. A run of less than two minutes may end
 * before the disk has levelled off.
 */
@Tag("soak")
class BusyGroupsSoakIT {
    private static final Duration PAUSED = Duration.ofSeconds(Long.getLong("groups.seconds", 600));
    private static final int SAMPLES = 20;
    private static final int GROUPS = 12;
    private static final long PAUSE_MILLIS = 100;
    private static final long MIB = 1 << 20;

    /** Where a node would start to give memory back. */
    private static final long HEAP_BYTES_MAX = 300 * MIB;

    /** PostgreSQL grows its log up to max_wal_size, and beyond that during a checkpoint. */
    private static final long WAL_BYTES_MAX = (256 + 64) * MIB;

    private final TestCluster cluster =
            TestCluster.prepare(ClusterPlan.three("busy-groups").withProfile("default"));
    private final List<Node> nodes = cluster.nodes();

    /** One group as a node reports it. */
    private record Seen(long written, long fired, boolean outboxFull, boolean timersFull) {}

    /** The data directory consists of the data and of PostgreSQL's write-ahead log. */
    private record Sample(long heapBytes, long dataBytes, long walBytes, List<Seen> groups) {}

    @AfterEach
    void end() {
        cluster.close();
    }

    @Test
    void heapAndDiskLevelOff() {
        Application busy =
                Application.of(
                        BusyGroups.class, n -> List.of(n.dataDirectory(), GROUPS, PAUSE_MILLIS));
        nodes.forEach(node -> cluster.start(node.replica(), busy, "-Xmx512m"));
        Node paused = nodes.get(2);
        cluster.await(
                "all groups take writes",
                () -> groups(paused).stream().allMatch(g -> g.written() > 0));

        paused.pause();
        List<List<Sample>> curves = List.of(new ArrayList<>(), new ArrayList<>());
        long begunNanos = System.nanoTime();
        Report.line(
                "second | node | live heap MiB | data directory MiB | of that WAL | writes"
                        + " applied");
        for (int i = 1; i <= SAMPLES; i++) {
            Duration due = PAUSED.multipliedBy(i).dividedBy(SAMPLES);
            Duration left = due.minusNanos(System.nanoTime() - begunNanos);
            assertThat(Await.holds(left, this::oneHasExited)).as(cluster::describe).isFalse();
            for (int n = 0; n < curves.size(); n++) curves.get(n).add(sample(nodes.get(n), due));
        }

        paused.resume();
        List<Seen> ahead = groups(nodes.get(0));
        cluster.await("the follower catches up", () -> hasWritten(groups(paused), ahead, 0));
        nodes.forEach(node -> sample(node, Duration.ofNanos(System.nanoTime() - begunNanos)));
        assertThat(oneHasExited()).as(cluster::describe).isFalse();
        curves.forEach(BusyGroupsSoakIT::assertLevelsOff);
    }

    private static void assertLevelsOff(List<Sample> curve) {
        List<Sample> middle = curve.subList(SAMPLES / 3, 2 * SAMPLES / 3);
        List<Sample> end = curve.subList(2 * SAMPLES / 3, SAMPLES);
        List<Seen> before = end.get(0).groups();
        List<Seen> last = curve.get(SAMPLES - 1).groups();
        assertThat(hasWritten(last, before, 1)).as("every group still takes writes").isTrue();
        assertThat(last).allMatch(g -> g.fired() > 0 && g.outboxFull() && g.timersFull());
        assertThat(most(curve, Sample::heapBytes)).as("live heap").isLessThan(HEAP_BYTES_MAX);
        assertThat(most(curve, Sample::walBytes)).as("WAL").isLessThan(WAL_BYTES_MAX);
        // Both rise and fall with the logs, and a sample may miss a peak.
        assertThat(most(end, Sample::heapBytes))
                .as("live heap")
                .isLessThan(most(middle, Sample::heapBytes) * 5 / 4);
        assertThat(most(end, Sample::dataBytes))
                .as("data")
                .isLessThan(most(middle, Sample::dataBytes) * 5 / 4);
    }

    private static long most(List<Sample> samples, ToLongFunction<Sample> figure) {
        return samples.stream().mapToLong(figure).max().orElseThrow();
    }

    private static boolean hasWritten(List<Seen> now, List<Seen> before, long more) {
        return IntStream.range(0, GROUPS)
                .allMatch(g -> now.get(g).written() >= before.get(g).written() + more);
    }

    private Sample sample(Node node, Duration at) {
        long heapBytes = Long.parseLong(node.process().ask("heap"));
        long diskBytes = bytes(node.dataDirectory().toFile());
        long walBytes = bytes(node.dataDirectory().resolve("postgres/pg_wal").toFile());
        Sample sample = new Sample(heapBytes, diskBytes - walBytes, walBytes, groups(node));
        Report.line(
                "%4d | %s | %4d | %5d | %4d | %7d",
                at.toSeconds(),
                node.replica(),
                heapBytes / MIB,
                diskBytes / MIB,
                walBytes / MIB,
                sample.groups().stream().mapToLong(Seen::written).sum());
        return sample;
    }

    /** A file that is deleted meanwhile counts as empty. */
    private static long bytes(File file) {
        File[] children = file.listFiles();
        if (children == null) return file.length();
        return Stream.of(children).mapToLong(BusyGroupsSoakIT::bytes).sum();
    }

    private List<Seen> groups(Node node) {
        return Stream.of(node.process().ask("groups").split(" ", -1))
                .map(word -> word.split(":", -1))
                .map(
                        parts ->
                                new Seen(
                                        Long.parseLong(parts[0]),
                                        Long.parseLong(parts[1]),
                                        Boolean.parseBoolean(parts[2]),
                                        Boolean.parseBoolean(parts[3])))
                .toList();
    }

    private boolean oneHasExited() {
        return !nodes.stream().allMatch(Node::isRunning);
    }
}
