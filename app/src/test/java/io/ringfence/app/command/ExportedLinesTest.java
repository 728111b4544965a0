package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.app.command.Accounts.Book;
import io.ringfence.app.command.Accounts.Cents;
import io.ringfence.app.internal.support.Json;
import io.ringfence.entity.EntityClient;
import io.ringfence.http.OperatorHttp;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The revision, the digest and the timers of an exported line, in a kind with a migration. */
class ExportedLinesTest {
    private static final Group<?, ?, ?> BANK =
            Group.of("bank", new Accounts.Second()).withPartitions(2).withVoters("r1");
    private static final Instant LATER = Instant.parse("2100-01-01T00:00:00Z");
    private static final Instant LATEST = Instant.parse("2200-01-01T00:00:00.001Z");

    @TempDir private static Path root;
    private static RestoreScene scene;
    private static OperatorHttp server;
    private static EntityClient<Cents, Book, Void> accounts;
    private final Terminal terminal = new Terminal();

    @BeforeAll
    static void start() throws Exception {
        scene = new RestoreScene(root, "r1");
        ReplicaHost<?, ?> host = scene.start(scene.setup("data", "r1", BANK));
        server = OperatorHttp.start(host, "127.0.0.1", 0);
        accounts = host.entities(Accounts.Second.class);
    }

    @AfterAll
    static void stop() {
        server.close();
        scene.close();
    }

    private static void book(String key, long amount, Map<String, Instant> timers) {
        done(accounts.submit(new Book(key, amount, timers), TIMEOUT));
    }

    private static long balance(String key) {
        return done(accounts.state(key, TIMEOUT)).balance();
    }

    private static String file(String lines) throws IOException {
        return Files.writeString(Files.createTempFile(root, "lines", ".json"), lines).toString();
    }

    private String run(int exit, String... line) {
        assertThat(terminal.run(Terminal.environment(server.port()), line))
                .as(terminal::err)
                .isEqualTo(exit);
        return (terminal.out() + terminal.err()).strip();
    }

    private String export(String prefix) {
        run(0, "export", "account", prefix);
        return terminal.out();
    }

    private String replace(int exit, String lines) throws IOException {
        return run(exit, "import", "account", file(lines), "--replace");
    }

    private JsonNode line(String key) {
        return Json.problem(export(key).getBytes(StandardCharsets.UTF_8));
    }

    /** As the inspector shows them. Unlike an export, it does not wait for acknowledged writes. */
    private List<String> timers(String key) {
        export(key);
        String entity = run(0, "inspect", "entity", "account", key).lines().findFirst().get();
        return Json.problem(entity.getBytes(StandardCharsets.UTF_8))
                .required("timers")
                .findValuesAsText("key");
    }

    private static String inEuros(String key, long balance) {
        return "{\"key\":\"%s\",\"revision\":1,\"state\":{\"balance\":%d,\"fax\":\"7\"}}\n"
                .formatted(key, balance);
    }

    @Test
    void aLineOfAnEarlierRevisionIsMigrated() throws IOException {
        run(0, "import", "account", file(inEuros("earlier", 250)));

        assertThat(balance("earlier")).isEqualTo(25_000);
        assertThat(line("earlier").required("revision").asInt()).isEqualTo(2);
        assertThat(line("earlier").required("state")).hasToString("{\"balance\":25000}");
    }

    @Test
    void aStateWithoutARevisionIsRefusedUntilAnOptionNamesIt() throws IOException {
        String lines = file("{\"key\":\"unnamed\",\"state\":{\"balance\":250}}");
        assertThat(run(2, "import", "account", lines)).contains("line 1", "--revision", "1 to 2");
        run(0, "import", "account", lines, "--revision", "1");
        assertThat(balance("unnamed")).isEqualTo(25_000);

        assertThat(run(1, "entity", "replace", "account", "unnamed", "{\"balance\":3}"))
                .contains("--revision");
        run(0, "entity", "replace", "account", "unnamed", "{\"balance\":3}", "--revision", "1");
        assertThat(balance("unnamed")).isEqualTo(300);
        run(0, "entity", "replace", "account", "unnamed", "{\"balance\":3}", "--revision", "2");
        assertThat(balance("unnamed")).isEqualTo(3);

        run(0, "import", "account", file(inEuros("named", 4)), "--revision", "2");
        assertThat(balance("named")).isEqualTo(400);
    }

    @Test
    void aLineThatCannotBeTakenAsItIsIsRefusedWithTheCause() throws IOException {
        Accounts.UNCONVERTIBLE.add(13L);
        Map<String, String> causes =
                Map.of(
                        "\"revision\":3,\"state\":{}",
                        "revision 3 of account, and needs a later",
                        "\"revision\":0,\"state\":{}",
                        "its revision is not",
                        "\"revision\":2,\"state\":{\"fax\":\"7\"}",
                        "revision 2 of the kind",
                        "\"revision\":1,\"state\":{\"balance\":13}",
                        "to revision 2 failed",
                        "\"revision\":2,\"digest\":null,\"state\":{}",
                        "its digest is not",
                        "\"timers\":{}",
                        "has no state",
                        "\"timers\":[]",
                        "its timers are not",
                        "\"timers\":{\"fee\":\"2100-01-01\"}",
                        "the timer \"fee\"",
                        "\"timers\":{\"" + "n".repeat(257) + "\":\"" + LATER + "\"}",
                        "256");

        for (var each : causes.entrySet()) {
            assertThat(run(2, "import", "account", file("{\"key\":\"bad\"," + each.getKey() + "}")))
                    .contains("line 1", each.getValue());
        }
        assertThat(export("bad")).isEmpty();
    }

    @Test
    void anUnreadableStateIsExportedInItsOwnRevision() throws IOException {
        run(0, "import", "account", file(inEuros("unreadable", 17)));
        Accounts.UNCONVERTIBLE.add(17L);
        String exported = export("unreadable");
        assertThat(terminal.err()).contains("1 of them as stored");

        replace(0, exported.replace(":17,", ":18,").replaceAll(",\"unreadable\":.*", "}"));

        assertThat(balance("unreadable")).isEqualTo(1_800);
    }

    @Test
    void aRepairSkipsAndNamesWhatHasChangedOrGone() throws IOException {
        List.of("r/a", "r/changed", "r/gone", "r/z").forEach(key -> book(key, 100, Map.of()));
        String corrected = export("r/").replace(":100}", ":150}");
        book("r/changed", 900, Map.of());
        run(0, "entity", "delete", "account", "r/gone");

        assertThat(replace(1, corrected))
                .contains("imported 2 entities", "skipped 2 lines")
                .contains("line 2: \"r/changed\" has changed", "line 3: \"r/gone\" does not exist");
        assertThat(done(accounts.scan("r/", "", 9, TIMEOUT)))
                .isEqualTo(
                        Map.of(
                                "r/a", new Cents(150),
                                "r/changed", new Cents(1_000),
                                "r/z", new Cents(150)));

        book("r/z", 1, Map.of());
        assertThat(replace(1, corrected)).contains("found 1 equal").doesNotContain("r/a");
        assertThat(balance("r/z")).isEqualTo(151);

        run(0, "import", "account", file(corrected), "--force");
        assertThat(done(accounts.scan("r/", "", 9, TIMEOUT)).values())
                .hasSize(4)
                .containsOnly(new Cents(150));
    }

    @Test
    void anInterruptedRepairIsRepeatedAndItsSkippedLinesAreCorrectedAgain() throws IOException {
        List.of("h/1", "h/2", "h/3", "h/4").forEach(key -> book(key, 100, Map.of("fee", LATER)));
        String corrected = export("h/").replace(":100}", ":150}");
        assertThat(replace(2, corrected.replace("\"h/3\"", "null")))
                .contains("Up to line 2 it has imported 2 entities");
        run(0, "entity", "delete", "account", "h/2");
        book("h/3", 900, Map.of());

        assertThat(replace(1, corrected))
                .contains("imported 1 entity, found 1 equal, and skipped 2 lines")
                .contains("\"h/2\" does not exist", "\"h/3\" has changed");
        replace(0, export("h/3").replace(":1000}", ":1050}"));

        assertThat(done(accounts.scan("h/", "", 9, TIMEOUT)))
                .isEqualTo(
                        Map.of(
                                "h/1",
                                new Cents(150),
                                "h/3",
                                new Cents(1_050),
                                "h/4",
                                new Cents(150)));
        assertThat(export("h/2")).as("the timer of the deleted entity").isEmpty();
    }

    @Test
    void linesWithoutADigestReplaceAndCreateAsAsked() throws IOException {
        book("o/old", 100, Map.of("fee", LATER));

        assertThat(replace(0, inEuros("o/old", 2) + inEuros("o/new", 3)))
                .isEqualTo("imported 2 entities");

        assertThat(List.of(balance("o/old"), balance("o/new"))).containsExactly(200L, 300L);
        assertThat(timers("o/old")).containsExactly("fee");
    }

    /** A node of {@code abdd78a3} would take a state of any revision for one of its last. */
    @Test
    void aNodeOfAnEarlierBuildGetsNoStateAndGivesNoLine() throws IOException {
        List<String> methods = new CopyOnWriteArrayList<>();
        HttpServer earlier = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        earlier.createContext(
                "/",
                exchange -> {
                    methods.add(exchange.getRequestMethod());
                    respondLikeAnEarlierBuild(exchange);
                });
        String[][] commands = {
            {"export", "account"},
            {"import", "account", file("{\"key\":\"a\",\"state\":{}}")},
            {"entity", "replace", "account", "a", "{}"}
        };
        earlier.start();
        try {
            for (String[] command : commands) {
                assertThat(terminal.run(earlier.getAddress().getPort(), command)).isOne();
                assertThat(terminal.err()).contains("upgrade all nodes first");
                assertThat(terminal.out()).isEmpty();
            }
        } finally {
            earlier.stop(0);
        }
        assertThat(methods).containsOnly("GET");
    }

    private static void respondLikeAnEarlierBuild(HttpExchange exchange) throws IOException {
        String target = exchange.getRequestURI().toString();
        String page = target.contains("after=a") ? "" : "{\"key\":\"a\",\"state\":{}}\n";
        String body = target.contains("/account") ? page : "{\"kinds\":[\"account\"]}";
        try (exchange) {
            exchange.getResponseHeaders().set("Ringfence-Api", "1");
            exchange.sendResponseHeaders(200, body.length());
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
        }
    }

    @Test
    void manySkippedLinesAreCountedAndSaved() throws Exception {
        book("m", 1, Map.of());
        String line = export("m");
        String lines =
                IntStream.range(0, 1_500)
                        .mapToObj(n -> "\n" + line.replace("\"m\"", "\"m/" + n + "\""))
                        .collect(joining());
        Path skipped = root.resolve("skipped.jsonl");
        String[] command = {
            "import", "account", file(lines), "--replace", "--skipped", skipped.toString()
        };

        assertThat(run(1, command))
                .contains("line 2: \"m/0\"", "skipped 1,500 lines")
                .hasSizeLessThan(3_000);
        assertThat(run(2, command)).contains("exists");
        assertThat(skipped).hasContent(lines.replace("\n\n", "\n").strip());
        assertThat(replace(1, lines.lines().limit(60).collect(joining("\n"))))
                .as("the lines that no file saves")
                .contains("\"m/0\"", "\"m/29\"");

        URI uri = URI.create(server.urlAt("127.0.0.1") + "/v1/entities/account?replace=true");
        var body = HttpRequest.BodyPublishers.ofString(line.replace("\"m\"", "\"m/0\"") + "{");
        var response =
                HttpClient.newHttpClient()
                        .send(
                                HttpRequest.newBuilder(uri).POST(body).build(),
                                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).isEqualTo(409);
        assertThat(response.body())
                .contains("\"skipped\":[{\"line\":1,\"key\":\"m/0\",\"exists\":false}]");
    }

    @Test
    void aRepairLeavesAnIdleEntityInItsRevisionUnlessItsLineIsCorrected() throws IOException {
        run(0, "import", "account", file(inEuros("i/1", 21) + inEuros("i/2", 22)));
        Accounts.MISCONVERTED.add(21L);
        String exported = export("i/");

        assertThat(replace(0, exported)).isEqualTo("imported 0 entities, and found 2 equal");
        Accounts.MISCONVERTED.remove(21L);
        assertThat(replace(1, exported.replace(":2200}", ":7}"))).contains("\"i/1\" has changed");

        assertThat(List.of(balance("i/1"), balance("i/2"))).containsExactly(2_100L, 7L);
    }

    @Test
    void timersAreImportedAlsoWithoutAStateAndThePastOnesFire() throws IOException {
        Map<String, Instant> many =
                IntStream.range(0, 1_000).boxed().collect(toMap(n -> "#\"ü%" + n, n -> LATEST));
        book("t/many", 5, many);
        book("t/only", 0, Map.of("fee", LATER));
        String exported = export("t/");
        String copies = file(exported.replace("\"t/", "\"c/"));

        assertThat(run(0, "import", "account", copies)).isEqualTo("imported 2 entities");
        assertThat(timers("c/only")).containsExactly("fee");
        assertThat(line("c/many").required("timers")).hasSize(1_000);
        assertThat(export("c/").replace("\"c/", "\"t/")).isEqualTo(exported);
        assertThat(run(0, "export", "account", "c/", "--count")).isEqualTo("1");
        assertThat(run(0, "import", "account", copies)).contains("kept 2 existing");

        String past = exported.replace("\"t/", "\"p/").replace("2100-", "2000-");
        run(0, "import", "account", file(past));
        await(() -> assertThat(balance("p/only")).isEqualTo(-1));
        assertThat(run(1, "import", "account", file(past), "--force")).contains("\"p/only\"");
    }

    @Test
    void aRepairKeepsTimersThatHaveChangedMeanwhile() throws IOException {
        book("kept", 100, Map.of("fee", LATER));
        String exported = export("kept");
        book("kept", 0, Map.of("fee", LATEST, "broken", Instant.EPOCH));

        assertThat(replace(1, exported.replace("2100-", "2150-"))).contains("has changed");
        replace(0, exported.replace(":100}", ":150}"));
        replace(0, "{\"key\":\"kept\",\"revision\":2,\"state\":{\"balance\":160}}");

        assertThat(balance("kept")).isEqualTo(160);
        assertThat(timers("kept")).containsExactly("broken", "fee");
        assertThat(line("kept").requiredAt("/timers/fee").asText()).isEqualTo(LATEST.toString());

        run(0, "import", "account", file(exported), "--force");
        assertThat(export("kept")).isEqualTo(exported);
        assertThat(timers("kept")).containsExactly("fee");
    }

    @Test
    void aRepairTakesCorrectedTimers() throws IOException {
        book("wound", 100, Map.of("typo", LATER, "other", LATEST));
        String corrected = export("wound").replace("typo", "fee");

        assertThat(replace(0, corrected)).isEqualTo("imported 1 entity");
        assertThat(replace(0, corrected)).contains("found 1 equal");
        assertThat(timers("wound")).containsExactly("fee", "other");

        run(0, "entity", "delete", "account", "wound", "--digest", digest("wound"));
        assertThat(export("wound")).isEmpty();
    }

    private String digest(String key) {
        return line(key).required("digest").asText();
    }
}
