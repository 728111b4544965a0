package io.ringfence.app.command;

import static io.ringfence.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ringfence.LedgerHosts;
import io.ringfence.api.internal.Internals;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.http.Browser;
import io.ringfence.http.HttpListening;
import io.ringfence.http.OperatorHttp;
import io.ringfence.http.PromQuery;
import io.ringfence.http.Token;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The routes, the commands and the metrics of a group with two partitions on one node. */
@Tag("ci")
class PartitionsHttpTest {
    private static final PrometheusMeterRegistry METERS =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    @TempDir private static Path root;
    private static LedgerHosts hosts;
    private static OperatorHttp http;

    private final Terminal terminal = new Terminal();

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        hosts = new LedgerHosts(root, 2, "r1");
        var host =
                hosts.start(
                        "r1",
                        hosts.group,
                        "ringfence.inspector = on",
                        setup -> setup.withMetrics(METERS));
        Path tokens =
                Files.writeString(
                        root.resolve("tokens"),
                        """
                        #BEGIN-TOKENS
                        root name=root all
                        admin name=admin operate@ledger inspect@ledger status@ledger
                        viewer name=viewer status
                        #END-TOKENS
                        """);
        Files.writeString(root.resolve("token"), "admin\n");
        http =
                OperatorHttp.start(
                        host,
                        new HttpListening(
                                "127.0.0.1", 0, Optional.of(Token.read(tokens)), Optional.empty()));
        LedgerHosts.transfer(hosts.client("r1"), 30);
        hosts.awaitArrived("r1", 30);
        await(
                () ->
                        assertThat(
                                        Internals.of(hosts.client("r1"))
                                                .current()
                                                .orElseThrow()
                                                .view()
                                                .urls(1))
                                .isNotEmpty());
    }

    @AfterAll
    static void stop() {
        http.close();
        hosts.close();
    }

    private int run(String path, String... line) {
        return terminal.run(
                Map.of(
                        "RINGFENCE_URL",
                        http.urlAt("127.0.0.1") + path,
                        "RINGFENCE_TIMEOUT",
                        "30s",
                        "RINGFENCE_HTTP_TOKEN_FILE",
                        root.resolve("token").toString()),
                line);
    }

    private static int status(String token, String method, String path, String body)
            throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(http.urlAt("127.0.0.1") + path))
                        .header("Authorization", "Bearer " + token)
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.discarding()).statusCode();
    }

    @Test
    void theTableShowsEachPartitionOrThatOfAKey() {
        await(
                () -> {
                    assertThat(run("", "partitions")).as(terminal.err()).isZero();
                    assertThat(terminal.out())
                            .contains("2 of 2 partitions serve, no node may fail")
                            .containsPattern("ledger-0 +r1 +r1");
                });

        assertThat(run("", "partitions", "--key", hosts.account("a &=+/", 1))).isZero();
        assertThat(terminal.out()).contains("ledger-1").doesNotContain("ledger-0");
    }

    @Test
    void thePageShowsTheGridAndFindsThePartitionOfAKey() throws Exception {
        try (Browser browser = Browser.start()) {
            browser.open(http.urlAt("127.0.0.1") + "/");
            browser.await("document.querySelector('#token:not([hidden])')");
            enter(browser, "#token", "viewer");
            browser.await("document.querySelectorAll('#grid .leading').length == 2");

            enter(browser, "#find-key", hosts.account("<a &=+/", 1));
            browser.await("document.querySelector('#grid [aria-current]')");

            assertThat(browser.eval("document.querySelector('#grid [aria-current]').innerText"))
                    .contains("ledger-1", "leader");
            assertThat(browser.eval("document.querySelector('#key-found a').href"))
                    .endsWith("/groups/ledger-1/");
        }
    }

    private static void enter(Browser browser, String form, String text) {
        browser.eval("document.querySelector('%s input').value = '%s'".formatted(form, text));
        browser.eval("document.querySelector('%s').requestSubmit()".formatted(form));
    }

    @Test
    void aPartitionHasTheCommandsOfAGroupWithTheRightsOfItsTable() {
        assertThat(run("/groups/ledger-1", "inspect", "entries")).as(terminal.err()).isZero();
        assertThat(terminal.out()).contains("Credit");

        assertThat(run("/groups/ledger-1", "member", "add", "r2")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("drain");
        assertThat(run("/groups/ledger-1", "partitions")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("has no partitions");
    }

    @Test
    void drainingAndSnapshotsNeedTheRightToOperate() throws IOException, InterruptedException {
        assertThat(status("viewer", "GET", "/v1/partitions", "")).isEqualTo(200);
        assertThat(status("nobody", "GET", "/v1/partitions", "")).isEqualTo(401);
        assertThat(status("viewer", "POST", "/v1/partitions/drain", "{}")).isEqualTo(403);
        assertThat(status("viewer", "POST", "/v1/partitions/freeze", "")).isEqualTo(403);
        assertThat(status("viewer", "POST", "/v1/partitions/snapshot", "")).isEqualTo(403);
        assertThat(status("admin", "POST", "/v1/partitions/drain", "{\"node\":1}")).isEqualTo(400);
        assertThat(status("admin", "GET", "/v1/backup", "")).isEqualTo(400);
    }

    @Test
    void repairsNeedTheRightToOperate() throws IOException, InterruptedException {
        for (String path : List.of("/v1/outboxes/accept", "/v1/snapshot", "/v1/leader/new-epoch")) {
            assertThat(status("viewer", "POST", path, "")).isEqualTo(403);
        }
        assertThat(terminal.run(http.port(), "health")).as(terminal.err()).isZero();
        assertThat(terminal.out()).contains("is ready, and the health of the group is unknown");
    }

    @Test
    void aStepDownIsAskedOfEveryPartition() {
        assertThat(run("", "step-down")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.out()).contains("ledger-0: not done: ", "ledger-1: not done: ");
    }

    @Test
    void theEntriesOfAllPartitionsNeedTheRightToInspect() throws IOException, InterruptedException {
        assertThat(status("viewer", "GET", "/v1/inspect/entries", "")).isEqualTo(403);
        assertThat(run("", "inspect", "entries", "--search", "Credited"))
                .as(terminal::err)
                .isZero();
        assertThat(terminal.out()).contains("\"partition\":", "Credited");
    }

    @Test
    void drainSaysWhyItIsRefused() {
        assertThat(run("", "drain", "r1")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("add a node first");

        assertThat(run("", "drain", "r1", "--cancel")).isZero();
        assertThat(terminal.out()).contains("r1 is not draining");
    }

    @Test
    void aBackupThatIsIncompleteOrDamagedIsNotRestored() throws IOException {
        Path backup = root.resolve("my backup");
        assertThat(run("", "backup", backup.toString())).as(terminal.err()).isZero();
        assertThat(terminal.out()).contains("saved 2 partitions of the group ledger");
        assertThat(run("", "backup", backup.toString())).isEqualTo(Exit.USAGE);
        assertThat(terminal.err()).contains("is not empty");

        assertNotRestored(backup, "r2", "name all nodes of the new cluster with --voters");
        Files.writeString(backup.resolve("ledger-1.backup"), "x", StandardOpenOption.APPEND);
        assertNotRestored(backup, "r1", "ledger-1.backup is damaged");
        Files.delete(backup.resolve("ledger-0.backup"));
        assertNotRestored(backup, "r1", "ledger-0.backup is missing");
        Files.delete(backup.resolve("manifest.json"));
        assertNotRestored(backup, "r1", "not a complete backup");
    }

    private void assertNotRestored(Path backup, String voters, String why) {
        Path data = root.resolve("restored");
        assertThat(
                        terminal.run(
                                Map.of(),
                                "restore",
                                backup.toString(),
                                "--replica",
                                "r1",
                                "--voters",
                                voters,
                                "--data-dir",
                                data.toString()))
                .isNotZero();
        assertThat(terminal.err()).contains(why);
        assertThat(data).doesNotExist();
    }

    @Test
    void theAlertsQueryOnlyExportedMetrics() throws IOException {
        String scrape = METERS.scrape();

        assertThat(scrape)
                .containsPattern(
                        "ringfence_outbox_age_seconds\\{group=\"ledger-1\",outbox=\"to\\.\\*\"");
        assertThat(PromQuery.ofAlerts())
                .filteredOn(query -> query.expression().contains("_partitions_"))
                .hasSize(3)
                .allSatisfy(query -> query.assertIsAnsweredBy(scrape));
    }
}
