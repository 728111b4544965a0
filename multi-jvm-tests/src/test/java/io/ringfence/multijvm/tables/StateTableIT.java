package io.ringfence.multijvm.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Workers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A table with a history and a handler follows three nodes through the faults that a seed draws.
 * After each, its rows equal a scan, none has gone back in time, and each write is in the history
 * or in a marked gap. Only a skip, a restore and a rollback of the database may leave a gap.
 */
class StateTableIT {
    private static final int FILLERS = 16;
    private static final int CHANGES_PER_OUTAGE = 24;

    private enum Step {
        KILL,
        PAUSE,
        OUTAGE,
        SKIP_DURING_A_REFILL,
        ROLLBACK,
        TRANSFER,
        RESTORE,
        REPARTITION,
        MIGRATION
    }

    @TempDir private Path backups;
    private Random random;
    private int idleKeys;
    private TestCluster cluster;
    private MemoDatabase database;
    private MemoCluster nodes;
    private MemoLoad load;

    /** The rows of the history that marked a gap at the last check. */
    private long gapRows;

    @Test
    void aTableFollowsThroughAKillAPauseAndOutages() throws InterruptedException {
        String test = "#aTableFollowsThroughAKillAPauseAndOutages";
        run(1, 96, List.of(Step.KILL, Step.PAUSE, Step.SKIP_DURING_A_REFILL, Step.ROLLBACK), test);
    }

    /** There are so many entities that a refill takes several pages. */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("release")
    void aTableFollowsThroughAllFaults(long seed) throws InterruptedException {
        String test = "#aTableFollowsThroughAllFaults -Dtable.seeds=" + seed;
        run(seed, 2_400, List.of(Step.values()), test);
    }

    static LongStream seeds() {
        return Stream.of(System.getProperty("table.seeds", "1,2").split(",", -1))
                .mapToLong(Long::parseLong);
    }

    private void run(long seed, int keys, List<Step> chosen, String test)
            throws InterruptedException {
        // Consecutive seeds would start with similar numbers.
        random = new Random(new Random(seed).nextLong());
        idleKeys = keys;
        List<Step> steps = new ArrayList<>(chosen);
        Collections.shuffle(steps, random);
        List<Step> started = new ArrayList<>();
        try (TestCluster own = TestCluster.prepare(MemoCluster.plan("table-" + keys + "-" + seed));
                MemoDatabase reports = new MemoDatabase(own.directory().resolve("reports"))) {
            cluster = own;
            database = reports;
            nodes = new MemoCluster(cluster, database.login(), 2);
            load = new MemoLoad(cluster, nodes);
            try {
                fill();
                load.start(seed);
                for (Step step : steps) {
                    started.add(step);
                    take(step);
                }
            } catch (RuntimeException | AssertionError e) {
                String failure =
                        "seed %d failed in the last of %s. Repeat it with -Dit.test=%s%n%s";
                String name = StateTableIT.class.getSimpleName() + test;
                throw cluster.withLogs(
                        new AssertionError(failure.formatted(seed, started, name, e), e));
            } finally {
                // A write in flight must not keep the load from stopping.
                cluster.killAll();
                load.close();
            }
        }
    }

    private void fill() {
        nodes.startAll();
        awaitCaughtUp();
        database.watch();
        Workers.runOnce(
                FILLERS,
                worker -> {
                    for (int n = worker; n < idleKeys; n += FILLERS) load.write("idle" + n, false);
                });
    }

    private void take(Step step) {
        long startNanos = System.nanoTime();
        load.awaitMore();
        switch (step) {
            case KILL -> kill();
            case PAUSE -> pause();
            case OUTAGE -> database.down(this::changeAndCompact);
            case SKIP_DURING_A_REFILL -> withGap(this::skipDuringARefill);
            case ROLLBACK -> rollBack();
            case TRANSFER -> transfer();
            case RESTORE -> withGap(this::restore);
            case REPARTITION -> repartition();
            case MIGRATION -> migrate();
        }
        check();
        Report.line(
                "%s took %d ms: %d writes so far, and %d rows that mark gaps",
                step,
                Duration.ofNanos(System.nanoTime() - startNanos).toMillis(),
                load.writes().size(),
                gapRows);
    }

    private void check() {
        compare();
        assertThat(database.count("memos_history WHERE gap"))
                .as("the rows that mark gaps")
                .isEqualTo(gapRows);
    }

    private void withGap(Runnable fault) {
        String marks = "memos_history WHERE key IS NULL";
        long before = database.count(marks);
        fault.run();
        compare();
        assertThat(database.count(marks))
                .as("the marks of gaps, of which each partition needs a new one")
                .isGreaterThanOrEqualTo(before + nodes.partitions());
        gapRows = database.count("memos_history WHERE gap");
    }

    /** Trusts the status, so a table that claims too early to be up to date fails too. */
    private void compare() {
        load.awaitMore();
        load.held(
                () -> {
                    awaitCaughtUp();
                    Map<String, Long> expected = load.versions();
                    assertThat(differences(expected, nodes.scan())).as("the scan").isEmpty();
                    for (String table : List.of("memos", "copies")) {
                        assertThat(differences(expected, database.versions(table)))
                                .as("the table " + table)
                                .isEmpty();
                    }
                    database.checkHistory(load.writes());
                });
    }

    private static List<String> differences(Map<String, Long> expected, Map<String, Long> actual) {
        return Stream.concat(expected.keySet().stream(), actual.keySet().stream())
                .distinct()
                .filter(key -> !expected.getOrDefault(key, 0L).equals(actual.getOrDefault(key, 0L)))
                .map(key -> "%s has %s, not %s".formatted(key, actual.get(key), expected.get(key)))
                .toList();
    }

    private void awaitCaughtUp() {
        nodes.awaitStatuses(
                "the table is up to date",
                all -> all.allMatch(status -> status.startsWith("lacks 0")));
    }

    private void awaitAcknowledged() {
        nodes.awaitStatuses("the table has acknowledged", all -> all.allMatch("lacks 0"::equals));
    }

    /** The leader of some partition, which gets no more requests. */
    private String victim() {
        String leader = nodes.leaderOf(random.nextInt(nodes.partitions()));
        load.held(() -> nodes.avoid(leader));
        load.awaitMore();
        return leader;
    }

    private void kill() {
        String leader = victim();
        cluster.kill(leader);
        check();
        nodes.start(leader);
        nodes.awaitServing();
    }

    /** The leader is paused within a transaction, whose rows are stale when it resumes. */
    private void pause() {
        String leader = victim();
        database.locked(
                () -> {
                    load.awaitMore();
                    cluster.await(
                            "each leader waits for its position",
                            () -> database.waitingForLocks() >= nodes.partitions());
                    cluster.pause(leader);
                });
        check();
        cluster.resume(leader);
        nodes.awaitServing();
    }

    private void transfer() {
        nodes.post("/v1/leader/transfer", "{\"from\":\"" + victim() + "\"}");
    }

    private void skip() {
        database.down(
                () -> {
                    changeAndCompact();
                    nodes.post("/v1/outboxes/table.memos/skip", "");
                });
    }

    /** The load never touches these entities, so after a gap only a refill repairs them. */
    private void changeAndCompact() {
        for (int n = 0; n < CHANGES_PER_OUTAGE; n++) {
            String key = "idle" + random.nextInt(idleKeys);
            if (n % 3 < 2) load.write(key, true);
            if (n % 3 > 0) load.write(key, false);
        }
        load.awaitMore();
        nodes.compact();
    }

    /** The second skip deletes entities whose rows the sweep has already passed. */
    private void skipDuringARefill() {
        String refusal = "no_refill";
        database.refusingRefills(
                refusal,
                () -> {
                    skip();
                    nodes.awaitStatuses(
                            "a refill has passed its sweep",
                            all -> all.anyMatch(status -> status.contains(refusal)));
                    skip();
                });
    }

    /** The log either still has what the database loses, or it does not. */
    private void rollBack() {
        if (random.nextBoolean()) {
            database.rollBack(this::check);
            return;
        }
        withGap(
                () ->
                        database.rollBack(
                                () -> {
                                    changeAndCompact();
                                    compare();
                                    load.held(this::awaitAcknowledged);
                                }));
    }

    private void restore() {
        Path backup = backups.resolve("earlier");
        List<Map<String, Long>> saved = new ArrayList<>();
        load.held(
                () -> {
                    awaitCaughtUp();
                    nodes.run("backup", backup.toString());
                    saved.add(load.versions());
                });
        changeAndCompact();
        compare();
        List<String> rows = new ArrayList<>();
        load.held(
                () -> {
                    awaitCaughtUp();
                    nodes.restore(backup, nodes.partitions());
                    load.restore(saved.get(0));
                    rows.addAll(database.everything());
                    nodes.startAll();
                });
        load.awaitMore();
        nodes.awaitStatuses(
                "the table has stopped", all -> all.allMatch("stopped as restored"::equals));
        assertThat(database.everything().equals(rows)).as("nothing was written").isTrue();
        database.expectRestore();
        nodes.run("outbox", "accept", "table.memos");
    }

    private void repartition() {
        Path backup = backups.resolve("frozen");
        int count = random.nextBoolean() ? 1 : 3;
        load.held(
                () -> {
                    nodes.run("backup", "--freeze", backup.toString());
                    nodes.restore(backup, count);
                    nodes.startAll();
                });
    }

    private void migrate() {
        nodes.release();
        List<String> order = new ArrayList<>(MemoCluster.NODES);
        Collections.shuffle(order, random);
        for (String node : order) {
            load.held(() -> nodes.avoid(node));
            cluster.stop(node);
            nodes.start(node);
            nodes.awaitServing();
        }
        Await.until(
                "the activation has reached each partition",
                TestCluster.FORMING,
                () -> database.count("memos WHERE revision = 1") == 0);
        check();
        String unmigrated =
                "(state->'twice')::bigint IS DISTINCT FROM 2 * (state->'version')::bigint";
        assertThat(database.count("memos WHERE " + unmigrated)).as(unmigrated).isZero();
    }
}
