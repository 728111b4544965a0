package io.ringfence.app.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Json;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** When the command {@code snapshot} reports the snapshot at index 20 as taken. */
class SnapshotCommandTest {
    private static final String TAKEN = "'snapshot': {'index': 20}";
    private static final String OLDER = "'snapshot': {'index': 10}";

    /** A cluster of two followers with these fields. Without fields, the second is unreachable. */
    private static boolean isTaken(String first, String second) throws IOException {
        String replica = "{'replica': '%s', 'role': 'follower', 'reachable': %s, %s}";
        String cluster =
                "{'replicas': [%s, %s]}"
                        .formatted(
                                replica.formatted("r1", true, first),
                                replica.formatted(
                                        "r2",
                                        !second.isEmpty(),
                                        second.isEmpty() ? OLDER : second));
        return GroupCommands.Snapshot.isTaken(Json.read(cluster.replace('\'', '"')), 20);
    }

    @Test
    void itWaitsForEveryReplicaThatTakesSnapshots() throws IOException {
        assertThat(isTaken(OLDER, OLDER)).isFalse();
        assertThat(isTaken(TAKEN, OLDER)).isFalse();
        assertThat(isTaken(TAKEN, TAKEN)).isTrue();
        assertThat(isTaken(TAKEN, "'rules': {'halted': 'needs a later release'}")).isTrue();
        assertThat(isTaken(TAKEN, "")).as("r2 is unreachable").isTrue();
    }

    @Test
    void itFailsWithTheCauseOfThisSnapshotButNotOfAnEarlierOne() throws IOException {
        String failure = "'snapshotFailure': {'at': {'index': %d}, 'reason': 'it is unreadable'}";

        assertThat(isTaken(TAKEN, failure.formatted(19))).isFalse();
        assertThatThrownBy(() -> isTaken(TAKEN, failure.formatted(20)))
                .isInstanceOf(CommandFailure.class)
                .hasMessage("r2: it is unreadable");
    }
}
