package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static io.ringfence.entities.Crate.LIMIT;
import static io.ringfence.entities.Crate.REPLY_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.TestMember;
import io.ringfence.TestSettings;
import io.ringfence.api.RingfenceClient;
import io.ringfence.api.internal.SizeLimits;
import io.ringfence.entities.Crate;
import io.ringfence.entities.Crate.Fill;
import io.ringfence.entities.Ledger;
import io.ringfence.entity.EntityClient;
import io.ringfence.entity.ImportProgress;
import io.ringfence.entity.ImportedEntity;
import io.ringfence.http.OperatorHttp;
import io.ringfence.internal.ReplicaFiles;
import io.ringfence.internal.replica.entity.store.EntityDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows entities of the largest size, and ledgers whose writes are splices, through three nodes
 * that have the smallest buffers.
 */
@Tag("ci")
class LargeEntityTest {
    private static final Group<?, ?, ?> GROUP =
            Group.of("depot", new Crate(), new Ledger.First()).withVoters("r1", "r2", "r3");
    private static final Config SETTINGS =
            ConfigFactory.parseString(
                            "ringfence { heap.budget = 4 MiB, snapshots { tail-size = 0, held-size"
                                    + " = 0 } }")
                    .withFallback(TestSettings.INSPECTED);
    private static final String FULL = Crate.state(LIMIT);

    @TempDir Path root;
    private final Terminal terminal = new Terminal();
    private final Map<String, Ledger.Lines> ledgers = new HashMap<>();
    private long seed;
    private TestHosts hosts;
    private OperatorHttp server;

    @AfterEach
    void stop() {
        hosts.crashAll();
    }

    @Test
    void anEntityOfTheLargestSizeTakesEveryPath() throws Exception {
        hosts = new TestHosts(root, SETTINGS, List.of("r1"));
        for (String node : GROUP.voters()) hosts.start(node, GROUP);
        try (OperatorHttp started = OperatorHttp.start(hosts.host("r2"), "127.0.0.1", 0)) {
            server = started;
            aServiceWritesReadsAndWatches();
            anOperatorExportsImportsAndRepairs();
            String erased = anOperatorInspectsAndErasesLedgers();
            aNodeCatchesUpAndReplacesAnother();
            edit("kept");
            online("backup", root.resolve("backup").toString());
            try (Stream<Path> files = Files.walk(root.resolve("backup"))) {
                assertThat(files.filter(Files::isRegularFile))
                        .anyMatch(file -> ReplicaFiles.contains(file, lastText("kept")))
                        .noneMatch(file -> ReplicaFiles.contains(file, erased));
            }
        }
        hosts.crashAll();
        aBackupIsRestored();
    }

    private EntityClient<String, Crate.Command, String> at(String node) {
        return hosts.host(node).entities(Crate.class);
    }

    /** A frame limits only what its node sends, so Akka's default is enough for a service. */
    private void aServiceWritesReadsAndWatches() {
        Config config =
                ConfigFactory.parseMap(
                                Map.of(
                                        SizeLimits.FRAME,
                                        "256 KiB",
                                        "akka.cluster.seed-nodes",
                                        hosts.seeds()))
                        .withFallback(TestSettings.service("service"));
        ActorSystem<Void> service = ActorSystem.create(Behaviors.empty(), "ringfence", config);
        try {
            var crates = RingfenceClient.get(service).entities("depot", new Crate());
            List<Integer> watched = new CopyOnWriteArrayList<>();
            crates.watch("a").runForeach(each -> watched.add(each.what().length()), service);
            await(() -> assertThat(watched).containsExactly(0));

            assertThat(done(crates.submit(new Fill("a", LIMIT, REPLY_MAX, 250_000), TIMEOUT)))
                    .hasSize(REPLY_MAX);
            await(() -> assertThat(watched).containsExactly(0, FULL.length()));
            assertThat(
                            crates.submit(new Fill("a", LIMIT + 1), TIMEOUT)
                                    .toCompletableFuture()
                                    .join()
                                    .toString())
                    .contains("Rejected", "the entity crate/a is too large");
            for (var command : List.of(new Fill("a", LIMIT), new Crate.Look("a", 9))) {
                assertThat(done(crates.submitAndAwait(command, TIMEOUT, FULL::equals)))
                        .hasSameSizeAs(FULL);
            }
            assertThat(done(crates.query(new Crate.Look("a", REPLY_MAX), TIMEOUT)))
                    .hasSize(REPLY_MAX);
            assertThat(done(crates.scan("", "", 9, TIMEOUT)).get("a")).hasSameSizeAs(FULL);

            var full = Source.single(ImportedEntity.of("a", FULL).withSequence(99));
            assertThat(full.via(crates.importFlow()).runWith(Sink.last(), service))
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withMessageContaining("import it on a node, or raise " + SizeLimits.FRAME);
            assertThat(full.via(at("r3").importFlow()).runWith(Sink.last(), service))
                    .succeedsWithin(TIMEOUT)
                    .isEqualTo(new ImportProgress(1, 0));
            var huge = Source.single(ImportedEntity.of("a", FULL.repeat(4)));
            assertThat(huge.via(crates.importFlow()).runWith(Sink.last(), service))
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withMessageContaining("split the entity");
        } finally {
            service.terminate();
        }
    }

    private void anOperatorExportsImportsAndRepairs() throws IOException {
        assertThat(online("inspect", "entity", "crate", "a")).contains(FULL.substring(0, 50));
        String line = online("export", "crate").strip();
        String lines = line.replace("\"a\"", "\"b0\"") + "\n" + line.replace("\"a\"", "\"b1\"");
        assertThat(online("import", "crate", file(lines))).contains("imported 2");
        online(
                "entity",
                "replace",
                "crate",
                "a",
                "--file",
                file('"' + Crate.state(LIMIT - 1) + '"'));

        assertThat(done(at("r3").state("b1", TIMEOUT)).equals(FULL)).isTrue();
        assertThat(done(at("r1").state("a", TIMEOUT))).hasSize(FULL.length() - 1);
    }

    /** Changes the ledger a few times, and compares it with its model on another node. */
    private void edit(String key) {
        var client = hosts.host("r2").entities(Ledger.First.class);
        for (int i = 0; i < 5; i++) {
            ledgers.put(key, ledgers.getOrDefault(key, new Ledger.First().empty()).changed(++seed));
            done(client.submit(new Ledger.Edit(key, Ledger.Action.CHANGE, seed), TIMEOUT));
        }
        assertThat(ledgers.get(key).lines()).as("enough for splices").hasSizeGreaterThan(30);
        assertThat(done(hosts.host("r3").entities(Ledger.First.class).state(key, TIMEOUT)))
                .isEqualTo(ledgers.get(key));
    }

    private String lastText(String key) {
        List<Ledger.Line> lines = ledgers.get(key).lines();
        return lines.get(lines.size() - 1).text().substring(1);
    }

    /** Returns a text of the erased ledger. */
    private String anOperatorInspectsAndErasesLedgers() {
        edit("kept");
        edit("gone");
        assertThat(online("inspect", "entity", "ledger", "kept"))
                .contains(ledgers.get("kept").sum() + "", "Edit");
        assertThat(online("export", "ledger")).contains(lastText("kept"), lastText("gone"));

        online("erase", "ledger", "gone");

        edit("kept");
        assertThat(online("export", "ledger"))
                .contains(lastText("kept"))
                .doesNotContain(lastText("gone"));
        return lastText("gone");
    }

    /** The writes are several times what a log may hold, so r3 needs a snapshot. */
    private void aNodeCatchesUpAndReplacesAnother() {
        hosts.stop("r3");
        IntStream.range(0, 5)
                .mapToObj(n -> at("r2").submit(new Fill("c" + n, LIMIT), TIMEOUT))
                .toList()
                .forEach(TestMember::done);
        hosts.start("r3", GROUP);
        await(
                () ->
                        assertThat(
                                        ReplicaFiles.list(
                                                EntityDirectory.of(root.resolve("r3"), "depot-0")
                                                        .path(),
                                                ".segment"))
                                .anyMatch(file -> ReplicaFiles.contains(file, "crate/c0")));
        hosts.stop("r1");

        done(at("r3").submit(new Crate.Scrap("b0", LIMIT), TIMEOUT));
        assertThat(done(at("r3").state("c0", TIMEOUT)).equals(FULL)).isTrue();
    }

    private void aBackupIsRestored() throws InterruptedException {
        Path data = root.resolve("restored");
        run(
                Map.of("RINGFENCE_REPLICA", "r1", "RINGFENCE_DATA_DIR", data.toString()),
                "restore",
                root.resolve("backup").toString(),
                "--voters",
                "r1");
        try (ReplicaHost<?, ?> host =
                TestHosts.alone(GROUP.withVoters("r1"), data, SETTINGS).start()) {
            var crates = host.entities(Crate.class);
            assertThat(done(crates.count("", TIMEOUT))).isEqualTo(7);
            assertThat(done(host.entities(Ledger.First.class).scan("", "", 9, TIMEOUT)))
                    .isEqualTo(Map.of("kept", ledgers.get("kept")));
            assertThat(done(crates.state("c4", TIMEOUT)).equals(FULL)).isTrue();
        }
    }

    private String file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(root, "lines", ".json"), text).toString();
    }

    private String online(String... line) {
        return run(Terminal.environment(server.port()), line);
    }

    private String run(Map<String, String> environment, String... line) {
        assertThat(terminal.run(environment, line)).as(terminal::err).isZero();
        return terminal.out();
    }
}
