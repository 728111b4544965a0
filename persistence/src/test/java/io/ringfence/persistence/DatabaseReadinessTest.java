package io.ringfence.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ringfence.persistence.internal.postgres.DatabaseReadiness;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

class DatabaseReadinessTest {
    @RegisterExtension static final SharedServer SERVER = new SharedServer().durable();

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void listen() {
        lines.start();
        log().addAppender(lines);
        log().setAdditive(false);
        log().setLevel(ch.qos.logback.classic.Level.WARN);
    }

    @AfterEach
    void listenNoMore() {
        log().detachAppender(lines);
    }

    @Test
    void aReadyDatabaseLogsNothing() throws Exception {
        DatabaseReadiness.await(SERVER.main(), LIMIT);
        assertThat(lines.list).isEmpty();
    }

    @Test
    void anUnavailableDatabaseIsRetriedWithALogLinePerAttempt() throws Exception {
        Database database = SERVER.main();
        SERVER.stop();
        CompletableFuture<Void> passed = CompletableFuture.runAsync(() -> await(database));
        Eventually.until("two tries", () -> lines.list.size() >= 2);
        SERVER.start();
        passed.get();
        // A later attempt may reach a server that is still starting, which gives another reason.
        assertThat(lines.list.subList(0, 2))
                .allSatisfy(line -> assertThat(line.getFormattedMessage()).contains("refused"));
        assertThat(lines.list)
                .allSatisfy(
                        line -> {
                            assertThat(line.getFormattedMessage())
                                    .contains(database.address(), "waiting for the database")
                                    .doesNotContain("\n");
                            assertThat(line.getThrowableProxy()).isNull();
                        });
    }

    @Test
    void theTimeoutReportsTheAddressAndTheReason() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Database database =
                    new Database(
                            "jdbc:postgresql://127.0.0.1:" + silent.getLocalPort() + "/x",
                            "u",
                            "secret");
            assertThatThrownBy(() -> DatabaseReadiness.await(database, Duration.ofMillis(500)))
                    .isInstanceOf(StartupException.class)
                    .hasMessageContainingAll(database.address(), "has not been ready for")
                    .hasMessageNotContaining("secret");
        }
    }

    @Test
    void anInterruptEndsTheWait() {
        Thread.currentThread().interrupt();
        Database nowhere = new Database("jdbc:postgresql://127.0.0.1:1/x", "u", "p");
        assertThatThrownBy(() -> DatabaseReadiness.await(nowhere, LIMIT))
                .isInstanceOf(InterruptedException.class);
    }

    @Test
    void aWrongPasswordFailsImmediately() {
        Database database = new Database(SERVER.main().jdbcUrl(), "ringfence", "guess");
        assertThatThrownBy(() -> DatabaseReadiness.await(database, LIMIT))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll(
                        "ringfence at " + database.address(), "password authentication failed")
                .hasMessageNotContaining("guess");
        assertThat(lines.list).isEmpty();
    }

    @Test
    void aMissingDatabaseFailsImmediately() {
        Database main = SERVER.main();
        Database database = new Database(main.jdbcUrl() + "2", main.user(), main.password());
        assertThatThrownBy(() -> DatabaseReadiness.await(database, LIMIT))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("database \"ringfence2\" does not exist");
    }

    @Test
    void aDatabaseThatMayLoseAcknowledgedWritesIsRejected() throws Exception {
        try {
            SERVER.reload("fsync", "off");
            assertThatThrownBy(() -> DatabaseReadiness.await(SERVER.main(), LIMIT))
                    .isInstanceOf(StartupException.class)
                    .hasMessageContaining("fsync is off");
        } finally {
            SERVER.reload("fsync", "on");
        }
    }

    @Test
    void aReadOnlyDatabaseIsWaitedFor() throws Exception {
        Database database = SERVER.fresh();
        SharedServer.run(
                database,
                "CREATE ROLE r LOGIN PASSWORD 'r'",
                "ALTER ROLE r SET default_transaction_read_only = on");
        assertThatThrownBy(
                        () ->
                                DatabaseReadiness.await(
                                        new Database(database.jdbcUrl(), "r", "r"),
                                        Duration.ofMillis(300)))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll("read-only", "has not been ready for");
    }

    private static Logger log() {
        return (Logger) LoggerFactory.getLogger(DatabaseReadiness.class);
    }

    private static void await(Database database) {
        try {
            DatabaseReadiness.await(database, LIMIT);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
