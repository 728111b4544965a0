package io.ringfence.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.fence.TokenFenceTable;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.TokenFence.Admitted;
import io.ringfence.protocol.TokenFence.Adopted;
import io.ringfence.protocol.TokenFence.Fenced;
import io.ringfence.protocol.TokenFence.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.ds.PGSimpleDataSource;

/** A database resource that a lease protects, and that the lease's holders write to. */
@Timeout(60)
class TokenFenceTableTest {
    @RegisterExtension static final SharedServer SERVER = new SharedServer();

    /** The tokens of two successive holders under the same leader. */
    private static final EntryId EARLIER = EntryId.of(3, 17);

    private static final EntryId LATER = EntryId.of(3, 20);

    private Database database;
    private TokenFenceTable fence;

    @BeforeEach
    void make() throws SQLException {
        database = SERVER.fresh();
        fence = open("jobs");
        SharedServer.run(database, "CREATE TABLE written (line TEXT)");
    }

    private TokenFenceTable open(String name) throws SQLException {
        PGSimpleDataSource connections = new PGSimpleDataSource();
        connections.setUrl(database.jdbcUrl());
        connections.setUser(database.user());
        connections.setPassword(database.password());
        return TokenFenceTable.open(connections, name);
    }

    private Connection transaction() throws SQLException {
        Connection connection =
                DriverManager.getConnection(
                        database.jdbcUrl(), database.user(), database.password());
        connection.setAutoCommit(false);
        return connection;
    }

    private List<String> written() throws SQLException {
        return SharedServer.rows(database, "SELECT line FROM written");
    }

    @Test
    void aServiceInAnotherSchemaHasItsOwnFenceAlsoInTheSimpleQueryMode() throws SQLException {
        try (Connection first = transaction()) {
            fence.admit(first, LATER);
            first.commit();
        }
        SharedServer.run(database, "CREATE SCHEMA west");
        String url = database.jdbcUrl() + "?currentSchema=west,public&preferQueryMode=simple";
        database = new Database(url, database.user(), database.password());
        TokenFenceTable own = open("jobs");

        try (Connection west = transaction()) {
            assertThat(own.admit(west, EARLIER)).isInstanceOf(Adopted.class);
            assertThat(own.admit(west, EntryId.of(3, 9))).isInstanceOf(Fenced.class);
        }
    }

    private static void write(Connection connection, String line) throws SQLException {
        try (PreparedStatement insert =
                connection.prepareStatement("INSERT INTO written VALUES (?)")) {
            insert.setString(1, line);
            insert.executeUpdate();
        }
    }

    /** Checks the token and writes in one transaction, as a holder does. */
    private Verdict write(EntryId token, String line) throws SQLException {
        try (Connection connection = transaction()) {
            Verdict verdict = fence.admit(connection, token);
            if (verdict instanceof Fenced) connection.rollback();
            else {
                write(connection, line);
                connection.commit();
            }
            return verdict;
        }
    }

    @Test
    void theEarlierOfTwoHoldersUnderOneLeaderIsFenced() throws SQLException {
        assertThat(write(EARLIER, "one")).isEqualTo(new Adopted(EARLIER));
        assertThat(write(EARLIER, "two")).isEqualTo(new Admitted());
        assertThat(write(LATER, "three")).isEqualTo(new Adopted(LATER));
        assertThat(write(EARLIER, "late")).isEqualTo(new Fenced(EARLIER, LATER));
        assertThat(written()).containsExactly("one", "two", "three");
    }

    @Test
    void theEpochIsComparedBeforeTheIndex() throws SQLException {
        write(EntryId.of(4, 5), "one");
        assertThat(write(LATER, "late")).isInstanceOf(Fenced.class);
        assertThat(write(EntryId.of(10, 2), "two")).isInstanceOf(Adopted.class);
        assertThat(written()).containsExactly("one", "two");
    }

    @Test
    void eachLeaseHasAFence() throws SQLException {
        write(LATER, "one");
        try (Connection connection = transaction()) {
            assertThat(open("others").admit(connection, EARLIER)).isEqualTo(new Adopted(EARLIER));
        }
    }

    /** Otherwise the earlier holder's write could be committed after one of the later holder. */
    @Test
    void aLaterHolderWaitsForAdmittedWrites() throws Exception {
        write(EARLIER, "one");
        try (Connection first = transaction();
                Connection second = transaction()) {
            assertThat(fence.admit(first, EARLIER)).isEqualTo(new Admitted());
            assertThat(fence.admit(second, EARLIER)).isEqualTo(new Admitted());
            CompletableFuture<Verdict> later = CompletableFuture.supplyAsync(this::writeLater);
            awaitOneThatWaits();
            write(first, "two");
            write(second, "three");
            first.commit();
            second.commit();
            assertThat(later.get(30, TimeUnit.SECONDS)).isEqualTo(new Adopted(LATER));
        }
        assertThat(written()).containsExactly("one", "two", "three", "later");
    }

    private Verdict writeLater() {
        try {
            return write(LATER, "later");
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private void awaitOneThatWaits() throws Exception {
        String waiting =
                "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database()"
                        + " AND wait_event_type = 'Lock'";
        Eventually.until(
                "one waits", () -> SharedServer.rows(database, waiting).equals(List.of("1")));
    }

    @Test
    void aRolledBackTransactionDoesNotRaiseTheFence() throws SQLException {
        write(EARLIER, "one");
        try (Connection connection = transaction()) {
            fence.admit(connection, LATER);
            connection.rollback();
        }
        assertThat(write(EARLIER, "two")).isEqualTo(new Admitted());
    }

    @Test
    void withoutATransactionNothingIsAdmitted() throws SQLException {
        try (Connection connection = transaction()) {
            connection.setAutoCommit(true);
            assertThatThrownBy(() -> fence.admit(connection, EARLIER))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("setAutoCommit(false)");
        }
    }

    @Test
    void aDeletedFenceAdmitsNothing() throws SQLException {
        SharedServer.run(database, "DELETE FROM ringfence_token_fence");
        assertThatThrownBy(() -> write(EARLIER, "one"))
                .isInstanceOf(SQLException.class)
                .hasMessage("the token fence jobs is missing, so its token is unknown");
        assertThat(written()).isEmpty();
    }

    /** The manual gives the SQL for other languages, which must interoperate with this class. */
    @Test
    void theDocumentedStatementComparesTokensTheSameWay() throws Exception {
        SharedServer.run(database, "DROP TABLE ringfence_token_fence");
        List<String> statements = documented();
        SharedServer.run(database, statements.get(0));
        String admit = statements.get(1);
        assertThat(rowsOf(admit, EARLIER)).isEqualTo(1);
        assertThat(rowsOf(admit, EARLIER)).isEqualTo(1);
        assertThat(rowsOf(admit, LATER)).isEqualTo(1);
        assertThat(rowsOf(admit, EARLIER)).isZero();
        assertThat(rowsOf(admit, EntryId.of(2, 30))).isZero();
        fence = open("jobs");
        assertThat(write(EARLIER, "late")).isEqualTo(new Fenced(EARLIER, LATER));
        assertThat(rowsOf(admit, EntryId.of(4, 1))).isEqualTo(1);
    }

    private int rowsOf(String admit, EntryId token) throws SQLException {
        try (Connection connection = transaction();
                PreparedStatement statement = connection.prepareStatement(admit)) {
            statement.setString(1, "jobs");
            statement.setLong(2, token.epoch().value());
            statement.setLong(3, token.index().value());
            int rows = statement.executeUpdate();
            connection.commit();
            return rows;
        }
    }

    private static List<String> documented() throws IOException {
        String page = Files.readString(Path.of("..", "docs", "server/leases.md"));
        Matcher sql = Pattern.compile("(?ms)^```sql\n(.*?)^```$").matcher(page);
        assertThat(sql.find()).isTrue();
        return List.of(sql.group(1).split(";\n"));
    }
}
