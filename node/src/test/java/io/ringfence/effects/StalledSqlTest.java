package io.ringfence.effects;

import static ch.qos.logback.classic.Level.WARN;
import static io.ringfence.Alarms.publish;
import static io.ringfence.TestMember.done;
import static io.ringfence.TestNode.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ringfence.AlarmNode;
import io.ringfence.Alarms;
import io.ringfence.CapturedLog;
import io.ringfence.Disk;
import io.ringfence.LeaderTask;
import io.ringfence.ReadModel;
import io.ringfence.Registration;
import io.ringfence.TcpProxy;
import io.ringfence.fence.TermFenceTable;
import io.ringfence.fence.TokenFenceTable;
import io.ringfence.fence.internal.FenceTable;
import io.ringfence.fence.internal.SqlTimeouts;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.Published;
import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.TermFence;
import io.ringfence.protocol.TokenFence;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Outboxes, leader tasks and fence tables whose connections to PostgreSQL stall. */
@Tag("ci")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StalledSqlTest {
    /** PostgreSQL does not consider such a session idle, so no timeout ends it. */
    private static final String STALLED_IN_BATCH =
            "SELECT pid FROM pg_stat_activity WHERE state = 'active' AND wait_event = 'ClientRead'"
                    + " AND query LIKE 'INSERT INTO events%'";

    private static final List<String> EVENTS =
            IntStream.range(0, 100).mapToObj(i -> "e" + i).toList();

    @TempDir private static Path data;
    private static ReadModel model;

    /** Waits half a second for a lock. */
    private static AlarmNode node;

    @AutoClose
    final CapturedLog log = new CapturedLog("io.ringfence.internal.replica.delivery", WARN);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Registration> registered = new ArrayList<>();
    private final HikariDataSource pool = new HikariDataSource();
    private TcpProxy proxy;
    private DataSource proxied;

    @BeforeAll
    static void start() throws InterruptedException {
        model = new ReadModel(data);
        node = AlarmNode.alone(Disk.empty(), "ringfence.outbox.statement-timeout = 3 s");
    }

    @BeforeEach
    void openProxy() {
        model.execute("TRUNCATE events");
        proxy = new TcpProxy(model.port());
        proxied = model.source(proxy.port());
    }

    @AfterEach
    void closeProxy() {
        registered.forEach(Registration::close);
        proxy.close();
        pool.close();
        threads.shutdownNow();
    }

    @AfterAll
    static void stop() {
        node.close();
        model.close();
    }

    /** The server gets some of the batch's statements, and then nothing. */
    private Void stallInBatch(Connection sql) throws SQLException {
        proxy.newest().stallAfter(1_000);
        var stale = new Published<>(EntryId.of(1, 1), 0, Instant.EPOCH, "stale", "", Map.of());
        ReadModel.insert(sql, Collections.nCopies(100, stale));
        throw new AssertionError("the connection did not stall");
    }

    private void awaitStalledInBatch() {
        node.await(() -> assertThat(model.strings(STALLED_IN_BATCH)).hasSize(1));
    }

    private <T> Future<T> inBackground(Callable<T> work) {
        return threads.submit(work);
    }

    private static void execute(Connection sql, String command) throws SQLException {
        try (Statement statement = sql.createStatement()) {
            statement.execute(command);
        }
    }

    @Test
    void aSuccessorGetsPastALeaderThatIsPausedInsideExecuteBatch() {
        pool.setDataSource(proxied);
        pool.setMaximumPoolSize(1);
        node.write(new Alarms.Publish("paused", EVENTS));
        CompletableFuture<Void> first = new CompletableFuture<>();
        registered.add(
                node.deliver(
                        Outbox.jdbcBatches(
                                "paused",
                                pool,
                                (sql, batch) -> {
                                    if (first.complete(null)) {
                                        sql.setNetworkTimeout(Runnable::run, 0);
                                        stallInBatch(sql);
                                    }
                                    ReadModel.insert(sql, batch);
                                })));
        awaitStalledInBatch();
        TcpProxy.Connection stalled = proxy.newest();

        done(node.group().newEpoch(TIMEOUT));

        node.awaitDelivered("paused");
        assertThat(stalled.isClosedByClient()).as("aborted with its epoch").isTrue();
        assertThat(model.events()).isEqualTo(EVENTS);
    }

    @Test
    void aSuccessorGetsPastAnEarlierBuildThatIsPausedInsideExecuteBatch() throws SQLException {
        registered.add(
                node.deliver(Outbox.jdbcBatches("earlier", model.source(), ReadModel::insert)));
        node.write(publish("earlier", "a"));
        node.awaitDelivered("earlier");
        Connection old = proxied.getConnection();
        old.setAutoCommit(false);
        execute(
                old,
                "SELECT FROM ringfence_outbox_position WHERE name = 'counter/earlier' FOR UPDATE");
        Future<Void> batch = inBackground(() -> stallInBatch(old));
        awaitStalledInBatch();

        node.write(publish("earlier", "b"));

        node.awaitDelivered("earlier");
        assertThat(batch).isNotDone();
        assertThat(model.events()).containsExactly("a", "b");
    }

    @Test
    void aSilentConnectionTimesOutAndAnOperatorsSessionIsLeftAlone() throws SQLException {
        CompletableFuture<Void> first = new CompletableFuture<>();
        registered.add(
                node.deliver(
                        Outbox.jdbcBatches(
                                "silent",
                                proxied,
                                (sql, batch) -> {
                                    if (first.complete(null)) {
                                        execute(
                                                sql,
                                                "SET LOCAL idle_in_transaction_session_timeout ="
                                                        + " 0");
                                        proxy.newest().stallAfter(0);
                                    }
                                    ReadModel.insert(sql, batch);
                                })));
        node.write(publish("silent", "a"));
        node.awaitDelivered("silent");
        assertThat(log.text()).contains("the outbox silent of group counter is held up");

        try (Connection operator = model.source().getConnection()) {
            operator.setAutoCommit(false);
            execute(
                    operator,
                    "SELECT FROM ringfence_outbox_position WHERE name = 'counter/silent' FOR"
                            + " UPDATE");
            node.write(publish("silent", "b"));
            node.await(() -> assertThat(log.text()).contains("another session keeps the row"));
            operator.commit();
        }

        node.awaitDelivered("silent");
        assertThat(model.events()).containsExactly("a", "b");
    }

    @Test
    void theConnectionOfAFenceTableTimesOut() {
        FenceTable table =
                new FenceTable(proxied, "t", "", "", new SqlTimeouts(Duration.ofMillis(600)));

        assertThatThrownBy(
                        () ->
                                table.reading(
                                        sql -> {
                                            proxy.newest().stallAfter(0);
                                            return sql.getTransactionIsolation();
                                        }))
                .hasRootCauseInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void theConnectionOfAFenceTableIsAbortedWhenTheEpochOfItsTaskEnds() throws SQLException {
        TokenFenceTable fence = TokenFenceTable.open(model.source(), "task");
        CompletableFuture<TcpProxy.Connection> stalled = new CompletableFuture<>();
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        LeaderTask task =
                leadership -> {
                    if (stalled.isDone()) return;
                    try (Connection sql = proxied.getConnection()) {
                        sql.setAutoCommit(false);
                        stalled.complete(proxy.newest().stallAfter(1));
                        fence.admit(sql, leadership.token());
                    } catch (SQLException e) {
                        failure.complete(e);
                    }
                };
        registered.add(node.group().whileLeading("fenced", task));
        node.await(() -> assertThat(stalled.join().isStalled()).isTrue());

        done(node.group().newEpoch(TIMEOUT));

        assertThat(failure.join()).rootCause().isExactlyInstanceOf(SocketException.class);
    }

    /** All cases share one wait for the lock. */
    @Test
    void aNewerTokenOrTermGetsPastAnOlderOneButNotPastANewerOne() throws Exception {
        TokenFenceTable raised = TokenFenceTable.open(model.source(), "raised");
        TokenFenceTable shared = TokenFenceTable.open(model.source(), "shared");
        TokenFenceTable newer = TokenFenceTable.open(model.source(), "newer");
        TermFenceTable terms = TermFenceTable.open(model.source(), "terms");
        // An epoch after a restore needs more than 32 bits.
        EntryId earlier = EntryId.of(1_700_000_000_000_000L, 0xFFFFFFFFL);
        EntryId later = EntryId.of(1_700_000_000_000_000L, 0x100000000L);
        admit(shared, earlier);
        Connection inBatch = holding(proxied, raised, earlier);
        Future<Void> batch = inBackground(() -> stallInBatch(inBatch));
        awaitStalledInBatch();
        Connection ofTerm = proxied.getConnection();
        ofTerm.setAutoCommit(false);
        execute(ofTerm, "UPDATE ringfence_term_fence SET term = 1");
        Future<Void> termBatch = inBackground(() -> stallInBatch(ofTerm));
        node.await(() -> assertThat(model.strings(STALLED_IN_BATCH)).hasSize(2));
        try (Connection idle = holding(model.source(), shared, earlier);
                Connection idleToo = holding(model.source(), shared, earlier);
                Connection ahead = holding(model.source(), newer, later)) {
            Future<TokenFence.Verdict> stale = inBackground(() -> admit(newer, earlier));
            node.await(
                    () ->
                            assertThat(model.strings("SELECT pid FROM pg_locks WHERE NOT granted"))
                                    .hasSize(1));
            Future<TokenFence.Verdict> second = inBackground(() -> admit(shared, later));
            Future<TermFence.Verdict> term =
                    inBackground(() -> terms.admit(Boundary.APPLY, Term.of(2)));

            assertThat(admit(raised, later)).isEqualTo(new TokenFence.Adopted(later));
            assertThat(second.get()).isEqualTo(new TokenFence.Adopted(later));
            assertThat(term.get()).isInstanceOf(TermFence.Adopted.class);
            assertThatThrownBy(idle::commit).isInstanceOf(SQLException.class);
            assertThatThrownBy(idleToo::commit).isInstanceOf(SQLException.class);
            ahead.commit();
            assertThat(stale.get()).isEqualTo(new TokenFence.Fenced(earlier, later));
        }
        assertThat(List.of(batch, termBatch)).noneMatch(Future::isDone);
        assertThat(model.events()).isEmpty();
    }

    private static Connection holding(DataSource source, TokenFenceTable fence, EntryId token)
            throws SQLException {
        Connection sql = source.getConnection();
        sql.setAutoCommit(false);
        fence.admit(sql, token);
        return sql;
    }

    private static TokenFence.Verdict admit(TokenFenceTable fence, EntryId token)
            throws SQLException {
        try (Connection sql = model.source().getConnection()) {
            sql.setAutoCommit(false);
            TokenFence.Verdict verdict = fence.admit(sql, token);
            sql.commit();
            return verdict;
        }
    }
}
