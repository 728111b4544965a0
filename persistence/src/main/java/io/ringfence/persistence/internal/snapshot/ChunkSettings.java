package io.ringfence.persistence.internal.snapshot;

import com.typesafe.config.Config;
import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.jdbc.SessionSettings;

/** The section {@code ringfence.chunk-store}, documented in {@code reference.conf}. */
public record ChunkSettings(
        int chunkBytes,
        long writtenBytesPerSecond,
        int connections,
        int waitingMax,
        int batchChunks,
        long connectionTimeoutMillis,
        Config properties) {

    /** HikariCP's minimum. */
    private static final long TIMEOUT_MILLIS_MIN = 250;

    public static ChunkSettings of(Config config) {
        Config section = config.getConfig("ringfence.chunk-store");
        long chunkBytes = between(section, "chunk-bytes", ChunkedSnapshot.CHUNK_BYTES_MAX);
        long speed = between(section, "written-bytes-per-second", Long.MAX_VALUE);
        long timeout = section.getDuration("connection-timeout").toMillis();
        check("connection-timeout in ms", timeout, TIMEOUT_MILLIS_MIN, Integer.MAX_VALUE);
        return new ChunkSettings(
                (int) chunkBytes,
                speed,
                positive(section, "connections"),
                positive(section, "waiting-max"),
                positive(section, "piece-chunks"),
                timeout,
                section.getConfig("properties"));
    }

    private static long between(Config section, String name, long max) {
        return check(name, section.getBytes(name), 1, max);
    }

    private static int positive(Config section, String name) {
        return (int) check(name, section.getInt(name), 1, Integer.MAX_VALUE);
    }

    private static long check(String name, long value, long min, long max) {
        if (value >= min && value <= max) return value;
        throw new StartupException(
                "ringfence.chunk-store.%s is %d, but must be from %d to %d"
                        .formatted(name, value, min, max));
    }

    /** Creates a pool that connects lazily. */
    HikariDataSource pool(Database database) {
        HikariConfig pool = new HikariConfig();
        pool.setPoolName("ringfence-chunks");
        pool.setJdbcUrl(database.jdbcUrl());
        pool.setUsername(database.user());
        pool.setPassword(database.password());
        pool.setMaximumPoolSize(connections);
        pool.setMinimumIdle(0);
        pool.setConnectionTimeout(connectionTimeoutMillis);
        pool.setValidationTimeout(connectionTimeoutMillis);
        pool.setInitializationFailTimeout(-1);
        SessionSettings session = SessionSettings.of(properties);
        pool.setConnectionInitSql(session.statement());
        session.properties()
                .entrySet()
                .forEach(
                        property ->
                                pool.addDataSourceProperty(
                                        property.getKey(),
                                        String.valueOf(property.getValue().unwrapped())));
        return new HikariDataSource(pool);
    }
}
