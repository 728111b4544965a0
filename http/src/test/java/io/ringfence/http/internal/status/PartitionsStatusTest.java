package io.ringfence.http.internal.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringfence.EffectsStatus;
import io.ringfence.Failover;
import io.ringfence.PartitionStatus;
import io.ringfence.ReplicaStatus;
import io.ringfence.http.Replicas;
import io.ringfence.http.internal.message.JsonObject;
import io.ringfence.internal.node.partition.NodeReport;
import io.ringfence.internal.node.partition.PartitionsView;
import io.ringfence.internal.replica.context.ReplicaIdentity.Stranger;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.partition.Row;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

/** What the status of a group says about its partitions. */
class PartitionsStatusTest {

    private static final ReplicaStatus LEADER = Replicas.leader("r1", Optional.empty());

    private static PartitionStatus partition(int number, ReplicaStatus... replicas) {
        return new PartitionStatus(number, "g-" + number, List.of(replicas));
    }

    private static ReplicaStatus with(OutboxStatus... outboxes) {
        return Replicas.with(LEADER, new EffectsStatus(0, 0, List.of(outboxes), List.of()));
    }

    private static OutboxStatus failing(String name, long ageMillis, Optional<String> stopped) {
        return new OutboxStatus(
                name,
                1,
                300,
                Optional.empty(),
                ageMillis,
                true,
                1,
                Optional.of("refused"),
                Optional.empty(),
                stopped,
                Optional.empty(),
                0,
                Optional.empty(),
                0);
    }

    private static List<String> problems(PartitionStatus... partitions) {
        return new PartitionsHealth(List.of(partitions), List.of(LEADER)).problems();
    }

    @Test
    void eachReplicaInTroubleIsNamedWithItsPartition() {
        assertThat(
                        problems(
                                partition(0, LEADER, Replicas.halted("r2", "no such class")),
                                partition(1, LEADER, Replicas.patient("r3", "it differs", 1, 2)),
                                partition(2, LEADER, Replicas.failingSnapshots("r2", "no disk")),
                                partition(3, Replicas.lostLeader("r4"), Replicas.follower("r1"))))
                .containsExactly(
                        "The replica on r2 has halted in g-0: correct the cause that ringfence"
                                + " status shows, and restart r2",
                        "The replica on r3 is quarantined in g-1: ringfence status shows why",
                        "Snapshots fail on r2 in g-2: correct the cause that ringfence status"
                                + " shows, and run ringfence snapshot",
                        "No leader responds in g-3: see ringfence partitions");
    }

    @Test
    void allGapsAreOneProblemWithOneCommand() {
        Optional<String> lost = Optional.of("lost");
        ReplicaStatus leader = with(failing("to.1", 0, lost), failing("to.2", 0, lost));

        assertThat(
                        problems(
                                IntStream.range(0, 10)
                                        .mapToObj(p -> partition(p, leader))
                                        .toArray(PartitionStatus[]::new)))
                .containsExactly(
                        "Sent messages have a gap in g-0, g-1, g-2, g-3, g-4, g-5, g-6, g-7 and 2"
                                + " more: accept it with ringfence outbox accept --all");
    }

    @Test
    void anOutboxFailsOnceAnEventHasWaitedForTenSeconds() {
        assertThat(
                        problems(
                                partition(0, with(failing("mails", 9_999, Optional.empty()))),
                                partition(1, with(failing("mails", 10_000, Optional.empty())))))
                .singleElement()
                .asString()
                .startsWith("The outbox mails fails in g-1:");
    }

    private static OutboxStatus waiting(String name, boolean handled) {
        Optional<String> advice = handled ? Optional.empty() : Optional.of("advice");
        return new OutboxStatus(
                name,
                9,
                3 << 20,
                Optional.empty(),
                10_000,
                handled,
                0,
                advice,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                0,
                Optional.empty(),
                0);
    }

    @Test
    void aConsumerIsForgottenIfNoNodeHandlesItAndALagOrARetentionIsNoProblem() {
        ReplicaStatus without = with(waiting("audit", false), waiting("kept.cart", true));
        assertThat(problems(partition(0, without), partition(1, with(waiting("audit", true)))))
                .isEmpty();
        assertThat(problems(partition(0, without)))
                .containsExactly(
                        "No node handles audit, whose events stay on disk in g-0 (3.0 MiB): deploy"
                                + " its handler, or run ringfence outbox remove audit");
    }

    @Test
    void heldMessagesAreOneProblemThatDegradesTheGroupAtOnce() {
        ReplicaStatus holding = with(failing("messages.held", 0, Optional.empty()));

        assertThat(problems(partition(0, LEADER), partition(1, holding), partition(2, holding)))
                .containsExactly(
                        "Messages are held in g-1 (1), g-2 (1): see ringfence outbox list."
                                + " In g-1, refused");
        assertThat(healthWithout("r4", holding)).containsEntry("state", "degraded");
    }

    @Test
    void aNodeThatIsDownIsTheFirstProblem() {
        JsonObject health = healthWithout("r3", with(failing("mails", 10_000, Optional.empty())));

        assertThat(health.get("problems"))
                .asInstanceOf(InstanceOfAssertFactories.list(String.class))
                .satisfiesExactly(
                        first ->
                                assertThat(first)
                                        .startsWith("The node r3 is down")
                                        .endsWith("drain r3"),
                        second -> assertThat(second).startsWith("The outbox mails fails"));
        assertThat(health).containsEntry("state", "degraded");
    }

    @Test
    void aDrainedNodeThatIsDownDoesNotDegradeTheGroup() {
        JsonObject health = healthWithout("r4", LEADER);

        assertThat(health.get("problems")).asString().contains("The node r4 is down");
        assertThat(health).containsEntry("state", "healthy");
    }

    /** One partition on r1 to r3, which r1 leads, in a cluster of four nodes. */
    private static JsonObject healthWithout(String down, ReplicaStatus leader) {
        SortedMap<String, Placement.Host> hosts = new TreeMap<>();
        Map<String, NodeReport> reports = new TreeMap<>();
        for (String node : List.of("r1", "r2", "r3", "r4")) {
            hosts.put(node, new Placement.Host("", node.equals("r4")));
            long epoch = node.equals("r1") ? 5 : 0;
            var replica =
                    new NodeReport.Replica(
                            0, "", true, epoch, 0, -1, NodeReport.Backlog.NONE, false, false, 0);
            reports.put(node, new NodeReport("", 1 << 20, 1 << 30, 0, List.of(replica), 0, ""));
        }
        reports.remove(down);
        Row row = new Row(List.of("r1", "r2", "r3"), Optional.empty(), true, 0, 0);
        Placement placement =
                new Placement(1, hosts, List.of(row), new TreeMap<>(), new TreeMap<>(), 0);
        return new PartitionsStatus(
                        "g",
                        new PartitionsView(placement, reports, reports.keySet(), Set.of()),
                        List.of(partition(0, leader)),
                        List.of(LEADER),
                        LEADER.serving(),
                        List.of())
                .health();
    }

    private static String problemsOfTable(List<Stranger> strangers, ReplicaStatus... table) {
        SortedMap<String, Placement.Host> hosts = new TreeMap<>();
        hosts.put("r1", new Placement.Host("", false));
        Row row = new Row(List.of("r1"), Optional.empty(), true, 0, 0);
        Placement placement =
                new Placement(1, hosts, List.of(row), new TreeMap<>(), new TreeMap<>(), 0);
        return new PartitionsStatus(
                        "g",
                        new PartitionsView(placement, Map.of(), hosts.keySet(), Set.of()),
                        List.of(partition(0, LEADER)),
                        List.of(table),
                        new ServingState.NotServing("no quorum"),
                        strangers)
                .health()
                .get("problems")
                .toString();
    }

    @Test
    void aTableWhoseNodesRunWithoutTheirDataNeedsARecovery() {
        ReplicaStatus r1 = Replicas.follower("r1");
        assertThat(problemsOfTable(List.of(), r1, Replicas.unknown("r2"), Replicas.unknown("r3")))
                .contains("start the missing nodes")
                .doesNotContain("recover-group");
        assertThat(
                        problemsOfTable(
                                List.of(),
                                r1,
                                Replicas.patient("r2", "wiped", 0, 2),
                                Replicas.unknown("r3")))
                .contains("run ringfence recover-group");
    }

    @Test
    void onlyAStrangerThatIsStillInTheClusterIsAProblem() {
        List<Stranger> strangers =
                List.of(new Stranger("o1 is here", true), new Stranger("o2 has left", false));
        assertThat(problemsOfTable(strangers, LEADER)).contains("o1 is here").doesNotContain("o2");

        var replicas = List.of(LEADER, Replicas.follower("r2"), Replicas.follower("r3"));
        GroupHealth health = GroupHealth.of(replicas, LEADER.serving(), strangers);
        assertThat(health.state()).isEqualTo(GroupHealth.State.DEGRADED);
        assertThat(health.summary())
                .startsWith("Degraded")
                .endsWith("o1 is here. Warning: o2 has left");
        assertThat(GroupHealth.of(replicas, LEADER.serving(), strangers.subList(1, 2)).state())
                .isEqualTo(GroupHealth.State.HEALTHY);
    }

    private static ReplicaStatus after(String lost, long atMillis, long timers) {
        Failover failover = new Failover(lost, 5, Map.of(), atMillis);
        return Replicas.with(
                Replicas.leader("r1", Optional.of(failover)),
                new EffectsStatus(timers, atMillis, List.of(), List.of()));
    }

    @Test
    void theLoadTheTimersAndTheFailoverAreThoseOfThePartitions() {
        PartitionsStatus status =
                new PartitionsStatus(
                        "g",
                        new PartitionsView(Placement.EMPTY, Map.of(), Set.of(), Set.of()),
                        List.of(
                                partition(0, after("r2", 10, 3)),
                                partition(1, after("r3", 20, 4)),
                                partition(2, Replicas.unknown("r4"))),
                        List.of(after("r4", 30, 0)),
                        new ServingState.Serving(Term.of(5)),
                        List.of());

        JsonNode json = new ObjectMapper().valueToTree(status.summary());

        assertThat(json.path("committedEntries").asLong()).isEqualTo(2 * LEADER.commitIndex());
        assertThat(json.path("timers")).hasToString("{\"count\":7,\"lateMillis\":20}");
        assertThat(json.at("/lastFailover/name").asText()).isEqualTo("g-1");
        assertThat(json.at("/lastFailover/lost").asText()).isEqualTo("r3");
        assertThat(json.path("unanswered").findValuesAsText("name")).containsExactly("g-2");
    }
}
