package io.ringfence.app.command;

import static io.ringfence.Secret.SECRET;
import static io.ringfence.Secret.filesWithSecret;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.ReadModel;
import io.ringfence.persistence.internal.postgres.PlannerStatistics;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application's database, whose tables have become empty after their rows were sampled. */
@Tag("ci")
class ErasureScriptTest {
    @TempDir private static Path root;
    private static ReadModel database;

    @BeforeAll
    static void start() throws InterruptedException {
        database = new ReadModel(root.resolve("model"));
        database.execute(
                "CREATE ROLE shop; CREATE ROLE reader; GRANT ALL ON SCHEMA public TO shop");
    }

    @AfterAll
    static void stop() {
        database.close();
    }

    @BeforeEach
    void deleteSampledRows() {
        database.execute(
                """
                DROP TABLE IF EXISTS customers, customers_history, ringfence_table_position CASCADE;
                SET ROLE shop;
                CREATE TABLE customers (key text COLLATE "C", state jsonb);
                CREATE INDEX names ON customers ((state ->> 'name'));
                GRANT SELECT ON customers TO reader;
                INSERT INTO customers SELECT '%1$s', '{"name":"%1$s"}' FROM generate_series(1, 2);
                CREATE TABLE customers_history AS TABLE customers;
                CREATE TABLE ringfence_table_position ();
                ANALYZE customers, customers_history;
                DELETE FROM customers;
                DELETE FROM customers_history
                """
                        .formatted(SECRET));
        database.execute("ANALYZE customers, customers_history");
        assertThat(sampled()).containsExactly("customers", "customers_history", "names");
    }

    private static List<String> sampled() {
        return database.strings(
                "SELECT DISTINCT tablename FROM pg_stats s WHERE s::text LIKE '%"
                        + SECRET
                        + "%' ORDER BY 1");
    }

    private static Connection as(String role) throws SQLException {
        Connection sql = database.source().getConnection();
        try (Statement statement = sql.createStatement()) {
            statement.execute("SET ROLE " + role);
        }
        return sql;
    }

    private static Optional<String> resample(String role) throws SQLException {
        try (Connection sql = as(role)) {
            sql.setAutoCommit(false);
            Optional<String> left = PlannerStatistics.resample(sql, "customers", "");
            sql.commit();
            return left;
        }
    }

    @Test
    void theManualsScriptLeavesNothingInTheFiles() throws Exception {
        ErasureScript.run(database.source());

        assertThat(sampled()).isEmpty();
        assertThat(filesWithSecret(root)).isEmpty();
    }

    @Test
    void theScriptFailsWithoutThePrivileges() throws SQLException {
        try (Connection sql = as("shop")) {
            assertThatThrownBy(() -> ErasureScript.run(sql))
                    .hasMessageContaining("permission denied for table pg_statistic");
        }
    }

    @Test
    void anErasureDropsTheSamplesAsTheOwnerAndKeepsTheColumns() throws SQLException {
        String columns =
                "SELECT (attname, atttypid, attcollation, attstorage, attcompression)::text FROM"
                        + " pg_attribute WHERE attrelid = 'customers'::regclass ORDER BY attnum";
        database.execute(
                "ALTER TABLE customers ALTER state SET COMPRESSION pglz, ALTER key SET STORAGE"
                        + " MAIN");
        List<String> before = database.strings(columns);

        assertThat(resample("shop")).isEmpty();

        assertThat(sampled()).containsExactly("customers_history");
        assertThat(database.strings(columns)).isEqualTo(before);
    }

    @Test
    void anErasureNamesTheSamplesThatItCannotDrop() throws SQLException {
        assertThat(resample("reader")).get().asString().contains("customers", "owner");

        database.execute("CREATE VIEW report AS TABLE customers");

        assertThat(resample("shop")).get().asString().contains("Run the script");
    }
}
