package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.app.command.LedgerScene.PARTITIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import akka.actor.ActorRef;
import akka.actor.PoisonPill;
import akka.actor.typed.javadsl.Adapter;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.ringfence.GroupHandle;
import io.ringfence.Ledger;
import io.ringfence.LedgerHosts;
import io.ringfence.PartitionStatus;
import io.ringfence.TestMember;
import io.ringfence.api.Outcome;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.http.Browser;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.internal.partition.Row;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * An operator sees and repairs all partitions from r1, which lacks one of them. Each test but the
 * last leaves the group healthy.
 */
@Tag("ci")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OneViewTest {

    @TempDir private static Path root;
    private static LedgerScene scene;

    /** The partition of which r1 has no replica. */
    private static int far;

    private static int near;

    private final Terminal terminal = new Terminal();

    @BeforeAll
    static void start() throws InterruptedException {
        scene = new LedgerScene(root);
        far = scene.missingOn("r1");
        near = (far + 1) % PARTITIONS;
    }

    @AfterAll
    static void stop() {
        scene.close();
    }

    private int exit(String path, String line) {
        return terminal.run(
                Map.of("RINGFENCE_URL", scene.url("r1") + path, "RINGFENCE_TIMEOUT", "30s"),
                line.split(" ", -1));
    }

    private String runAt(String path, String line) {
        assertThat(exit(path, line)).as(() -> terminal.out() + terminal.err()).isZero();
        return terminal.out();
    }

    private String run(String line) {
        return runAt("", line);
    }

    private static <T> List<T> results(CompletionStage<List<Outcome<T>>> all) {
        return all.toCompletableFuture().join().stream().map(Outcome::orElseThrow).toList();
    }

    private static List<PartitionStatus> cluster() {
        return scene.client().cluster().toCompletableFuture().join();
    }

    private static OutboxStatus outbox(int partition, String name) {
        return results(scene.client().outboxes(TIMEOUT)).get(partition).stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static void awaitHealthy() {
        await(
                () ->
                        assertThat(scene.get("r1", "/v1/status").path("health").toString())
                                .contains("\"state\":\"healthy\""));
    }

    @Test
    void everyViewNamesStoppedOutboxesAndDeadLettersAndOneCommandMendsEach() throws SQLException {
        scene.stopReports();
        scene.giveUpMails(far, far, near);

        for (String path : List.of("/v1/status", "/v1/cluster", "/v1/partitions")) {
            JsonNode health = scene.get("r1", path).path("health");
            assertThat(health.path("state").asText()).isEqualTo("degraded");
            assertThat(health.path("summary").asText())
                    .contains("4 of 4 partitions serve")
                    .contains("report has stopped in ledger-0, ledger-1, ledger-2, ledger-3")
                    .contains("ringfence outbox accept report")
                    .contains("ledger-" + far + " (2)", "ringfence outbox retry mails --all");
        }
        String leader = scene.view("r1").leader(far).orElseThrow();
        MeterRegistry meters = scene.hosts.host(leader).metrics().orElseThrow();
        Tags its = Tags.of("group", "ledger-" + far, "outbox", "report");
        assertThat(meters.get("ringfence.outbox.stopped").tags(its).gauge().value()).isOne();
        assertThat(run("health")).contains("is ready, and the group is degraded");
        assertThat(run("status"))
                .containsPattern("ledger-" + far + " on r[234]: outbox mails: 2 dead letters")
                .doesNotContain("table");
        assertThat(run("outbox list"))
                .containsPattern("report +ledger-" + far + " +3 ")
                .contains("outbox report of ledger-" + far + ": delivery has stopped");

        assertThat(run("outbox accept report --partition " + near).lines())
                .containsExactly(
                        "ledger-" + near + ": accepted the position of report; delivery continues");
        assertThat(run("outbox accept --all").lines())
                .contains("ledger-" + near + ": nothing to accept")
                .filteredOn(line -> line.contains("accepted the position of report"))
                .hasSize(PARTITIONS - 1);
        int mailed = scene.mailed.get();
        assertThat(run("outbox retry mails --all").lines())
                .hasSize(PARTITIONS)
                .contains("ledger-" + far + ": retried 2 dead letters")
                .contains("ledger-" + near + ": retried 1 dead letter");
        await(() -> assertThat(scene.mailed).hasValue(mailed + 3));
        awaitHealthy();
    }

    @Test
    void nothingToDoIsNoErrorButAMistypedNameIs() {
        assertThat(run("outbox accept --all").lines())
                .hasSize(PARTITIONS)
                .allMatch(line -> line.endsWith("nothing to accept"));
        assertThat(run("outbox drop messages.parked --all")).contains("no dead letters");

        assertThat(exit("", "outbox drop mail --all")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("no partition has an outbox of that name");
        assertThat(exit("", "outbox accept")).isEqualTo(Exit.USAGE);
        assertThat(exit("", "outbox list --partition 4")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("must be from 0 to 3");
    }

    @Test
    void theHandleOfTheGroupDoesNotPassOffThePlacementAsItsData() {
        GroupHandle<?, ?> handle =
                scene.hosts.host("r1").groups().get(0).handle().toCompletableFuture().join();

        assertThat(handle.outboxes(TIMEOUT).toCompletableFuture().join().toString())
                .contains("ReplicaHost.partitioned");
        assertThat(handle.backup(TIMEOUT).toCompletableFuture().join().toString())
                .contains("ringfence backup");
    }

    @Test
    void anEventIdNeedsItsPartition() throws SQLException {
        scene.stopReports();
        OutboxStatus waiting = outbox(far, "report");
        String id = waiting.oldest().orElseThrow() + ".0";
        EntryId entry = outbox(near, "report").oldest().orElseThrow();

        for (String line : List.of("outbox skip report --up-to " + id, "outbox drop mails " + id)) {
            assertThat(exit("", line)).isEqualTo(Exit.REJECTED);
            assertThat(terminal.err()).contains("--partition");
            assertThat(exit("/groups/ledger-" + near, line + " --partition " + far))
                    .isEqualTo(Exit.REJECTED);
            assertThat(terminal.err()).contains("only at the address of a group with partitions");
        }
        run("outbox skip report --partition ledger-" + far + " --up-to " + id);
        assertThat(outbox(far, "report").events()).isZero();
        assertThat(outbox(near, "report").events()).isOne();
        run("outbox skip report --partition " + near + " --up-to " + entry);
        assertThat(outbox(near, "report").events()).isZero();

        run("outbox accept report");
        awaitHealthy();
    }

    @Test
    void commandsFollowANodeWithoutAReplica() {
        String partition = "/groups/ledger-" + far;
        scene.giveUpMails(far, far, near);
        String letters = runAt(partition, "inspect dead-letters mails");
        String id = letters.replaceFirst("(?s).*?(\\d+/\\d+\\.0).*", "$1");

        assertThat(runAt(partition, "status")).contains("outbox mails: 2 dead letters");
        assertThat(runAt(partition, "outbox accept --all")).contains("nothing to accept");
        run("outbox drop mails " + id + " --partition " + far);
        assertThat(outbox(far, "mails").deadLetters()).isOne();
        runAt(partition, "outbox drop mails --all");
        assertThat(runAt(partition, "backup " + root.resolve("one"))).contains("ledger-" + far);

        assertThat(outbox(far, "mails").deadLetters()).isZero();
        assertThat(results(scene.client().dropDeadLetters("mails", TIMEOUT)).get(near)).isOne();
        awaitHealthy();
    }

    @Test
    void snapshotsNewEpochsAndTheLoadAreThoseOfAllPartitions() {
        List<PartitionStatus> before = cluster();
        long entries = scene.get("r1", "/v1/status").path("committedEntries").asLong();
        scene.note(far);
        assertThat(scene.get("r1", "/v1/status").path("committedEntries").asLong())
                .isGreaterThan(entries);

        assertThat(run("snapshot").lines()).hasSize(PARTITIONS);
        for (PartitionStatus each : cluster()) {
            long commit = before.get(each.partition()).leader().orElseThrow().commitIndex();
            assertThat(each.replicas())
                    .hasSize(3)
                    .allMatch(replica -> replica.snapshot().index().value() > commit);
        }

        assertThat(run("new-epoch").lines()).hasSize(PARTITIONS);
        List<EntryId> marks = results(scene.client().snapshot(TIMEOUT));
        for (PartitionStatus each : before) {
            assertThat(marks.get(each.partition()).epoch().value())
                    .isGreaterThan(each.leader().orElseThrow().term());
        }
        awaitHealthy();
    }

    private List<JsonNode> inspect(String line) throws IOException {
        return new ObjectMapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(run("inspect " + line + " --json"))
                .readAll();
    }

    private List<Integer> partitionsOf(String line) throws IOException {
        return inspect(line).stream().map(item -> item.path("partition").asInt()).toList();
    }

    /** Returns once the transfer has arrived. */
    private static void transfer(String order, int from, int to) {
        long arrived = LedgerHosts.totals(scene.client()).received();
        TestMember.done(
                scene.client()
                        .submit(
                                new Ledger.Transfer(
                                        scene.hosts.account(order, from),
                                        scene.hosts.account(order, to),
                                        5),
                                TIMEOUT));
        scene.hosts.awaitArrived("r1", arrived + 1);
    }

    /** A replica may answer a query with an entry that is not in its own log yet. */
    private void awaitFound(String order, int entries) {
        await(() -> assertThat(run("inspect entries --search " + order).lines()).hasSize(entries));
    }

    @Test
    void oneSearchFollowsAnOrderThroughAllPartitionsInPages() throws IOException {
        List<Row> rows = scene.view("r1").table().rows();
        int unserved =
                scene.view("r1")
                        .partitions()
                        .filter(p -> rows.get(p).nodes().get(0).equals("r4"))
                        .findFirst()
                        .orElseThrow();
        transfer("order-17-", near, far);
        transfer("order-18-", far, near);
        transfer("order-17-", far, unserved);
        awaitFound("order-17", 4);

        List<JsonNode> found = inspect("entries --search order-17");

        assertThat(found)
                .extracting(
                        entry -> entry.path("partition").asInt(),
                        entry -> entry.path("kind").asText())
                .containsExactly(
                        tuple(unserved, "message"),
                        tuple(far, "decision"),
                        tuple(far, "message"),
                        tuple(near, "decision"));
        assertThat(found.get(3).at("/sent/0/to").asInt()).isEqualTo(far);
        assertThat(found.get(3).at("/sent/0/command/Credit/cents").asInt()).isEqualTo(5);
        assertThat(found.get(2).at("/received/from").asInt()).isEqualTo(near);
        assertThat(found.get(2).at("/received/id").asText())
                .startsWith(found.get(3).path("id").asText() + ".");
        assertThat(inspect("entries --search order-17 --limit 3")).isEqualTo(found.subList(0, 3));
        String next = terminal.err().strip().replace("for more, add", "");
        assertThat(inspect("entries --search order-17" + next)).containsExactly(found.get(3));
        assertThat(partitionsOf("entries --search order-17 --partition " + near))
                .containsExactly(near);
        assertThat(exit("", "inspect entries --from 7")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("the next of an earlier page");
    }

    @Test
    void timersDeadLettersAndTheStateAreThoseOfAllPartitions() throws IOException {
        scene.giveUpMails(far);
        scene.giveUpMails(near);
        String account = scene.hosts.account("a", far);

        assertThat(partitionsOf("dead-letters mails")).containsExactlyInAnyOrder(far, near);
        assertThat(partitionsOf("timers")).contains(far, near);
        assertThat(partitionsOf("state /totals/sent")).containsExactly(0, 1, 2, 3);
        assertThat(run("inspect state /notes/" + account).lines())
                .containsExactly("{\"partition\":" + far + ",\"value\":\"<b>tea\"}");
        assertThat(exit("", "inspect state /notes/none")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("nothing at /notes/none");
        assertThat(exit("", "inspect outbox mail")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("no outbox of that name");
        run("outbox drop mails --all");
        awaitHealthy();
    }

    /** Waits until the element shows that text, and returns all its text. */
    private static String awaitText(Browser browser, String id, String text) {
        String shown = "document.getElementById('" + id + "')?.innerText";
        browser.await(shown + "?.includes('" + text + "')");
        return browser.eval(shown);
    }

    private static void click(Browser browser, String label) {
        String button =
                "[...document.querySelectorAll('button, a')].find(b => b.innerText == '"
                        + label
                        + "')";
        browser.await(button);
        browser.eval("(window.confirm = () => true, " + button + ".click())");
    }

    @Test
    void thePageNamesAndMendsTheOutboxesOfAPartitionOnOtherNodes() throws Exception {
        try (Browser browser = Browser.start()) {
            browser.open(scene.url("r1") + "/");
            scene.stopReports();
            scene.giveUpMails(far, far, far, near);
            String name = "ledger-" + far;

            assertThat(awaitText(browser, "problems", name + " (3)"))
                    .contains("report has stopped in ledger-0, ledger-1, ledger-2, ledger-3");
            assertThat(awaitText(browser, "health", "2 problems")).contains("4 of 4 partitions");
            assertThat(awaitText(browser, "outboxes", name + ": 3 dead letters"))
                    .contains("delivery has stopped");
            assertThat(browser.eval("document.body.innerText.match(/.*\\btable\\b.*/g)"))
                    .isEqualTo("Details: the placement table");

            click(browser, "Dead letters of mails");
            assertThat(awaitText(browser, "items", name)).contains("no mail for", "<b>tea");
            browser.eval(
                    "document.querySelector('#items [aria-label^=Retry][aria-label$="
                            + name
                            + "]').click()");
            awaitText(browser, "outboxes", name + ": 2 dead letters");
            scene.awaitEverywhere("mails", outbox -> outbox.events() == 0);

            int mailed = scene.mailed.get();
            click(browser, "Retry the dead letters of mails");
            assertThat(awaitText(browser, "repaired", name + ": retried 2 dead letters."))
                    .contains("ledger-" + near + ": retried 1 dead letter.", "nothing to do");
            await(() -> assertThat(scene.mailed).hasValue(mailed + 3));
            click(browser, "Resume the stopped outboxes");
            awaitText(browser, "repaired", "ledger-0, ledger-1, ledger-2, ledger-3: resumed 1");
            browser.await("document.querySelector('#health').dataset.state == 'healthy'");
            assertThePageFollowsAnOrder(browser);
        }
    }

    private void assertThePageFollowsAnOrder(Browser browser) {
        transfer("order-19-", far, near);
        awaitFound("order-19", 2);
        click(browser, "Entries");
        browser.eval("document.querySelector('#search-text').value = 'order-19'");
        click(browser, "Search");
        awaitText(browser, "inspected", "Found 2 of");
        assertThat(awaitText(browser, "items", "received from ledger-" + far))
                .contains("sent to ledger-" + near);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aPartitionThatDoesNotAnswerIsNamedAndTheOthersAreRepaired() {
        int serving = scene.missingOn("r3");
        scene.giveUpMails(serving, far);
        scene.stop("r3");
        scene.stop("r2");
        String lost = "ledger-" + far;
        await(
                () ->
                        assertThat(cluster().stream().flatMap(each -> each.leader().stream()))
                                .hasSize(2));

        await(
                () -> {
                    assertThat(exit("", "outbox list --timeout 500ms")).isEqualTo(Exit.REJECTED);
                    assertThat(terminal.err()).contains("did not answer", lost);
                    assertThat(terminal.out()).contains("ledger-" + serving + ": 1 dead letter");
                });

        assertThat(exit("", "outbox drop mails --all --timeout 4s")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.out())
                .contains("ledger-" + serving + ": dropped 1 dead letter")
                .contains(lost + ": not done: it has no leader");
        assertThat(terminal.err()).contains("2 of 4 partitions have not confirmed it");

        await(
                () -> {
                    assertThat(exit("", "snapshot --timeout 1s")).isNotZero();
                    assertThat(terminal.out()).contains("ledger-" + serving + ": snapshot at");
                });

        JsonNode status = scene.get("r1", "/v1/status");
        assertThat(status.at("/health/state").asText()).isEqualTo("not-serving");
        assertThat(status.path("unanswered").findValuesAsText("name")).contains(lost).hasSize(2);
        assertThat(run("status")).containsPattern(lost + " +none");
        await(() -> assertThat(run("status")).contains("node r2 is down", "node r3 is down"));
        // Like a node of a release that lacks this actor.
        Adapter.toClassic(scene.hosts.host("r4").system())
                .actorSelection("/system/ringfence.calls-ledger")
                .tell(PoisonPill.getInstance(), ActorRef.noSender());
        await(() -> assertThat(exit("", "inspect entries --timeout 1s")).isEqualTo(Exit.REJECTED));
        assertThat(terminal.err()).contains("the result lacks " + lost + ": r4 did not answer");
    }
}
