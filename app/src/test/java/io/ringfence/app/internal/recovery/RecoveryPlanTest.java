package io.ringfence.app.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.persistence.StartupException;
import io.ringfence.protocol.internal.partition.ReplicaFinding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The findings that {@code recover-group} accepts. Of five nodes, r1 and r2 are left. */
class RecoveryPlanTest {
    private static final List<String> NODES = List.of("r1", "r2", "r3", "r4", "r5");
    private static final List<String> LOST = List.of("r3", "r4", "r5");
    private static final NodeFindings R1 = findings("r1", "cluster", 7, 2_000);
    private static final NodeFindings R2 = findings("r2", "cluster", 9, 2_000);

    @TempDir Path directory;

    /** The node has the table and the first of two partitions. Its last entries are of 1,000. */
    private static NodeFindings findings(
            String node, String nonce, long index, long writtenMillis) {
        SortedMap<String, String> voters = new TreeMap<>();
        NODES.forEach(each -> voters.put(each, each));
        ReplicaFinding replica =
                new ReplicaFinding(
                        node,
                        ReplicaFinding.Kind.MEMBER,
                        "",
                        nonce,
                        node,
                        1,
                        index,
                        1_000,
                        voters,
                        new TreeMap<>(),
                        NODES);
        return new NodeFindings(
                "g", node, 2, writtenMillis, new TreeMap<>(Map.of("g", replica, "g-0", replica)));
    }

    private static void assertRefused(
            NodeFindings own, List<NodeFindings> all, List<String> lost, String why) {
        assertThatThrownBy(() -> RecoveryPlan.of(own, all, lost, false))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(why);
    }

    @Test
    void thePlanNamesEachSourceAndEachPartitionWithoutOne() {
        R1.writeTo(directory);
        R2.writeTo(directory);

        RecoveryReport report =
                new RecoveryReport(
                        RecoveryPlan.of(R1, NodeFindings.readAll(directory), LOST, false));

        assertThat(String.join("\n", report.lines()))
                .contains(
                        "g-0 is recovered from r2, whose last entry is 1/9",
                        "The replica on r1 ends with 1/7, and is emptied.",
                        "g-1 has NO SURVIVOR",
                        "restore BACKUP/g-1.backup --group g-1");
        assertThat(report.json(false).at("/partitions/0/source").asText()).isEqualTo("r2");
    }

    @Test
    void incompleteFindingsAreRefused() {
        assertRefused(R1, List.of(R2), LOST, "run this command without --yes first");
        assertRefused(R1, List.of(R1), LOST, "there are no findings of r2 yet");
        assertRefused(R1, List.of(R1, R2), List.of("r3"), "there are no findings of r4, r5 yet");
        assertRefused(R1, List.of(R1, R2), NODES, "r1 has findings");
    }

    @Test
    void staleFindingsAreRefused() {
        assertRefused(
                findings("r1", "cluster", 8, 3_000), List.of(R1, R2), LOST, "has changed since");
        assertRefused(R1, List.of(R1, findings("r2", "cluster", 3, 999)), LOST, "r1 ran after");
    }

    @Test
    void findingsOfAnotherClusterOrGroupAreRefused() {
        assertRefused(
                R1, List.of(R1, findings("r2", "other", 9, 2_000)), LOST, "different clusters");
        NodeFindings foreign = new NodeFindings("h", "r2", 2, 2_000, new TreeMap<>());
        assertRefused(R1, List.of(R1, foreign), LOST, "of the group h");
    }

    @Test
    void aNodeMayRepeatItsStepsAfterItHasEmptiedSomeReplicas() {
        SortedMap<String, ReplicaFinding> left = new TreeMap<>(R1.replicas());
        left.remove("g-0");
        NodeFindings now = new NodeFindings("g", "r1", 2, 3_000, left);

        assertThat(RecoveryPlan.of(now, List.of(R1, R2), LOST, false).choices()).hasSize(3);
    }

    @Test
    void aFileThatIsCutOffOrRenamedIsRefused() throws IOException {
        Path file = R1.writeTo(directory);
        Path renamed = Files.move(file, directory.resolve("r2.json"));
        assertThatThrownBy(() -> NodeFindings.readAll(directory))
                .hasMessageContaining("r2.json is not");

        Files.writeString(renamed, Files.readString(renamed).substring(0, 40));
        assertThatThrownBy(() -> NodeFindings.readAll(directory))
                .hasMessageContaining("copy it again");
    }
}
