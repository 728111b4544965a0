package io.ringfence.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.internal.journal.ReplicaTaken;
import io.ringfence.persistence.internal.snapshot.ChunkFailure;
import io.ringfence.persistence.internal.snapshot.DatabaseChunkStore;
import io.ringfence.protocol.ReplicaId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SessionLockTest {
    @RegisterExtension static final SharedServer SERVER = new SharedServer().durable();

    private static final String GROUP = "g";
    private static final ReplicaId R1 = ReplicaId.of("r1");
    private static final ReplicaId R2 = ReplicaId.of("r2");
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String END_ALL =
            "SELECT pg_terminate_backend(pid, 30000) FROM pg_locks WHERE locktype = 'advisory'";

    private static final Config IMPATIENT =
            ConfigFactory.parseString("ringfence.session-lock { wait = 0 s, look = 50 ms }")
                    .withFallback(Timeouts.GENEROUS)
                    .withFallback(ConfigFactory.load());
    private static final Config PATIENT =
            ConfigFactory.parseString("ringfence.session-lock { wait = 60 s, look = 50 ms }")
                    .withFallback(Timeouts.GENEROUS)
                    .withFallback(ConfigFactory.load());

    private Database database;

    @BeforeEach
    void prepareADatabase() throws Exception {
        database = SERVER.fresh();
        Schema.prepare(database);
    }

    private SessionLock take(ReplicaId replica) throws InterruptedException {
        return SessionLock.take(database, IMPATIENT, GROUP, replica);
    }

    @Test
    @DisplayName("F18 a second process's error names the replica, database, holder and remedy")
    void aSecondProcessIsRejected() throws Exception {
        try (SessionLock first = take(R1)) {
            assertThatThrownBy(() -> take(R1))
                    .isInstanceOf(ReplicaTaken.class)
                    .hasMessageContainingAll(
                            "replica 'r1' of group 'g'",
                            database.address(),
                            "ringfence r1, process " + ProcessHandle.current().pid(),
                            "at 127.0.0.1",
                            "since 20",
                            "SELECT pg_terminate_backend(")
                    .hasMessageNotContaining(database.password());
            assertThat(first.isHeld()).isTrue();
            assertThat(proven(first)).succeedsWithin(LIMIT);
        }
    }

    @Test
    void otherReplicasGroupsAndSchemasHaveSeparateLocks() throws Exception {
        SharedServer.run(database, "CREATE SCHEMA apart");
        Database apart =
                new Database(
                        database.jdbcUrl() + "?currentSchema=apart",
                        database.user(),
                        database.password());
        try (SessionLock first = take(R1);
                SessionLock second = take(R2);
                SessionLock third = SessionLock.take(database, IMPATIENT, "another", R1);
                SessionLock fourth = SessionLock.take(apart, IMPATIENT, GROUP, R1)) {
            assertThat(List.of(first, second, third, fourth)).allMatch(SessionLock::isHeld);
        }
    }

    @Test
    void aNewProcessWaitsForTheLingeringSessionOfADeadOne() throws Exception {
        SessionLock first = take(R1);
        CompletableFuture<SessionLock> second =
                CompletableFuture.supplyAsync(() -> taken(database, PATIENT));
        String waiting =
                "SELECT count(*) FROM pg_stat_activity WHERE application_name LIKE '% r1,%'";
        Eventually.until(
                "the second is there",
                () -> SharedServer.rows(database, waiting).equals(List.of("2")));
        assertThat(second).isNotDone();
        first.close();
        assertThat(second).succeedsWithin(LIMIT);
        second.join().close();
    }

    @Test
    void ownershipIsNotConfirmedWhileFsyncIsOff() throws Exception {
        try (SessionLock lock = take(R1)) {
            SERVER.reload("fsync", "off");
            assertThat(lock.lost()).succeedsWithin(LIMIT).asString().contains("fsync is off");
            assertThatThrownBy(() -> take(R1)).hasMessageContaining("fsync is off");
        } finally {
            SERVER.reload("fsync", "on");
        }
        try (SessionLock again = taken(database, PATIENT)) {
            assertThat(proven(again)).succeedsWithin(LIMIT);
        }
    }

    private static SessionLock taken(Database database, Config config) {
        try {
            return SessionLock.take(database, config, GROUP, R1);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    @DisplayName("F18 a process whose session was terminated loses ownership, and is notified")
    void aTerminatedSessionLosesOwnership() throws Exception {
        try (SessionLock first = take(R1)) {
            assertThat(proven(first)).succeedsWithin(LIMIT);
            SharedServer.run(database, END_ALL);
            CompletableFuture<Void> after = proven(first);
            assertThat(first.lost().toCompletableFuture())
                    .succeedsWithin(LIMIT)
                    .asString()
                    .contains("replica 'r1' of group 'g'", "is lost", "terminating connection");
            assertThat(after).isNotDone();
            try (SessionLock second = take(R1)) {
                assertThat(proven(second)).succeedsWithin(LIMIT);
                assertThat(first.isHeld()).isFalse();
                assertThat(proven(first)).isNotDone();
            }
            assertThat(after).isNotDone();
        }
    }

    @Test
    @DisplayName("F18 after a server restart, ownership is not confirmed until the lock is retaken")
    void aServerRestartReleasesTheLock() throws Exception {
        try (SessionLock first = take(R1)) {
            SERVER.stop();
            CompletableFuture<Void> after = proven(first);
            assertThat(first.lost().toCompletableFuture()).succeedsWithin(LIMIT);
            assertThatThrownBy(() -> take(R1))
                    .isInstanceOf(StartupException.class)
                    .isNotInstanceOf(ReplicaTaken.class);
            SERVER.start();
            database = new Database(atItsPort(), database.user(), database.password());
            try (SessionLock again = take(R1)) {
                assertThat(proven(again)).succeedsWithin(LIMIT);
                assertThat(after).isNotDone();
            }
        }
    }

    private String atItsPort() {
        String server = SERVER.main().jdbcUrl().replaceFirst("/[^/]*$", "");
        return server + database.jdbcUrl().substring(database.jdbcUrl().lastIndexOf('/'));
    }

    @Test
    @Tag("ci")
    void anUnresponsiveServerCausesLossOfOwnership() throws Exception {
        try (SessionLock first = taken(database, ConfigFactory.load())) {
            SERVER.signal("STOP");
            try {
                CompletableFuture<Void> after = proven(first);
                assertThat(first.lost().toCompletableFuture()).succeedsWithin(LIMIT);
                assertThat(after).isNotDone();
            } finally {
                SERVER.signal("CONT");
            }
        }
    }

    @Test
    void callbacksRunInOrder() throws Exception {
        try (SessionLock lock = take(R1)) {
            List<Integer> done = new CopyOnWriteArrayList<>();
            IntStream.range(0, 1_000).forEach(i -> lock.prove(() -> done.add(i)));
            assertThat(proven(lock)).succeedsWithin(LIMIT);
            assertThat(done).isEqualTo(IntStream.range(0, 1_000).boxed().toList());
        }
    }

    @Test
    @DisplayName("F18 a process that lost the lock cannot claim the new holder's chunks")
    void aProcessThatLostTheLockCannotClaimChunks() throws Exception {
        String id = Journal.persistenceId(GROUP, R1);
        try (SessionLock first = take(R1)) {
            DatabaseChunkStore.open(database, IMPATIENT, id, first).close();
            SharedServer.run(database, END_ALL);
            assertThatThrownBy(() -> DatabaseChunkStore.open(database, IMPATIENT, id, first))
                    .isInstanceOf(ChunkFailure.Unavailable.class)
                    .hasMessageContaining("claiming the chunks");
            assertThat(SharedServer.rows(database, "SELECT claim FROM ringfence_chunk_claim"))
                    .containsExactly("1");
            try (SessionLock second = SessionLock.take(database, PATIENT, GROUP, R1)) {
                DatabaseChunkStore.open(database, IMPATIENT, id, second).close();
            }
        }
    }

    private static CompletableFuture<Void> proven(SessionLock lock) {
        CompletableFuture<Void> proven = new CompletableFuture<>();
        lock.prove(() -> proven.complete(null));
        return proven;
    }
}
