package io.ringfence.effects;

import static ch.qos.logback.classic.Level.WARN;
import static io.ringfence.Alarms.publish;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.AlarmNode;
import io.ringfence.Alarms;
import io.ringfence.CapturedLog;
import io.ringfence.Disk;
import io.ringfence.ReadModel;
import io.ringfence.TestNode;
import io.ringfence.api.Outcome;
import io.ringfence.fence.TermFenceTable;
import io.ringfence.fence.TokenFenceTable;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.outbox.Published;
import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Term;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.postgresql.PGConnection;

/** {@link Outbox#jdbc} with a real PostgreSQL. */
class SqlOutboxTest {
    @TempDir private static Path data;
    private static ReadModel model;
    private static AlarmNode node;

    @AutoClose
    final CapturedLog log = new CapturedLog("io.ringfence.internal.replica.delivery", WARN);

    @BeforeAll
    static void start() throws InterruptedException {
        model = new ReadModel(data);
        node = AlarmNode.alone(Disk.empty(), "");
    }

    @BeforeEach
    void clear() {
        model.execute("TRUNCATE events");
    }

    @AfterAll
    static void stop() {
        node.close();
        model.close();
    }

    private static Outbox.BatchHandler<String> target(String name) {
        return ((Outbox.Batches<String, Void>)
                        Outbox.<String, Void>jdbcBatches(name, model.source(), ReadModel::insert))
                .handler();
    }

    private static Published<String> event(long index, long timeMillis) {
        return new Published<>(
                EntryId.of(1, index),
                0,
                Instant.ofEpochMilli(timeMillis),
                "e" + index,
                "",
                Map.of());
    }

    @Test
    void eventsThatAreDeliveredAgainOrLateAddNoRow() throws Exception {
        target("again").handle("g", List.of(event(1, 10), event(2, 20)));
        target("again").handle("g", List.of(event(2, 20), event(3, 20)));
        target("again").handle("g", List.of(event(1, 10)));

        assertThat(model.events()).containsExactly("e1", "e2", "e3");
    }

    @Test
    void thePositionOfAnEarlierGroupOfTheSameNameIsAnErrorUntilItIsDeleted() throws Exception {
        Outbox.BatchHandler<String> target = target("reused");
        target.handle("g", List.of(event(500, 10)));

        assertThatThrownBy(() -> target.handle("g", List.of(event(7, 99))))
                .hasMessageContaining("another group of this name", "delete the row");
        model.execute("DELETE FROM ringfence_outbox_position WHERE name = 'g/reused'");
        target.handle("g", List.of(event(7, 99)));

        assertThat(model.events()).containsExactly("e500", "e7");
    }

    @Test
    void aFailingEventIsIsolatedFromItsBatchAndCanBeSkipped() {
        for (String event : List.of("a", "b", "c", "bad", "d")) {
            node.write(publish("poison", event));
        }
        node.deliver(
                Outbox.jdbc(
                        "poison",
                        model.source(),
                        (sql, next) -> {
                            ReadModel.insert(sql, List.of(next));
                            if (next.event().equals("bad")) {
                                throw new SQLException("a constraint is violated");
                            }
                        }));
        node.await(() -> assertThat(node.outbox("poison").events()).isEqualTo(2));
        assertThat(model.events()).containsExactly("a", "b", "c");

        done(
                node.group()
                        .skip(
                                "poison",
                                node.outbox("poison").oldest().orElseThrow(),
                                TestNode.TIMEOUT));

        node.awaitDelivered("poison");
        assertThat(model.events()).containsExactly("a", "b", "c", "d");
    }

    private interface Misuse {
        void of(Connection sql) throws SQLException;
    }

    private static void execute(Connection sql, String command) throws SQLException {
        try (Statement statement = sql.createStatement()) {
            statement.execute(command);
        }
    }

    private static Arguments misuse(String error, Misuse misuse) {
        return Arguments.of(error, misuse);
    }

    private static Misuse caught(Misuse failing) {
        return sql -> assertThatThrownBy(() -> failing.of(sql)).isInstanceOf(SQLException.class);
    }

    static Stream<Arguments> misuses() {
        return Stream.of(
                misuse("called rollback", Connection::rollback),
                misuse("called rollback", caught(Connection::rollback)),
                misuse("called commit", Connection::commit),
                misuse("called setAutoCommit", sql -> sql.setAutoCommit(true)),
                misuse("called close", Connection::close),
                misuse("caught an error", caught(sql -> execute(sql, "SELECT 1 / 0"))),
                misuse(
                        "ended the transaction",
                        sql -> {
                            execute(sql, "ROLLBACK");
                            ReadModel.insert(sql, List.of(event(3, 30)));
                        }),
                misuse("ended the transaction", sql -> sql.unwrap(Connection.class).rollback()),
                misuse("must not commit", sql -> execute(sql, "COMMIT")),
                misuse("ended the transaction", caught(sql -> execute(sql, "COMMIT"))),
                misuse("must not commit", sql -> sql.unwrap(Connection.class).setAutoCommit(true)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("misuses")
    void aHandlerThatEndsItsTransactionFailsAndWritesNothing(String error, Misuse misuse) {
        Outbox<String, Void> outbox =
                Outbox.jdbc(
                        "misused",
                        model.source(),
                        (sql, next) -> {
                            ReadModel.insert(sql, List.of(next));
                            if (next.event().equals("e2")) misuse.of(sql);
                        });
        Outbox.BatchHandler<String> target = ((Outbox.Batches<String, Void>) outbox).handler();

        assertThatThrownBy(() -> target.handle("g", List.of(event(1, 10), event(2, 20))))
                .hasMessageContaining(error);
        assertThat(model.events()).isEmpty();
        assertThat(
                        model.strings(
                                "SELECT idx FROM ringfence_outbox_position WHERE name ="
                                        + " 'g/misused'"))
                .containsExactly("0");
    }

    @Test
    void aHandlerMayUseSavepointsAndTheDriversInterface() {
        node.write(publish("savepoints", "a", "duplicate", "b"));

        node.deliver(
                Outbox.jdbc(
                        "savepoints",
                        model.source(),
                        (sql, next) -> {
                            assertThat(((PGConnection) sql).getBackendPID()).isPositive();
                            sql.setAutoCommit(false);
                            Savepoint before = sql.setSavepoint();
                            ReadModel.insert(sql, List.of(next));
                            if (next.event().equals("duplicate")) {
                                caught(failing -> execute(failing, "SELECT 1 / 0")).of(sql);
                                sql.rollback(before);
                            }
                        }));

        node.awaitDelivered("savepoints");
        assertThat(model.events()).containsExactly("a", "b");
    }

    @Test
    void oneEventOfAnEntryIsSkippedAndThatIsNoGap() {
        node.write(publish("single", "a", "bad", "b"));
        node.deliver(
                Outbox.jdbc(
                        "single",
                        model.source(),
                        (sql, next) -> {
                            if (next.event().equals("bad")) throw new SQLException("invalid");
                            ReadModel.insert(sql, List.of(next));
                        }));
        node.await(() -> assertThat(node.outbox("single").oldestPosition()).contains(1));
        EntryId entry = node.outbox("single").oldest().orElseThrow();
        node.await(() -> assertThat(log.text()).contains("event " + entry + ".1: "));

        done(node.group().skip("single", entry, 1, TestNode.TIMEOUT));

        node.awaitDelivered("single");
        assertThat(model.events()).containsExactly("a", "b");
    }

    @Test
    void aGapStopsDeliveryUntilItIsAcceptedAndAnAcceptanceCoversOneGap() {
        node.deliver(Outbox.jdbcBatches("gap", model.source(), ReadModel::insert));
        node.write(publish("gap", "a"));
        node.awaitDelivered("gap");
        assertThat(
                        node.group()
                                .acceptPosition("gap", TestNode.TIMEOUT)
                                .toCompletableFuture()
                                .join())
                .asString()
                .contains("nothing to accept");
        Runnable restore = model.backUp();
        node.write(publish("gap", "lost"));
        node.awaitDelivered("gap");

        for (String next : List.of("b", "c")) {
            restore.run();
            node.write(publish("gap", next));

            node.awaitStopped("gap", "gap");
            OutboxStatus stopped = node.outbox("gap");
            assertThat(stopped.events()).isEqualTo(1);
            assertThat(stopped.problem().orElseThrow())
                    .contains("lacks events that were delivered", "outbox accept gap");
            assertThat(node.gauge("ringfence.outbox.stopped", "gap")).isEqualTo(1);
            assertThat(model.events()).containsExactly("a");

            done(node.group().acceptPosition("gap", TestNode.TIMEOUT));

            node.awaitDelivered("gap");
            assertThat(model.events()).containsExactly("a", next);
        }
        assertThat(log.text()).contains("the outbox gap of group counter has stopped");
    }

    /** A pool of one connection, which resets nothing. */
    private static DataSource pool(Connection only) {
        InvocationHandler kept =
                (proxy, method, arguments) ->
                        method.getName().equals("close") ? null : method.invoke(only, arguments);
        Connection lent = proxy(Connection.class, kept);
        return proxy(DataSource.class, (proxy, method, arguments) -> lent);
    }

    private static <T> T proxy(Class<T> type, InvocationHandler calls) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
    }

    private static String settings(Connection sql) throws SQLException {
        String query =
                "SELECT current_setting('lock_timeout'), current_setting('statement_timeout')";
        try (Statement statement = sql.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getString(1) + " " + row.getString(2) + " " + sql.getNetworkTimeout();
        }
    }

    @Test
    void aConnectionHasTimeoutsOnlyWhileWeUseIt() throws SQLException {
        try (Connection sql = model.source().getConnection()) {
            execute(sql, "SET lock_timeout = '7s'");
            Outbox<String, Void> outbox =
                    Outbox.jdbc(
                            "pooled",
                            pool(sql),
                            (lent, next) -> {
                                throw new SQLException(settings(lent));
                            });

            assertThatThrownBy(
                            () ->
                                    ((Outbox.Batches<String, Void>) outbox)
                                            .handler()
                                            .handle("g", List.of(event(1, 10))))
                    .hasMessage("5s 30s 35000");
            TermFenceTable.open(pool(sql), "pooled").admit(Boundary.APPLY, Term.of(1));
            TokenFenceTable fence = TokenFenceTable.open(pool(sql), "pooled");
            assertThat(sql.getAutoCommit()).isTrue();
            sql.setAutoCommit(false);
            fence.admit(sql, EntryId.of(1, 1));

            assertThat(settings(sql)).isEqualTo("7s 0 0");
        }
    }

    @Test
    @DisplayName("outbox O7: a backlog is written in few transactions")
    void aBacklogIsWrittenInFewTransactions() {
        List<String> events = IntStream.range(0, 10_000).mapToObj(i -> "e" + i).toList();
        node.write(new Alarms.Publish("backlog", events));
        List<Integer> batches = new CopyOnWriteArrayList<>();

        node.deliver(
                Outbox.jdbcBatches(
                        "backlog",
                        model.source(),
                        (sql, batch) -> {
                            batches.add(batch.size());
                            ReadModel.insert(sql, batch);
                        }));

        node.awaitDelivered("backlog");
        assertThat(batches).containsExactly(4_096, 4_096, 1_808);
        assertThat(model.events()).isEqualTo(events);
    }

    /** The steps of the manual. */
    @Test
    void aNewReadModelIsFilledFromAQueryAndContinuesWithoutAGap() {
        node.write(new Alarms.Note("m before the outbox"));
        node.write(publish("filled", "m before the query"));
        Outcome.Done<Alarms.Counts> read =
                (Outcome.Done<Alarms.Counts>)
                        node.group()
                                .query(new Alarms.Read(), TestNode.TIMEOUT)
                                .toCompletableFuture()
                                .join();
        node.write(publish("filled", "m after the query"));

        done(node.group().skip("filled", read.at(), TestNode.TIMEOUT));
        node.deliver(Outbox.jdbcBatches("filled", model.source(), ReadModel::insert));

        node.awaitDelivered("filled");
        assertThat(read.result().of("m")).isEqualTo(2);
        assertThat(model.events()).containsExactly("m after the query");
    }
}
