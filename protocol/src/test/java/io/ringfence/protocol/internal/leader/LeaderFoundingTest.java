package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.FOUNDING;
import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.ROSTER;
import static io.ringfence.protocol.Replicas.asUnfounded;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.founding;
import static io.ringfence.protocol.Replicas.incarnation;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.TypeShape;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.message.MembershipMessage.ReplicasPresent;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Standing;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Elections while the logs are empty: which bootstrap counts, or a new one (V14, V18). */
class LeaderFoundingTest {
    private static final Founding OF_2 = founding("g2", 2);
    private static final Founding OF_3 = founding("g3", 3);

    private final LeaderFixture leader = campaigningAfterAllResponded();

    private static LeaderFixture campaigningAfterAllResponded() {
        LeaderFixture scene = LeaderFixture.probing();
        for (ReplicaId each : ROSTER.voters()) scene.on(scene.probeAnswer(asUnfounded(each), 4));
        return scene;
    }

    private LeaderFixture empty(ReplicaId from) {
        return leader.on(leader.granted(asUnfounded(from), "0/0"));
    }

    private LeaderFixture of(ReplicaId from, Founding founding, String last) {
        return leader.on(leader.granted(asVoter(from), last, 0, Optional.of(founding)));
    }

    private LeaderFixture accepted(ReplicaId from) {
        return accepted(from, 1, Feature.OLDEST_FORMAT);
    }

    private LeaderFixture accepted(ReplicaId from, int version, int format) {
        Founding founding = leader.state().election().founding().orElseThrow();
        return leader.on(
                new Response.FoundAccepted(
                        asVoter(from),
                        leader.state().term(),
                        leader.state().id(),
                        founding.group(),
                        version,
                        format,
                        TypeShape.NONE,
                        false));
    }

    private Founding led() {
        return leader.replication().founding();
    }

    private LeaderFixture founding3() {
        empty(R1);
        empty(R2);
        return empty(R3);
    }

    @Test
    @DisplayName("V14 Bootstrap needs every voter: a quorum of empty logs is not enough")
    void bootstrapNeedsEveryVoter() {
        empty(R1);
        empty(R2);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
        empty(R3);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.FOUNDING);
    }

    @Test
    void aDiskThatWasEmptiedDuringTheCampaignDoesNotBootstrap() {
        empty(R1);
        empty(R2);
        Standing wiped = new Standing(R3, Incarnation.first("wiped"), Standing.Kind.UNFOUNDED);
        leader.on(leader.granted(wiped, "0/0"));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
    }

    @Test
    @DisplayName("M15 A replica that appears during the campaign may belong to an existing group")
    void aReplicaThatAppearsMeanwhileIsAwaited() {
        ReplicaId r4 = ReplicaId.of("r4");
        leader.on(new ReplicasPresent(new TreeSet<>(List.of(R1, R2, R3, r4))));
        founding3();
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
        empty(r4);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.FOUNDING);
        assertThat(leader.state().election().founding().orElseThrow().voters())
                .containsOnlyKeys(R1, R2, R3);
    }

    @Test
    void aBootstrapRecordsItsTermAndItsVotersIncarnations() {
        founding3();
        Founding made = leader.state().election().founding().orElseThrow();
        assertThat(made.term()).isEqualTo(Term.of(5));
        assertThat(made.group().name()).isEqualTo("g");
        assertThat(made.voters()).containsOnlyKeys(R1, R2, R3);
        for (ReplicaId each : ROSTER.voters()) {
            assertThat(made.names(each, incarnation(each))).isTrue();
            assertThat(leader.sentTo(each))
                    .containsExactly(new Message.Found(Term.of(5), leader.state().id(), made));
        }
    }

    @Test
    @DisplayName("V14 The first entry waits until every voter has accepted the bootstrap")
    void theFirstEntryWaitsForAllAcceptances() {
        founding3();
        accepted(R1);
        accepted(R2);
        accepted(R2);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.FOUNDING);
        assertThat(leader.state().replication()).isEmpty();
        accepted(R3);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.FENCING);
        assertThat(leader.lastIndex()).isEqualTo(1);
    }

    @Test
    void aNewGroupGetsItsVersionAndItsDataFormatInOneEntry() {
        founding3();
        for (ReplicaId each : ROSTER.voters()) accepted(each, 2, Feature.HIGHEST_FORMAT);
        assertThat(leader.lastIndex()).isEqualTo(2);
        assertThat(leader.replication().log().entry(Index.of(2)).content())
                .isEqualTo(new Content.VersionRaised(2, Feature.HIGHEST_FORMAT));
    }

    @Test
    void anInitialVoterOnAnEarlierBuildKeepsTheGroupInItsDataFormat() {
        founding3();
        accepted(R1, 1, Feature.HIGHEST_FORMAT);
        accepted(R2, 1, Feature.OLDEST_FORMAT);
        accepted(R3, 1, Feature.HIGHEST_FORMAT);
        assertThat(leader.replication().log().version()).isEqualTo(1);
        assertThat(leader.replication().log().format()).isEqualTo(Feature.OLDEST_FORMAT);
    }

    @Test
    void anUnansweredBootstrapRequestIsResent() {
        founding3();
        accepted(R1);
        leader.after(300);
        assertThat(leader.sentTo(R1)).isEmpty();
        assertThat(leader.sentTo(R2, Message.Found.class)).hasSize(1);
        assertThat(leader.sentTo(R3, Message.Found.class)).hasSize(1);
    }

    @Test
    void anIncompleteBootstrapEndsWithTheElectionTimeout() {
        founding3();
        accepted(R1);
        leader.after(1_000);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(leader.reason())
                .isEqualTo("bootstrapping needs all 3 voters, 1 agreed, no response from r2, r3");
    }

    @Test
    @DisplayName("V18 A rejected bootstrap reports the replica and its reason, and never starts")
    void aRejectedBootstrapNeverStarts() {
        founding3();
        accepted(R1);
        accepted(R2);
        leader.on(
                new Response.Refused(
                        Replicas.asUnfounded(R3),
                        Term.of(5),
                        leader.state().id(),
                        Boundary.FOUNDING,
                        "another incarnation"));
        leader.after(1_000);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
        assertThat(leader.reason()).contains("r3 refused: another incarnation");
    }

    @Test
    @DisplayName("V18 A newer term ends the bootstrap")
    void aNewerTermEndsTheBootstrap() {
        founding3();
        leader.on(leader.fenced(R2, 6));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
    }

    @Test
    @DisplayName("V18 A late vote changes nothing once the bootstrap has started")
    void aLateVoteDoesNotDisturbABootstrap() {
        founding3();
        Election before = leader.state().election();
        of(R2, OF_3, "0/0");
        assertThat(leader.state().election()).isEqualTo(before);
        assertThat(leader.state().lateAnswers()).isEqualTo(1);
    }

    @Test
    void anEmptyGroupThatAQuorumAcceptedIsNotBootstrappedAgain() {
        of(R1, FOUNDING, "0/0");
        of(R2, FOUNDING, "0/0");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.FENCING);
        assertThat(led()).isEqualTo(FOUNDING);
    }

    @Test
    @DisplayName("V18 While all logs are empty, only the bootstrap with the highest term counts")
    void theNewestBootstrapCountsWhileAllLogsAreEmpty() {
        of(R1, OF_3, "0/0");
        of(R2, OF_2, "0/0");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
        of(R3, OF_3, "0/0");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.FENCING);
        assertThat(led()).isEqualTo(OF_3);
    }

    @Test
    @DisplayName(
            "V18 A local replica of a superseded bootstrap does not lead the newer one's quorum")
    void aLocalReplicaOfASupersededBootstrapDoesNotLead() {
        of(R1, OF_2, "0/0");
        of(R2, OF_3, "0/0");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
        of(R3, OF_3, "0/0");
        // All voted and all logs are empty, so a new bootstrap loses nothing.
        assertThat(leader.phase()).isEqualTo(LeaderPhase.FOUNDING);
    }

    @Test
    @DisplayName("V18 Abandoned bootstraps are superseded once all replicas vote")
    void abandonedBootstrapsAreSuperseded() {
        of(R1, OF_2, "0/0");
        empty(R2);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
        empty(R3);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.FOUNDING);
        assertThat(leader.state().election().founding().orElseThrow().term()).isEqualTo(Term.of(5));
    }

    @Test
    @DisplayName(
            "V18 A log with entries determines the group, despite a newer provisional bootstrap")
    void aLogWithEntriesDecidesTheGroup() {
        of(R1, OF_2, "2/1");
        of(R3, OF_3, "0/0");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
        of(R2, OF_2, "0/0");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.RECOVERING);
        assertThat(leader.state().election().founding()).contains(OF_2);
    }

    @Test
    @DisplayName("V14 No group is bootstrapped if a voter's log has entries, even if all voted")
    void noGroupIsBootstrappedIfALogHasEntries() {
        empty(R1);
        empty(R2);
        of(R3, FOUNDING, "1/1");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
        leader.after(1_000);
        assertThat(leader.phase()).isEqualTo(LeaderPhase.WAITING);
    }

    @Test
    @DisplayName("V14 Two groups of one name that both hold entries are never led as one")
    void twoGroupsAreNeverLedAsOne() {
        of(R1, OF_2, "2/1");
        of(R2, OF_3, "3/1");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
        of(R3, OF_3, "3/1");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
    }

    @Test
    @DisplayName("V13 A wiped local replica does not lead, even with the votes of a quorum")
    void aWipedLocalReplicaDoesNotLead() {
        empty(R1);
        of(R2, FOUNDING, "1/1");
        of(R3, FOUNDING, "1/1");
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
    }

    @Test
    @DisplayName("V18 The vote of an empty incarnation that the bootstrap does not list is ignored")
    void theVoteOfAnotherEmptyIncarnationIsIgnored() {
        of(R1, FOUNDING, "0/0");
        leader.on(leader.granted(Replicas.asReadmitted(R2), "0/0", 0, Optional.of(FOUNDING)));
        assertThat(leader.phase()).isEqualTo(LeaderPhase.CAMPAIGNING);
    }
}
