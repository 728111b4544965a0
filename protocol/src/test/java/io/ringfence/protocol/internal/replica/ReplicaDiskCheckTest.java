package io.ringfence.protocol.internal.replica;

import static io.ringfence.protocol.Replicas.L1;
import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.incarnation;
import static io.ringfence.protocol.Replicas.snapshot;
import static io.ringfence.protocol.internal.replica.ReplicaScene.append;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Members.Aim;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Response;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** r2 is a learner of r1's group, and has a snapshot at its fourth entry. */
class ReplicaDiskCheckTest {
    private static final String FIVE = "1/1 1/2 1/3 1/4 1/5";

    private final ReplicaScene r2 = ReplicaScene.takingAndFollowing(1, FIVE, 5);
    private final Snapshot at4 = snapshot(r2.state().log().position(Index.of(4)));

    ReplicaDiskCheckTest() {
        r2.on(new Local.SnapshotWritten(at4));
    }

    private void named(long index, Aim aim) {
        TreeMap<ReplicaId, Aim> learners = new TreeMap<>();
        learners.put(R2, aim);
        Members members =
                new Members(new TreeMap<>(Map.of(R1, incarnation(R1))), new TreeMap<>(), learners);
        Entry entry = Entry.of(EntryId.of(1, index), index, new Content.MembersChanged(members));
        r2.on(append(1, L1, "1/" + (index - 1), List.of(entry), 5));
    }

    private boolean isRestoring() {
        return r2.response(Response.Appended.class).report().restoring();
    }

    private void checked(Optional<String> flaw) {
        r2.on(new Local.SnapshotChecked(at4.id(), flaw));
    }

    @Test
    void aPermanentLearnerChecksNothing() {
        named(6, Aim.NONE);
        assertThat(r2.actions(Action.CheckSnapshot.class)).isEmpty();
        assertThat(isRestoring()).isFalse();
    }

    @Test
    @DisplayName("A future voter checks its snapshot once, and the leader waits for that")
    void aFutureVoterChecksItsSnapshot() {
        named(6, Aim.TO_VOTE);
        assertThat(r2.actions(Action.CheckSnapshot.class))
                .isEqualTo(List.of(new Action.CheckSnapshot(at4)));
        assertThat(isRestoring()).isTrue();
        r2.on(append(1, L1, "1/6", "", 6));
        assertThat(r2.actions(Action.CheckSnapshot.class)).isEmpty();
        assertThat(isRestoring()).isTrue();
        checked(Optional.empty());
        r2.on(append(1, L1, "1/6", "", 6));
        assertThat(r2.actions(Action.CheckSnapshot.class)).isEmpty();
        assertThat(isRestoring()).isFalse();
    }

    @Test
    @DisplayName("The check is repeated for the next leader, and for the next membership change")
    void theCheckIsRepeatedForTheNextLeader() {
        named(6, Aim.TO_VOTE);
        checked(Optional.empty());
        r2.on(ReplicaScene.open(1, L1, 1)).on(append(1, L1, "1/6", "", 6));
        assertThat(r2.actions(Action.CheckSnapshot.class)).hasSize(1);
        checked(Optional.empty());
        named(7, Aim.NONE);
        named(8, Aim.toReplace(R1));
        assertThat(r2.actions(Action.CheckSnapshot.class)).hasSize(1);
    }

    @Test
    void aCorruptSnapshotIsHandledAsAtStartup() {
        named(6, Aim.TO_VOTE);
        checked(Optional.of("chunk 1 is missing"));
        assertThat(r2.events()).hasSize(1).first().isInstanceOf(Event.Quarantined.class);
        assertThat(r2.actions(Action.ReportCritical.class).get(0).sentence())
                .contains(at4.id().toString(), "chunk 1 is missing");
    }

    @Test
    void aReplicaWithoutASnapshotHasNothingToCheck() {
        ReplicaScene recovering = ReplicaScene.taking(Replicas.recovering(R2, 5));
        recovering.on(ReplicaScene.open(5, L1, 1)).on(append(5, L1, "0/0", FIVE, 5));
        assertThat(recovering.actions(Action.CheckSnapshot.class)).isEmpty();
        assertThat(recovering.response(Response.Appended.class).report().restoring()).isFalse();
    }

    @Test
    @DisplayName("A rebuild that resumes under another leader checks the snapshot that it received")
    void aResumedRebuildChecksTheReceivedSnapshot() {
        ReplicaState state =
                Replicas.recovering(R2, 5).apply(new Event.SnapshotInstalled(snapshot("4/9")));
        ReplicaScene recovering = ReplicaScene.taking(state).on(ReplicaScene.open(5, L1, 1));
        recovering.on(append(5, L1, "4/9", "5/10", 10));
        assertThat(recovering.actions(Action.CheckSnapshot.class)).hasSize(1);
        assertThat(recovering.response(Response.Appended.class).report().restoring()).isTrue();
    }
}
