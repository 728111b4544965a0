package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.Group;
import io.ringfence.ReadModel;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestMember;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.Internals;
import io.ringfence.app.internal.backup.BackupSet;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Json;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.entity.internal.encoding.EntityIds;
import io.ringfence.entity.internal.encoding.Frames;
import io.ringfence.internal.Contexts;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.entity.store.EntityMap;
import io.ringfence.internal.replica.entity.store.EntitySnapshots;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.internal.snapshot.BackupHeader;
import io.ringfence.persistence.internal.snapshot.ChunkNames;
import io.ringfence.persistence.internal.snapshot.ChunkedSnapshot;
import io.ringfence.persistence.internal.snapshot.RecordChunker;
import io.ringfence.persistence.internal.snapshot.SnapshotRecords;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.effects.StateUnavailable;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.session.Sessions;
import io.ringfence.table.StateTable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** A group is restored from data format 4, and then has timers in the heap and in its segments. */
@Tag("ci")
class StoredTimersTest {
    /** Together they have more timers than a replica holds in its heap. */
    private static final int CLOCKS = 80;

    private static final int TIMERS_EACH = 30;
    private static final long DAY_MILLIS = 86_400_000;
    private static final String BROKEN = "broken";

    @TempDir Path root;
    private final Clock kind = new Clock();
    private final Group<?, ?, ?> group = Group.of("clocks", kind).withVoters("r1");
    private final long startMillis = System.currentTimeMillis();
    private ReadModel server;
    private RestoreScene scene;

    /** Its state counts the timers that have fired. Those of one key throw. */
    public static final class Clock implements Entity<Integer, Clock.Wind, String, Integer> {
        public record Wind(String clock, long atMillis, List<String> timers) {}

        private final AtomicInteger fired = new AtomicInteger();

        /** Further timers find the state unavailable, so that a restart comes between them. */
        private volatile int firedMax = Integer.MAX_VALUE;

        @Override
        public String name() {
            return "clock";
        }

        @Override
        public String key(Wind command) {
            return command.clock();
        }

        @Override
        public Integer empty() {
            return 0;
        }

        @Override
        public Decision<String, Integer> decide(Integer count, Context context, Wind command) {
            Effects all = Effects.NONE;
            for (String timer : command.timers()) {
                all = all.schedule(timer, Instant.ofEpochMilli(command.atMillis()));
            }
            return all.reply(count);
        }

        @Override
        public Decision<String, Integer> onTimer(
                Integer count, Context context, String key, String timer) {
            if (key.equals(BROKEN)) throw new IllegalStateException("a broken spring");
            if (fired.get() >= firedMax) throw new StateUnavailable("a bad sector");
            fired.incrementAndGet();
            return Decision.persist(timer, count);
        }

        @Override
        public Integer apply(Integer count, String event) {
            return count + 1;
        }
    }

    @BeforeEach
    void startTheServer() throws InterruptedException {
        server = new ReadModel(root.resolve("server"));
        scene = new RestoreScene(root, "r1");
    }

    @AfterEach
    void stopAll() {
        scene.close();
        server.close();
    }

    @Test
    void timersFireOnceAndInOrderAcrossARestartUnlessTheyFailOrAreCancelled() throws Exception {
        writeBackup(
                new ScheduledTimer("clock/old#due", startMillis),
                new ScheduledTimer("clock/old#kept", startMillis + 2 * DAY_MILLIS),
                new ScheduledTimer("clock/old#moved", startMillis + 4 * DAY_MILLIS));
        scene.offline(Exit.OK, node(), "restore", scene.path("backup"));
        scene.start(node());
        await(() -> assertThat(done(clocks().state("old", TIMEOUT))).isOne());
        await(() -> assertThat(state().log().format()).isEqualTo(Feature.HIGHEST_FORMAT));
        await(() -> assertThat(server.strings("SELECT key FROM clocks")).contains("old"));

        done(wind(BROKEN, startMillis, List.of("spring")));
        done(wind("old", startMillis + DAY_MILLIS, List.of("moved")));
        done(wind("old", startMillis + 3 * DAY_MILLIS, List.of("new")));
        await(() -> assertThat(failures()).isGreaterThan(1));
        List<String> expected = windAll();
        kind.firedMax = expected.size() / 2;
        await(() -> assertThat(kind.fired).hasValueGreaterThanOrEqualTo(kind.firedMax));
        scene.stopAll();
        kind.firedMax = Integer.MAX_VALUE;
        scene.start(node());

        done(clocks().state(BROKEN, TIMEOUT));
        assertThat(failures()).isGreaterThan(1);
        await(
                () ->
                        assertThat(
                                        server.strings(
                                                "SELECT count(*) FROM clocks_history WHERE key LIKE"
                                                        + " 'c%' AND timer IS NOT NULL"))
                                .containsExactly("" + expected.size()));
        assertThat(
                        server.strings(
                                "SELECT key || '#' || timer FROM clocks_history WHERE timer IS NOT"
                                        + " NULL AND key <> 'old' ORDER BY key, id"))
                .isEqualTo(expected);
        assertThat(done(clocks().scan("c", "", 500, TIMEOUT)).values())
                .hasSize(CLOCKS)
                .containsOnly(TIMERS_EACH);
        assertThat(done(clocks().count("", TIMEOUT))).isEqualTo(CLOCKS + 1);
        assertThat(server.strings("SELECT key FROM clocks")).hasSize(CLOCKS + 1);
        assertThat(server.strings("SELECT command FROM clocks_history WHERE key = 'broken'"))
                .containsExactly("Wind");
        anExportHasTimersOfBothKinds();
        aRepairCancelsTimersOfBothKinds();
    }

    private void anExportHasTimersOfBothKinds() throws IOException {
        String line = scene.online("export", "clock", "old");
        assertThat(parse(line).required("timers").properties())
                .map(timer -> Instant.parse(timer.getValue().asText()).toEpochMilli() - startMillis)
                .containsExactly(2 * DAY_MILLIS, DAY_MILLIS, 3 * DAY_MILLIS);

        Path corrected = Files.writeString(root.resolve("lines"), line.replace(":1}", ":7}"));
        assertThat(scene.online("import", "clock", corrected.toString(), "--replace"))
                .contains("imported 1 entity");
    }

    private void aRepairCancelsTimersOfBothKinds() {
        assertThat(timers())
                .map(timer -> timer.path("key").asText())
                .containsExactly("spring", "moved", "kept", "new");
        assertThat(replica().effects().pending().timers())
                .map(ScheduledTimer::key)
                .containsExactly("clock/old#kept");
        assertThat(replica().effects().status().timers()).isEqualTo(4);

        scene.online("entity", "delete", "clock", "old");
        scene.online("entity", "delete", "clock", BROKEN);

        assertThat(timers()).isEmpty();
        await(() -> assertThat(replica().effects().status().timers()).isZero());
    }

    /** Schedules timers that are due together, and takes a snapshot. Returns them by entity. */
    private List<String> windAll() {
        long atMillis = System.currentTimeMillis() + 1_500;
        List<String> names = IntStream.range(0, TIMERS_EACH).mapToObj("t%02d"::formatted).toList();
        List<String> keys = IntStream.range(0, CLOCKS).mapToObj("c%03d"::formatted).toList();
        keys.stream().map(key -> wind(key, atMillis, names)).toList().forEach(TestMember::done);
        EntryId marker =
                done(
                        Internals.of(scene.host("r1").partitioned(group))
                                .current()
                                .orElseThrow()
                                .mark(0, TIMEOUT));
        await(() -> assertThat(state().snapshot().map(Snapshot::at)).contains(marker));
        return keys.stream().flatMap(key -> names.stream().map(name -> key + "#" + name)).toList();
    }

    private CompletionStage<Outcome<Integer>> wind(String key, long atMillis, List<String> timers) {
        return clocks().submit(new Clock.Wind(key, atMillis, timers), TIMEOUT);
    }

    private EntityClient<Integer, Clock.Wind, Integer> clocks() {
        return scene.host("r1").entities(Clock.class);
    }

    private GroupContext replica() {
        return Contexts.of(
                Internals.of(scene.host("r1").partitioned(group))
                        .current()
                        .orElseThrow()
                        .replica(0)
                        .orElseThrow());
    }

    private ReplicaState state() {
        return replica().published().replica().orElseThrow().state();
    }

    private List<JsonNode> timers() {
        return scene.online("inspect", "timers").lines().map(StoredTimersTest::parse).toList();
    }

    private int failures() {
        String entity =
                scene.online("inspect", "entity", "clock", BROKEN)
                        .lines()
                        .findFirst()
                        .orElseThrow();
        return parse(entity).requiredAt("/timers/0/failures").asInt();
    }

    private static JsonNode parse(String line) {
        return Json.problem(line.getBytes(StandardCharsets.UTF_8));
    }

    /** The journal and the table share one server. */
    private ReplicaSetup<?, ?> node() {
        PGSimpleDataSource source = (PGSimpleDataSource) server.source();
        String url =
                "jdbc:postgresql://127.0.0.1:%d/%s"
                        .formatted(source.getPortNumbers()[0], source.getDatabaseName());
        return RestoreScene.with("ringfence.inspector = on", scene.setup("data", "r1", group))
                .withDatabase(new Database(url, source.getUser(), source.getPassword()))
                .withTable(
                        group,
                        StateTable.of("clocks", Clock.class, source)
                                .withHistory(Duration.ofDays(1)));
    }

    /** A backup in data format 4, of one entity without a state that has those timers. */
    private void writeBackup(ScheduledTimer... timers) throws IOException {
        PendingEffects effects = PendingEffects.NONE;
        List<byte[]> value = new ArrayList<>(List.of(Frames.NONE));
        for (ScheduledTimer timer : timers) {
            effects = effects.with(timer);
            value.add(Frames.bytes(EntityIds.nameOf(timer.key())));
        }
        EntityMap state =
                EntityMap.empty().with("clock/old", Frames.join(value.toArray(byte[][]::new)));
        RecordChunker chunker =
                new RecordChunker(
                        new SnapshotRecords(
                                Sessions.NONE, effects, new EntitySnapshots().encode(state)),
                        ChunkedSnapshot.CHUNK_BYTES_MAX);
        Payload chunk = chunker.next();
        assertThat(chunker.next().size()).isZero();
        LogPosition at =
                new LogPosition(
                        EntryId.of(1, 9),
                        startMillis,
                        0,
                        List.of(),
                        Optional.empty(),
                        1,
                        List.of(),
                        4,
                        0);
        ChunkedSnapshot name = chunker.snapshot(at.id());
        Snapshot snapshot =
                new Snapshot(
                        at,
                        new Digest("aa"),
                        Digest.NONE,
                        ChunkNames.content(name),
                        1,
                        name.bytes());
        Founding founding =
                new Founding(
                        new GroupId("clocks-0", "1"),
                        Term.of(1),
                        new TreeMap<>(Map.of(ReplicaId.of("r1"), Incarnation.first("a"))));

        BackupSet set =
                new BackupSet(
                        Files.createDirectory(root.resolve("backup")),
                        "clocks",
                        List.of(name.digest()));
        Files.write(set.file(0), new BackupHeader("clocks-0", founding, snapshot).encode());
        Files.write(set.file(0), chunk.toByteArray(), StandardOpenOption.APPEND);
        set.writeManifest();
    }
}
