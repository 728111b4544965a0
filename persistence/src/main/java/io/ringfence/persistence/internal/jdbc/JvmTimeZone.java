package io.ringfence.persistence.internal.jdbc;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Properties;
import java.util.TimeZone;

/** Explains why a server rejects the JVM's time zone, which TLS hides from {@link UtcSockets}. */
public final class JvmTimeZone {
    private static final String INVALID_PARAMETER = "22023";

    private JvmTimeZone() {}

    public static Connection connect(String url, Properties properties) throws SQLException {
        try {
            return DriverManager.getConnection(url, properties);
        } catch (SQLException e) {
            boolean rejected =
                    INVALID_PARAMETER.equals(e.getSQLState())
                            && String.valueOf(e.getMessage()).contains("TimeZone");
            if (!rejected) throw e;
            throw new SQLException(
                    ("the server does not know the JVM's time zone %s: start Java with a zone that"
                                    + " it knows, such as -Duser.timezone=UTC")
                            .formatted(TimeZone.getDefault().getID()),
                    INVALID_PARAMETER,
                    e);
        }
    }
}
