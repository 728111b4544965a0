package io.ringfence.table;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.HostedPartitions;
import io.ringfence.ReadModel;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.TestMember;
import io.ringfence.TestSettings;
import io.ringfence.api.Outcome;
import io.ringfence.entity.internal.GivenState;
import io.ringfence.entity.internal.Repair;
import io.ringfence.entity.internal.Repair.Replaces;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import io.ringfence.table.StateTableTest.Page;
import io.ringfence.table.StateTableTest.Write;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with one partition, whose log keeps few entries after each of many snapshots. */
@Tag("ci")
class HistoryOutageTest {
    private static final List<String> NODES = List.of("r1", "r2", "r3");
    private static final Group<?, ?, ?> SHOP =
            Group.of("shop", new Page()).withPartitions(1).withVoters("r1", "r2", "r3");

    private static final int KEYS = 20;
    private static final int ROUND = 300;
    private static final int IMPORTED = 1_000;

    /** Each write counts itself, so the history of a key has to count from 1. */
    private static final String EXACT =
            """
            SELECT count(*) FROM (
              SELECT *, row_number() OVER byKey AS n, lag(after) OVER byKey AS previous
              FROM reports.pages_history WINDOW byKey AS (PARTITION BY key ORDER BY id)) AS h
            WHERE (after->>'writes')::int = n AND before IS NOT DISTINCT FROM previous AND NOT gap
              AND (command = 'Import' OR events->0->'text' = after->'text')
            """;

    @TempDir private Path root;
    private TestHosts hosts;
    private ReadModel model;
    private StateTable<?> table;
    private int decisions;

    @Test
    void aHistoryIsCompleteAfterOutagesAFailoverARestartAndAnImport() throws Exception {
        var settings =
                ConfigFactory.parseString(
                        "ringfence.snapshots { every-entries = 200, tail-size = 4 KiB }");
        try (var database = new ReadModel(root.resolve("model"));
                var nodes =
                        new TestHosts(
                                root, settings.withFallback(TestSettings.PARTITIONS), NODES)) {
            model = database;
            hosts = nodes;
            // Without its schema the table can create nothing, so it has no position.
            table =
                    StateTable.of("pages", Page.class, model.source("currentSchema=reports"))
                            .withHistory(Duration.ofDays(1));
            NODES.parallelStream().forEach(this::start);

            anOutageFromTheFirstStart();
            anImportThatOutrunsTheTable();
            theIdleTableAcknowledgesAll();
        }
    }

    private void anOutageFromTheFirstStart() throws Exception {
        write();
        String leader =
                shop().cluster()
                        .toCompletableFuture()
                        .join()
                        .get(0)
                        .leader()
                        .orElseThrow()
                        .replica();
        hosts.stop(leader);
        write();
        start(leader);
        long beforeMillis = System.currentTimeMillis();
        EntryId last = write();
        await(() -> assertThat(status().events()).isEqualTo(decisions));
        OutboxStatus waiting = status();
        long afterMillis = System.currentTimeMillis();
        assertThat(waiting.bytes()).isGreaterThan(100L * decisions);

        model.execute("CREATE SCHEMA reports");
        assertThat(table.await("p0", last, TIMEOUT)).isTrue();
        assertExact();
        String first =
                "SELECT (extract(epoch FROM min(time)) * 1000)::bigint FROM reports.pages_history";
        assertThat(Long.parseLong(model.strings(first).get(0)) + waiting.ageMillis())
                .as("the age is that of the first decision")
                .isBetween(beforeMillis, afterMillis);
    }

    @SuppressWarnings("unchecked") // each group of entities takes a repair
    private void anImportThatOutrunsTheTable() throws Exception {
        var shop = (HostedPartitions<Object, Object>) shop();
        try (var sql = model.source().getConnection();
                var statement = sql.createStatement()) {
            sql.setAutoCommit(false);
            statement.execute("LOCK reports.pages_history");
            IntStream.range(0, IMPORTED)
                    .mapToObj(n -> shop.submit(imported(n), TIMEOUT))
                    .toList()
                    .forEach(TestMember::done);
            decisions += IMPORTED;
            write();
        }
        assertExact();
    }

    private static Repair imported(int n) {
        String json = "{\"text\":\"old\",\"writes\":1}";
        var state = Optional.of(new GivenState(json, 1, false));
        return new Repair.Import("page/i" + n, state, Optional.empty(), Replaces.NEVER, "", 0);
    }

    private void theIdleTableAcknowledgesAll() {
        var replica = TestHosts.replica(hosts.running().get(0), SHOP, 0);
        String reached =
                "SELECT position#>>'{progress,index}' FROM reports.ringfence_table_position";
        await(
                () -> {
                    var status =
                            (Outcome.Done<List<OutboxStatus>>)
                                    replica.outboxes(TIMEOUT).toCompletableFuture().join();
                    assertThat(status.result())
                            .allMatch(each -> each.oldest().isEmpty() && each.bytes() == 0);
                    assertThat(model.strings(reached))
                            .containsExactly(status.at().index().toString());
                });
    }

    private void start(String node) {
        hosts.start(hosts.setup(node, SHOP).withTable(SHOP, table));
    }

    private HostedPartitions<?, ?> shop() {
        return hosts.running().get(0).partitioned(SHOP);
    }

    /** Returns the entry of a last write to the first key. */
    private EntryId write() {
        ReplicaHost<?, ?> host = hosts.running().get(0);
        var pages = host.entities(Page.class);
        IntStream.range(1, ROUND)
                .mapToObj(n -> new Write("p" + n % KEYS, "text " + (decisions + n), null))
                .map(write -> pages.submit(write, TIMEOUT))
                .toList()
                .forEach(TestMember::done);
        decisions += ROUND;
        var last = pages.submit(new Write("p0", "last", null), TIMEOUT);
        done(last);
        return ((Outcome.Done<Boolean>) last.toCompletableFuture().join()).at();
    }

    private OutboxStatus status() {
        var all = shop().outboxes(TIMEOUT).toCompletableFuture().join().get(0);
        assertThat(all).isInstanceOf(Outcome.Done.class);
        assertThat(all.orElseThrow()).hasSize(1);
        return all.orElseThrow().get(0);
    }

    private void assertExact() {
        await(() -> assertThat(status().events()).isZero());
        String expected = String.valueOf(decisions);
        assertThat(model.strings("SELECT count(*) FROM reports.pages_history"))
                .containsExactly(expected);
        assertThat(model.strings(EXACT)).containsExactly(expected);
        assertThat(model.strings("SELECT sum((state->>'writes')::int) FROM reports.pages"))
                .containsExactly(expected);
    }
}
