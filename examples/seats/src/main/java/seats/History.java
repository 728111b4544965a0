package seats;

import io.ringfence.outbox.Published;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Timestamp;

/** The read model: one row for each change of a seat. Its table is in {@code schema.sql}. */
final class History {
    private static final String INSERT =
            "INSERT INTO seat_history (seat, status, customer, held_until, changed_at) VALUES (?,"
                    + " ?, ?, ?, ?)";

    private History() {}

    static void insert(Connection sql, Published<Seats.Changed> next) throws SQLException {
        Seats.Seat seat = next.event().seat();
        try (PreparedStatement insert = sql.prepareStatement(INSERT)) {
            insert.setString(1, next.event().id());
            insert.setString(2, seat.status().name());
            insert.setString(3, seat.customer());
            insert.setTimestamp(4, new Timestamp(seat.untilMillis()));
            insert.setTimestamp(5, Timestamp.from(next.time()));
            insert.executeUpdate();
        }
    }
}
