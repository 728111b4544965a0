package io.ringfence.persistence;

import static io.ringfence.persistence.NoteSystem.GROUP;
import static io.ringfence.persistence.NoteSystem.R1;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.internal.jdbc.SessionSettings;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionSettingsTest {
    @RegisterExtension static final SharedServer SERVER = new SharedServer();

    private static final String POOL = "akka-persistence-jdbc.shared-databases.ringfence.db";

    @ParameterizedTest
    @CsvSource({"off, on", "on, on", "local, local", "remote_apply, remote_apply"})
    void commitsAreSynchronousAndAReloadCannotChangeThat(String server, String session)
            throws SQLException {
        Database database = SERVER.fresh();
        String name = SharedServer.rows(database, "SELECT current_database()").get(0);
        SharedServer.run(database, "ALTER DATABASE " + name + " SET synchronous_commit=" + server);
        String query =
                "SELECT setting || ' ' || source FROM pg_settings"
                        + " WHERE name = 'synchronous_commit'";
        assertThat(answer(database, "", query)).isEqualTo(session + " session");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    -c lock_timeout=1234                    | lock_timeout       | 1234ms
                    -cwork_mem=5MB   --lock-timeout=2s      | lock_timeout       | 2s
                    -c a.b=it's\\ a\\\\b -c work_mem=5MB    | a.b                | it's a\\b
                    -c synchronous_commit=off               | synchronous_commit | on
                    """)
    void optionsAreSetAsTheServerWouldSetThem(String options, String name, String value)
            throws SQLException {
        assertThat(
                        SessionSettings.of(properties(options))
                                .properties()
                                .withFallback(ConfigFactory.parseString("options = default"))
                                .hasPath("options"))
                .isFalse();
        assertThat(answer(SERVER.main(), options, "SHOW " + name)).isEqualTo(value);
    }

    @Test
    void otherOptionsStayWithTheDriver() throws SQLException {
        assertThat(answer(SERVER.main(), "-c work_mem=5MB -e", "SHOW DateStyle")).contains("DMY");
    }

    @Test
    void optionsInTheUrlDoNotReplaceTheTimeouts() throws SQLException {
        Database main = SERVER.main();
        String url = main.jdbcUrl() + "?options=-c%20work_mem%3D5MB";
        assertThat(
                        answer(
                                new Database(url, main.user(), main.password()),
                                "-c lock_timeout=2s",
                                "SELECT current_setting('work_mem') ||"
                                        + " current_setting('lock_timeout')"))
                .isEqualTo("5MB2s");
    }

    @Test
    void theJournalsPoolSendsNoOptionsAndKeepsItsInitSql() {
        Database database = SERVER.main();
        Config own = ConfigFactory.parseMap(Map.of(POOL + ".connectionInitSql", "SET ROLE x"));
        Config once = Journal.configure(ConfigFactory.load(own), database);
        Config pool = Journal.configure(once, database, GROUP, R1).getConfig(POOL);
        assertThat(pool.hasPath("properties.options")).isFalse();
        assertThat(pool.getString("connectionInitSql"))
                .startsWith("SET ROLE x")
                .containsOnlyOnce("lock_timeout")
                .isEqualTo(once.getString(POOL + ".connectionInitSql"));
    }

    private static Config properties(String options) {
        return ConfigFactory.parseMap(Map.of("options", options));
    }

    private static String answer(Database database, String options, String query)
            throws SQLException {
        try (Connection connection = database.connect(properties(options), "test");
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getString(1);
        }
    }
}
