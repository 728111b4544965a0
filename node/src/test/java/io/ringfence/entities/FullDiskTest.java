package io.ringfence.entities;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.internal.Internals;
import io.ringfence.entities.Shop.Order;
import io.ringfence.internal.Contexts;
import io.ringfence.internal.replica.memory.NodeDisk;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.message.HeapLevel;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group of entities on a node that assumes a full disk, and whose database is elsewhere. */
@Tag("ci")
class FullDiskTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long MIB = 1 << 20;
    private static final Group<?, ?, ?> NOTES = Group.of("notes", new Notes()).withVoters("r1");

    private DataDirectory elsewhere;
    private EmbeddedPostgres server;

    @BeforeEach
    void startDatabase(@TempDir Path directory) throws InterruptedException {
        elsewhere = DataDirectory.open(directory, "any", ReplicaId.of("r1"));
        server = EmbeddedPostgres.start(elsewhere);
    }

    @AfterEach
    void stopDatabase() {
        server.stop();
        elsewhere.close();
    }

    private ReplicaHost<?, ?> start(Group<?, ?, ?> group, Path directory)
            throws InterruptedException {
        Database login = server.database();
        return TestHosts.alone(group.withVoters("r1"), directory, TestSettings.REPLICA)
                .withDatabase(new Database(login.jdbcUrl(), login.user(), login.password()))
                .start();
    }

    /** The deletes are too few and too small for a snapshot, and would fit into the log's tail. */
    @Test
    void deletesAloneGiveTheDiskBackAlsoBeforeItIsFull(@TempDir Path directory)
            throws InterruptedException {
        try (var host = start(NOTES, directory)) {
            var notes = host.entities(Notes.class);
            String text = Notes.text(200_000);
            List<String> ids = IntStream.range(0, 200).mapToObj(n -> "n" + n).toList();
            for (String id : ids) done(notes.submit(new Notes.Write(id, text), TIMEOUT));
            var group = host.partitioned(NOTES);
            var replica = Internals.of(group).current().orElseThrow().replica(0).orElseThrow();
            done(replica.snapshot(TIMEOUT));
            var segments = Contexts.of(replica).storage().segments().orElseThrow();
            await(() -> assertThat(segments.listedBytes()).isGreaterThan(38 * MIB));

            for (String id : ids) done(notes.submit(new Notes.Drop(id), TIMEOUT));

            await(() -> assertThat(segmentBytes(directory)).isLessThan(17 * MIB));
        }
    }

    private static long segmentBytes(Path directory) {
        File[] files = directory.resolve("entities/notes-0").toFile().listFiles();
        return Stream.of(files).mapToLong(File::length).sum();
    }

    @Test
    void aNodeWarnsAndThenRejectsNewEntitiesButNotDeletes(@TempDir Path directory)
            throws InterruptedException {
        try (var host = start(Shop.group(), directory)) {
            var orders = host.entities(Order.class);
            var stock = host.entities(Shop.Stock.class);
            var update = new Shop.Stock.Add("tea", 1);
            join(stock.submit(update, TIMEOUT)).orElseThrow();
            assume(host, 60 * MIB, HeapLevel.WARNING);
            await(
                    () ->
                            assertThat(join(host.readiness()).reason())
                                    .contains("are ready", "running out of room"));
            join(orders.submit(new Order.Move("a", Order.Status.PLACED), TIMEOUT)).orElseThrow();

            assume(host, 25 * MIB, HeapLevel.FULL);
            Order.Command another = new Order.Move("b", Order.Status.PLACED);
            assertThat(join(orders.submit(another, TIMEOUT)))
                    .asString()
                    .contains("r1 is full: the disk of " + directory, "has 25 MiB free");
            join(stock.submit(update, TIMEOUT)).orElseThrow();

            assume(host, 12 * MIB, HeapLevel.CRITICAL);
            assertThat(join(stock.submit(update, TIMEOUT))).asString().contains("r1 is full");
            join(orders.submit(new Order.Close("a"), TIMEOUT)).orElseThrow();

            NodeDisk disk = NodeDisk.of(host.system());
            disk.assumeFreeBytes(4 * MIB);
            assertThat(disk.hasRoomFor(1)).as("room for the snapshot of an empty state").isTrue();
            assertThat(disk.hasRoomFor(MIB)).as("room for a large snapshot").isFalse();

            assume(host, 300 * MIB, HeapLevel.ROOM);
            join(orders.submit(another, TIMEOUT)).orElseThrow();
        }
    }

    /** The leader learns the level with the acknowledgement of the next entry. */
    private static void assume(ReplicaHost<?, ?> host, long freeBytes, HeapLevel level) {
        NodeDisk disk = NodeDisk.of(host.system());
        disk.assumeFreeBytes(freeBytes);
        await(() -> assertThat(disk.level()).isEqualTo(level));
        join(host.entities(Order.class).submit(new Order.Close("none"), TIMEOUT)).orElseThrow();
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
