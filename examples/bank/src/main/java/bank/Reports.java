package bank;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;

/** Queries the table of accounts and its history, which Ringfence writes. Each result is JSON. */
record Reports(DataSource database) {
    /** These read a state. Opening an account counts as its first booking. */
    private static final String CENTS = "(%1$s ->> 'cents')::bigint";

    private static final String BOOKINGS =
            "1 + (%1$s ->> 'debits')::bigint + (%1$s ->> 'credits')::bigint";

    private static final String REPORT =
            "SELECT json_build_object('bookings', coalesce(sum(%s), 0), 'cents', coalesce(sum(%s), 0)) FROM accounts"
                    .formatted(bookings("state"), cents("state"));

    private static final String ACCOUNTS =
            """
            SELECT coalesce(json_agg(page ORDER BY account), '[]') FROM (
              SELECT key AS account, %s AS cents FROM accounts WHERE key > ? ORDER BY key LIMIT 100
            ) AS page
            """
                    .formatted(cents("state"));

    /**
     * A row that is marked as a gap stands for all bookings between its states. The bookings that
     * no line covers have expired, precede the history, or exceed the limit.
     */
    private static final String STATEMENT =
            """
            SELECT json_build_object(
              'lines', coalesce(json_agg(to_jsonb(line) - 'id' ORDER BY id DESC)
                                  FILTER (WHERE id IS NOT NULL), '[]'),
              'omitted', %s - coalesce(sum(bookings), 0))
            FROM accounts a LEFT JOIN LATERAL (
              SELECT id, time, gap, %s AS balance, %2$s - %s AS cents, %s - %s AS bookings
              FROM accounts_history WHERE key = a.key AND before IS DISTINCT FROM after
              ORDER BY id DESC LIMIT 50
            ) AS line ON true
            WHERE a.key = ? GROUP BY a.key
            """
                    .formatted(
                            bookings("state"),
                            cents("after"),
                            cents("before"),
                            bookings("after"),
                            bookings("before"));

    private static String cents(String column) {
        return "coalesce(" + CENTS.formatted(column) + ", 0)";
    }

    private static String bookings(String column) {
        return "coalesce(" + BOOKINGS.formatted(column) + ", 0)";
    }

    /** The sums of all accounts. */
    String report() throws SQLException {
        return json(REPORT).orElseThrow().replace(" ", "");
    }

    /** The next accounts after that name. */
    String accounts(String after) throws SQLException {
        return json(ACCOUNTS, after).orElseThrow();
    }

    /** The last bookings of an account, the newest first; empty if the table lacks it. */
    Optional<String> statement(String account) throws SQLException {
        return json(STATEMENT, account);
    }

    private Optional<String> json(String query, String... values) throws SQLException {
        try (Connection sql = database.getConnection();
                PreparedStatement statement = sql.prepareStatement(query)) {
            for (int i = 0; i < values.length; i++) statement.setString(i + 1, values[i]);
            try (ResultSet row = statement.executeQuery()) {
                return row.next() ? Optional.of(row.getString(1)) : Optional.empty();
            }
        }
    }
}
