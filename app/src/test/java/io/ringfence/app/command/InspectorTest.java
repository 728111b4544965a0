package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.ReplicaHost;
import io.ringfence.TestHosts;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.http.Browser;
import io.ringfence.http.OperatorHttp;
import io.ringfence.outbox.DeliveryPolicy;
import io.ringfence.outbox.Outbox;
import io.ringfence.protocol.internal.format.Feature;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.TreePMap;

/** The inspector of a running node, through the commands and on the status page. */
class InspectorTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String HOSTILE =
            "<img src=x onerror=\"document.title='hit'\">\u001b[31m\u202e";
    private static final Numbers NUMBERS =
            new Numbers(
                    Stream.of("33.333333333333333333", "12000000.50", "1.0", "1E+400", "1.50E-9")
                            .map(BigDecimal::new)
                            .toList(),
                    9_007_199_254_740_993L,
                    new BigInteger("123456789012345678901234567890"),
                    List.of(0.1, 1e10, 1e-5, -0.0));
    private static final String DIGITS =
            "{\"decimals\":[33.333333333333333333,12000000.50,1.0,1E+400,1.50E-9],"
                    + "\"id\":9007199254740993,\"big\":\"123456789012345678901234567890\","
                    + "\"doubles\":[0.1,1.0E10,1.0E-5,-0.0]}";
    private static final List<String> DELIVERED = new CopyOnWriteArrayList<>();
    private static final AtomicBoolean RECEIVER_WORKS = new AtomicBoolean();

    @TempDir private static Path root;
    private static ReplicaHost<Put, String> host;
    private static OperatorHttp http;

    private final Terminal terminal = new Terminal();

    /** A key that starts with "mail" or "hook" is published to that outbox. */
    record Put(String key, String text, Optional<Numbers> numbers) {}

    record Numbers(List<BigDecimal> decimals, long id, BigInteger big, List<Double> doubles) {}

    record State(TreePMap<String, String> notes) {}

    static final class Notes implements EventSourced<State, Put, Put, String> {
        @Override
        public State empty() {
            return new State(TreePMap.empty());
        }

        @Override
        public Decision<Put, String> decide(State state, Context context, Put put) {
            if (put.key().startsWith("mail")) {
                return Decision.publish("mails").persist(put, "queued");
            }
            if (put.key().startsWith("hook")) {
                return Decision.publish("hooks").persist(put, "queued");
            }
            return Decision.schedule(put.key(), context.time().plusSeconds(3_600))
                    .persist(put, "stored");
        }

        @Override
        public State apply(State state, Put put) {
            return new State(state.notes().plus(put.key(), put.text()));
        }
    }

    @BeforeAll
    static void start() throws Exception {
        Notes machine = new Notes();
        Outbox<Put, Put> hooks =
                Outbox.each(
                        "hooks",
                        DeliveryPolicy.DEFAULT.withAttempts(1),
                        next -> {
                            if (!RECEIVER_WORKS.get()) throw new FileNotFoundException("404");
                            DELIVERED.add(next.event().key());
                            return Optional.empty();
                        });
        host =
                TestHosts.alone(
                                Group.of("notes", machine).withVoters("r1"),
                                root.resolve("r1"),
                                ConfigFactory.parseString(
                                        "ringfence { profile = fast, inspector = on }"))
                        .withOutbox(machine, hooks)
                        .withoutShutdownHook()
                        .start();
        http = OperatorHttp.start(host, "127.0.0.1", 0);
        put("first", "");
        await(
                () ->
                        assertThat(
                                        host.group()
                                                .thenCompose(GroupHandle::status)
                                                .toCompletableFuture()
                                                .join()
                                                .versions()
                                                .orElseThrow()
                                                .format())
                                .isGreaterThanOrEqualTo(Feature.HIGHEST_FORMAT));
        put("hostile/1", HOSTILE);
        put(new Put("invoice", "", Optional.of(NUMBERS)));
        for (int i = 0; i < 30; i++) put("note-%02d".formatted(i), "text " + i);
    }

    @AfterAll
    static void stop() {
        http.close();
        host.close();
    }

    private static void put(String key, String text) {
        put(new Put(key, text, Optional.empty()));
    }

    private static void put(Put put) {
        host.submit(put, Map.of("trace", "trace-of-" + put.key()), TIMEOUT)
                .toCompletableFuture()
                .join()
                .orElseThrow();
    }

    private int run(String line) {
        return terminal.run(http.port(), line.split(" "));
    }

    private List<JsonNode> inspect(String line) {
        assertThat(run("inspect " + line + " --json")).as(terminal::err).isZero();
        try {
            return new ObjectMapper()
                    .readerFor(JsonNode.class)
                    .<JsonNode>readValues(terminal.out())
                    .readAll();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> inspect(String line, String field) {
        return inspect(line).stream().map(item -> item.at(field).asText()).toList();
    }

    @Test
    void anEntryIsFoundByItsTextAndByItsTrace() {
        List<JsonNode> found = inspect("entries --search TRACE-OF-note-07");

        assertThat(found).hasSize(1).isEqualTo(inspect("entries --search note-07"));
        JsonNode entry = found.get(0);
        assertThat(entry.path("commandType").asText()).isEqualTo("Put");
        assertThat(entry.at("/events/0/text").asText()).isEqualTo("text 7");
        assertThat(entry.path("reply").asText()).isEqualTo("stored");
        assertThat(Instant.parse(entry.at("/scheduled/note-07").asText()))
                .isEqualTo(Instant.parse(entry.path("time").asText()).plusSeconds(3_600));
        assertThat(inspect("entries --search no-such-text")).isEmpty();
        assertThat(terminal.err()).contains("nothing was found");
    }

    @Test
    void entriesTheStateAndTimersAreReadInPages() {
        assertThat(inspect("entries --search note- --limit 2", "/events/0/key"))
                .containsExactly("note-29", "note-28");
        assertThat(inspect("entries --search note- --limit 1" + next(), "/events/0/key"))
                .containsExactly("note-27");
        assertThat(inspect("state /notes --search note- --limit 2", "/key"))
                .containsExactly("note-00", "note-01");
        assertThat(inspect("state /notes --search note- --limit 1" + next(), "/value"))
                .containsExactly("text 2");
        assertThat(inspect("timers --search note- --limit 100", "/key")).hasSize(30).isSorted();
        assertThat(run("inspect state /notes/none")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("nothing at /notes/none");
    }

    private String next() {
        return terminal.err().strip().replace("for more, add", "");
    }

    @Test
    void numbersAreShownDigitForDigit() {
        assertThat(run("inspect entries --search invoice")).isZero();
        assertThat(terminal.out()).contains(DIGITS);
    }

    @Test
    void aLargeValueIsAbridgedAndStillSearchedWhole() {
        put("large", "x".repeat(100_000) + "needle");

        assertThat(inspect("entries --search needle", "/events/0/text"))
                .singleElement()
                .asString()
                .hasSizeLessThan(2_100)
                .endsWith("100006 characters");
    }

    @Test
    void anEventIsShownBeforeItIsSkipped() {
        put("mail-1", "dear all");

        JsonNode waiting = inspect("outbox mails").get(0);
        assertThat(waiting.at("/event/text").asText()).isEqualTo("dear all");
        assertThat(run("outbox skip mails --up-to " + waiting.path("id").asText())).isZero();
        assertThat(run("inspect outbox mails")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("no outbox of that name");
    }

    @Test
    void deadLettersAreShownDroppedAndRetried() {
        List.of("hook-1", "hook-2", "hook-3").forEach(key -> put(key, ""));
        await(
                () ->
                        assertThat(inspect("dead-letters hooks", "/error"))
                                .hasSize(3)
                                .allMatch(error -> error.contains("404")));
        String second = inspect("dead-letters hooks --search hook-2", "/id").get(0);
        assertThat(run("status")).isZero();
        assertThat(terminal.out()).contains("outbox hooks: 3 dead letters");

        assertThat(run("outbox drop hooks")).isEqualTo(Exit.USAGE);
        assertThat(run("outbox drop hooks " + second)).isZero();
        assertThat(run("outbox retry hooks " + second)).isEqualTo(Exit.REJECTED);
        RECEIVER_WORKS.set(true);
        assertThat(run("outbox retry hooks --all")).isZero();

        await(() -> assertThat(DELIVERED).containsExactly("hook-1", "hook-3"));
        assertThat(inspect("dead-letters hooks")).isEmpty();
    }

    @Test
    void textStaysTextInATerminal() {
        assertThat(inspect("state /notes/hostile~11", "")).containsExactly(HOSTILE);

        assertThat(run("inspect state /notes --search hostile")).isZero();
        assertThat(terminal.out()).contains("<img").doesNotContain("\u001b", "\u202e");
    }

    @Test
    @Tag("ci")
    void textAndNumbersAreUnchangedOnThePage() throws Exception {
        try (Browser browser = Browser.start()) {
            browser.open("http://127.0.0.1:" + http.port() + "/");
            browser.await("document.querySelector('#views a')");

            browser.eval("document.querySelector('#search-text').value = '<img src=x'");
            browser.eval("document.querySelector('#search').requestSubmit()");
            browser.await("document.querySelector('#inspected').innerText.startsWith('Found 1 ')");

            assertThat(browser.eval("document.querySelector('#items').innerText"))
                    .contains("<img src=x onerror=");
            assertThat(browser.eval("document.querySelectorAll('#inspector img').length"))
                    .isEqualTo("0");

            browser.eval("document.querySelector('#search-text').value = 'invoice'");
            browser.eval("document.querySelector('#search').requestSubmit()");
            browser.await("document.querySelector('#items').textContent.includes('invoice')");
            assertThat(browser.eval("document.querySelector('#items pre').textContent"))
                    .containsIgnoringWhitespaces(DIGITS);
        }
    }
}
