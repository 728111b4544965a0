package io.ringfence.persistence;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.internal.snapshot.ChunkStore;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.DatabaseChunkStore;
import io.ringfence.persistence.internal.snapshot.SnapshotWriter;
import io.ringfence.protocol.ReplicaId;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.Stream;

/** Runs a node's startup up to the database in a separate JVM, until it is killed. */
final class ChildNode {
    private ChildNode() {}

    /**
     * Arguments: the data directory, the replica, and the target stage: {@code lock}, {@code
     * postgres}, or {@code chunks}, which writes one snapshot and part of another.
     */
    public static void main(String[] arguments) throws InterruptedException {
        ReplicaId replica = ReplicaId.of(arguments[1]);
        DataDirectory directory = DataDirectory.open(Path.of(arguments[0]), "g", replica);
        System.out.println("reached " + reach(arguments[2], directory, replica));
        new CountDownLatch(1).await();
    }

    private static String reach(String what, DataDirectory directory, ReplicaId replica)
            throws InterruptedException {
        if (what.equals("lock")) return directory.path().toString();
        Database database = EmbeddedPostgres.start(directory).database();
        return what.equals("chunks") ? writing(database, replica) : database.jdbcUrl();
    }

    private static String writing(Database database, ReplicaId replica)
            throws InterruptedException {
        Schema.prepare(database);
        Config config = Timeouts.GENEROUS.withFallback(ConfigFactory.load());
        ChunkStore store = DatabaseChunkStore.open(database, config, "g", replica);
        ChunkedSnapshot named =
                ChunkFixture.write(store, ChunkFixture.OLD, ChunkFixture.records(2000, 1));
        CountDownLatch begun = new CountDownLatch(1000);
        Iterator<byte[]> endless =
                Stream.generate(() -> new byte[10_000]).peek(any -> begun.countDown()).iterator();
        SnapshotWriter.write(
                store, ChunkFixture.NEW, ChunkFixture.of(endless), ForkJoinPool.commonPool());
        begun.await();
        return named.contentKey();
    }
}
