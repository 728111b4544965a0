package io.ringfence.testkit;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestHosts;
import io.ringfence.TestMember;
import io.ringfence.TestSettings;
import io.ringfence.api.JsonMapping;
import io.ringfence.api.Outcome;
import io.ringfence.app.internal.cli.Execution;
import io.ringfence.app.internal.support.Console;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.http.HttpListening;
import io.ringfence.http.OperatorHttp;
import io.ringfence.http.Token;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.testkit.Corpus.Role;
import io.ringfence.testkit.Corpus.Row;
import io.ringfence.testkit.CorpusClass.Sample;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** A node with one release of many rows of the {@link Corpus}, each as a kind of entity. */
final class CorpusNode implements AutoCloseable {
    /** What a node starts with. Without a handler, the events wait in their outbox. */
    record Setup(List<Row> rows, int release, Path data, int partitions, boolean handler) {}

    private final Corpus corpus;
    private final Setup setup;
    private final Map<Row, CorpusKind<?, ?, ?>> kinds = new HashMap<>();
    private final Map<String, Object> events = new ConcurrentHashMap<>();
    private final ReplicaHost<?, ?> host;

    CorpusNode(Corpus corpus, Setup setup) throws Exception {
        this.corpus = corpus;
        this.setup = setup;
        JsonMapping json = JsonMapping.with();
        for (Row row : setup.rows()) {
            kinds.put(row, corpus.kind(row, setup.release(), Role.BOTH, json));
        }
        Group<?, ?, ?> group =
                Group.of("shop", kinds.values().toArray(new Entity<?, ?, ?, ?>[0]))
                        .withPartitions(setup.partitions())
                        .withVoters("r1");
        ReplicaSetup<?, ?> replica =
                TestHosts.alone(
                                group,
                                setup.data(),
                                TestSettings.QUICK_CLUSTER.withFallback(TestSettings.PARTITIONS))
                        .withoutShutdownHook();
        if (setup.handler()) {
            replica =
                    replica.withOutbox(
                            group,
                            EntityOutbox.each(
                                    CorpusKind.OUTBOX,
                                    Object.class,
                                    (key, next) -> {
                                        events.put(key, next.event());
                                        return Optional.empty();
                                    }));
        }
        host = replica.start();
    }

    @SuppressWarnings("unchecked") // the commands are those of the row
    private EntityClient<Object, Object, Void> client(Row row) {
        return host.entities(
                (Class<? extends Entity<Object, Object, Object, Void>>)
                        (Class<?>) kinds.get(row).getClass());
    }

    void store(CorpusLedger ledger) throws Exception {
        int release = setup.release();
        for (Sample sample : CorpusClass.STORED) {
            List<CompletionStage<Outcome<Void>>> writes = new ArrayList<>();
            for (Row row : setup.rows()) {
                ledger.add(row, release, sample, corpus.value(row, release, sample));
                writes.add(client(row).submit(corpus.put(row, release, sample), TIMEOUT));
            }
            writes.forEach(TestMember::done);
        }
    }

    void checkStates(CorpusLedger ledger) throws ReflectiveOperationException {
        Map<String, Object> states = new HashMap<>();
        for (CorpusLedger.Entry each : ledger.entries) {
            states.put(each.key(), done(client(each.row()).state(each.key(), TIMEOUT)));
        }
        ledger.check(setup.release(), states::get);
    }

    void checkEvents(CorpusLedger ledger) throws ReflectiveOperationException {
        await(() -> assertThat(events.size()).isEqualTo(ledger.entries.size()));
        ledger.check(setup.release(), events::get);
    }

    void backup(Path to, String... options) throws IOException {
        HttpListening listening = HttpListening.at("127.0.0.1", 0).withToken(Token.of("s3cret"));
        try (OperatorHttp http = OperatorHttp.start(host, listening)) {
            String url = "--url=http://127.0.0.1:" + http.port();
            run(
                    Stream.concat(
                                    Stream.of(
                                            "backup",
                                            to.toString(),
                                            url,
                                            "--timeout=60s",
                                            "--http-token=s3cret"),
                                    Stream.of(options))
                            .toArray(String[]::new));
        }
    }

    static void restore(Path backup, Path data, int partitions) {
        run(
                "restore",
                backup.toString(),
                "--partitions=" + partitions,
                "--replica=r1",
                "--voters=r1",
                "--data-dir=" + data);
    }

    private static void run(String... words) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream printed = new PrintStream(output, true, StandardCharsets.UTF_8);
        int exit = Execution.run(new Console(printed, printed), Map.of(), words);
        assertThat(exit).as(output.toString(StandardCharsets.UTF_8)).isZero();
    }

    @Override
    public void close() {
        host.close();
    }
}
