package io.ringfence.protocol.internal.replica;

import static io.ringfence.protocol.Replicas.ENTRY_BYTES;
import static io.ringfence.protocol.Replicas.L1;
import static io.ringfence.protocol.Replicas.id;
import static io.ringfence.protocol.Replicas.snapshot;
import static io.ringfence.protocol.internal.replica.ReplicaScene.append;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Response;
import org.junit.jupiter.api.Test;

/** A replica keeps its log within its limit, whatever its leader does. */
class ReplicaLogLimitTest {
    /** The first entry is an activation, which is nearly as large as five commands. */
    private static ReplicaScene sixEntries(long commit, long limitEntries) {
        return ReplicaScene.takingAndFollowing(1, "1/1 1/2 1/3 1/4 1/5 1/6", commit)
                .limited(limitEntries * ENTRY_BYTES);
    }

    @Test
    void atTwiceItsLimitAReplicaTakesNoEntriesButStillLearnsTheCommitIndex() {
        ReplicaScene replica = sixEntries(5, 3).on(append(1, L1, "1/5", "1/6 1/7", 7));
        assertThat(replica.events()).isEmpty();
        Response.Appended response = replica.response(Response.Appended.class);
        assertThat(response.match()).isEqualTo(Index.of(6));
        assertThat(response.report().room().freeBytes(6 * ENTRY_BYTES)).isNegative();
        assertThat(replica.volatileState().commitIndex()).isEqualTo(Index.of(6));
    }

    @Test
    void theAppendsBehindADeclinedOneGetNoResponseThatWouldRepeatThem() {
        ReplicaScene replica = sixEntries(5, 3).on(append(1, L1, "1/7", "1/8", 7));
        assertThat(replica.actions(Action.Reply.class)).isEmpty();
    }

    @Test
    void entriesAreTakenBelowThatSizeAndWhileNoSnapshotCouldMakeRoom() {
        assertThat(sixEntries(5, 5).on(append(1, L1, "1/6", "1/7", 5)).events()).hasSize(1);
        assertThat(sixEntries(0, 3).on(append(1, L1, "1/6", "1/7", 0)).events()).hasSize(1);
    }

    @Test
    void aLogNearItsLimitGetsASnapshotBetweenThePositions() {
        assertThat(sixEntries(5, 14).relief(5, false)).isEmpty();
        assertThat(sixEntries(5, 14).relief(5, true)).hasSize(1);
        ReplicaScene replica = sixEntries(5, 13);
        assertThat(replica.relief(5, false))
                .containsExactly(
                        new Action.TakeSnapshot(replica.state().log().position(Index.of(5))));
    }

    @Test
    void noSuchSnapshotIsTakenOfAStateThatIsAheadOfTheRules() {
        assertThat(sixEntries(5, 7).relief(6, true)).isEmpty();
    }

    @Test
    void theTailShrinksWithTheLimit() {
        Local written = new Local.SnapshotWritten(snapshot("1/4"));
        assertThat(sixEntries(5, 16).on(written).state().log().base()).isEqualTo(id("1/2"));
        assertThat(sixEntries(5, 14).on(written).state().log().base()).isEqualTo(id("1/3"));
    }
}
