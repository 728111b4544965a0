package io.ringfence.persistence.jdbc;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.ZoneId;
import java.util.Properties;
import java.util.TimeZone;

/** Connects to a server that gets the JVM's time zone despite {@link UtcSockets}, as with TLS. */
public final class JvmTimeZone {
    private static final String INVALID_PARAMETER = "22023";

    private JvmTimeZone() {}

    /**
     * If the server rejects an abbreviation such as {@code JST}, the JVM's zone gets its full name,
     * which {@link ZoneId#systemDefault} has anyway. No time changes, and pools can connect too.
     */
    public static Connection connect(String url, Properties properties) throws SQLException {
        String zone = TimeZone.getDefault().getID();
        try {
            return DriverManager.getConnection(url, properties);
        } catch (SQLException e) {
            boolean rejected =
                    INVALID_PARAMETER.equals(e.getSQLState())
                            && String.valueOf(e.getMessage()).contains("TimeZone");
            if (!rejected) throw e;
            if (!ZoneId.SHORT_IDS.containsKey(zone)) throw unknown(zone, e);
            TimeZone.setDefault(TimeZone.getTimeZone(ZoneId.of(zone, ZoneId.SHORT_IDS)));
            return connect(url, properties);
        }
    }

    private static SQLException unknown(String zone, SQLException e) {
        return new SQLException(
                ("the server does not know the JVM's time zone %s: start Java with a zone that it"
                                + " knows, such as -Duser.timezone=UTC")
                        .formatted(zone),
                INVALID_PARAMETER,
                e);
    }
}
