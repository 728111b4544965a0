package io.ringfence.app.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringfence.app.internal.support.Json;
import io.ringfence.app.internal.support.NodeCalls;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StatusCommandTest {
    @Test
    void aLostQuorumIsReported() throws IOException {
        String away = "{\"replica\":\"r%d\",\"role\":\"%s\",\"reachable\":false}";
        String here = "{\"replica\":\"r1\",\"role\":\"follower\",\"reachable\":true}";
        String second = away.formatted(2, "unknown");
        assertThat(missing(here, second, away.formatted(3, "follower")))
                .contains("no quorum: 1 of 3 replicas answer");
        assertThat(missing(here, second)).contains("no quorum: 1 of 2 replicas answer");
        assertThat(missing(here, here, second)).isEmpty();
        String serving = here.replace("}", ",\"serving\":{\"state\":\"serving\"}}");
        assertThat(missing(serving, second, second)).isEmpty();
        assertThat(missing(here, away.formatted(4, "learner"))).isEmpty();
        assertThat(missing()).isEmpty();
        String members = "{\"members\":{\"voters\":[\"r1\"]},\"replicas\":[%s,%s]}";
        assertThat(NodeCalls.noQuorum(Json.read(members.formatted(here, second)))).isEmpty();
    }

    private static Optional<String> missing(String... replicas) throws IOException {
        String all = "{\"replicas\":[" + String.join(",", replicas) + "]}";
        return NodeCalls.noQuorum(Json.read(all));
    }

    private static List<String> remarks(String replica) throws Exception {
        String cluster = "{'replicas': [%s]}".formatted(replica).replace('\'', '"');
        List<String> lines = StatusCommand.lines(new ObjectMapper().readTree(cluster));
        return lines.subList(2, lines.size());
    }

    @Test
    void aHealthyReplicaHasNoRemark() throws Exception {
        assertThat(
                        remarks(
                                """
                                {'replica': 'r1', 'serving': {'state': 'serving', 'reason': null},
                                 'quarantine': null, 'resync': null}
                                """))
                .isEmpty();
    }

    @Test
    void aNodeWithoutFreeBytesMayBeShortOfDiskSpace() throws IOException {
        String row =
                """
                {"waitsForRoom": {"node": "r4", "neededBytes": 9500000, "freeBytes": %d}}
                """;
        assertThat(PartitionCommands.shortage(Json.read(row.formatted(3_000_000))))
                .endsWith("needs 10 MB of heap, and r4 has 3 MB free");
        assertThat(PartitionCommands.shortage(Json.read(row.formatted(0))))
                .endsWith("r4 has too little free heap or disk space");
    }

    @Test
    void aNodeOfAnotherGroupIsNamed() throws IOException {
        String cluster = "{\"replicas\": [], \"strangers\": [\"The node r4 is ignored\"]}";
        assertThat(StatusCommand.lines(Json.read(cluster))).endsWith("The node r4 is ignored");
    }

    @Test
    void partitionsHaveALineForEachProblemAndARemarkOnlyOnOverdueTimers() throws IOException {
        String partition =
                """
                {"name": "%s", "leader": "r1", "replicas": [{"replica": "r1", "role": "leader",
                 "reachable": true, "timers": {"count": 7, "lateMillis": %d}}]}
                """;
        String cluster =
                """
                {"health": {"summary": "All serve. One. Two", "problems": ["One", "Two"]},
                 "partitions": [%s, %s]}
                """
                        .formatted(
                                partition.formatted("g-0", 999), partition.formatted("g-1", 2000));
        List<String> lines = StatusCommand.lines(Json.read(cluster));
        assertThat(lines).startsWith("All serve.", "One.", "Two", "");
        assertThat(lines)
                .filteredOn(line -> line.contains("timers"))
                .containsExactly("g-1 on r1: timers: 7, the earliest is overdue by 2 s");
    }

    @Test
    void theClocksAreShown() throws IOException {
        String cluster =
                """
                {"replicas": [], "clock": {
                 "timeMillis": 1700000000900, "agreedMillis": 1700000001000,
                 "differenceMillis": {"r1": 3, "r2": 0, "r3": -90000},
                 "warnings": ["the clock of r3 is 90 s behind the agreed time"]}}
                """;
        assertThat(StatusCommand.lines(Json.read(cluster)))
                .endsWith(
                        "time: 2023-11-14T22:13:20Z, agreed 2023-11-14T22:13:21Z; clocks: r1 +0.003"
                                + " s, r2 +0.000 s, r3 -90.000 s",
                        "warning: the clock of r3 is 90 s behind the agreed time");
    }

    @Test
    void aHeapAboveAMarkIsShown() throws Exception {
        assertThat(
                        remarks(
                                """
                                {'replica': 'r1', 'heap': {'liveBytes': 54525952,
                                 'maxBytes': 104857600,
                                 'fullBytes': 73400320, 'warning': 'r1 has used 52 % of its heap'}}
                                """))
                .containsExactly(
                        "warning: r1 has used 52 % of its heap (52 of 100 MiB). Above 70 MiB the"
                            + " group rejects commands that add data: delete data, or raise -Xmx");
        assertThat(remarks("{'replica': 'r1', 'heap': {'level': 0, 'warning': null}}")).isEmpty();
    }

    @Test
    void replicasWithTheSameRemarkShareALine() throws Exception {
        String waiting = "{'replica': '%s', 'serving': {'reason': 'not initialized'}}";
        assertThat(remarks(waiting.formatted("r1") + "," + waiting.formatted("r2")))
                .containsOnlyOnce("r1, r2: not initialized")
                .doesNotContain("r2: not initialized");
    }

    @Test
    void aFailedSnapshotIsShown() throws Exception {
        assertThat(remarks("{'replica': 'r1', 'snapshotFailure': {'reason': 'it is unreadable'}}"))
                .containsExactly("r1: it is unreadable");
    }

    @Test
    void quarantineAndRebuildAreShown() throws Exception {
        assertThat(
                        remarks(
                                """
                                {'replica': 'r1', 'serving': {'state': 'serving', 'reason': null},
                                 'quarantine': 'its state differs',
                                 'resync': {'snapshot': {'epoch': 4, 'index': 20000},
                                   'source': 'r2', 'storedBytes': 1572864, 'bytes': 209715200}}
                                """))
                .containsExactly(
                        "r1: quarantined: its state differs",
                        "r1: receives the snapshot 4/20000 from r2, 1.5 of 200.0 MiB");
    }
}
