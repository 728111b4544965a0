package io.ringfence.app.command;

import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestMember;
import io.ringfence.TestPorts;
import io.ringfence.TestSettings;
import io.ringfence.entities.Shop;
import io.ringfence.entities.Shop.Stock;
import io.ringfence.entity.internal.EntityStorage;
import io.ringfence.entity.internal.store.EntityDirectory;
import io.ringfence.http.OperatorHttp;
import io.ringfence.internal.Contexts;
import io.ringfence.internal.context.GroupContext;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.log.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The entity files of hosts with PostgreSQL, through restarts and the operator's commands. */
class EntityStorageTest {
    private static final int ARTICLES = 200;

    @TempDir Path root;
    private final Terminal terminal = new Terminal();
    private final TestMember waiting = new TestMember(ConfigFactory.load());
    private final Group<?, ?, ?> group = Shop.group().withVoters("r1");
    private final Map<String, Integer> ports =
            Map.of("r1", TestPorts.free(), "r2", TestPorts.free());
    private ReplicaHost<?, ?> host;
    private Path data;
    private long items;

    @BeforeEach
    void fill() throws InterruptedException {
        data = root.resolve("r1");
        host = start("r1", data);
        addToAll();
        snapshot();
    }

    @AfterEach
    void stop() {
        host.close();
        waiting.close();
    }

    @Test
    void aSoleVoterSurvivesDamageToEitherCopy() throws Exception {
        aRestartKeepsTheFileAndRepairsTheSnapshotFromIt();
        aSnapshotRebuildsADamagedFile();
        aSnapshotWhoseFileCannotBeWrittenFailsAndTheOldFileServes();
        aRestartRebuildsATruncatedFile();
    }

    private void aRestartKeepsTheFileAndRepairsTheSnapshotFromIt() throws Exception {
        addToAll();
        host.close();
        Path file = file();
        FileTime written = Files.getLastModifiedTime(file);
        Files.writeString(file.resolveSibling("leftover"), "of a crash");
        assertThat(damageChunks()).isPositive();

        host = start("r1", data);

        addToAll();
        waiting.await(() -> assertThat(file()).isEqualTo(file));
        assertThat(Files.getLastModifiedTime(file)).isEqualTo(written);
    }

    /** Spares the small snapshot of the placement table. */
    private int damageChunks() throws IOException {
        try (Stream<Path> all = Files.walk(data.resolve("postgres/ringfence_chunks"))) {
            List<Path> chunks =
                    all.filter(Files::isRegularFile)
                            .filter(chunk -> chunk.toFile().length() > ARTICLES * 100)
                            .toList();
            for (Path chunk : chunks) Files.write(chunk, new byte[(int) Files.size(chunk)]);
            return chunks.size();
        }
    }

    private void aSnapshotRebuildsADamagedFile() throws IOException {
        Files.write(file(), new byte[0]);
        snapshot();
        addToAll();
    }

    private void aSnapshotWhoseFileCannotBeWrittenFailsAndTheOldFileServes() throws IOException {
        ((EntityStorage) replica().storage()).files().limitHeap(0);
        addToAll();
        snapshot();
        Files.move(directory(), root.resolve("aside"));
        Files.writeString(directory(), "not a directory");

        mark();

        waiting.await(() -> assertThat(replica().published().snapshotFailure()).isPresent());
        assertThat(replica().published().snapshotFailure().orElseThrow().reason())
                .contains("cannot be written", "free space");
        addToAll();
        Files.delete(directory());
        snapshot();
    }

    private void aRestartRebuildsATruncatedFile() throws Exception {
        host.close();
        byte[] intact = Files.readAllBytes(file());
        Files.write(file(), Arrays.copyOf(intact, intact.length / 2));

        host = start("r1", data);

        addToAll();
        assertThat(file()).hasBinaryContent(intact);
    }

    @Test
    void theFileFollowsARestoreARecoveryAMoveAndEmptying() throws Exception {
        String backup = root.resolve("backup").toString();
        online("backup", backup);
        host.close();
        offline("empty-replica", "--group", "shop-0", "--yes");
        assertThat(directory()).doesNotExist();

        data = root.resolve("restored");
        offline("restore", backup, "--voters", "r1");
        host = start("r1", data);
        addToAll();
        host.close();

        offline("recover-group", "--group", "shop-0", "--yes");
        host = start("r1", data);
        addToAll();

        try (ReplicaHost<?, ?> second = start("r2", root.resolve("r2"))) {
            online("member", "add", "r2");
            waiting.await(() -> online("drain", "r1"));
            waiting.await(() -> assertThat(directory()).doesNotExist());
            assertThat(done(second.entities(Stock.class).state(article(0), TIMEOUT)))
                    .isEqualTo(items);
            addToAll();
        }
    }

    private ReplicaHost<?, ?> start(String node, Path directory) throws InterruptedException {
        Config joining = ConfigFactory.parseString("ringfence.join = " + !node.equals("r1"));
        return ReplicaSetup.of(group, directory)
                .withOverrides(joining.withFallback(TestSettings.PARTITIONS))
                .withNode(node, "127.0.0.1:" + ports.get(node))
                .withSeeds("akka://ringfence@127.0.0.1:" + ports.get("r1"))
                .start();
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

    /** Waits until the journal names it, and its file is the only one. */
    private void snapshot() {
        EntryId at = mark();
        waiting.await(
                () -> {
                    assertThat(
                                    replica()
                                            .published()
                                            .replica()
                                            .flatMap(view -> view.state().snapshot())
                                            .map(Snapshot::at))
                            .contains(at);
                    assertThat(file().getFileName().toString())
                            .startsWith(at.index().value() + "-");
                });
    }

    private GroupContext replica() {
        return Contexts.of(
                host.partitioned(group).current().orElseThrow().replica(0).orElseThrow());
    }

    private Path directory() {
        return EntityDirectory.of(data, "shop-0").path();
    }

    private Path file() {
        String[] names = directory().toFile().list();
        assertThat(names).hasSize(1);
        return directory().resolve(names[0]);
    }

    private void online(String... line) {
        try (OperatorHttp server = OperatorHttp.start(host, "127.0.0.1", 0)) {
            run(Map.of("RINGFENCE_URL", server.urlAt("127.0.0.1")), line);
        }
    }

    private void offline(String... line) {
        run(Map.of("RINGFENCE_REPLICA", "r1", "RINGFENCE_DATA_DIR", data.toString()), line);
    }

    private void run(Map<String, String> environment, String... line) {
        assertThat(terminal.run(environment, line))
                .as(() -> terminal.out() + terminal.err())
                .isZero();
    }
}
