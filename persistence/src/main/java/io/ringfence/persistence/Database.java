package io.ringfence.persistence;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.internal.jdbc.JdbcUrl;
import io.ringfence.persistence.internal.jdbc.JvmTimeZone;
import io.ringfence.persistence.internal.jdbc.SessionSettings;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/**
 * The address and the login of a replica's database. {@link #toString} and {@link #address} contain
 * no secret.
 *
 * @param jdbcUrl {@code jdbc:postgresql://HOST:PORT/DATABASE}, optionally with driver parameters
 * @param files a folder in the data directory of an embedded server, writable by this process
 */
public record Database(String jdbcUrl, String user, String password, Optional<Path> files) {
    /** An external database, whose files this process cannot access. */
    public Database(String jdbcUrl, String user, String password) {
        this(jdbcUrl, user, password, Optional.empty());
    }

    /** Throws {@link StartupException}, without revealing secrets, if the URL is invalid. */
    public Database {
        JdbcUrl.check(jdbcUrl);
    }

    /** The URL without its parameters, which may hold a secret. */
    public String address() {
        return JdbcUrl.address(jdbcUrl);
    }

    @Override
    public String toString() {
        return user + " at " + address();
    }

    /** Opens an unpooled connection with that connect, login and socket timeout. */
    public Connection connect(Duration limit) throws SQLException {
        String seconds = Long.toString(Math.max(1, limit.toSeconds()));
        Map<String, String> timeouts =
                Map.of(
                        "connectTimeout",
                        seconds,
                        "loginTimeout",
                        seconds,
                        "socketTimeout",
                        seconds);
        return connect(ConfigFactory.parseMap(timeouts), "ringfence");
    }

    /**
     * Opens an unpooled connection.
     *
     * @param more additional driver properties
     * @param name the application name that the server shows
     */
    public Connection connect(Config more, String name) throws SQLException {
        Properties properties = login(name);
        SessionSettings session = SessionSettings.of(more);
        session.properties()
                .entrySet()
                .forEach(
                        property ->
                                properties.setProperty(
                                        property.getKey(),
                                        String.valueOf(property.getValue().unwrapped())));
        return connect(properties, session);
    }

    private Connection connect(Properties properties, SessionSettings session) throws SQLException {
        Connection connection = JvmTimeZone.connect(jdbcUrl, properties);
        try (Statement statement = connection.createStatement()) {
            statement.execute(session.statement());
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    private Properties login(String name) {
        Properties properties = new Properties();
        properties.setProperty("user", user);
        properties.setProperty("password", password);
        properties.setProperty("ApplicationName", name);
        return properties;
    }
}
