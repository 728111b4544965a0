package io.ringfence.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.fence.TermFenceTable;
import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.TermFence.Admitted;
import io.ringfence.protocol.TermFence.Adopted;
import io.ringfence.protocol.TermFence.Fenced;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

class TermFenceTableTest {
    @RegisterExtension static final SharedServer SERVER = new SharedServer();

    private static final Boundary LEASE = Boundary.LEASE;
    private static final int RIVALS = 4;
    private static final int TERMS = 10;

    private Database database;

    @BeforeEach
    void make() throws SQLException {
        database = SERVER.fresh();
    }

    /** Each process has its own connections, and does not know of the others. */
    private static DataSource connections(Database to) {
        PGSimpleDataSource connections = new PGSimpleDataSource();
        connections.setUrl(to.jdbcUrl());
        connections.setUser(to.user());
        connections.setPassword(to.password());
        return connections;
    }

    private TermFenceTable open(String name) throws SQLException {
        return TermFenceTable.open(connections(database), name);
    }

    private List<String> rows() throws SQLException {
        return SharedServer.rows(
                database, "SELECT name, term FROM ringfence_term_fence ORDER BY name");
    }

    @Test
    void eachFenceIsARowAndStartsAtTermZero() throws SQLException {
        assertThat(open("a").current()).isEqualTo(Term.ZERO);
        open("b").admit(LEASE, Term.of(3));
        assertThat(open("a").current()).isEqualTo(Term.ZERO);
        assertThat(rows()).containsExactly("a 0", "b 3");
    }

    @Test
    void aTermAdmittedByOneProcessFencesAnother() throws SQLException {
        TermFenceTable one = open("a");
        TermFenceTable other = open("a");
        assertThat(one.admit(LEASE, Term.of(7))).isEqualTo(new Adopted(LEASE, Term.of(7)));
        assertThat(other.admit(LEASE, Term.of(6)))
                .isEqualTo(new Fenced(LEASE, Term.of(6), Term.of(7)));
        assertThat(other.admit(LEASE, Term.of(7))).isEqualTo(new Admitted(LEASE));
        assertThat(other.current()).isEqualTo(Term.of(7));
    }

    @Test
    void theFenceSurvivesAServerCrash() throws Exception {
        SharedServer.run(
                SERVER.main(), "ALTER DATABASE " + name() + " SET synchronous_commit = off");
        TermFenceTable fence = open("a");
        fence.admit(LEASE, Term.of(7));
        SERVER.signal("KILL");
        assertThatThrownBy(() -> fence.admit(LEASE, Term.of(8))).isInstanceOf(SQLException.class);
        SERVER.start();
        // It may have another port now.
        String moved = SERVER.main().jdbcUrl().replaceFirst("/[^/]*$", "/" + name());
        database = new Database(moved, database.user(), database.password());
        assertThat(open("a").admit(LEASE, Term.of(6)))
                .isEqualTo(new Fenced(LEASE, Term.of(6), Term.of(7)));
    }

    private String name() {
        return database.jdbcUrl().replaceFirst("^.*/", "");
    }

    /** Adoptions are serialized, so each term is adopted at most once, and in order. */
    @Test
    void concurrentProcessesNeverLowerTheTerm() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(RIVALS);
        List<Callable<List<Long>>> rivals = new ArrayList<>();
        for (int i = 0; i < RIVALS; i++) rivals.add(this::adopted);
        List<Long> all = new ArrayList<>();
        for (Future<List<Long>> rival : threads.invokeAll(rivals)) {
            assertThat(rival.get()).isSorted();
            all.addAll(rival.get());
        }
        threads.shutdown();
        assertThat(all).doesNotHaveDuplicates().contains((long) TERMS);
        assertThat(rows()).containsExactly("a " + TERMS);
    }

    private List<Long> adopted() throws SQLException {
        TermFenceTable fence = open("a");
        List<Long> adopted = new ArrayList<>();
        Term highest = Term.ZERO;
        for (long term = 1; term <= TERMS; term++) {
            if (fence.admit(LEASE, Term.of(term)) instanceof Adopted) adopted.add(term);
            Term now = fence.current();
            assertThat(now).isGreaterThanOrEqualTo(highest);
            assertThat(now.value()).isGreaterThanOrEqualTo(term);
            highest = now;
        }
        return adopted;
    }

    private TermFenceTable open(String name, String parameters) throws SQLException {
        String url = database.jdbcUrl() + "?" + parameters;
        return TermFenceTable.open(
                connections(new Database(url, database.user(), database.password())), name);
    }

    @Test
    void eachDefaultSchemaHasItsOwnFences() throws SQLException {
        SharedServer.run(database, "CREATE SCHEMA east", "CREATE SCHEMA \"it's.west?\"");
        open("a").admit(LEASE, Term.of(7));
        String west = "currentSchema=%22it's.west%3F%22,public&preferQueryMode=simple";

        assertThat(open("a", "currentSchema=east,public").admit(LEASE, Term.of(9)))
                .isInstanceOf(Adopted.class);
        assertThat(open("a", west).admit(LEASE, Term.of(2))).isInstanceOf(Adopted.class);

        assertThat(open("a", west).current()).isEqualTo(Term.of(2));
        assertThat(rows()).containsExactly("a 7");
    }

    /** The earlier build has created the table, or has found one that this build has created. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theFencesOfAnEarlierBuildStayInALaterSchema(boolean created) throws SQLException {
        open("other");
        if (created) {
            SharedServer.run(
                    database, "ALTER TABLE ringfence_term_fence DROP IF EXISTS created_in");
        }
        SharedServer.run(
                database,
                "CREATE SCHEMA east",
                "SET search_path = east, public",
                "INSERT INTO ringfence_term_fence SELECT 'a', 7");

        open("added", "currentSchema=east,public").admit(LEASE, Term.of(1));
        TermFenceTable fence = open("a", "currentSchema=east,public");

        assertThat(fence.admit(LEASE, Term.of(6))).isInstanceOf(Fenced.class);
        fence.admit(LEASE, Term.of(8));
        assertThat(rows()).containsExactly("a 8", "added 1", "other 0");
    }

    @Test
    void aDeletedFenceAdmitsNothing() throws SQLException {
        TermFenceTable fence = open("a");
        SharedServer.run(database, "DELETE FROM ringfence_term_fence");
        assertThatThrownBy(() -> fence.admit(LEASE, Term.of(1)))
                .isInstanceOf(SQLException.class)
                .hasMessage("the term fence a is missing, so its term is unknown");
    }

    @Test
    void aUserWithoutCreatePrivilegeUsesTheExistingTable() throws SQLException {
        SharedServer.run(database, "CREATE ROLE fenced LOGIN PASSWORD 'f'");
        Database theirs = new Database(database.jdbcUrl(), "fenced", "f");
        assertThatThrownBy(() -> TermFenceTable.open(connections(theirs), "a"))
                .isInstanceOf(SQLException.class)
                .hasMessageContaining("permission denied");
        open("a");
        SharedServer.run(
                database, "GRANT SELECT, INSERT, UPDATE ON ringfence_term_fence TO fenced");
        TermFenceTable fence = TermFenceTable.open(connections(theirs), "a");
        assertThat(fence.admit(LEASE, Term.of(1))).isEqualTo(new Adopted(LEASE, Term.of(1)));
    }

    @Test
    void anEmptyOrOverlongNameIsRejected() {
        assertThatThrownBy(() -> open("")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> open("x".repeat(256)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("255");
    }
}
