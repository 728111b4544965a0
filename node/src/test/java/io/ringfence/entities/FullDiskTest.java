package io.ringfence.entities;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.Internals;
import io.ringfence.entities.Shop.Order;
import io.ringfence.entity.ImportedEntity;
import io.ringfence.internal.Contexts;
import io.ringfence.internal.replica.memory.NodeDisk;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.message.HeapLevel;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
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

    private ReplicaSetup<?, ?> setup(Group<?, ?, ?> group, Path directory) {
        Database login = server.database();
        return TestHosts.alone(group.withVoters("r1"), directory, TestSettings.REPLICA)
                .withDatabase(new Database(login.jdbcUrl(), login.user(), login.password()));
    }

    /** The deletes are too few and too small for a snapshot, and would fit into the log's tail. */
    @Test
    void deletesAloneGiveTheDiskBackAlsoBeforeItIsFull(@TempDir Path directory)
            throws InterruptedException {
        try (var host = setup(NOTES, directory).start()) {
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

    /** The handler's commands add data too. The test follows the files, as a small disk would. */
    @Test
    void aBacklogGivesTheDiskBackByItself(@TempDir Path directory) throws InterruptedException {
        CountDownLatch receiver = new CountDownLatch(1);
        var consumer =
                EntityOutbox.each(
                        "slow",
                        Notes.Written.class,
                        (id, next) -> {
                            receiver.await();
                            return id.equals("n")
                                    ? Optional.of(new Notes.Write("seen" + next.sequence(), "x"))
                                    : Optional.empty();
                        });
        try (var host = setup(NOTES, directory).withOutbox(NOTES, consumer.fromNow()).start()) {
            var notes = host.entities(Notes.class);
            NodeDisk disk = NodeDisk.of(host.system());
            EntryId last = fillTheFeed(host, directory);

            done(replica(host).skip("slow", last, TIMEOUT));
            await(() -> assertThat(segmentBytes(directory)).as("on a roomy disk").isLessThan(MIB));

            fillTheFeed(host, directory);
            Runnable follow = () -> disk.assumeFreeBytes(54 * MIB - segmentBytes(directory));
            follow.run();
            await(
                    () ->
                            assertThat(
                                            join(
                                                    notes.submit(
                                                            new Notes.Write(Notes.text(9), "x"),
                                                            TIMEOUT)))
                                    .asString()
                                    .contains("r1 is full"));
            assertThat(disk.level()).isEqualTo(HeapLevel.FULL);

            receiver.countDown();
            await(
                    () -> {
                        follow.run();
                        assertThat(disk.level()).isEqualTo(HeapLevel.WARNING);
                    });
            await(() -> done(notes.submit(new Notes.Write("later", "x"), TIMEOUT)));
        }
    }

    /** Returns the entry of the last event. */
    private static EntryId fillTheFeed(ReplicaHost<?, ?> host, Path directory) {
        Notes.Write write = new Notes.Write("n", Notes.text(200_000));
        EntryId last = EntryId.ZERO;
        for (int n = 0; n < 110; n++) {
            last =
                    ((Outcome.Done<String>) join(host.entities(Notes.class).submit(write, TIMEOUT)))
                            .at();
        }
        done(replica(host).snapshot(TIMEOUT));
        await(() -> assertThat(segmentBytes(directory)).isBetween(21 * MIB, 26 * MIB));
        return last;
    }

    private static GroupHandle<?, ?> replica(ReplicaHost<?, ?> host) {
        return Internals.of(host.partitioned(NOTES))
                .current()
                .orElseThrow()
                .replica(0)
                .orElseThrow();
    }

    private static long segmentBytes(Path directory) {
        File[] files = directory.resolve("entities/notes-0").toFile().listFiles();
        return Stream.ofNullable(files).flatMap(Stream::of).mapToLong(File::length).sum();
    }

    @Test
    void aNodeWarnsAndThenRejectsNewEntitiesButNotDeletes(@TempDir Path directory)
            throws InterruptedException {
        try (var host = setup(Shop.group(), directory).start()) {
            var orders = host.entities(Order.class);
            var stock = host.entities(Shop.Stock.class);
            var update = new Shop.Stock.Add("tea", 1);
            join(stock.submit(update, "first", TIMEOUT)).orElseThrow();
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
            var imported = Source.single(ImportedEntity.of("rice", 1L)).via(stock.importFlow());
            assertThat(imported.runWith(Sink.last(), host.system()))
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withMessageContaining("\"rice\" cannot be imported")
                    .withMessageContaining("r1 is full");
            join(stock.submit(update, TIMEOUT)).orElseThrow();
            assertThat(join(stock.submit(update, "new", TIMEOUT)))
                    .as("a new idempotency key adds data")
                    .asString()
                    .contains("r1 is full");

            assume(host, 12 * MIB, HeapLevel.CRITICAL);
            assertThat(join(stock.submit(update, TIMEOUT))).asString().contains("r1 is full");
            assertThat(done(stock.submit(update, "first", TIMEOUT))).isOne();
            join(orders.submit(new Order.Close("a"), "close", TIMEOUT)).orElseThrow();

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
