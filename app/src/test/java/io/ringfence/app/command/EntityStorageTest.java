package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.internal.Internals;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.entities.Shop;
import io.ringfence.entities.Shop.Stock;
import io.ringfence.http.OperatorHttp;
import io.ringfence.internal.Contexts;
import io.ringfence.internal.ReplicaFiles;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.entity.store.EntityDirectory;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.outbox.Published;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.log.Snapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The segments of hosts with PostgreSQL, through restarts and the operator's commands. */
class EntityStorageTest {
    private static final int ARTICLES = 200;
    private static final String SEGMENT = ".segment";
    private static final String HEAD = ".head";

    @TempDir Path root;
    private final Terminal terminal = new Terminal();

    private final Group<?, ?, ?> group = Shop.group().withVoters("r1");
    private TestHosts hosts;
    private ReplicaHost<?, ?> host;
    private Path data;
    private long items;
    private List<EntityOutbox<Stock.Counted>> consumers = List.of();
    private volatile boolean down = true;

    private void fill() throws InterruptedException {
        hosts = new TestHosts(root, TestSettings.INSPECTED, List.of("r1"));
        data = root.resolve("r1");
        host = start("r1", data);
        addToAll();
    }

    @AfterEach
    void stop() {
        host.close();
    }

    @Test
    void aSoleVoterSurvivesDamageToEitherCopy() throws Exception {
        fill();
        aSnapshotFailsWithoutTheDirectory("cannot be written", "free space");
        aRestartKeepsTheFilesAndRepairsTheirCopies();
        aRestartWritesADeletedDirectoryFromTheCopies();
        aSnapshotRepairsADamagedSegment();
        addToAll();
        aSnapshotFailsWithoutTheDirectory(directory().toString());
        aPurgeRemovesADeletedEntityFromBothCopies();
    }

    private void aPurgeRemovesADeletedEntityFromBothCopies() {
        assertThat(copyOf(data, newest(data, SEGMENT)))
                .matches(chunk -> ReplicaFiles.contains(chunk, "further"));
        online("entity", "delete", "stock", "further");

        done(host.partitioned(group).purge(TIMEOUT));

        assertThat(ReplicaFiles.list(directory(), ""))
                .noneMatch(file -> ReplicaFiles.contains(file, "further"));
        assertThat(chunks(data)).noneMatch(file -> ReplicaFiles.contains(file, "further"));
        addToAll();
    }

    private static List<Path> chunks(Path node) {
        return ReplicaFiles.list(node.resolve("postgres/ringfence_chunks"), "");
    }

    private void aSnapshotFailsWithoutTheDirectory(String... why) throws IOException {
        Path aside = root.resolve("aside");
        Files.move(Files.createDirectories(directory()), aside);
        Files.writeString(directory(), "not a directory");

        mark();

        await(() -> assertThat(replica().published().snapshotFailure()).isPresent());
        assertThat(replica().published().snapshotFailure().orElseThrow().reason()).contains(why);
        addToAll();
        Files.delete(directory());
        Files.move(aside, directory());
        snapshot();
    }

    private void aRestartKeepsTheFilesAndRepairsTheirCopies() throws Exception {
        addToAll();
        host.close();
        Path segment = newest(data, SEGMENT);
        FileTime written = Files.getLastModifiedTime(segment);
        Path leftover = Files.writeString(segment.resolveSibling("leftover"), "of a crash");
        ReplicaFiles.damage(copyOf(data, segment));
        ReplicaFiles.damage(copyOf(data, newest(data, HEAD)));

        assertThat(offline(Exit.REJECTED, "journal", "inspect", "--group=shop-0"))
                .containsOnlyOnce("copies of segments: 1, ")
                .containsOnlyOnce("DAMAGE the copy of a segment")
                .containsOnlyOnce("DAMAGE snapshot");
        host = start("r1", data);

        addToAll();
        await(() -> assertThat(leftover).doesNotExist());
        await(() -> copyOf(data, segment));
        assertThat(Files.getLastModifiedTime(segment)).isEqualTo(written);
    }

    private void aRestartWritesADeletedDirectoryFromTheCopies() throws Exception {
        Path older = newest(data, SEGMENT);
        snapshot();
        host.close();
        byte[] intact = Files.readAllBytes(newest(data, SEGMENT));
        anInspectionFindsDamageAndRepairsNothing(older, newest(data, SEGMENT));

        host = start("r1", data);

        addToAll();
        assertThat(newest(data, SEGMENT)).hasBinaryContent(intact);
    }

    /** Deletes the directory. Only the snapshot before the newest lists {@code older}. */
    private void anInspectionFindsDamageAndRepairsNothing(Path older, Path newest)
            throws IOException {
        String[] inspect = {"journal", "inspect", "--group=shop-0"};
        Files.delete(older);
        assertThat(offline(Exit.OK, inspect)).containsOnlyOnce(older + " is missing");

        ReplicaFiles.damage(newest);
        assertThat(offline(Exit.REJECTED, inspect))
                .containsOnlyOnce("DAMAGE")
                .contains(newest + " is damaged");

        new EntityDirectory(directory()).delete();
        assertThat(offline(Exit.REJECTED, inspect))
                .contains(newest + " is missing; the database has a copy");
        assertThat(directory()).doesNotExist();
    }

    /** One article changes, so the next snapshot needs the others from the segment. */
    private void aSnapshotRepairsADamagedSegment() throws IOException {
        snapshot();
        done(host.entities(Stock.class).submit(new Stock.Add("further", 1), TIMEOUT));
        Files.write(newest(data, SEGMENT), new byte[0]);

        snapshot();

        assertThat(newest(data, SEGMENT))
                .content(StandardCharsets.ISO_8859_1)
                .contains("further")
                .hasSizeGreaterThan(ARTICLES * 100);
    }

    /** The chunk of that node's database with the bytes of that file. */
    private static Path copyOf(Path node, Path file) {
        try {
            for (Path chunk : chunks(node)) {
                if (Files.mismatch(chunk, file) < 0) return chunk;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        throw new AssertionError("no chunk is a copy of " + file);
    }

    @Test
    void theSegmentsFollowARestoreARecoveryAMoveAndEmptying() throws Exception {
        Set<Published<Stock.Counted>> live = Collections.synchronizedSet(new LinkedHashSet<>());
        Set<Published<Stock.Counted>> delayed = Collections.synchronizedSet(new LinkedHashSet<>());
        consumers =
                List.of(
                        EntityOutbox.batches("live", Stock.Counted.class, live::addAll).fromNow(),
                        EntityOutbox.batches(
                                        "delayed",
                                        Stock.Counted.class,
                                        batch -> {
                                            if (down) throw new IOException("the receiver is down");
                                            delayed.addAll(batch);
                                        })
                                .fromNow());
        fill();
        await(() -> assertThat(live).hasSize(ARTICLES));
        String backup = root.resolve("backup").toString();
        online("backup", backup);
        host.close();
        offline(Exit.OK, "empty-replica", "--group", "shop-0", "--yes");
        assertThat(directory()).doesNotExist();
        aDamagedBackupIsRejected(Path.of(backup));

        data = root.resolve("restored");
        offline(Exit.OK, "restore", backup, "--voters", "r1");
        host = start("r1", data);
        addToAll();
        host.close();

        offline(Exit.OK, "recover-group", "--group", "shop-0", "--yes");
        offline(Exit.OK, "journal", "inspect", "--group=shop-0");
        host = start("r1", data);
        addToAll();

        try (ReplicaHost<?, ?> second = start("r2", root.resolve("r2"))) {
            online("member", "add", "r2");
            await(() -> online("drain", "r1"));
            await(() -> assertThat(directory()).doesNotExist());
            assertThat(done(second.entities(Stock.class).state(article(0), TIMEOUT)))
                    .isEqualTo(items);
            await(() -> copyOf(root.resolve("r2"), newest(root.resolve("r2"), SEGMENT)));
            addToAll();

            down = false;
            await(
                    () ->
                            assertThat(List.of(live.size(), delayed.size()))
                                    .containsOnly((int) items * ARTICLES));
            assertThat(delayed)
                    .as("the backlog, with the same keys")
                    .containsExactlyElementsOf(live);
        }
    }

    /** A whole backup is checked first, and the file of one partition while it is restored. */
    private void aDamagedBackupIsRejected(Path backup) throws IOException {
        Path file = backup.resolve("shop-0.backup");
        byte[] intact = Files.readAllBytes(file);
        assertThat(intact).asString(StandardCharsets.ISO_8859_1).startsWith("ringfence backup 2");
        byte[] flipped = intact.clone();
        flipped[intact.length - ARTICLES * 50] ^= 1;
        String[] whole = {"restore", backup.toString(), "--voters=r1"};
        Path alone = root.resolve("alone.backup");
        String[] one = {"restore", alone.toString(), "--group=shop-0", "--partitions=1"};

        Files.write(file, flipped);
        assertThat(offline(Exit.REJECTED, whole))
                .contains("shop-0.backup is damaged: its checksum differs");
        Files.write(file, Arrays.copyOf(intact, intact.length - 1));
        assertThat(offline(Exit.REJECTED, whole))
                .contains("shop-0.backup is damaged: its end is missing");
        Files.write(alone, flipped);
        assertThat(offline(Exit.REJECTED, one)).contains("is damaged", "checksum");
        Files.write(file, intact);
    }

    private ReplicaHost<?, ?> start(String node, Path directory) throws InterruptedException {
        Config joining = ConfigFactory.parseString("ringfence.join = " + !node.equals("r1"));
        ReplicaSetup<?, ?> setup = hosts.setup(node, group, directory).withOverrides(joining);
        for (EntityOutbox<Stock.Counted> each : consumers) setup = setup.withOutbox(group, each);
        return setup.start();
    }

    /** Long enough for several pages. */
    private static String article(int number) {
        return number + "-".repeat(100);
    }

    private void addToAll() {
        var stock = host.entities(Stock.class);
        var replies =
                IntStream.range(0, ARTICLES)
                        .mapToObj(n -> stock.submit(new Stock.Add(article(n), 1), TIMEOUT))
                        .toList();
        items++;
        for (var reply : replies) assertThat(done(reply)).isEqualTo(items);
    }

    private EntryId mark() {
        return host.partitioned(group)
                .snapshot(TIMEOUT)
                .toCompletableFuture()
                .join()
                .get(0)
                .orElseThrow();
    }

    /**
     * Waits until the journal names it, and only its files and those of the one before are left.
     */
    private void snapshot() {
        EntryId at = mark();
        await(
                () -> {
                    assertThat(
                                    replica()
                                            .published()
                                            .replica()
                                            .flatMap(view -> view.state().snapshot())
                                            .map(Snapshot::at))
                            .contains(at);
                    assertThat(newest(data, HEAD).getFileName().toString())
                            .startsWith(at.index().value() + "-");
                    assertThat(ReplicaFiles.list(directory(), HEAD)).hasSizeLessThanOrEqualTo(2);
                    assertThat(ReplicaFiles.list(directory(), SEGMENT)).hasSizeLessThanOrEqualTo(2);
                });
    }

    private GroupContext replica() {
        return Contexts.of(
                Internals.of(host.partitioned(group))
                        .current()
                        .orElseThrow()
                        .replica(0)
                        .orElseThrow());
    }

    private Path directory() {
        return EntityDirectory.of(data, "shop-0").path();
    }

    private static Path newest(Path node, String ending) {
        return ReplicaFiles.newest(
                ReplicaFiles.list(EntityDirectory.of(node, "shop-0").path(), ending));
    }

    private void online(String... line) {
        try (OperatorHttp server = OperatorHttp.start(host, "127.0.0.1", 0)) {
            run(Exit.OK, Map.of("RINGFENCE_URL", server.urlAt("127.0.0.1")), line);
        }
    }

    private String offline(int exit, String... line) {
        return run(
                exit,
                Map.of("RINGFENCE_REPLICA", "r1", "RINGFENCE_DATA_DIR", data.toString()),
                line);
    }

    private String run(int exit, Map<String, String> environment, String... line) {
        assertThat(terminal.run(environment, line))
                .as(() -> terminal.out() + terminal.err())
                .isEqualTo(exit);
        return terminal.out() + terminal.err();
    }
}
