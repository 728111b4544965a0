package io.ringfence.together;

import static io.ringfence.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.ReplicaHost;
import io.ringfence.SmallDisk;
import io.ringfence.TestMember;
import io.ringfence.internal.replica.memory.NodeDisk;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.internal.postgres.ServerSpace;
import io.ringfence.protocol.internal.message.HeapLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;

/**
 * The disks of a scenario's nodes. Each is a small file system where one can be mounted. Elsewhere
 * the nodes assume their free space.
 */
final class Disks implements AutoCloseable {
    private static final int MEBIBYTES = 600;

    private final boolean real = SmallDisk.isAllowed();
    private final Map<Path, SmallDisk> mounted = new HashMap<>();

    void add(Path directory) {
        if (real) mounted.put(directory, SmallDisk.at(directory, MEBIBYTES));
    }

    /** Returns once the node has noticed. */
    void leave(Path directory, ReplicaHost<?, ?> host, int mebibytes) throws SQLException {
        NodeDisk disk = NodeDisk.of(host.system());
        if (real && (long) mebibytes << 20 < ServerSpace.SEGMENT_BYTES) startWalSegment(host);
        if (real) mounted.get(directory).leave(mebibytes);
        else disk.assumeFreeBytes((long) mebibytes << 20);
        await(() -> assertThat(disk.level()).isNotEqualTo(HeapLevel.ROOM));
    }

    /** No node can keep its database up if the WAL needs a file that no longer fits (ADR 0078). */
    private static void startWalSegment(ReplicaHost<?, ?> host) throws SQLException {
        Database database = Journal.database(host.system().settings().config());
        try (Connection connection = database.connect(TestMember.TIMEOUT);
                Statement statement = connection.createStatement()) {
            statement.execute("SELECT pg_switch_wal()");
            // The first record creates the file.
            statement.execute("SELECT pg_logical_emit_message(true, '', '')");
        }
    }

    void free(Path directory, ReplicaHost<?, ?> host) {
        NodeDisk disk = NodeDisk.of(host.system());
        if (real) mounted.get(directory).free();
        else disk.assumeFreeBytes(Long.MAX_VALUE);
        await(() -> assertThat(disk.level()).isEqualTo(HeapLevel.ROOM));
    }

    void assertNoDatabaseRanOutOfSpace() throws IOException {
        for (Path each : mounted.keySet()) {
            assertThat(Files.readString(each.resolve("data/postgres/postgres.log")))
                    .doesNotContain("No space left");
        }
    }

    @Override
    public void close() {
        mounted.values().forEach(SmallDisk::close);
    }
}
