package io.ringfence.protocol.internal.replica;

import static io.ringfence.protocol.Replicas.FOUNDING;
import static io.ringfence.protocol.Replicas.L1;
import static io.ringfence.protocol.Replicas.L2;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.asVoter;
import static io.ringfence.protocol.Replicas.id;
import static io.ringfence.protocol.Replicas.voter;
import static io.ringfence.protocol.internal.replica.ReplicaScene.append;
import static io.ringfence.protocol.internal.replica.ReplicaScene.following;
import static io.ringfence.protocol.internal.replica.ReplicaScene.open;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.Program;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The handshake establishes the leader, the group, and where the replica's log ends. */
class ReplicaHandshakeTest {
    private static Message.OpenStream openOf(Founding founding) {
        return new Message.OpenStream(
                Term.of(7), L1, new StreamId(1), founding, Optional.empty(), Optional.empty());
    }

    @Test
    void theResponseHasTheLastIdAndTheCommitIndex() {
        ReplicaState state = voter(R2, 7, Optional.of(L1), "1/1 1/2 3/3", 2);
        ReplicaScene r2 = ReplicaScene.of(state).at(40).on(open(7, L1, 4));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.response())
                .isEqualTo(
                        new Response.StreamOpened(
                                asVoter(R2),
                                Term.of(7),
                                L1,
                                new StreamId(4),
                                id("3/3"),
                                Index.of(2),
                                Program.OLDEST));
        assertThat(r2.volatileState())
                .isEqualTo(
                        VolatileStateBuilder.builder(VolatileState.NONE)
                                .leader(Optional.of(L1))
                                .term(Term.of(7))
                                .stream(new StreamId(4))
                                .commitIndex(Index.of(2))
                                .heardAtMillis(40)
                                .nowMillis(40)
                                .build());
    }

    @Test
    void aLaterStreamOfTheSameLeaderReplacesTheOneBefore() {
        ReplicaScene r2 = following(7, "1/1", 0).on(open(7, L1, 2));
        assertThat(r2.response()).isInstanceOf(Response.StreamOpened.class);
        r2.on(append(7, L1, "1/1", "7/2", 0));
        assertThat(r2.response(Response.StreamUnknown.class).stream()).isEqualTo(new StreamId(1));
        assertThat(r2.events()).isEmpty();
    }

    @Test
    @DisplayName("§13.9 A late handshake of an older stream does not close the one that followed")
    void aLateHandshakeOfAnOlderStreamIsIgnored() {
        ReplicaScene r2 = following(7, "1/1", 0).on(open(7, L1, 2));
        VolatileState volatileState = r2.volatileState();
        r2.on(open(7, L1, 1));
        assertThat(r2.actions()).isEmpty();
        assertThat(r2.events()).isEmpty();
        assertThat(r2.volatileState()).isEqualTo(volatileState);
    }

    @Test
    void aDuplicateHandshakeIsAcknowledgedAgain() {
        ReplicaScene r2 = following(7, "1/1", 1);
        VolatileState volatileState = r2.volatileState();
        r2.on(open(7, L1, 1));
        assertThat(r2.response()).isInstanceOf(Response.StreamOpened.class);
        assertThat(r2.volatileState()).isEqualTo(volatileState);
        assertThat(r2.events()).isEmpty();
    }

    @Test
    void aLeaderOfANewerTermMayUseLowerStreamIds() {
        ReplicaScene r2 = following(7, "1/1", 0).on(open(7, L1, 5)).on(open(8, L2, 1));
        assertThat(r2.response()).isInstanceOf(Response.StreamOpened.class);
        assertThat(r2.volatileState().stream()).isEqualTo(new StreamId(1));
        assertThat(r2.volatileState().leader()).contains(L2);
    }

    @Test
    @DisplayName("F15 A handshake does not lower the commit index that is known")
    void aHandshakeKeepsTheCommitIndex() {
        ReplicaScene r2 = following(7, "1/1", 0).on(append(7, L1, "1/1", "7/2 7/3", 3));
        assertThat(r2.volatileState().commitIndex()).isEqualTo(Index.of(3));
        r2.on(open(8, L2, 1));
        assertThat(r2.response(Response.StreamOpened.class).commitIndex()).isEqualTo(Index.of(3));
        assertThat(r2.volatileState().commitIndex()).isEqualTo(Index.of(3));
    }

    @Test
    @DisplayName("G A second leader in one term is rejected, and reported as critical")
    void aSecondLeaderInOneTermIsRejected() {
        ReplicaScene r2 = following(7, "1/1", 0);
        VolatileState volatileState = r2.volatileState();
        r2.on(open(7, L2, 9));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.response(Response.Refused.class).boundary()).isEqualTo(Boundary.HANDSHAKE);
        assertThat(r2.actions(Action.ReportCritical.class))
                .isEqualTo(
                        List.of(
                                new Action.ReportCritical(
                                        "two leaders send messages in epoch 7: L1 and L2")));
        assertThat(r2.volatileState()).isEqualTo(volatileState);
        assertThat(r2.on(append(7, L1, "1/1", "7/2", 0)).response())
                .isInstanceOf(Response.Appended.class);
    }

    @Test
    @DisplayName(
            "V14 A leader of another group with the same name is rejected, and both groups are"
                    + " named")
    void aLogStaysInItsGroup() {
        ReplicaState state = voter(R2, 7, Optional.of(L1), "1/1", 0);
        ReplicaScene r2 = ReplicaScene.of(state).on(openOf(Replicas.founding("g9", 5)));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.response(Response.Refused.class).reason())
                .contains("two groups of one name")
                .contains("g:g1")
                .contains("g:g9");
        assertThat(r2.volatileState()).isEqualTo(VolatileState.NONE);
        assertThat(r2.state()).isEqualTo(state);
    }

    @Test
    @DisplayName("V18 A replica that missed the bootstrap that names it accepts it late")
    void aBootstrapThatNamesAReplicaIsAcceptedLate() {
        Founding newer = Replicas.founding("g9", 5);
        ReplicaState state = voter(R2, 7, Optional.of(L1), "", 0);
        ReplicaScene r2 = ReplicaScene.of(state).on(openOf(newer));
        assertThat(r2.events()).isEqualTo(List.of(new Event.GroupFounded(newer)));
        assertThat(r2.response(Response.StreamOpened.class).from().isVoter()).isTrue();
        assertThat(r2.state().founding()).contains(newer);
    }

    @Test
    @DisplayName(
            "V18 A replica is recovering if the superseding bootstrap names another incarnation")
    void aNewerBootstrapOfAnotherIncarnationStartsARebuild() {
        Founding first = Replicas.founding("g9", 5);
        TreeMap<ReplicaId, Incarnation> voters = new TreeMap<>(first.voters());
        voters.put(R2, Replicas.secondIncarnation(R2));
        Founding newer = new Founding(first.group(), first.term(), voters);
        ReplicaState state = voter(R2, 7, Optional.of(L1), "", 0);
        ReplicaScene r2 = ReplicaScene.of(state).on(openOf(newer));
        assertThat(r2.events()).isEqualTo(List.of(new Event.RebuildStarted(newer)));
        assertThat(r2.response(Response.StreamOpened.class).from().isRecovering()).isTrue();
        assertThat(r2.state().founding()).contains(newer);
    }

    @Test
    @DisplayName(
            "V13 A replica in no group becomes a recovering replica of the leader's group, with its"
                    + " vote spent")
    void aWipedReplicaStartsRecovering() {
        ReplicaState wiped =
                ReplicaState.blank(R2).apply(new Event.Started(Replicas.secondIncarnation(R2)));
        ReplicaScene r2 = ReplicaScene.of(wiped).on(open(7, L1, 1));
        assertThat(r2.events())
                .isEqualTo(
                        List.of(
                                new Event.VoteGranted(Term.of(7), L1),
                                new Event.RebuildStarted(FOUNDING)));
        assertThat(r2.actions().get(0)).isEqualTo(new Action.Reset());
        Response.StreamOpened opened = r2.response(Response.StreamOpened.class);
        assertThat(opened.from()).isEqualTo(Replicas.asRecovering(R2));
        assertThat(opened.last()).isEqualTo(EntryId.ZERO);
        assertThat(opened.commitIndex()).isEqualTo(Index.ZERO);
    }

    @Test
    void aVoterOfTheGroupIsNotRebuilt() {
        ReplicaScene r2 = ReplicaScene.of(voter(R2, 7, "1/1")).on(open(7, L1, 1));
        assertThat(r2.state().standing().isVoter()).isTrue();
        assertThat(r2.actions(Action.Reset.class)).isEmpty();
        assertThat(r2.state().log().lastId()).isEqualTo(id("1/1"));
    }

    @Test
    void afterARestartNoStreamIsOpen() {
        ReplicaScene r2 = following(7, "1/1", 0).restarted();
        r2.on(append(7, L1, "1/1", "7/2", 1));
        assertThat(r2.response())
                .isEqualTo(
                        new Response.StreamUnknown(asVoter(R2), Term.of(7), L1, new StreamId(1)));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.actions()).hasSize(1);
    }
}
