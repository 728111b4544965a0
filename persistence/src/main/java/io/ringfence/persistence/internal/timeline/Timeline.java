package io.ringfence.persistence.internal.timeline;

import io.ringfence.fence.internal.Sql;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;

/**
 * One history of a journal, within which PostgreSQL keeps every commit. A promoted standby and a
 * recovery to a point in time start another timeline of the server. {@code pg_upgrade} and logical
 * replication change the system identifier. A dump that is restored creates another table.
 */
record Timeline(String name) {
    /** Any user may call these functions. The control file has the timeline only much later. */
    private static final String QUERY =
            """
            SELECT format('system %s, timeline %s, table %s/%s',
                (SELECT system_identifier FROM pg_control_system()),
                ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int,
                (SELECT oid FROM pg_database WHERE datname = current_database()),
                to_regclass('event_journal')::oid)
            """;

    /** Fails on a standby. */
    static Timeline of(Connection session) throws SQLException {
        return new Timeline(Sql.one(session, row -> row.getString(1), QUERY));
    }

    long digest() {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8))
                .getLeastSignificantBits();
    }

    @Override
    public String toString() {
        return name;
    }
}
