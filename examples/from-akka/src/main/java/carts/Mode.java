package carts;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Which system has the carts. It is one row in the old service's database. */
enum Mode {
    /** The old service serves. */
    OLD,
    /** New requests wait, and those in flight can still write to the journal. */
    LEAVING_OLD,
    /** Requests wait. From here on the trigger in {@code switch.sql} rejects the old entities. */
    FENCED,
    /** Ringfence serves. */
    NEW,
    /** Requests wait, while Ringfence is frozen and its consumers catch up. */
    LEAVING_NEW;

    /**
     * @param version increases with each change of the mode
     */
    record Stored(Mode mode, long version) {}

    boolean serves() {
        return this == OLD || this == NEW;
    }

    static Stored read(Connection sql) throws SQLException {
        try (Statement statement = sql.createStatement();
                ResultSet row = statement.executeQuery("SELECT mode, version FROM cart_mode")) {
            row.next();
            return new Stored(valueOf(row.getString(1)), row.getLong(2));
        }
    }

    void store(Connection sql) throws SQLException {
        String update = "UPDATE cart_mode SET mode = ?, version = version + 1 WHERE mode <> ?";
        Sql.update(sql, update, name(), name());
    }
}
