package io.ringfence.protocol.internal.replica;

import static io.ringfence.protocol.Replicas.L1;
import static io.ringfence.protocol.Replicas.L2;
import static io.ringfence.protocol.Replicas.L3;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.voter;
import static io.ringfence.protocol.internal.replica.ReplicaScene.append;
import static io.ringfence.protocol.internal.replica.ReplicaScene.following;
import static io.ringfence.protocol.internal.replica.ReplicaScene.open;
import static io.ringfence.protocol.internal.replica.ReplicaScene.requestVote;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.Samples;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.leader.LeaderFixture;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** For every message, a stale term is fenced and a newer one is adopted durably. */
class ReplicaFenceTest {
    private static final Map<Boundary, Class<?>> KINDS = new EnumMap<>(Boundary.class);

    static {
        KINDS.put(Boundary.VOTE, Message.RequestVote.class);
        KINDS.put(Boundary.FOUNDING, Message.Found.class);
        KINDS.put(Boundary.FETCH, Message.FetchLog.class);
        KINDS.put(Boundary.HANDSHAKE, Message.OpenStream.class);
        KINDS.put(Boundary.APPLY, Message.Append.class);
        KINDS.put(Boundary.SNAPSHOT, Message.InstallSnapshot.class);
        KINDS.put(Boundary.DIGEST, Message.Quarantine.class);
        KINDS.put(Boundary.LEASE, Message.HoldVote.class);
    }

    static Stream<Message.FromLeader> stale() {
        return Samples.fromLeader(Term.of(4), L2).stream();
    }

    static Stream<Message.FromLeader> newer() {
        return Samples.fromLeader(Term.of(8), L3).stream();
    }

    @Test
    @DisplayName("F4 Every kind of message from a leader has a sample and its own boundary")
    void everyKindOfMessageIsCovered() {
        List<Class<?>> sampled = stale().<Class<?>>map(Object::getClass).toList();
        assertThat(sampled)
                .containsExactlyInAnyOrderElementsOf(Samples.kindsOf(Message.FromLeader.class));
        for (Message.FromLeader m : stale().toList()) {
            assertThat(KINDS.get(m.boundary())).isEqualTo(m.getClass());
        }
    }

    @ParameterizedTest
    @MethodSource("stale")
    @DisplayName("F4 A message of an older term is fenced with its boundary, and changes nothing")
    void anOlderTermIsFenced(Message.FromLeader message) {
        ReplicaScene r2 = following(5, "1/1 1/2", 1);
        ReplicaState state = r2.state();
        VolatileState volatileState = r2.volatileState();
        r2.on(message);
        assertThat(r2.events()).isEmpty();
        assertThat(r2.state()).isEqualTo(state);
        assertThat(r2.volatileState()).isEqualTo(volatileState);
        assertThat(r2.actions()).hasSize(1);
        assertThat(r2.response())
                .isEqualTo(
                        new Response.Fenced(
                                asVoter(R2), Term.of(5), L2, message.boundary(), Term.of(4)));
    }

    @ParameterizedTest
    @MethodSource("newer")
    @DisplayName("F4 V4 A newer term is adopted in the first event, before any response carries it")
    void aNewerTermIsAdoptedFirst(Message.FromLeader message) {
        ReplicaScene r2 = following(5, "1/1 1/2", 1).on(message);
        assertThat(r2.events().get(0)).isEqualTo(new Event.VoteGranted(Term.of(8), L3));
        assertThat(r2.state().term()).isEqualTo(Term.of(8));
        assertThat(r2.response().term()).isEqualTo(Term.of(8));
    }

    @ParameterizedTest
    @MethodSource("newer")
    @DisplayName("F7 The adopted term outlives the process")
    void theAdoptedTermOutlivesTheProcess(Message.FromLeader message) {
        ReplicaScene r2 = following(5, "1/1 1/2", 1).on(message).restarted();
        for (Message.FromLeader old : Samples.fromLeader(Term.of(5), L1)) {
            assertThat(r2.on(old).response()).isInstanceOf(Response.Fenced.class);
        }
        assertThat(r2.state().term()).isEqualTo(Term.of(8));
    }

    @ParameterizedTest
    @MethodSource("newer")
    @DisplayName("F4 A recovering replica fences and adopts terms like a voter")
    void aRecoveringReplicaHasTheSameFence(Message.FromLeader message) {
        ReplicaScene r2 = ReplicaScene.of(Replicas.recovering(R2, 5));
        r2.on(Samples.fromLeader(Term.of(4), L2).get(0));
        assertThat(r2.response()).isInstanceOf(Response.Fenced.class);
        r2.on(message);
        assertThat(r2.events()).isNotEmpty();
        assertThat(r2.state().term()).isEqualTo(Term.of(8));
    }

    @Test
    @DisplayName(
            "F1 At 5: a record of 4 is fenced, one of 5 admitted, one of 8 adopted; then 5 is"
                    + " fenced")
    void appendsAreFencedByTerm() {
        ReplicaScene r2 = following(5, "1/1 1/2", 1);
        r2.on(append(4, L2, "1/2", "4/3", 2));
        assertThat(r2.response(Response.Fenced.class).boundary()).isEqualTo(Boundary.APPLY);
        assertThat(r2.state().log().lastId()).isEqualTo(Replicas.id("1/2"));

        r2.on(append(5, L1, "1/2", "5/3", 2));
        assertThat(r2.response(Response.Appended.class).match()).isEqualTo(Index.of(3));

        r2.on(append(8, L2, "5/3", "8/4", 3));
        assertThat(r2.events()).isEqualTo(List.of(new Event.VoteGranted(Term.of(8), L2)));
        assertThat(r2.response()).isInstanceOf(Response.StreamUnknown.class);

        r2.on(append(5, L1, "5/3", "5/4", 3));
        assertThat(r2.response(Response.Fenced.class).term()).isEqualTo(Term.of(8));
        assertThat(r2.state().log().lastId()).isEqualTo(Replicas.id("5/3"));
    }

    @Test
    @DisplayName("F2 At 7: a handshake of 6 is fenced and no stream exists")
    void aStaleHandshakeOpensNothing() {
        ReplicaScene r2 = ReplicaScene.of(voter(R2, 7, "1/1")).on(open(6, L1, 1));
        assertThat(r2.response(Response.Fenced.class).boundary()).isEqualTo(Boundary.HANDSHAKE);
        assertThat(r2.volatileState()).isEqualTo(VolatileState.NONE);
        assertThat(r2.events()).isEmpty();
    }

    @Test
    @DisplayName("F2 At 7: a handshake of 7 is admitted")
    void anEqualHandshakeIsAdmitted() {
        ReplicaScene r2 = ReplicaScene.of(voter(R2, 7, "1/1")).on(open(7, L1, 3));
        assertThat(r2.volatileState().leader()).contains(L1);
        assertThat(r2.volatileState().stream()).isEqualTo(new StreamId(3));
        assertThat(r2.response()).isInstanceOf(Response.StreamOpened.class);
    }

    @Test
    @DisplayName("F2 At 7: a handshake of 9 is adopted, durably")
    void aNewerHandshakeIsAdopted() {
        ReplicaScene r2 = following(7, "1/1", 0).on(open(9, L2, 1));
        assertThat(r2.events()).isEqualTo(List.of(new Event.VoteGranted(Term.of(9), L2)));
        assertThat(r2.volatileState().leader()).contains(L2);
        assertThat(r2.volatileState().term()).isEqualTo(Term.of(9));
        assertThat(r2.restarted().state().term()).isEqualTo(Term.of(9));
    }

    @Test
    @DisplayName("V4 A newer term in a vote request is persisted even if the vote is denied")
    void aNewerTermInAVoteRequestIsWrittenFirst() {
        ReplicaScene r2 = ReplicaScene.of(Replicas.recovering(R2, 5)).on(requestVote(8, L3));
        assertThat(r2.events()).isEqualTo(List.of(new Event.TermAdvanced(Term.of(8))));
        assertThat(r2.response(Response.Refused.class).term()).isEqualTo(Term.of(8));
    }

    @Test
    @DisplayName(
            "V4 V9 A campaign counts its local replica's vote only from that replica's response")
    void aCampaignWaitsForTheLocalReplicasDurableVote() {
        LeaderFixture leader = LeaderFixture.campaigning();
        Message.RequestVote asked = leader.sentTo(Replicas.R1, Message.RequestVote.class).get(0);
        assertThat(leader.state().election().grants()).isEmpty();

        ReplicaScene localReplica = ReplicaScene.of(voter(Replicas.R1, 4, "1/1")).on(asked);
        assertThat(localReplica.events())
                .isEqualTo(List.of(new Event.VoteGranted(asked.term(), asked.leader())));
        leader.on(localReplica.response());
        assertThat(leader.state().election().grants()).containsOnlyKeys(Replicas.R1);
    }

    @Test
    @DisplayName("F8 A record of a newer term refused for a gap has raised the fence")
    void aGapOfANewerTermRaisesTheFence() {
        ReplicaScene r2 = following(5, "1/1 1/2", 1).on(append(8, L2, "7/90", "8/91", 0));
        assertThat(r2.response()).isInstanceOf(Response.StreamUnknown.class);
        assertThat(r2.state().term()).isEqualTo(Term.of(8));
        assertThat(r2.restarted().on(append(5, L1, "1/2", "5/3", 1)).response())
                .isInstanceOf(Response.Fenced.class);
    }

    @Test
    @DisplayName("F8 A bad record of a newer term has raised the fence")
    void aBadRecordOfANewerTermRaisesTheFence() {
        ReplicaScene r2 = following(5, "1/1 1/2", 1).on(append(8, L2, "1/2", "8/4 8/3", 0));
        assertThat(r2.events()).isEqualTo(List.of(new Event.VoteGranted(Term.of(8), L2)));
        assertThat(r2.state().log().lastId()).isEqualTo(Replicas.id("1/2"));
    }

    @Test
    @DisplayName("F8 A rejected bootstrap, fetch or handshake still raises the fence")
    void aMessageRejectedForAnotherReasonRaisesTheFence() {
        Founding other = Replicas.founding("g9", 8);
        List<Message> refused =
                List.of(
                        new Message.Found(Term.of(8), L2, other),
                        new Message.FetchLog(
                                Term.of(8),
                                L2,
                                Replicas.secondIncarnation(R2),
                                Replicas.id("1/2"),
                                EntryId.ZERO,
                                9,
                                999),
                        new Message.OpenStream(
                                Term.of(8),
                                L2,
                                new StreamId(1),
                                other,
                                Optional.empty(),
                                Optional.empty()));
        for (Message message : refused) {
            ReplicaScene r2 = following(5, "1/1 1/2", 1).on(message);
            assertThat(r2.response()).isInstanceOf(Response.Refused.class);
            assertThat(r2.events()).isEqualTo(List.of(new Event.VoteGranted(Term.of(8), L2)));
            assertThat(r2.response().term()).isEqualTo(Term.of(8));
        }
    }

    @Test
    @DisplayName("V17 An unspent vote goes to the term's leader on first contact")
    void anUnspentVoteGoesToTheLeaderOfTheTerm() {
        ReplicaScene r2 = ReplicaScene.of(voter(R2, 7, "1/1")).on(open(7, L1, 1));
        assertThat(r2.events()).isEqualTo(List.of(new Event.VoteGranted(Term.of(7), L1)));
    }

    @Test
    @DisplayName(
            "§13.10 A replica may follow a leader that it did not vote for, and writes no second"
                    + " vote")
    void aReplicaMayFollowALeaderThatItDidNotVoteFor() {
        ReplicaState voted = voter(R2, 7, Optional.of(L3), "1/1", 0);
        ReplicaScene r2 = ReplicaScene.of(voted).on(open(7, L1, 1));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.response()).isInstanceOf(Response.StreamOpened.class);
        assertThat(r2.state().vote()).contains(L3);
        assertThat(r2.volatileState().leader()).contains(L1);
    }
}
