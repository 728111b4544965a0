package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.FOUNDING;
import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asUnfounded;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.id;
import static io.ringfence.protocol.Replicas.incarnation;
import static io.ringfence.protocol.Replicas.log;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Releases;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Program;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The leader at r1 during a disaster recovery, whose source is r1 or another replica. */
@DisplayName("§13.15 A leader recovers a group, and leads it with the recovery source's log")
class LeaderDisasterRecoveryTest {
    private final LeaderFixture leader = LeaderFixture.probing();
    private Program program = Program.VOTER;

    private void probed(ReplicaId from, String last) {
        leader.on(leader.probeAnswer(asUnfounded(from), 4, last, Optional.empty()));
    }

    private void probed(ReplicaId from, Founding founding, String last) {
        leader.on(
                new Response.ProbeAnswer(
                        asVoter(from),
                        Term.of(4),
                        leader.state().id(),
                        leader.state().election().nonce(),
                        id(last),
                        Optional.empty(),
                        Optional.of(founding),
                        Optional.empty()));
    }

    private void granted(ReplicaId from, String last, long commit) {
        leader.on(leader.granted(asUnfounded(from), last, commit, Optional.empty()));
    }

    private void granted(ReplicaId from, Founding founding, String last) {
        leader.on(leader.granted(asVoter(from), last, 0, Optional.of(founding)));
    }

    private void accepted(ReplicaId from) {
        Founding founding = leader.state().election().founding().orElseThrow();
        leader.on(
                new Response.FoundAccepted(
                        asVoter(from),
                        leader.state().term(),
                        leader.state().id(),
                        founding.group(),
                        program.version(),
                        program.format(),
                        program.shape(),
                        program.manual()));
    }

    private static Founding recoveredGroup() {
        TreeMap<ReplicaId, Incarnation> voters = new TreeMap<>();
        for (ReplicaId each : Replicas.ROSTER.voters()) voters.put(each, incarnation(each));
        return new Founding(new GroupId("g", "n"), Term.of(4), voters, id("3/2"));
    }

    private void founding(String r1, String r2) {
        probed(R1, r1);
        probed(R2, r2);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.PROBING);
        probed(R3, "0/0");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
        granted(R1, r1, r1.equals("0/0") ? 0 : 1);
        granted(R2, r2, r2.equals("0/0") ? 0 : 1);
        granted(R3, "0/0", 0);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.FOUNDING);
        for (ReplicaId each : Replicas.ROSTER.voters()) accepted(each);
    }

    @Test
    void aLocalRecoverySourcesLogIsAdoptedOnceAllAccepted() {
        founding("3/2", "0/0");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.RECOVERING);
        leader.fetched(R1, "0/0", "1/1 3/2");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.FENCING);
        assertThat(leader.replication().log().truncateAfter(Index.of(2))).isEqualTo(log("1/1 3/2"));
        assertThat(leader.replication().founding().origin()).isEqualTo(id("3/2"));
        assertThat(leader.commitIndex()).isEqualTo(1);
    }

    @Test
    void aRecoveryDoesNotActivateWhatIsLeftToAnOperator() {
        program = Releases.manual(Releases.B);
        founding("3/2", "0/0");

        leader.fetched(R1, "0/0", "1/1 3/2");

        assertThat(leader.replication().log().shape().isEmpty()).isTrue();
    }

    @Test
    void aRemoteRecoverySourcesLogIsAdopted() {
        founding("0/0", "3/2");
        assertThat(leader.sentTo(R2, Message.FetchLog.class)).hasSize(1);
        leader.fetched(R2, "0/0", "1/1 3/2");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.FENCING);
        assertThat(leader.replication().log().truncateAfter(Index.of(2))).isEqualTo(log("1/1 3/2"));
    }

    @Test
    void aQuorumWithoutTheRecoverySourcesLogElectsNoLeader() {
        probed(R1, recoveredGroup(), "0/0");
        probed(R2, recoveredGroup(), "3/1");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.PROBING);
        leader.after(1_000);
        assertThat(leader.reason())
                .startsWith("the group was recovered from a log up to 3/2, and needs all");
    }

    @Test
    void theRecoverySourceIsAwaitedAndItsLogFetched() {
        probed(R1, recoveredGroup(), "0/0");
        probed(R2, recoveredGroup(), "0/0");
        probed(R3, recoveredGroup(), "3/2");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
        granted(R1, recoveredGroup(), "0/0");
        granted(R2, recoveredGroup(), "0/0");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
        granted(R3, recoveredGroup(), "3/2");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.RECOVERING);
        assertThat(leader.sentTo(R3, Message.FetchLog.class)).hasSize(1);
    }

    @Test
    void anEmptyGroupIsNotBootstrappedInstead() {
        probed(R1, recoveredGroup(), "0/0");
        probed(R2, recoveredGroup(), "0/0");
        probed(R3, "0/0");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.PROBING);
    }

    @Test
    void twoRecoverySourcesAreBothReported() {
        probed(R1, "3/2");
        probed(R2, "3/1");
        probed(R3, "0/0");
        leader.after(1_000);
        assertThat(leader.reason())
                .startsWith("a group is recovered from one replica only: ")
                .contains(
                        "r1 is the recovery source, up to 3/2",
                        "r2 is the recovery source, up to 3/1");
    }

    @Test
    @DisplayName(
            "If all three were restored, the status says which to keep and how to wipe the rest")
    void theReplicaToKeepIsReportedWhenAllWereRestored() {
        probed(R1, "7000/7000");
        probed(R2, "9000/9000");
        probed(R3, "8000/8000");
        leader.after(1_000);
        assertThat(leader.reason())
                .endsWith(
                        "r3 is the recovery source, up to 8000/8000. Keep r2, chosen last, and"
                            + " empty the replica of r1 and r3: stop the node, run ringfence"
                            + " empty-replica --group g --replica r1 --data-dir DIR, start it, and"
                            + " do the same for the next");
    }

    @Test
    void aReplicaWithOldDataIsToBeWiped() {
        probed(R1, "7000/7000");
        probed(R2, FOUNDING, "3/2");
        probed(R3, "0/0");
        leader.after(1_000);
        assertThat(leader.reason()).contains("Keep r1, and empty the replica of r2: stop the node");
    }

    @Test
    void missingVotersAreReported() {
        probed(R1, "3/2");
        probed(R2, "0/0");
        leader.after(1_000);
        assertThat(leader.reason())
                .startsWith("the recovery needs all 3 voters: r1 is the recovery source");
    }
}
