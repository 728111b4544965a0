package ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.verify;

import io.ringfence.HostedGroup;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.Published;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.spring.RingfenceTest;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.bean.override.mockito.MockitoSpyBean;
import org.springframework.transaction.annotation.Transactional;

/** An application with Hibernate behind a wrapped data source, whose test replaces its clients. */
@RingfenceTest(
        classes = WrappedBeansTest.Ledger.class,
        properties = {
            "spring.main.lazy-initialization=true",
            "spring.main.web-application-type=none",
            "spring.sql.init.mode=never",
            "spring.jpa.hibernate.ddl-auto=create"
        })
@DirtiesContext
class WrappedBeansTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @MockitoSpyBean HostedGroup<String, Integer> bookings;
    @MockitoBean HostedGroup<Long, Integer> amounts;
    @Autowired ApplicationContext context;
    @Autowired JdbcTemplate jdbc;

    @Entity(name = "Booking")
    static class Booking {
        @Id @GeneratedValue UUID id;
        String title;
    }

    abstract static class Counter<C> implements EventSourced<Integer, C, C, Integer> {
        @Override
        public Integer empty() {
            return 0;
        }

        @Override
        public Decision<C, Integer> decide(Integer count, Context context, C command) {
            return Decision.publish("table").persist(command, count + 1);
        }

        @Override
        public Integer apply(Integer count, C event) {
            return count + 1;
        }
    }

    static class Bookings extends Counter<String> {}

    static class Amounts extends Counter<Long> {}

    /**
     * Fails once after it has written. Its second attempt relies on the flush before the commit.
     */
    static class Writer implements Outbox.SqlHandler<String> {
        private final AtomicBoolean failed = new AtomicBoolean();
        @PersistenceContext EntityManager entities;

        @Override
        @Transactional
        public void handle(Connection sql, Published<String> next) {
            Booking booking = new Booking();
            booking.title = next.event();
            entities.persist(booking);
            if (failed.getAndSet(true)) return;
            entities.flush();
            throw new IllegalStateException("not yet");
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Ledger {
        @Bean
        Bookings bookings() {
            return new Bookings();
        }

        @Bean
        Amounts amounts() {
            return new Amounts();
        }

        @Bean(destroyMethod = "stop")
        EmbeddedPostgres server() throws InterruptedException {
            Path at = Path.of("target", "database-" + UUID.randomUUID());
            return EmbeddedPostgres.start(DataDirectory.open(at, "ledger", ReplicaId.of("sql")));
        }

        @Bean
        DataSource dataSource(EmbeddedPostgres server) {
            var at = server.database();
            var plain = new DriverManagerDataSource(at.jdbcUrl(), at.user(), at.password());
            return new TransactionAwareDataSourceProxy(new LazyConnectionDataSourceProxy(plain));
        }

        @Bean
        Writer writer() {
            return new Writer();
        }

        @Bean
        Outbox<String, String> table(DataSource database, Writer writer) {
            return Outbox.jdbc("table", database, writer);
        }
    }

    @Test
    void aJpaHandlerWritesEachEventOnce() {
        bookings.submit("tea", TIMEOUT).toCompletableFuture().join().orElseThrow();

        verify(bookings).submit("tea", TIMEOUT);
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () ->
                                assertThat(
                                                jdbc.queryForList(
                                                        "SELECT title FROM booking", String.class))
                                        .containsExactly("tea"));
    }

    @Test
    void aMockReplacesTheClient() {
        assertThat(context.getBeansOfType(HostedGroup.class).values())
                .containsExactlyInAnyOrder(bookings, amounts);
    }
}
