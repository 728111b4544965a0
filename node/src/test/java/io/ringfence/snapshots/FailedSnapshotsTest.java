package io.ringfence.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.GroupBackup;
import io.ringfence.GroupHandle;
import io.ringfence.ReplicaStatus;
import io.ringfence.Ringfence;
import io.ringfence.SnapshotFailure;
import io.ringfence.TestNode;
import io.ringfence.api.Outcome;
import io.ringfence.persistence.MemoryChunks;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Three nodes whose codec writes snapshots that it does not read back. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("ci")
class FailedSnapshotsTest {
    private static final Duration WITHIN = Duration.ofSeconds(60);
    private static final String[] VOTERS = {"r1", "r2", "r3"};
    private static final Config SETTINGS =
            ConfigFactory.parseString(
                    """
                    ringfence.profile = default
                    ringfence.snapshots { every-entries = 100000, tail-entries = 0, tail-size = 0 }
                    """);

    private final List<Disk> disks = List.of(Disk.empty(), Disk.empty(), Disk.empty());
    private final List<TestNode> nodes = new ArrayList<>();

    /** How a replica's codec treats states above {@link #readableMax}. */
    private final Map<String, UnaryOperator<Long>> faults = new ConcurrentHashMap<>();

    private volatile long readableMax;
    private MeterRegistry metrics;

    /** The entry of the snapshot that all replicas have when a test starts. */
    private EntryId good;

    @BeforeAll
    void startAll() {
        nodes.clear();
        for (int i = 0; i < VOTERS.length; i++) nodes.add(start(i));
        metrics = new SimpleMeterRegistry();
        Ringfence.get(nodes.get(0).system()).metrics(metrics);
        nodes.forEach(node -> node.join(nodes.get(0)));
        nodes.forEach(node -> node.awaitMembersUp(VOTERS.length));
    }

    private static Long unreadable(Long state) {
        throw new IllegalArgumentException("too many digits in " + state);
    }

    private TestNode start(int i) {
        String replica = VOTERS[i];
        UnaryOperator<Long> reading =
                state ->
                        state <= readableMax
                                ? state
                                : faults.getOrDefault(replica, s -> s).apply(state);
        return TestNode.start(replica, disks.get(i), new Counter(false, reading), SETTINGS, VOTERS);
    }

    @AfterAll
    void stopAll() {
        TestNode.closeAll(nodes);
    }

    @BeforeEach
    void takeAGoodSnapshot() {
        faults.clear();
        readableMax = add();
        good = snapshot();
        awaitSnapshot(good);
    }

    /** In a session, so that snapshots contain one, and a change of the leader does no harm. */
    private long add() {
        return done(group().session().submit("1", WITHIN).toCompletableFuture().join());
    }

    private EntryId snapshot() {
        return done(group().snapshot(WITHIN).toCompletableFuture().join());
    }

    private GroupHandle<String, Long> group() {
        return nodes.get(0).group();
    }

    private static <T> T done(Outcome<T> outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        return ((Outcome.Done<T>) outcome).result();
    }

    private void await(Runnable assertion) {
        nodes.get(0).await(assertion);
    }

    private void awaitSnapshot(EntryId at) {
        await(
                () ->
                        assertThat(nodes.get(0).cluster())
                                .allMatch(status -> status.snapshot().equals(at))
                                .allMatch(status -> status.snapshotFailure().isEmpty()));
        assertThat(metrics.get("ringfence.snapshot.failing").gauge().value()).isZero();
    }

    private static void assertFailed(ReplicaStatus status, EntryId at, String... words) {
        assertThat(status.snapshotFailure()).map(SnapshotFailure::at).contains(at);
        assertThat(status.snapshotFailure().orElseThrow().reason()).contains(words);
    }

    private void awaitFailureOfAll(EntryId at, String cause) {
        await(() -> nodes.get(0).cluster().forEach(s -> assertFailed(s, at, cause, "Correct the")));
        for (ReplicaStatus status : nodes.get(0).cluster()) {
            assertThat(status.snapshot()).isEqualTo(good);
            assertThat(status.retainedFrom()).isLessThanOrEqualTo(good.index().value() + 1);
        }
        for (Disk disk : disks) {
            await(
                    () ->
                            assertThat(MemoryChunks.contents(disk.name()))
                                    .extracting(ChunkedSnapshot::entryId)
                                    .contains(good)
                                    .doesNotContain(at));
        }
        assertThat(metrics.get("ringfence.snapshot.failing").gauge().value()).isOne();
    }

    private void assertLosesNothing(UnaryOperator<Long> fault, String cause) {
        for (String replica : VOTERS) faults.put(replica, fault);
        add();
        EntryId failed = snapshot();
        awaitFailureOfAll(failed, cause);
        assertThat(metrics.get("ringfence.snapshot.failures").counter().count()).isPositive();
        long sum = add();

        stopAll();
        startAll();

        assertThat(add()).isEqualTo(sum + 1);
        for (TestNode node : nodes) await(() -> assertThat(node.local()).isEqualTo(sum + 1));
        awaitFailureOfAll(failed, cause);
        faults.clear();
        awaitSnapshot(snapshot());
    }

    @Test
    void aSnapshotThatCannotBeReadLosesNothing() {
        assertLosesNothing(FailedSnapshotsTest::unreadable, "too many digits");
    }

    @Test
    void aSnapshotThatReadsAsAnotherStateLosesNothing() {
        assertLosesNothing(state -> -1L, "read back as -1");
    }

    @Test
    void aBackupThatCannotBeReadIsRejectedWithTheCause() {
        faults.put("r1", FailedSnapshotsTest::unreadable);
        add();

        Outcome<GroupBackup> outcome = group().backup(WITHIN).toCompletableFuture().join();

        assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
        Rejection rejection = ((Outcome.Rejected<GroupBackup>) outcome).rejection();
        assertThat(rejection).isInstanceOf(Rejection.Failed.class);
        assertThat(rejection.reason()).contains("r1", "could not be read back", "too many digits");
    }

    @Test
    void aReceivedSnapshotThatCannotBeReadReplacesNothing() {
        nodes.get(0).lead();
        nodes.get(2).leave();
        nodes.get(0).awaitMembersUp(2);
        faults.put("r3", FailedSnapshotsTest::unreadable);
        long sum = add();
        EntryId later = snapshot();
        for (TestNode node : nodes.subList(0, 2)) {
            await(() -> assertThat(node.status().snapshot()).isEqualTo(later));
        }
        // The next leader has only the compacted log.
        nodes.get(1).lead();

        TestNode behind = start(2).join(nodes.get(0));
        nodes.set(2, behind);

        await(() -> assertFailed(behind.status(), later, "from another replica", "many digits"));
        assertThat(behind.status().snapshot()).isEqualTo(good);
        assertThat(behind.local()).isEqualTo(readableMax);
        faults.clear();
        awaitSnapshot(later);
        await(() -> assertThat(behind.local()).isEqualTo(sum));
    }
}
