package io.ringfence.entities;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringfence.CapturedLog;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.ReplicaStatus;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Consistency;
import io.ringfence.internal.replica.entity.store.EntityDirectory;
import io.ringfence.protocol.EntryId;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three voters with the embedded database, so each has a single copy of its segments. */
@Tag("ci")
class DamagedSegmentsTest {
    private static final int NOTES = 100;

    @TempDir Path root;
    private final Group<?, ?, ?> group =
            Group.of("rotting", new Notes()).withVoters("r1", "r2", "r3");

    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final CapturedLog log = new CapturedLog("io.ringfence", Level.WARN);
    private final String text = Notes.text(100_000);
    private TestHosts hosts;

    @BeforeEach
    void plan() {
        hosts = new TestHosts(root, TestSettings.REPLICA, group.voters());
    }

    @AfterEach
    void stop() {
        log.close();
        hosts.close();
    }

    @Test
    void whileEachSegmentIsIntactSomewhereNoVoterIsQuarantined() throws Exception {
        for (String node : List.of("r1", "r2", "r3")) start(node, "disk");
        write(0, NOTES, text);
        snapshot("r1", "r2", "r3");
        assertThat(segments("r1")).hasSizeGreaterThan(1);

        aWipedReplicaIsRebuiltFromTwoDamagedOnes();
        aVoterWithoutItsSegmentsContinuesFromNewerOnes();

        assertThat(meters.find("ringfence.critical.reports").counters())
                .isNotEmpty()
                .allMatch(reports -> reports.count() == 0);
    }

    private void aWipedReplicaIsRebuiltFromTwoDamagedOnes() throws Exception {
        hosts.stop("r2");
        List<String> names = segments("r1");
        flipABit("r1", names.get(0));
        flipABit("r3", names.get(1));

        start("r2", "new disk");

        await(
                () ->
                        assertThat(
                                        hosts.host("r2")
                                                .readiness()
                                                .toCompletableFuture()
                                                .join()
                                                .ready())
                                .isTrue());
        for (String node : group.voters()) assertHasAllNotes(node);
        assertThat(log.text())
                .containsAnyOf(
                        "was repaired from r3. Check the disk of " + directory("r1").path(),
                        "was repaired from r1. Check the disk of " + directory("r3").path());
    }

    /** The others replace all their segments, but keep the entries that r3 lacks. */
    private void aVoterWithoutItsSegmentsContinuesFromNewerOnes() throws Exception {
        snapshot("r1", "r2", "r3");
        hosts.stop("r3");
        directory("r3").delete();
        // A replica also keeps the snapshot before the newest.
        for (int more = NOTES; more < NOTES + 2; more++) {
            write(more, more + 1, "small");
            snapshot("r1", "r2");
        }
        hosts.stop("r2");

        start("r3", "disk");

        write(NOTES, NOTES + 1, "with the vote of r3");
        await(() -> assertThat(log.text()).contains("replaced by the newer ones of r1"));
        await(
                () ->
                        assertThat(
                                        meters.get("ringfence.segments.damaged")
                                                .tag("replica", "r3")
                                                .gauge()
                                                .value())
                                .isZero());
        assertHasAllNotes("r3");
    }

    private void start(String node, String disk) {
        hosts.start(hosts.setup(node, group, root.resolve(disk).resolve(node)).withMetrics(meters));
    }

    private void write(int from, int to, String content) {
        var notes = hosts.host("r1").entities(Notes.class);
        for (int n = from; n < to; n++) {
            done(notes.submit(new Notes.Write("note " + n, content), TIMEOUT));
        }
    }

    private void assertHasAllNotes(String node) {
        var notes = hosts.host(node).entities(Notes.class);
        Consistency local = Consistency.atLeast(status("r1").snapshot());
        assertThat(IntStream.range(0, NOTES))
                .allMatch(n -> done(notes.state("note " + n, local, TIMEOUT)).text().equals(text));
    }

    private void snapshot(String... nodes) {
        EntryId at = done(partition("r1").snapshot(TIMEOUT));
        for (String node : nodes) {
            await(() -> assertThat(status(node).snapshot()).isGreaterThanOrEqualTo(at));
        }
    }

    private GroupHandle<?, ?> partition(String node) {
        return TestHosts.replica(hosts.host(node), group, 0);
    }

    private ReplicaStatus status(String node) {
        return partition(node).status().toCompletableFuture().join();
    }

    private EntityDirectory directory(String node) {
        return EntityDirectory.of(root.resolve("disk").resolve(node), "rotting-0");
    }

    /** The newest come first. */
    private List<String> segments(String node) {
        return Stream.of(directory(node).path().toFile().listFiles())
                .filter(file -> file.getName().endsWith(".segment"))
                .sorted((a, b) -> Long.compare(b.lastModified(), a.lastModified()))
                .map(File::getName)
                .toList();
    }

    private void flipABit(String node, String segment) throws IOException {
        try (var file =
                new RandomAccessFile(directory(node).path().resolve(segment).toFile(), "rw")) {
            file.seek(1_000);
            int value = file.read();
            file.seek(1_000);
            file.write(value ^ 1);
        }
    }
}
