package io.ringfence.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.TestProbe;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringfence.HostedGroup;
import io.ringfence.HostedPartitions;
import io.ringfence.ReplicaHost;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.Outcome;
import io.ringfence.api.Partitioned;
import io.ringfence.api.PartitionedClient;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.fence.internal.FenceTable;
import io.ringfence.fence.internal.SqlTimeouts;
import io.ringfence.http.OperatorHttp;
import io.ringfence.outbox.DeliveryPolicy;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.Published;
import io.ringfence.outbox.internal.PositionedTarget;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.table.StateTable;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.actuate.health.StatusAggregator;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * An application with three state machines, two kinds of entity, and settings that are meant for a
 * group of three.
 */
@RingfenceTest(
        classes = StarterTest.Shop.class,
        properties = {
            "spring.main.lazy-initialization=true",
            "ringfence.profile=fast",
            "ringfence.voters=r1,r2,r3",
            "ringfence.replica=r2"
        })
@DirtiesContext
class StarterTest {
    private static final List<String> WELCOMES = new CopyOnWriteArrayList<>();
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final AtomicInteger CALLS = new AtomicInteger();
    private static final int GIVEN_UP = -1;

    @TempDir private static Path directory;

    @Autowired private HostedGroup<String, Integer> first;
    @Autowired private HostedGroup<Long, Long> second;
    @Autowired private PartitionedClient<Integer, String> third;
    @Autowired private HostedPartitions<Integer, String> partitions;
    @Autowired private EntityClient<Integer, Visits.Visit, Boolean> visits;
    @Autowired private EntityClient<String, Guests.Greet, Boolean> guests;
    @Autowired private HostedPartitions<?, ?> entitiesGroup;
    @Autowired private ConfigurableListableBeanFactory context;
    @Autowired private ReplicaHost<?, ?> host;
    @Autowired private OperatorHttp http;
    @Autowired private HealthIndicator health;
    @Autowired private MeterRegistry meters;
    @Autowired private JdbcTemplate jdbc;

    static final class Orders implements EventSourced<Integer, String, String, Integer> {
        @Override
        public Integer empty() {
            return 0;
        }

        @Override
        public Decision<String, Integer> decide(Integer count, Context context, String order) {
            return Decision.publish("table").persist(order, count + 1);
        }

        @Override
        public Integer apply(Integer count, String order) {
            return count + 1;
        }
    }

    static final class Total implements EventSourced<Long, Long, Long, Long> {
        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Decision<Long, Long> decide(Long total, Context context, Long amount) {
            return Decision.persist(amount, total + amount);
        }

        @Override
        public Long apply(Long total, Long amount) {
            return total + amount;
        }
    }

    /** Stores a number, and passes the next smaller one on. */
    static final class Countdown implements Partitioned<String, Integer, Integer, String> {
        @Override
        public String key(Integer number) {
            return number.toString();
        }

        @Override
        public String empty() {
            return "";
        }

        @Override
        public Decision<Integer, String> decide(String seen, Context context, Integer number) {
            if (number == GIVEN_UP) return Decision.publish("numbers").persist(number, "");
            return number <= 0 ? Decision.reply(seen) : send(number - 1).persist(number, "");
        }

        @Override
        public String apply(String seen, Integer number) {
            return number == GIVEN_UP ? seen : seen + number;
        }
    }

    /** Counts the visits of a page, and greets each guest. */
    static final class Visits implements Entity<Integer, Visits.Visit, Visits.Visit, Boolean> {
        record Visit(String page, String guest) {}

        @Override
        public String name() {
            return "visits";
        }

        @Override
        public String key(Visit visit) {
            return visit.page();
        }

        @Override
        public Integer empty() {
            return 0;
        }

        @Override
        public Decision<Visit, Boolean> decide(Integer count, Context context, Visit visit) {
            return send(new Guests.Greet(visit.guest())).publish("pages").persist(visit, true);
        }

        @Override
        public Integer apply(Integer count, Visit visit) {
            return count + 1;
        }
    }

    static final class Guests implements Entity<String, Guests.Greet, String, Boolean> {
        record Greet(String guest) {}

        @Override
        public String name() {
            return "guests";
        }

        @Override
        public String key(Greet greet) {
            return greet.guest();
        }

        @Override
        public String empty() {
            return "";
        }

        @Override
        public Decision<String, Boolean> decide(String last, Context context, Greet greet) {
            return Decision.persist("hello " + greet.guest(), true);
        }

        @Override
        public String apply(String last, String greeting) {
            return greeting;
        }
    }

    @SpringBootConfiguration
    @ImportAutoConfiguration(RingfenceAutoConfiguration.class)
    static class Shop {
        @Bean
        Orders orders() {
            return new Orders();
        }

        @Bean
        Total total() {
            return new Total();
        }

        @Bean
        Countdown countdown() {
            return new Countdown();
        }

        @Bean
        Visits visits() {
            return new Visits();
        }

        @Bean
        Guests guests() {
            return new Guests();
        }

        /** Fails once after it has written. */
        @Bean
        EntityOutbox<Visits.Visit> pages(JdbcTemplate jdbc) {
            jdbc.execute("CREATE TABLE pages (name text, attempt int)");
            AtomicInteger calls = new AtomicInteger();
            return EntityOutbox.jdbcBatches(
                    "pages",
                    Visits.Visit.class,
                    jdbc.getDataSource(),
                    (sql, batch) -> {
                        jdbc.update(
                                "INSERT INTO pages VALUES (?, ?)",
                                batch.get(0).entityKey(),
                                calls.incrementAndGet());
                        if (calls.get() == 1) throw new IllegalStateException("not yet");
                    });
        }

        /** The kind does not publish its events. */
        @Bean
        EntityOutbox<String> welcomes() {
            return EntityOutbox.batches(
                            "welcomes",
                            String.class,
                            batch -> batch.forEach(next -> WELCOMES.add(next.event())))
                    .fromNow();
        }

        @Bean
        ApplicationListener<ContextRefreshedEvent> firstGuest(
                EntityClient<String, Guests.Greet, Boolean> guests) {
            return started ->
                    guests.submit(new Guests.Greet("zoe"), TIMEOUT)
                            .toCompletableFuture()
                            .join()
                            .orElseThrow();
        }

        /**
         * Needs a client, which has decided before the table exists. Fails once after it has
         * written.
         */
        @Bean
        StateTable<String> greeted(
                JdbcTemplate jdbc, EntityClient<String, Guests.Greet, Boolean> guests) {
            guests.submit(new Guests.Greet("eve"), TIMEOUT)
                    .toCompletableFuture()
                    .join()
                    .orElseThrow();
            jdbc.execute("CREATE TABLE greetings (name text)");
            AtomicInteger calls = new AtomicInteger();
            return StateTable.of("greeted", Guests.class, jdbc.getDataSource())
                    .withHistory(Duration.ofDays(1))
                    .withHandler(
                            (sql, key, state) -> {
                                if (!key.equals("eve")) return;
                                jdbc.update(
                                        "INSERT INTO greetings VALUES (?)",
                                        key + calls.incrementAndGet());
                                if (calls.get() == 1) throw new IllegalStateException("not yet");
                            });
        }

        /** Runs before any test has asked for a bean. */
        @Bean
        ApplicationRunner eager(ConfigurableListableBeanFactory beans) {
            return arguments -> assertThat(beans.getSingletonNames()).contains("ringfenceHttp");
        }

        /** A bean may use a client while the context starts. */
        @Bean
        @Lazy(false)
        Long usedEarly(HostedGroup<Long, Long> total) {
            return total.submit(0L, TIMEOUT).toCompletableFuture().join().orElseThrow();
        }

        @Bean
        MeterRegistry meters() {
            return new SimpleMeterRegistry();
        }

        @Bean
        DataDirectory files() {
            return DataDirectory.open(directory.resolve("sql"), "shop", ReplicaId.of("sql"));
        }

        @Bean(destroyMethod = "stop")
        EmbeddedPostgres server(DataDirectory files) throws InterruptedException {
            return EmbeddedPostgres.start(files);
        }

        @Bean
        JdbcTemplate jdbc(EmbeddedPostgres server) {
            Database at = server.database();
            JdbcTemplate jdbc =
                    new JdbcTemplate(
                            new DriverManagerDataSource(at.jdbcUrl(), at.user(), at.password()));
            jdbc.execute("CREATE TABLE orders (name text)");
            return jdbc;
        }

        @Bean
        Outbox<Integer, Integer> numbers() {
            return Outbox.each(
                    "numbers",
                    DeliveryPolicy.DEFAULT.withAttempts(1),
                    next -> {
                        throw new IllegalStateException("never");
                    });
        }

        /** Fails twice after it has written. */
        @Bean
        Outbox<String, String> table(JdbcTemplate jdbc) {
            return Outbox.jdbc(
                    "table",
                    jdbc.getDataSource(),
                    (sql, next) -> {
                        jdbc.update("INSERT INTO orders VALUES (?)", next.event());
                        if (CALLS.incrementAndGet() < 3) throw new IllegalStateException("not yet");
                    });
        }
    }

    private void await(Runnable assertion) {
        TestProbe.create(host.system())
                .awaitAssert(
                        TIMEOUT,
                        () -> {
                            assertion.run();
                            return true;
                        });
    }

    @Test
    void eachStateMachineHasAClientWithItsTypes() {
        assertThat(List.of(first.name(), second.name())).containsExactly("orders", "total");
        assertThat(second.submit(5L, TIMEOUT).toCompletableFuture().join().orElseThrow())
                .isEqualTo(5);
        assertThat(host.system().settings().config().getString("ringfence.profile"))
                .isEqualTo("fast");
    }

    @Test
    void eachKindHasAClientAndItsOutboxRunsInATransaction() {
        visits.submit(new Visits.Visit("home", "ann"), TIMEOUT)
                .toCompletableFuture()
                .join()
                .orElseThrow();

        assertThat(
                        guests.await("ann", TIMEOUT, last -> !last.isEmpty())
                                .thenApply(Outcome::orElseThrow))
                .succeedsWithin(TIMEOUT)
                .isEqualTo("hello ann");
        assertThat(entitiesGroup).isNotSameAs(partitions);
        await(
                () ->
                        assertThat(
                                        jdbc.queryForList(
                                                "SELECT name || attempt FROM pages", String.class))
                                .containsExactly("home2"));
    }

    @Test
    void aConsumerGetsTheFirstWriteAfterTheStartOfItsContext() {
        await(() -> assertThat(WELCOMES).contains("hello zoe"));
    }

    @Test
    void aTableRunsInATransactionAndExplainsDecisionsFromBeforeItsBean() {
        await(
                () ->
                        assertThat(jdbc.queryForList("TABLE greetings", String.class))
                                .containsExactly("eve2"));

        String first = "SELECT command || events::text FROM greeted_history WHERE key = 'eve'";
        assertThat(jdbc.queryForList(first, String.class)).containsExactly("Greet[\"hello eve\"]");
        assertThatThrownBy(
                        () ->
                                new EntityBeans(new MachineBeans(context))
                                        .addTable("greeted", same -> same))
                .hasMessageContainingAll("the bean greeted", "each needs another name");
    }

    @Test
    void anOutboxForEventsOfNoKindNamesItsBean() {
        context.registerSingleton(
                "stray", EntityOutbox.each("stray", Long.class, (key, next) -> Optional.empty()));

        assertThatThrownBy(
                        () ->
                                new EntityBeans(new MachineBeans(context))
                                        .deliver("stray", same -> same))
                .hasMessageContainingAll(
                        "the bean stray", "not an event of the kinds guests, visits");
    }

    @Test
    void aPartitionedStateMachineHasPartitions() {
        third.submit(5, TIMEOUT).toCompletableFuture().join().orElseThrow();

        await(
                () -> {
                    List<Outcome<String>> all =
                            third.queryAll(0, TIMEOUT).toCompletableFuture().join();
                    assertThat(all)
                            .hasSize(3)
                            .flatMap(
                                    each ->
                                            each.orElseThrow()
                                                    .chars()
                                                    .mapToObj(Character::toString)
                                                    .toList())
                            .containsExactlyInAnyOrder("1", "2", "3", "4", "5");
                });
    }

    @Test
    void theHealthCoversAllPartitions() {
        third.submit(GIVEN_UP, TIMEOUT).toCompletableFuture().join().orElseThrow();
        await(
                () -> {
                    Health now = health.health();
                    assertThat(now.getStatus().getCode()).isEqualTo("DEGRADED");
                    assertThat(now.getDetails().get("groups").toString())
                            .contains("countdown={state=degraded, summary=3 of 3 partitions serve")
                            .containsPattern("numbers has dead letters in countdown-\\d \\(1\\)")
                            .contains("numbers={deadLetters=1, events=0}");
                    assertThat(
                                    StatusAggregator.getDefault()
                                            .getAggregateStatus(Status.UP, now.getStatus()))
                            .as("the node keeps its traffic")
                            .isEqualTo(Status.UP);
                });

        assertThat(partitions.dropDeadLetters("numbers", TIMEOUT).toCompletableFuture().join())
                .map(Outcome::orElseThrow)
                .containsExactlyInAnyOrder(0L, 0L, 1L);
        await(() -> assertThat(health.health().getStatus()).isEqualTo(Status.UP));
    }

    @Test
    void anInjectedTemplateWritesInTheTransactionOfTheOutbox() {
        first.submit("tea", TIMEOUT).toCompletableFuture().join().orElseThrow();

        await(
                () -> {
                    assertThat(CALLS).hasValue(3);
                    assertThat(jdbc.queryForList("SELECT name FROM orders", String.class))
                            .containsExactly("tea");
                });
    }

    @Test
    void theNetworkTimeoutLastsUntilTheCommitHasEnded() throws SQLException {
        try (Connection only = jdbc.getDataSource().getConnection()) {
            DataSource pool = new SingleConnectionDataSource(only, true);
            List<Integer> millis = new ArrayList<>();
            TransactionSynchronization committed =
                    new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            millis.add(
                                    new JdbcTemplate(pool).execute(Connection::getNetworkTimeout));
                        }
                    };

            write(
                    pool,
                    (sql, next) ->
                            TransactionSynchronizationManager.registerSynchronization(committed));

            assertThat(millis).containsExactly(35_000);
            assertThat(only.getNetworkTimeout()).isZero();
        }
    }

    /** The wrapper's connection does not know that its target is closed. */
    @Test
    void aLostConnectionIsReportedWithItsCause() {
        DataSource wrapper = new TransactionAwareDataSourceProxy(jdbc.getDataSource());
        FenceTable.Work<Boolean> end =
                sql -> {
                    try (Statement statement = sql.createStatement()) {
                        return statement.execute("SELECT pg_terminate_backend(pg_backend_pid())");
                    }
                };

        assertThatThrownBy(() -> write(wrapper, (sql, next) -> end.on(sql)))
                .hasMessageContaining("terminating connection");
        assertThatThrownBy(
                        () -> new FenceTable(wrapper, "", "", "", SqlTimeouts.DEFAULT).durably(end))
                .hasMessageContaining("terminating connection");
    }

    /** The commit evaluates the query of a cursor that outlives it. */
    @Test
    void aConnectionThatIsLostInTheCommitIsReportedWithItsCause() {
        String end =
                "DECLARE c CURSOR WITH HOLD FOR SELECT pg_terminate_backend(pg_backend_pid()),"
                        + " pg_sleep(60)";

        assertThatThrownBy(() -> write(jdbc.getDataSource(), (sql, next) -> jdbc.execute(end)))
                .rootCause()
                .hasMessageContaining("terminating connection");
    }

    @SuppressWarnings("unchecked") // the handler of a jdbc outbox
    private static void write(DataSource database, Outbox.SqlHandler<String> handler)
            throws SQLException {
        Outbox<String, Void> outbox = Outbox.jdbc("direct", database, handler);
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        beans.registerSingleton("transactionManager", new JdbcTransactionManager(database));
        String group = UUID.randomUUID().toString();
        ((PositionedTarget<Published<String>>) ((Outbox.Batches<String, Void>) outbox).handler())
                .in(given -> SpringTransactions.of(beans, "direct", given))
                .write(
                        new PositionedTarget.Attempt(
                                group,
                                new UUID(0, 0),
                                false,
                                0,
                                0,
                                SqlTimeouts.DEFAULT.statement(),
                                Set.of(),
                                (found, retired) -> found),
                        List.of(
                                new PositionedTarget.Placed<>(
                                        new EventId(EntryId.of(1, 1), 0),
                                        0,
                                        new Published<>(
                                                EntryId.of(1, 1),
                                                0,
                                                Instant.EPOCH,
                                                "event",
                                                "",
                                                Map.of()))));
    }

    @Test
    void itHasHealthMetricsAndAStatusPage() throws IOException {
        await(
                () -> {
                    Health now = health.health();
                    assertThat(now.getStatus()).isEqualTo(Status.UP);
                    assertThat(now.getDetails().get("groups").toString())
                            .contains("orders={replica=r1, role=leader", "total={");
                });

        assertThat(meters.find("ringfence.commit.index").tag("group", "total").meter()).isNotNull();
        try (InputStream page =
                new URL("http://127.0.0.1:" + http.port() + "/metrics").openStream()) {
            assertThat(page).asString(StandardCharsets.UTF_8).contains("ringfence_commit_index");
        }
    }
}
