package io.ringfence.app.command;

import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.app.command.LedgerScene.PARTITIONS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.PartitionStatus;
import io.ringfence.api.Outcome;
import io.ringfence.app.command.support.Exit;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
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
        scene.hosts.await(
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
        scene.hosts.await(() -> assertThat(scene.mailed).hasValue(mailed + 3));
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

    @Test
    @Order(Integer.MAX_VALUE)
    void aPartitionThatDoesNotAnswerIsNamedAndTheOthersAreRepaired() {
        int serving = scene.missingOn("r3");
        scene.giveUpMails(serving, far);
        scene.stop("r3");
        scene.stop("r2");
        String lost = "ledger-" + far;
        scene.hosts.await(
                () ->
                        assertThat(cluster().stream().flatMap(each -> each.leader().stream()))
                                .hasSize(2));

        assertThat(exit("", "outbox list --timeout 1s")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("did not answer", lost);
        assertThat(terminal.out()).contains("mails of ledger-" + serving + ": 1 dead letter");

        assertThat(exit("", "outbox drop mails --all --timeout 4s")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.out())
                .contains("ledger-" + serving + ": dropped 1 dead letter")
                .contains(lost + ": not done: it has no leader");
        assertThat(terminal.err()).contains("2 of 4 partitions have not confirmed it");

        JsonNode status = scene.get("r1", "/v1/status");
        assertThat(status.at("/health/state").asText()).isEqualTo("not-serving");
        assertThat(status.path("unanswered").findValuesAsText("name")).contains(lost).hasSize(2);
        assertThat(run("status")).containsPattern(lost + " +none");
    }
}
