package io.ringfence.testkit;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.done;
import static io.ringfence.testkit.ChangeTable.Expected.REFUSED;
import static io.ringfence.testkit.ChangeTable.Expected.WAITS;
import static io.ringfence.testkit.ChangeTable.Expected.WORKS;
import static io.ringfence.testkit.TableNode.assertWaits;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.ReplicaStatus;
import io.ringfence.TestHosts;
import io.ringfence.TestMember;
import io.ringfence.api.Outcome;
import io.ringfence.persistence.StartupException;
import io.ringfence.testkit.ChangeTable.Change;
import io.ringfence.testkit.ChangeTable.Place;
import io.ringfence.testkit.ChangeTable.Row;
import io.ringfence.testkit.TableShop.Action;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rows of the {@link ChangeTable} in rolling upgrades of three nodes with PostgreSQL. */
@Tag("ci")
class ChangeTableGroupTest {
    private static final Duration WITHIN = TableNode.WITHIN;
    private static final Duration ROLLOUT = Duration.ofMinutes(10);
    private static final String UNCHANGED = "unchanged";
    private static final Row NEW_COMMAND = ChangeTable.row(Change.KIND_ADDED, Place.COMMAND);
    private static final Row NEW_EVENT = ChangeTable.row(Change.FIELD_ADDED, Place.EVENT);
    private static final Row NEW_REPLY = ChangeTable.row(Change.KIND_ADDED, Place.REPLY);
    private static final Row NEW_STATE = ChangeTable.row(Change.FIELD_ADDED, Place.STATE);
    private static final Row RETIRED = ChangeTable.row(Change.KIND_REMOVED, Place.EVENT);

    private final Map<String, TableNode> nodes = new ConcurrentSkipListMap<>();
    private final List<CompletableFuture<? extends Outcome<?>>> waiting = new ArrayList<>();
    private TestHosts hosts;
    private TableReleases releases;
    @TempDir Path root;

    @AfterEach
    void stop() throws IOException {
        hosts.close();
        releases.close();
    }

    @Test
    void eachChangeWorksWaitsOrIsRefusedAndNoneHaltsAReplica() throws IOException {
        compile();
        hosts = TableNode.hosts(root);
        TableNode.VOTERS.parallelStream().forEach(node -> start(node, "first", node));
        nodes.get("r3").lead();
        ChangeTable.ROWS.forEach(row -> done(nodes.get("r3").submit(row)));

        aReleaseThatLacksANameDoesNotStart();
        aRetiredKindThatIsStillInTheLogIsRefused();
        // The partition prefers r1 as its leader, so it returns there when another node restarts.
        restart("r1", "next");
        requestsOfTheNextReleaseWaitForAnOldLeader();
        nodes.get("r1").lead();
        aNewLeaderCommitsOnlyWhatAllCanRead();
        timersMessagesAndHandlersWait();
        unchangedCommandsGoOn();
        aSnapshotThatOthersCouldNotReadIsWithheld();
        restart("r2", "next");
        nodes.get("r1").lead();
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        assertHealthy();
        restart("r3", "next");
        allThatWaitedGoesOn();
        aRetiredKindThatIsGoneWorks();
        aRefusedReleaseWithAnEmptyDiskStops();
    }

    private void compile() throws IOException {
        List<Row> accepted = ChangeTable.rows(WORKS, WAITS);
        List<Row> retiring = Stream.concat(accepted.stream(), Stream.of(RETIRED)).toList();
        releases = new TableReleases(root.resolve("classes"));
        releases.add("first", ChangeTable.ROWS, List.of());
        releases.add("next", ChangeTable.ROWS, accepted);
        releases.add("refused", ChangeTable.ROWS, ChangeTable.ROWS);
        releases.add("retiring", ChangeTable.ROWS, retiring, RETIRED.name() + ".Closed");
        releases.compile();
    }

    private TableNode start(String node, String release, String directory) {
        nodes.put(node, new TableNode(releases, release, node, hosts, root.resolve(directory)));
        return nodes.get(node);
    }

    private void stop(String node) {
        nodes.remove(node);
        hosts.stop(node);
    }

    private void restart(String node, String release) {
        stop(node);
        start(node, release, node);
        assertHealthy();
    }

    private void aReleaseThatLacksANameDoesNotStart() {
        assertHealthy();
        stop("r1");
        assertThatThrownBy(() -> start("r1", "refused", "r1"))
                .isInstanceOf(StartupException.class)
                .hasMessageStartingWith("shop: this release is refused")
                .hasMessageContainingAll(
                        ChangeTable.rows(REFUSED).stream()
                                .map(row -> row.subject() + " was ")
                                .toArray(String[]::new))
                .hasMessageNotContainingAny("ADDED", "WIDENED", "IN_CODE");
        done(nodes.get("r3").submit(Action.USE, UNCHANGED, WITHIN));
    }

    private void aRetiredKindThatIsStillInTheLogIsRefused() {
        TableNode early = start("r1", "retiring", "r1");
        await(() -> assertThat(early.failures()).hasSize(1));
        assertThat(early.failures().get(0))
                .contains("shop: this release is refused", "'Closed'", "retired()");
    }

    private void requestsOfTheNextReleaseWaitForAnOldLeader() {
        nodes.get("r3").lead();
        TableNode next = nodes.get("r1");
        for (Row row : ChangeTable.rows(WORKS, WAITS)) {
            if (row.place() != Place.COMMAND) continue;
            if (row.expected() == WORKS) {
                done(next.submit(row));
                done(next.log(row));
            } else {
                assertWaits(next.submit(row), "r2, r3");
                assertWaits(next.log(row), "r2, r3");
                assertWaits(next.query(row.name()), "does not know");
            }
        }
    }

    private void aNewLeaderCommitsOnlyWhatAllCanRead() {
        TableNode next = nodes.get("r1");
        for (Row row : ChangeTable.rows(WORKS, WAITS)) {
            // Only the leader reads the commands of an event-sourced state machine.
            TableNode client = row.place() == Place.COMMAND ? next : nodes.get("r3");
            if (row.expected() == WORKS) {
                done(client.submit(row));
            } else if (row.place() == Place.COMMAND) {
                done(client.submit(row));
                assertWaits(next.log(row), row.subject(), "r2, r3");
                waiting.add(next.logInSession(row, ROLLOUT).toCompletableFuture());
            } else {
                String subject = row.hasFlag() ? "the field Flags." + row.field() : row.subject();
                assertWaits(client.submit(row), subject, "r2, r3");
                waiting.add(next.submit(Action.USE, row.name(), ROLLOUT).toCompletableFuture());
            }
        }
        assertWaits(nodes.get("r3").query(NEW_REPLY.name()), NEW_REPLY.subject());
    }

    private void timersMessagesAndHandlersWait() {
        TableNode next = nodes.get("r1");
        for (Action way : List.of(Action.BY_TIMER, Action.BY_MESSAGE, Action.BY_HANDLER)) {
            done(next.submit(way, NEW_EVENT.name(), WITHIN));
        }
        await(
                () ->
                        assertThat(next.outboxes())
                                .hasSize(2)
                                .allMatch(o -> o.contains(NEW_EVENT.subject())));
    }

    /** More of them than a session may have outstanding, on the session of the waiting ones. */
    private void unchangedCommandsGoOn() {
        TableNode next = nodes.get("r1");
        for (int round = 0; round < 11; round++) {
            Stream.generate(() -> next.submit(Action.USE, UNCHANGED, WITHIN))
                    .limit(100)
                    .toList()
                    .forEach(TestMember::done);
        }
        assertThat(next.noted()).noneMatch(note -> note.startsWith("BY_"));
    }

    private void aSnapshotThatOthersCouldNotReadIsWithheld() {
        TableNode next = nodes.get("r1");
        done(next.submit(Action.WITHOUT_FLAG, NEW_STATE.name(), WITHIN));
        var withheld = done(next.shop().snapshot(WITHIN));
        await(
                () ->
                        assertThat(next.status().snapshotFailure().toString())
                                .contains(NEW_STATE.subject()));
        assertThat(next.status().snapshot()).isNotEqualTo(withheld);
        done(next.submit(Action.USE, UNCHANGED, WITHIN));
    }

    private void allThatWaitedGoesOn() {
        waiting.forEach(outcome -> outcome.join().orElseThrow());
        await(
                () ->
                        assertThat(nodes.get("r3").noted())
                                .contains("BY_TIMER", "BY_MESSAGE", "BY_HANDLER"));
        done(nodes.get("r3").query(NEW_COMMAND.name()));
        done(nodes.get("r3").query(NEW_REPLY.name()));
        done(nodes.get("r3").submit(NEW_STATE));
        snapshot();
        assertHealthy();
    }

    private void snapshot() {
        var at = done(nodes.get("r3").shop().snapshot(WITHIN));
        await(
                () ->
                        assertThat(nodes.values())
                                .allMatch(node -> node.status().snapshot().equals(at)));
    }

    private void aRetiredKindThatIsGoneWorks() {
        snapshot();
        restart("r1", "retiring");
        done(nodes.get("r1").submit(Action.USE, UNCHANGED, WITHIN));
        nodes.get("r3").lead();
        assertHealthy();
        assertWaits(nodes.get("r3").submit(RETIRED), RETIRED.subject());
    }

    private void aRefusedReleaseWithAnEmptyDiskStops() {
        stop("r1");
        TableNode empty = start("r1", "refused", "empty");
        await(
                () ->
                        assertThat(empty.failures())
                                .hasSize(3)
                                .allMatch(why -> why.contains("this release is refused")));
        stop("r1");
        done(nodes.get("r3").submit(Action.USE, UNCHANGED, WITHIN));
        assertHealthy();
    }

    /** Every replica that runs applies all that is committed. */
    private void assertHealthy() {
        await(
                () -> {
                    List<List<ReplicaStatus>> all =
                            nodes.values().stream().map(TableNode::replicas).toList();
                    for (List<ReplicaStatus> ofNode : all) {
                        for (int group = 0; group < ofNode.size(); group++) {
                            ReplicaStatus replica = ofNode.get(group);
                            assertThat(replica.versions()).isPresent();
                            assertThat(replica.versions().orElseThrow().halted()).isEmpty();
                            assertThat(replica.quarantine()).isEmpty();
                            assertThat(replica.versions().orElseThrow().shape()).isNotEmpty();
                            assertThat(replica.appliedIndex())
                                    .isPositive()
                                    .isEqualTo(all.get(0).get(group).appliedIndex());
                        }
                    }
                });
    }
}
