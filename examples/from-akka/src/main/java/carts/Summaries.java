package carts;

import java.sql.Connection;
import java.sql.SQLException;

/** The read model. It adds up the pieces, so a lost or repeated event would show. */
final class Summaries {
    private static final String ADD =
            """
            INSERT INTO cart_summary AS s VALUES (?, ?, ?) ON CONFLICT (cart)
            DO UPDATE SET pieces = s.pieces + excluded.pieces, last_item = excluded.last_item
            """;

    private Summaries() {}

    static void apply(Connection sql, String cart, Cart.Event event) throws SQLException {
        if (event instanceof Cart.Added e) Sql.update(sql, ADD, cart, e.pieces(), e.item());
        if (event instanceof Cart.Removed e) Sql.update(sql, ADD, cart, -e.pieces(), e.item());
    }
}
