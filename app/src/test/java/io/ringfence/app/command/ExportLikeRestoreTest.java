package io.ringfence.app.command;

import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.Group;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestMember;
import io.ringfence.app.command.Accounts.Book;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Json;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.http.OperatorHttp;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whatever an earlier release exports, an import makes the entity of it that a restore does. The
 * group {@code first} is exported under the first release, and {@code second} under the second one,
 * which has rewritten some of its entities. {@code -Dseed} draws other commands.
 */
@Tag("ci")
class ExportLikeRestoreTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int KEYS = 150;
    private static final List<String> GROUPS = List.of("first", "second");
    private static final List<String> NAMES = List.of("", "a", "a#b", "50%23", "\"\\\n", "ü😀");
    private static final Instant LATER = Instant.parse("2100-01-01T00:00:00Z");

    @TempDir Path root;
    private final Random random = new Random(SEED);
    private final Terminal terminal = new Terminal();
    private RestoreScene scene;
    private OperatorHttp server;

    @BeforeEach
    void createTheScene() {
        scene = new RestoreScene(root, "r1");
    }

    @AfterEach
    void stop() {
        if (server != null) server.close();
        scene.close();
    }

    @Test
    void anImportMakesTheEntitiesAndTimersOfARestore() throws Exception {
        Group<?, ?, ?> first = group("first", new Accounts.First(), 1);
        Group<?, ?, ?> second = group("second", new Accounts.First(), 2);
        start(scene.setup("old", "r1", first, second));
        book(scene.host("r1").entities(first, Accounts.First.class));
        book(scene.host("r1").entities(second, Accounts.First.class));
        Group<?, ?, ?> upgraded = group("second", new Accounts.Second(), 2);
        start(scene.setup("old", "r1", first, upgraded));
        book(scene.host("r1").entities(upgraded, Accounts.Second.class));
        for (String name : GROUPS) {
            Files.writeString(root.resolve(name + ".jsonl"), run(name, "export", "account"));
            scene.backUp(name, name + ".backup");
        }

        Group<?, ?, ?>[] last = {
            group("first", new Accounts.Third(), 1),
            group("second", new Accounts.Third(), 2),
            group("first-copy", new Accounts.Third(), 2),
            group("second-copy", new Accounts.Third(), 1)
        };
        ReplicaSetup<?, ?> restored = scene.setup("new", "r1", last);
        scene.stopAll();
        for (String name : GROUPS) {
            scene.offline(Exit.OK, restored, "restore", scene.path(name + ".backup"));
        }
        start(restored);
        // A restored node creates the copies only on request, which must find the others serving.
        for (String name : GROUPS) run(name, "export", "account", "--count");
        done(scene.host("r1").initialize(TIMEOUT));

        for (int i = 0; i < GROUPS.size(); i++) {
            String name = GROUPS.get(i);
            String file = scene.path(name + ".jsonl");
            run(name + "-copy", "import", "account", file);
            assertThat(states(last[GROUPS.size() + i]))
                    .as("the states of %s with -Dseed=%d", name, SEED)
                    .isNotEmpty()
                    .isEqualTo(states(last[i]));
            assertThat(timers(name + "-copy"))
                    .as("the timers of %s with -Dseed=%d", name, SEED)
                    .isNotEmpty()
                    .isEqualTo(timers(name));
            assertThat(run(name, "import", "account", file, "--replace"))
                    .startsWith("imported 0 entities");
        }
    }

    private static Group<?, ?, ?> group(String name, Entity<?, ?, ?, ?> kind, int partitions) {
        return Group.of(name, kind).withPartitions(partitions).withVoters("r1");
    }

    private void start(ReplicaSetup<?, ?> node) throws InterruptedException {
        if (server != null) server.close();
        scene.stopAll();
        server = OperatorHttp.start(scene.start(node), "127.0.0.1", 0);
    }

    /** Some entities stay idle, and some get only timers. */
    private void book(EntityClient<?, Book, Void> accounts) {
        IntStream.range(0, KEYS)
                .mapToObj(any -> accounts.submit(command(), TIMEOUT))
                .toList()
                .forEach(TestMember::done);
    }

    private Book command() {
        Map<String, Instant> timers = new HashMap<>();
        for (int left = random.nextInt(3); left > 0; left--) {
            Instant at = LATER.plusNanos(random.nextLong(Long.MAX_VALUE));
            timers.put(name(), random.nextInt(10) == 0 ? Instant.MAX : at);
        }
        long amount = random.nextInt(3) == 0 ? 0 : random.nextLong(-(1L << 50), 1L << 50);
        return new Book(name() + random.nextInt(KEYS / NAMES.size()), amount, timers);
    }

    private String name() {
        return NAMES.get(random.nextInt(NAMES.size()));
    }

    private Map<String, Accounts.Mills> states(Group<?, ?, ?> group) {
        var accounts = scene.host("r1").entities(group, Accounts.Third.class);
        return done(accounts.scan("", "", KEYS + 1, TIMEOUT));
    }

    /** The inspector reads the timers that will fire, and not their copies in the entities. */
    private List<String> timers(String group) {
        return run(group, "inspect", "timers", "--limit", "1000")
                .lines()
                .map(line -> Json.problem(line.getBytes(StandardCharsets.UTF_8)))
                .map(ExportLikeRestoreTest::describe)
                .sorted()
                .toList();
    }

    private static String describe(JsonNode timer) {
        return Stream.of("entity", "key", "time").map(timer::required).toList().toString();
    }

    private String run(String group, String... line) {
        String url = server.urlAt("127.0.0.1") + "/groups/" + group;
        assertThat(terminal.run(Map.of("RINGFENCE_URL", url, "RINGFENCE_TIMEOUT", "30s"), line))
                .as(terminal::err)
                .isZero();
        return terminal.out();
    }
}
