package bank;

import io.ringfence.outbox.Published;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;

/** A read model in PostgreSQL, with a row for each event of an account. */
public record Bookings(DataSource database) {
    public static final String TABLE =
            "CREATE TABLE IF NOT EXISTS bookings (account TEXT NOT NULL, cents BIGINT NOT NULL)";

    /** Ringfence commits the row together with the outbox's position, so it is written once. */
    static void insert(Connection sql, String account, Published<Account.Event> next)
            throws SQLException {
        try (PreparedStatement insert =
                sql.prepareStatement("INSERT INTO bookings VALUES (?, ?)")) {
            insert.setString(1, account);
            insert.setLong(2, cents(next.event()));
            insert.executeUpdate();
        }
    }

    private static long cents(Account.Event event) {
        if (event instanceof Account.Debited e) return -e.cents();
        return event instanceof Account.Credited e ? e.cents() : Account.GIFT_CENTS;
    }

    /** The sums of all accounts, as JSON. */
    String report() throws SQLException {
        try (Connection sql = database.getConnection();
                Statement query = sql.createStatement();
                ResultSet sums = query.executeQuery("SELECT count(*), sum(cents) FROM bookings")) {
            sums.next();
            return "{\"bookings\":%s,\"cents\":%s}".formatted(sums.getLong(1), sums.getLong(2));
        }
    }
}
