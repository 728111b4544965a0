package io.ringfence.internal.replica.entity.store;

import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * What {@link SegmentCrashTest} runs in a separate JVM. The snapshot of each round has its number
 * as the index.
 */
final class KilledReplica {
    static final int ROUNDS = 5;

    private KilledReplica() {}

    /** The second round starts with a purge. */
    static EntityMap after(EntityMap state, int from, int to) {
        EntityMap now = state;
        for (int round = from + 1; round <= to; round++) {
            if (round == 2) now = now.merged();
            now =
                    StoredReplica.filled(now, 70 * round, 70 * round + 110, round)
                            .with(StoredReplica.id(70 * round - 1), null);
        }
        return now;
    }

    static StoredReplica open(Path data) throws IOException {
        Path chunks = Files.createDirectories(data.resolve("chunks"));
        return new StoredReplica(data, disk -> new FileChunks(chunks));
    }

    static Path journal(Path data) {
        return data.resolve("journal");
    }

    private static void record(StoredReplica replica, Path data, ChunkedSnapshot head)
            throws IOException {
        FileChunks.replace(journal(data), FileChunks.nameOf(head).getBytes(StandardCharsets.UTF_8));
        replica.record(head);
        replica.dropOthers();
    }

    /**
     * Arguments: the data directory, that of another replica, and the snapshot of round 4 that it
     * has.
     */
    public static void main(String[] arguments) throws Exception {
        Path data = Path.of(arguments[0]);
        StoredReplica source = open(Path.of(arguments[1]));
        source.newest = FileChunks.named(arguments[2]);
        StoredReplica replica = open(data);
        EntityMap state = replica.files.empty();
        for (int round = 1; round <= 3; round++) {
            state = after(state, round - 1, round);
            record(replica, data, replica.prepare(state));
        }

        replica.receive(source);
        record(replica, data, source.newest);
        state = after(replica.restore(), 4, ROUNDS);

        replica.configure(false, true);
        record(replica, data, replica.prepare(state));

        replica.damage(replica.segments().get(0));
        replica.files.repair().mendingLater().mend(replica.segments().get(0), new IOException());
        replica.settle();
        replica.directory.verify(replica.segments().get(0));
    }
}
