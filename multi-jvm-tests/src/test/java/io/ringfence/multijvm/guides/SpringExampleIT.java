package io.ringfence.multijvm.guides;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.http.Browser;
import io.ringfence.multijvm.guides.SpringNode.Response;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.BuildsAhead;
import io.ringfence.multijvm.harness.NodeProcess;
import io.ringfence.multijvm.harness.Ports;
import io.ringfence.multijvm.harness.ProcessSet;
import io.ringfence.multijvm.harness.Report;
import io.ringfence.multijvm.harness.Terminal;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.persistence.Database;
import io.ringfence.sample.OwnDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * {@code examples/spring-boot} as three fat jars with the manual's YAML, one SQL database and a
 * real tracer. Each has a hosts file of its own.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SpringExampleIT {
    private static final Path PROJECT = Path.of("target", "spring-example").toAbsolutePath();
    private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
    private static final String NAMES =
            """
            127.0.0.1 localhost jobs-0.jobs
            127.0.0.2 jobs-1.jobs
            127.0.0.3 jobs-2.jobs
            """;
    private static final String POD =
            "env REPLICA=r%1$d java -Djdk.net.hosts.file=hosts-%1$d"
                    + " -Djava.security.properties=dns.security -jar target/jobs-1.jar"
                    + " --spring.config.import=file:three.yml"
                    + " --ringfence.node.host=127.0.0.%1$d --ringfence.secrets-dir="
                    + " --ringfence.node.data-dir=ringfence-data/r%1$d";
    private static final int JOBS = 60;
    private static final Map<String, SpringNode> NODES = new ConcurrentHashMap<>();

    private static boolean built;
    private static JobsReceiver receiver;
    private static OwnDatabase database;

    @BuildsAhead.Build
    static synchronized void build() throws IOException {
        if (built) return;
        TestCluster.delete(PROJECT);
        SpringProject.write(PROJECT, "");
        assertThat(new TutorialProject(PROJECT).build("mvn package"))
                .contains("Tests run: 6, Failures: 0, Errors: 0");
        built = true;
    }

    @BeforeAll
    static void start() throws Exception {
        build();
        receiver = new JobsReceiver();
        database = new OwnDatabase(PROJECT.resolve("sql"));
        int port = Ports.free();
        Files.writeString(
                PROJECT.resolve("three.yml"),
                SpringProject.manualYaml(true).replace("25520", "" + port));
        Files.writeString(PROJECT.resolve("dns.security"), "networkaddress.cache.negative.ttl=1");
        hosts(1, NAMES);
        // DNS still has the address of the previous pod, but the pod knows its own full name.
        hosts(2, NAMES.replace("127.0.0.2", "127.0.0.9") + "127.0.0.2 jobs-1.jobs.shop.svc\n");
        hosts(3, NAMES.replace("jobs-2.jobs", "unnamed"));
        start(1, port);
        assertThat(NODES.get("r1").awaitReadiness(503)).contains("OUT_OF_SERVICE", "reason");
        NODES.get("r1").awaitOutput("start Java with -Dsun.net.inetaddr.ttl");
        start(2, port);
        start(3, port);
        NODES.get("r3").awaitOutput("Remoting started");
        hosts(3, NAMES);
        NODES.get("r3").awaitOutput("takes the name jobs-2.jobs");
        NODES.values()
                .forEach(node -> assertThat(node.awaitReadiness(200)).contains("serving in epoch"));
    }

    private static void hosts(int node, String names) throws IOException {
        Files.writeString(PROJECT.resolve("hosts-" + node), names);
    }

    private static void start(int node, int port) {
        Database sql = database.database();
        String command =
                POD.formatted(node)
                        + receiver.options()
                        + (" '--spring.datasource.url=%s' '--spring.datasource.username=%s'"
                                        + " '--spring.datasource.password=%s'")
                                .formatted(sql.jdbcUrl(), sql.user(), sql.password())
                        + " --spring.datasource.hikari.maximum-pool-size=2";
        NODES.put("r" + node, new SpringNode(PROJECT, command, "r" + node, port));
    }

    @AfterAll
    static void stop() {
        NODES.values().forEach(SpringNode::close);
        if (database != null) database.close();
        ProcessSet.below(PROJECT).end();
        if (receiver != null) receiver.close();
    }

    /** Waits for a node with that role. */
    private static String nodeThatIs(String role) {
        AtomicReference<String> found = new AtomicReference<>();
        Await.until(
                "a node is " + role,
                TestCluster.FAILOVER,
                () -> {
                    NODES.forEach(
                            (id, node) -> {
                                if (node.request("GET /actuator/health/ringfence")
                                        .body()
                                        .contains("\"role\":\"" + role)) found.set(id);
                            });
                    return found.get() != null;
                });
        return found.get();
    }

    private static String finish(JsonNode job, String how) {
        return "POST /jobs/%s/%s?token=%s&result=%<s&error=disk+full"
                .formatted(job.path("id").asText(), how, job.path("token"));
    }

    @Test
    @Order(1)
    void inABrowserAnOperatorFindsTheEntryOfAFailedJobAndRetriesItsDeadLetter() throws Exception {
        try (Browser browser = Browser.start()) {
            SpringNode node = NODES.get(nodeThatIs("follower"));
            receiver.answer("invoice-17", 404);
            node.done("PUT /jobs/invoice-17?payload=render");
            for (int i = 0; i < 3; i++) {
                node.done(finish(node.done("POST /claims?worker=worker-" + i), "fail"));
            }

            browser.open(node.page());
            browser.await("document.body?.innerText.includes('has 1 dead letter')");
            browser.eval("document.querySelector('#search-text').value = 'invoice-17 failed'");
            browser.eval("document.querySelector('#search').requestSubmit()");
            browser.await("document.querySelector('#inspected').innerText.startsWith('Found 3 ')");
            assertThat(browser.eval("document.querySelector('#items tbody tr').textContent"))
                    .containsSubsequence("Fail", "Finished", "FAILED", "disk full");

            browser.eval(
                    "[...document.querySelectorAll('#views a')].find(b => b.innerText == 'Dead"
                            + " letters of webhook').click()");
            browser.await("document.querySelector('#items').innerText.includes('404')");
            receiver.answer("invoice-17", 204);
            browser.eval("document.querySelector('#items [aria-label^=Retry]').click()");
            browser.await("document.querySelector('#inspected').innerText.startsWith('Retried')");
        }

        Await.until(
                "the webhook is called",
                TestCluster.FAILOVER,
                () -> receiver.received().contains("invoice-17"));
    }

    @Test
    @Order(2)
    void aKilledLeaderLosesNoJobAndNoTrace() throws Exception {
        String leader = nodeThatIs("leader");
        String follower = nodeThatIs("follower");
        SpringNode other = NODES.get(follower);
        receiver.answer("traced", 0);
        other.done("PUT /jobs/traced");
        other.done(
                finish(other.done("POST /claims?worker=w"), "complete"),
                "traceparent: 00-" + TRACE + "-00f067aa0ba902b7-01");
        awaitSpans(
                "submit Complete on " + follower,
                "decide Complete on " + leader,
                "commit on " + leader);
        List<String> jobs = IntStream.range(0, JOBS).mapToObj(i -> "job-" + i).toList();
        jobs.forEach(job -> other.done("PUT /jobs/" + job));

        Set<String> completions = ConcurrentHashMap.newKeySet();
        ExecutorService workers = Executors.newCachedThreadPool();
        try {
            NODES.values().forEach(node -> workers.execute(() -> work(node, other, completions)));
            Await.until(
                    "some jobs are completed", TestCluster.FAILOVER, () -> completions.size() >= 5);
            NODES.remove(leader).close();
            assertThat(completions).as("the kill is amid the work").hasSizeLessThan(JOBS);
            receiver.answer("traced", 204);
            Await.until(
                    "each job is finished",
                    TestCluster.FORMING,
                    () ->
                            receiver.received().containsAll(jobs)
                                    && finished(other).size() >= JOBS
                                    && completions.size() >= JOBS,
                    () -> completions + "\n" + finished(other));
        } finally {
            workers.shutdownNow();
            assertThat(workers.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        }

        assertThat(completions)
                .map(each -> each.split(" ", -1)[0])
                .containsExactlyInAnyOrderElementsOf(jobs);
        assertThat(finished(other)).containsExactlyInAnyOrderElementsOf(completions);
        awaitSpans("deliver webhook on " + nodeThatIs("leader"));
        Report.line("the spans of one trace: %s", receiver.spans(TRACE));
    }

    /** Adds "JOB TOKEN" for each completion. One without an answer is repeated on another node. */
    private static void work(SpringNode node, SpringNode other, Set<String> completions) {
        while (!Thread.currentThread().isInterrupted()) {
            Response claim = node.request("POST /claims?worker=w&seconds=15");
            if (claim.status() == 0) return;
            if (claim.status() != 200) {
                LockSupport.parkNanos(100_000_000);
                continue;
            }
            JsonNode job = claim.json();
            int status = node.request(finish(job, "complete")).status();
            while (status != 200 && status != 409 && !Thread.currentThread().isInterrupted()) {
                status = other.request(finish(job, "complete")).status();
            }
            if (status == 200) completions.add(job.path("id").asText() + " " + job.path("token"));
        }
    }

    private static List<String> finished(SpringNode node) {
        List<String> rows = new ArrayList<>();
        node.done("GET /finished")
                .forEach(
                        row ->
                                rows.add(
                                        row.path("id").asText()
                                                + " "
                                                + row.path("outcome").asText()));
        return rows.stream().filter(row -> row.startsWith("job-")).toList();
    }

    private static void awaitSpans(String... spans) {
        Await.until(
                "the trace has " + List.of(spans),
                TestCluster.FAILOVER,
                () -> receiver.spans(TRACE).containsAll(List.of(spans)),
                () -> receiver.spans(TRACE).toString());
    }

    @Test
    @Order(3)
    void aRequestInFlightIsAnsweredDuringTheShutdown() throws IOException {
        String id = nodeThatIs("follower");
        Path running = PROJECT.resolve("ringfence-data/" + id + "/postgres/postmaster.pid");
        NODES.get(id).done("PUT /jobs/last");
        assertThat(running).exists();

        assertThat(NODES.get(id).claimDuringShutdown()).contains("HTTP/1.1 200", "\"id\":\"last\"");

        assertThat(running).doesNotExist();
    }

    @Test
    @Order(4)
    void aTrainingRunLeavesNoDataAndNoProcess() throws IOException {
        Path directory = Files.createDirectory(PROJECT.resolve("training"));
        Path temporary = Files.createDirectory(directory.resolve("tmp"));
        String command =
                "java -Dspring.context.exit=onRefresh '-Djava.io.tmpdir=%s' -jar"
                        + " ../target/jobs-1.jar --spring.config.import=file:../three.yml";

        Terminal.run(command.formatted(temporary), directory, "training")
                .succeeds(TestCluster.FORMING);

        assertThat(ProcessSet.below(directory).alive()).isEmpty();
        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .doesNotContain("PG_VERSION", "ringfence-data", "jobs-database");
        }
    }

    /** The node listens on all addresses, although all traffic stays on loopback. */
    @Test
    @Order(5)
    void onANetworkTheStarterTakesTheSecretsAndWaitsForInit() throws IOException {
        NODES.values().forEach(SpringNode::close);
        Path directory = Files.createDirectory(PROJECT.resolve("network"));
        Path secrets = directory.resolve("secrets");
        ringfence("secrets", secrets.toString(), "--hosts=jobs");
        String command =
                "java -jar ../target/jobs-1.jar --akka.remote.artery.bind.hostname=0.0.0.0"
                        + " --ringfence.node.http-host=0.0.0.0 --ringfence.secrets-dir=secrets/node"
                        + receiver.options();

        try (SpringNode node = new SpringNode(directory, command, "network", Ports.free())) {
            node.awaitOutput("has no data of the group jobs");
            node.awaitReadiness(503);
            String url = "--url=" + node.page().replace("http:", "https:");
            ringfence("init", url, "--secrets-dir=" + secrets.resolve("node"));

            node.done("PUT /jobs/first");
            node.awaitOutput("tls-tcp");
        }
    }

    private static void ringfence(String... line) {
        NodeProcess command = NodeProcess.start(List.of(line), PROJECT.resolve("logs"), line[0]);
        assertThat(command.exitCode(TestCluster.FORMING)).as(() -> command.lastLines(30)).isZero();
    }
}
