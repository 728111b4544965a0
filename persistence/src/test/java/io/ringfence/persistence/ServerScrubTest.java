package io.ringfence.persistence;

import static io.ringfence.persistence.SharedServer.rows;
import static io.ringfence.persistence.SharedServer.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.persistence.internal.postgres.PlannerStatistics;
import io.ringfence.persistence.internal.postgres.ServerScrub;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A journal whose tables have become empty, while the statistics have samples of their rows. */
@Tag("ci")
class ServerScrubTest {
    @RegisterExtension static final SharedServer SERVER = new SharedServer();

    private static final String SAMPLES =
            "SELECT tablename FROM pg_stats s WHERE s::text LIKE '%' || encode('Ann', 'hex') ||"
                    + " '%'";

    private Database database;

    @BeforeEach
    void deleteSampledRows() throws SQLException {
        database = SERVER.fresh();
        Schema.prepare(database);
        run(
                database,
                "INSERT INTO ringfence_chunk SELECT 'r1', 1, 1, '', n, 0, 'Ann'"
                        + " FROM generate_series(1, 2) n",
                "ANALYZE ringfence_chunk",
                "DELETE FROM ringfence_chunk");
        assertThat(rows(database, SAMPLES)).containsExactly("ringfence_chunk");
    }

    @Test
    void anEmbeddedServerLosesTheSamples() throws SQLException {
        ServerScrub.run(database);

        assertThat(rows(database, SAMPLES)).isEmpty();
    }

    @Test
    void anExternalDatabaseLosesTheSamplesAndKeepsItsColumns() throws SQLException {
        String columns =
                "SELECT attname, atttypid, attcollation, attstorage, attcompression, attnotnull"
                        + " FROM pg_attribute WHERE attrelid = 'ringfence_chunk'::regclass ORDER BY"
                        + " attnum";
        run(database, "ALTER TABLE ringfence_chunk ALTER payload SET COMPRESSION pglz");
        List<String> before = rows(database, columns);

        assertThat(PlannerStatistics.resampleJournal(database)).isEmpty();

        assertThat(rows(database, SAMPLES)).isEmpty();
        assertThat(rows(database, columns)).isEqualTo(before);
    }

    @Test
    void aScrubThatWaitsForItsTurnDoesNotHoldUpAnother() throws Exception {
        String waiting =
                "SELECT count(*) FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND query ~"
                        + " 'scrub|pg_sleep'";
        List<CompletableFuture<Void>> scrubs;
        try (Connection first = database.connect(Duration.ofMinutes(1));
                Statement statement = first.createStatement()) {
            statement.execute("SELECT pg_advisory_lock(hashtext('ringfence'), hashtext('scrub'))");
            scrubs = Stream.generate(this::startScrub).limit(2).toList();
            Eventually.until("both wait", () -> rows(database, waiting).contains("3"));
        }

        scrubs.forEach(CompletableFuture::join);

        assertThat(rows(database, SAMPLES)).isEmpty();
    }

    private CompletableFuture<Void> startScrub() {
        return CompletableFuture.runAsync(
                () -> ServerScrub.run(database), work -> new Thread(work, "scrub").start());
    }
}
