package io.ringfence.entities;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.SmallDisk;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.Outcome;
import io.ringfence.machines.Registry;
import io.ringfence.machines.RegistryCommand;
import io.ringfence.machines.RegistryCommand.Condition;
import io.ringfence.protocol.Payload;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** A node with default limits on a real file system that is smaller than its default WAL. */
@Tag("ci")
@Order(1)
@EnabledIf(
        value = "io.ringfence.SmallDisk#isAllowed",
        disabledReason = "this user may mount no file system; FullDiskTest assumes a full disk")
class SmallDiskTest {
    private static final int DISK_MEBIBYTES = 250;
    private static final int VALUE_BYTES = 16 << 10;
    private static final int BATCH = 128;

    /** As many values as the disk could hold without any second copy. */
    private static final int VALUES_MAX = (DISK_MEBIBYTES << 20) / VALUE_BYTES;

    private final List<String> texts =
            IntStream.range(0, 16).mapToObj(n -> Notes.text(VALUE_BYTES)).toList();

    @TempDir Path directory;
    private SmallDisk disk;
    private ReplicaHost<?, ?> host;

    private interface Request extends IntFunction<CompletionStage<? extends Outcome<?>>> {}

    @BeforeEach
    void mount() {
        disk = SmallDisk.at(directory, DISK_MEBIBYTES);
    }

    @AfterEach
    void stop() {
        if (host != null) host.close();
        disk.close();
    }

    private <C, R> ReplicaHost<C, R> start(Group<?, C, R> group) throws InterruptedException {
        ReplicaHost<C, R> started =
                TestHosts.alone(
                                group.withVoters("r1"),
                                directory.resolve("data"),
                                TestSettings.REPLICA)
                        .start();
        host = started;
        return started;
    }

    /** Makes one batch of requests, and returns the numbers of those that a full group rejected. */
    private static List<Integer> batch(int from, int to, Request request) {
        var stages = IntStream.range(from, to).mapToObj(request).toList();
        List<Integer> rejected = new ArrayList<>();
        for (int n = from; n < to; n++) {
            Outcome<?> outcome = stages.get(n - from).toCompletableFuture().join();
            if (outcome instanceof Outcome.Done) continue;
            // A command that was sent again while it waited for a snapshot is Unknown.
            assertThat(outcome).asString().contains("r1 is full: the disk of");
            rejected.add(n);
        }
        return rejected;
    }

    /** Returns how many values were tried. */
    private static int fill(Request write) {
        int values = 0;
        while (batch(values, values + BATCH, write).isEmpty()) {
            values += BATCH;
            assertThat(values).isLessThan(VALUES_MAX);
        }
        assertThat(values).as("the values that fit").isGreaterThan(VALUES_MAX / 25);
        return values + BATCH;
    }

    private static void delete(int values, Request delete) {
        for (int from = 0; from < values; from += BATCH) {
            assertThat(batch(from, from + BATCH, delete)).isEmpty();
        }
    }

    /** The node keeps room for a WAL of 64 MiB, and at least for one more file of it. */
    private int walRoomMebibytes() {
        File[] files = directory.resolve("data/postgres/pg_wal").toFile().listFiles(File::isFile);
        long bytes = Stream.of(files).mapToLong(File::length).sum();
        return Math.max(16, 64 - (int) (bytes >> 20));
    }

    /** Fills the disk with other files, until that much is left beside the WAL's room. */
    private void leaveSpare(int mebibytes) {
        int walRoom;
        do {
            walRoom = walRoomMebibytes();
            disk.leave(walRoom + mebibytes);
        } while (walRoom != walRoomMebibytes());
    }

    private void awaitRecovery(Request write) throws IOException {
        await(() -> assertThat(batch(0, BATCH, write)).isEmpty());
        assertThat(Files.readString(directory.resolve("data/postgres/postgres.log")))
                .doesNotContain("No space left");
    }

    private String text(int n) {
        return texts.get(n % texts.size());
    }

    @Test
    void entitiesStayUpUnderUpdatesAndRecoverAfterTheirDeletion()
            throws InterruptedException, IOException {
        var notes = start(Group.of("notes", new Notes())).entities(Notes.class);
        Request write = n -> notes.submit(new Notes.Write("n" + n, text(n)), TIMEOUT);
        int values = fill(write);

        // The WAL and the journal each store an update, so these would take all the free space.
        long updates = directory.toFile().getUsableSpace() / (2 * VALUE_BYTES);
        for (int made = 0; made < updates; made += BATCH) batch(0, BATCH, write);

        assertThat(done(notes.state("n1", TIMEOUT)).text()).isEqualTo(text(1));
        long full = segmentBytes();
        delete(values, n -> notes.submit(new Notes.Delete("n" + n), TIMEOUT));
        awaitRecovery(write);
        await(() -> assertThat(segmentBytes()).isLessThan(full / 2));
    }

    private long segmentBytes() {
        File[] files = directory.resolve("data/entities/notes-0").toFile().listFiles();
        return Stream.of(files).mapToLong(File::length).sum();
    }

    @Test
    void aRegistryDeletesAndRecoversAlsoWhenOtherFilesTakeMostOfItsRoom()
            throws InterruptedException, IOException {
        var registry = start(Group.of("registry", Registry.machine()));
        Request write =
                n ->
                        registry.submit(
                                new RegistryCommand.Put(
                                        "k" + n, Payload.utf8(text(n)), Condition.NONE),
                                TIMEOUT);
        int values = fill(write);

        // With the room of the deleted values, that is above the mark of an empty node.
        leaveSpare(26);
        registry.group().thenCompose(group -> group.snapshot(TIMEOUT)).toCompletableFuture().join();

        done(registry.query(new RegistryCommand.Get("k1"), TIMEOUT));
        delete(
                values,
                n -> registry.submit(new RegistryCommand.Delete("k" + n, Condition.NONE), TIMEOUT));
        awaitRecovery(write);
    }
}
