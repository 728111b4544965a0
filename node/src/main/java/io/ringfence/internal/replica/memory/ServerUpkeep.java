package io.ringfence.internal.replica.memory;

import com.typesafe.config.Config;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.internal.postgres.PostgresSettings;
import io.ringfence.persistence.internal.postgres.ServerSpace;
import io.ringfence.protocol.internal.message.HeapLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the embedded database small while its disk is short of room (ADR 0078). Thread-safe. */
final class ServerUpkeep {
    private static final Logger LOG = LoggerFactory.getLogger(NodeDisk.class);

    /** The WAL passes {@code max_wal_size} by up to this much while a checkpoint runs. */
    private static final long OVERRUN_BYTES = 2 * ServerSpace.SEGMENT_BYTES;

    private static final long GAIN_BYTES_MIN = 4 << 20;
    private static final long PAUSE_MILLIS = 3_000;
    private static final long REPEAT_MILLIS = 60_000;

    private final ServerSpace server;
    private final Executor blocking;
    private volatile long walBytes;

    /** Empty until the server's settings were read. */
    private Optional<Boolean> limited = Optional.empty();

    private boolean running;
    private long dueAtMillis;
    private long warnAtMillis;

    private ServerUpkeep(ServerSpace server, Executor blocking) {
        this.server = server;
        this.blocking = blocking;
    }

    /** Empty unless the journal is in an embedded database. */
    static Optional<ServerUpkeep> of(Config config, Executor blocking) {
        if (!Journal.isEmbedded(config)) return Optional.empty();
        Database database = Journal.database(config);
        String size = PostgresSettings.of(config).server().getOrDefault("max_wal_size", "1GB");
        Path directory = database.files().orElseThrow().getParent();
        return Optional.of(
                new ServerUpkeep(
                        new ServerSpace(database, directory, ServerSpace.bytesOf(size)), blocking));
    }

    Path directory() {
        return server.directory();
    }

    /** Blocks. */
    void measureWal() {
        walBytes = server.walBytes();
    }

    /** What the WAL may still take once it is limited, which happens before the disk is full. */
    long reservedBytes() {
        return growthBytes(ServerSpace.LIMITED_WAL_BYTES);
    }

    private long growthBytes(long walBytesMax) {
        return Math.max(ServerSpace.SEGMENT_BYTES, walBytesMax + OVERRUN_BYTES - walBytes);
    }

    /** Starts what that measurement calls for, unless earlier work still runs. */
    synchronized void onMeasured(DiskMeasure.Room room, long spareBytes, long nowMillis) {
        boolean was = limited.orElse(false);
        long wanted =
                growthBytes(server.walBytesMax()) - reservedBytes() + (was ? 2 * OVERRUN_BYTES : 0);
        boolean limits = room.slackBytes() < wanted || room.level().isAtLeast(HeapLevel.FULL);
        boolean changes = !limited.equals(Optional.of(limits));
        if (running || nowMillis < dueAtMillis || !(changes || room.level() != HeapLevel.ROOM)) {
            return;
        }
        running = true;
        // The first need to limit the WAL must not wait for a pause.
        if (limits || was) dueAtMillis = nowMillis + PAUSE_MILLIS;
        blocking.execute(() -> run(limits, room, spareBytes, nowMillis));
    }

    private void run(boolean limits, DiskMeasure.Room room, long spareBytes, long nowMillis) {
        try {
            if (server.isWalLimited() != limits) server.limitWal(limits);
            synchronized (this) {
                limited = Optional.of(limits);
            }
            if (room.level() == HeapLevel.ROOM) return;
            boolean full = room.level().isAtLeast(HeapLevel.FULL);
            if (full) server.releaseRemovedWal();
            server.shrinkJournal(Math.max(GAIN_BYTES_MIN, room.slackBytes()), spareBytes / 2, full);
        } catch (IOException | SQLException e) {
            failed(e, nowMillis);
        } finally {
            synchronized (this) {
                running = false;
            }
        }
    }

    private synchronized void failed(Exception cause, long nowMillis) {
        dueAtMillis = nowMillis + PAUSE_MILLIS;
        if (nowMillis < warnAtMillis) return;
        warnAtMillis = nowMillis + REPEAT_MILLIS;
        LOG.warn("the database cannot give disk space back now: {}", cause.toString());
    }
}
