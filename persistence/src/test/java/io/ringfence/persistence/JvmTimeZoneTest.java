package io.ringfence.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.internal.jdbc.UtcSockets;
import io.ringfence.persistence.internal.postgres.DatabaseReadiness;
import io.ringfence.persistence.internal.snapshot.ChunkStores;
import java.net.Socket;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.SimpleTimeZone;
import java.util.TimeZone;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import slick.jdbc.JdbcDataSource;

@Isolated
class JvmTimeZoneTest {
    @RegisterExtension static final SharedServer SERVER = new SharedServer().durable();

    private final TimeZone before = TimeZone.getDefault();

    @AfterEach
    void restoreTheZone() {
        TimeZone.setDefault(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"JST", "Europe/Berlin", "Mars/Olympus"})
    void noConnectionHasTheZoneOfTheJvm(String zone) throws Exception {
        TimeZone.setDefault(new SimpleTimeZone(0, zone));
        Database database = SERVER.fresh();
        Schema.prepare(database);
        Config config =
                Journal.configure(Timeouts.GENEROUS.withFallback(ConfigFactory.load()), database);

        assertThat(SharedServer.rows(database, "SHOW TimeZone")).containsExactly("UTC");
        SessionLock.take(database, config, NoteSystem.GROUP, NoteSystem.R1).close();
        ChunkStores.of(config)
                .open(NoteSystem.GROUP, NoteSystem.R1, Ownership.BY_DIRECTORY)
                .close();
        try (JdbcDataSource pool =
                        JdbcDataSource.forConfig(
                                Journal.writerPool(config), null, "", getClass().getClassLoader());
                Connection pooled = pool.createConnection();
                Statement statement = pooled.createStatement();
                ResultSet row = statement.executeQuery("SHOW TimeZone")) {
            row.next();
            assertThat(row.getString(1)).isEqualTo("UTC");
        }
        assertThat(TimeZone.getDefault().getID()).isEqualTo(zone);
    }

    @Test
    void whereTheDriverSendsTheZoneAnUnknownOneIsRefusedWithTheRemedy() {
        TimeZone.setDefault(new SimpleTimeZone(0, "Mars/Olympus"));

        assertThatThrownBy(() -> DatabaseReadiness.await(withOwnSockets(), Duration.ofMinutes(1)))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll("Mars/Olympus", "-Duser.timezone=UTC");
    }

    /** As with TLS, the startup message then reaches the server as the driver wrote it. */
    private static Database withOwnSockets() {
        Database main = SERVER.main();
        String url = main.jdbcUrl() + "?socketFactory=" + PlainSockets.class.getName();
        return new Database(url, main.user(), main.password());
    }

    public static final class PlainSockets extends UtcSockets {
        @Override
        public Socket createSocket() {
            return new Socket();
        }
    }
}
