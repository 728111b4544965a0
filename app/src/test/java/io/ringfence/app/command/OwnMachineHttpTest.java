package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ringfence.Group;
import io.ringfence.HostedGroup;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.Outcome;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.http.HttpListening;
import io.ringfence.http.OperatorHttp;
import io.ringfence.http.PromQuery;
import io.ringfence.http.Token;
import io.ringfence.http.WatchRoute;
import io.ringfence.outbox.Outbox;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application's own state machine over HTTP: its watch, and its outboxes. */
class OwnMachineHttpTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final PrometheusMeterRegistry METERS =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private static final String TOKEN = "s3cret";
    private static final String PAGE = "https://shop.example";

    @TempDir private static Path root;
    private static ReplicaHost<String, String> host;
    private static HostedGroup<String, String> notes;
    private static OperatorHttp http;
    private static OperatorHttp guarded;

    private final Terminal terminal = new Terminal();

    /** Keeps the last note. A command that starts with "?" watches the notes with that prefix. */
    static final class Notes implements EventSourced<String, String, String, String> {
        @Override
        public String empty() {
            return "nothing";
        }

        @Override
        public Decision<String, String> decide(String state, Context context, String command) {
            if (command.startsWith("?")) return Decision.reply(state);
            return command.startsWith("mail")
                    ? Decision.publish("mails").persistAll(List.of(command.split(",", -1)), "")
                    : Decision.persist(command, "");
        }

        @Override
        public String apply(String state, String event) {
            return event;
        }

        @Override
        public Optional<String> change(
                String before, Context context, List<String> events, String after) {
            return Optional.of(after);
        }

        @Override
        public Function<String, Optional<String>> watched(String query) {
            return note -> Optional.of(note).filter(text -> text.startsWith(query.substring(1)));
        }
    }

    @BeforeAll
    static void start() throws Exception {
        Notes machine = new Notes();
        var group = Group.of("notes", machine).withVoters("r1");
        host =
                TestHosts.alone(
                                group,
                                root.resolve("r1"),
                                ConfigFactory.parseString(
                                        "ringfence { profile = fast, watches.kept-size = 20 KiB }"))
                        .withOutbox(
                                machine,
                                Outbox.each(
                                        "mails",
                                        next -> {
                                            throw new IOException("no \u001b[31m server");
                                        }))
                        .withMetrics(METERS)
                        .withoutShutdownHook()
                        .start();
        notes = host.group(group);
        guarded =
                OperatorHttp.start(
                        host, HttpListening.at("127.0.0.1", 0).withToken(Token.of(TOKEN)));
        http =
                OperatorHttp.start(host, "127.0.0.1", 0)
                        .watch("all", notes, "?", PAGE)
                        .watch(
                                WatchRoute.of("some", notes, OwnMachineHttpTest::query)
                                        .withData(note -> note));
    }

    private static String query(WatchRoute.Parameters given) {
        return "?"
                + given.get("prefix").orElseThrow(() -> new IllegalArgumentException("no prefix"));
    }

    @AfterAll
    static void stop() {
        guarded.close();
        http.close();
        host.close();
    }

    private static long write(String note) {
        return ((Outcome.Done<String>) notes.submit(note, TIMEOUT).toCompletableFuture().join())
                .at()
                .index()
                .value();
    }

    private static HttpResponse<Stream<String>> watch(String path, String header, String value)
            throws IOException, InterruptedException {
        URI url = URI.create("http://127.0.0.1:" + http.port() + "/v1/watch/" + path);
        return CLIENT.send(
                HttpRequest.newBuilder(url).header(header, value).build(), BodyHandlers.ofLines());
    }

    /** The fields of the first events. */
    private static List<String> fields(HttpResponse<Stream<String>> response, int count) {
        try (Stream<String> lines = response.body()) {
            return lines.filter(line -> !line.isEmpty() && !line.startsWith(":"))
                    .limit(count)
                    .toList();
        }
    }

    /** With a token, because the inspector is off. */
    private int run(String... line) {
        Map<String, String> environment = new HashMap<>(Terminal.environment(guarded.port()));
        environment.put("RINGFENCE_HTTP_TOKEN", TOKEN);
        return terminal.run(environment, line);
    }

    @Test
    void aWatchStartsWithTheStateAndContinuesAfterItsLastEvent() throws Exception {
        write("one");
        HttpResponse<Stream<String>> live = watch("all", "Origin", PAGE);
        long two = write("two");
        long three = write("three");

        assertThat(live.headers().firstValue("Access-Control-Allow-Origin")).hasValue(PAGE);
        assertThat(fields(live, 5))
                .startsWith("event: state")
                .endsWith("data: \"one\"", "id: " + two, "data: \"two\"");
        assertThat(fields(watch("all", "Last-Event-ID", "" + two), 2))
                .containsExactly("id: " + three, "data: \"three\"");
    }

    @Test
    void theMetricsOfTimersAndOutboxesAreThoseOfTheManual() throws IOException {
        String manual = Files.readString(Path.of("..", "docs", "operate", "monitoring.md"));

        assertThat(names("# TYPE ", METERS.scrape())).hasSize(11).isEqualTo(names("`", manual));
    }

    /** An application measures its disk itself. */
    @Test
    void anEmbeddedNodeExportsWhatTheAlertsQuery() throws IOException {
        write("served");
        String scrape = METERS.scrape();

        assertThat(PromQuery.ofAlerts())
                .filteredOn(
                        query -> !query.expression().matches("(?s).*(disk|partitions|table)_.*"))
                .hasSizeGreaterThan(15)
                .allSatisfy(query -> query.assertIsAnsweredBy(scrape));
    }

    private static Set<String> names(String before, String text) {
        return Pattern.compile(before + "(ringfence_(?:timer|outbox)\\w+)")
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .filter(name -> !name.endsWith("_max"))
                .collect(Collectors.toSet());
    }

    @Test
    void aClientThatIsTooFarBehindGetsTheStateAgain() throws Exception {
        long seen = write("seen");
        for (int i = 0; i < 20; i++) write("x".repeat(5_000));
        write("last");

        assertThat(fields(watch("all", "Last-Event-ID", "" + seen), 3))
                .startsWith("event: state")
                .endsWith("data: \"last\"");
    }

    @Test
    void eachRequestHasItsOwnQueryAndTextStaysData() throws Exception {
        long before = write("before");
        write("other");
        long at = write("a\n\nevent: end\rid: 0");

        HttpResponse<Stream<String>> some = watch("some?prefix=a&from=" + before, "Origin", PAGE);

        assertThat(some.headers().firstValue("Access-Control-Allow-Origin")).isEmpty();
        assertThat(fields(some, 5))
                .containsExactly(
                        "id: " + at, "data: a", "data: ", "data: event: end", "data: id: 0");
        assertThat(watch("some", "Accept", "*/*").statusCode()).isEqualTo(400);
        assertThatThrownBy(() -> http.watch("all", notes, "?"))
                .hasMessageContaining("already has a watch");
    }

    @Test
    @DisplayName("outbox O5: an operator sees the error of an outbox, and skips its event")
    void anOperatorSkipsAnEvent() {
        write("mail,mail,mail");
        await(
                () -> {
                    assertThat(run("status")).isZero();
                    assertThat(terminal.out())
                            .contains("timers: 0", "outbox mails: attempt", "no ?[31m server");
                });
        assertThat(terminal.run(http.port(), "outbox", "list")).isZero();
        assertThat(terminal.out()).contains("attempt", "inspector = on").doesNotContain("server");
        assertThat(run("outbox", "list")).isZero();
        Matcher next = Pattern.compile("mails +3 +\\d+ +((\\d+/\\d+)\\.0)").matcher(terminal.out());
        assertThat(next.find()).as(terminal.out()).isTrue();

        assertThat(run("outbox", "skip", "mails", "--up-to", "12")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("such as 3/1207");
        assertThat(run("outbox", "skip", "ma/ils", "--up-to", next.group(1)))
                .isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("it has mails");
        assertThat(run("outbox", "accept", "mails")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("nothing to accept");
        assertThat(run("outbox", "skip", "mails", "--up-to", next.group(1)))
                .as(terminal.err())
                .isZero();
        assertThat(run("outbox", "list")).isZero();
        assertThat(terminal.out()).containsPattern("mails +2 +\\d+ +" + next.group(2) + "\\.1");
        assertThat(run("outbox", "skip", "mails", "--up-to", next.group(2))).isZero();

        assertThat(run("outbox", "list")).isZero();
        assertThat(terminal.out()).containsPattern("mails +0 +0");
    }

    @Test
    void theInspectorIsOffUnlessTheApplicationTurnsItOn() {
        write("secret");

        assertThat(run("inspect", "state")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("set ringfence.inspector = on");
        assertThat(terminal.out()).isEmpty();
    }
}
