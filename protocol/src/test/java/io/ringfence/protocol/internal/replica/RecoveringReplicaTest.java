package io.ringfence.protocol.internal.replica;

import static io.ringfence.protocol.Replicas.FOUNDING;
import static io.ringfence.protocol.Replicas.L1;
import static io.ringfence.protocol.Replicas.L2;
import static io.ringfence.protocol.Replicas.L3;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.asReadmitted;
import static io.ringfence.protocol.Replicas.asRecovering;
import static io.ringfence.protocol.Replicas.entry;
import static io.ringfence.protocol.Replicas.id;
import static io.ringfence.protocol.Replicas.ids;
import static io.ringfence.protocol.Replicas.incarnation;
import static io.ringfence.protocol.Replicas.log;
import static io.ringfence.protocol.Replicas.readmission;
import static io.ringfence.protocol.Replicas.recovering;
import static io.ringfence.protocol.Replicas.secondIncarnation;
import static io.ringfence.protocol.Replicas.voter;
import static io.ringfence.protocol.internal.replica.ReplicaScene.append;
import static io.ringfence.protocol.internal.replica.ReplicaScene.open;
import static io.ringfence.protocol.internal.replica.ReplicaScene.recovery;
import static io.ringfence.protocol.internal.replica.ReplicaScene.requestVote;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Replicas;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Nonce;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What a recovering replica must not do, and how it becomes a voter again. */
class RecoveringReplicaTest {
    private static final Entry READMISSION = readmission("5/3", R2, secondIncarnation(R2));

    /** A wiped replica that L1 is rebuilding in term 5; its log is empty. */
    private static ReplicaScene rebuilding() {
        return ReplicaScene.of(recovering(R2, 5)).on(open(5, L1, 1));
    }

    private static ReplicaScene readmitted(long commit) {
        ReplicaScene r2 = rebuilding();
        return r2.on(
                append(5, L1, "0/0", List.of(entry("1/1"), entry("5/2"), READMISSION), commit));
    }

    private static ReplicaState quarantined() {
        return voter(R2, 5, Optional.of(L1), "1/1 1/2", 2).apply(new Event.Quarantined("damage"));
    }

    @Test
    @DisplayName("V13 A recovering replica grants no vote of any term")
    void aRecoveringReplicaGrantsNoVote() {
        for (long term : List.of(5L, 6L, 9L)) {
            ReplicaScene r2 = rebuilding().on(requestVote(term, L3));
            assertThat(r2.response()).isInstanceOf(Response.Refused.class);
            assertThat(r2.state().vote()).isNotEqualTo(Optional.of(L3));
        }
    }

    @Test
    @DisplayName("V13 A recovering replica reports its status in every response")
    void everyResponseCarriesTheRecoveringStatus() {
        ReplicaScene r2 = rebuilding();
        assertThat(r2.response().from()).isEqualTo(asRecovering(R2));
        r2.on(append(5, L1, "0/0", "1/1", 0));
        assertThat(r2.response(Response.Appended.class).from()).isEqualTo(asRecovering(R2));
        r2.on(append(5, L1, "1/7", "", 0));
        assertThat(r2.response(Response.Mismatch.class).from()).isEqualTo(asRecovering(R2));
        r2.on(new Message.Probe(new Nonce(1), L3, Replicas.ROSTER));
        assertThat(r2.response(Response.ProbeAnswer.class).from()).isEqualTo(asRecovering(R2));
    }

    @Test
    @DisplayName("V13 A recovering replica lets no leader fetch its log")
    void aRecoveringReplicasLogIsNotFetched() {
        ReplicaScene r2 = rebuilding().on(append(5, L1, "0/0", "1/1", 1));
        r2.on(
                new Message.FetchLog(
                        Term.of(5), L1, secondIncarnation(R2), id("1/1"), EntryId.ZERO, 9, 999));
        assertThat(r2.response(Response.Refused.class).boundary()).isEqualTo(Boundary.FETCH);
    }

    @Test
    @DisplayName("V18 A recovering replica accepts no bootstrap")
    void aRecoveringReplicaAcceptsNoBootstrap() {
        ReplicaScene r2 = ReplicaScene.of(recovering(R2, 5));
        r2.on(new Message.Found(Term.of(5), L1, Replicas.founding("g9", 5)));
        assertThat(r2.response(Response.Refused.class).boundary()).isEqualTo(Boundary.FOUNDING);
        assertThat(r2.events()).isEmpty();
    }

    @Test
    void aRecoveringReplicaAcceptsAppends() {
        ReplicaScene r2 = rebuilding().on(append(5, L1, "0/0", "1/1 5/2", 2));
        assertThat(r2.state().log()).isEqualTo(log("1/1 5/2"));
        assertThat(r2.response(Response.Appended.class).match()).isEqualTo(Index.of(2));
        assertThat(r2.actions(Action.Apply.class))
                .isEqualTo(List.of(new Action.Apply(Index.of(2))));
        assertThat(r2.state().standing().isRecovering()).isTrue();
    }

    @Test
    @DisplayName("V15 A readmission must be committed to complete a rebuild")
    void anUncommittedReadmissionDoesNotEndTheRebuild() {
        ReplicaScene r2 = readmitted(2);
        assertThat(r2.events()).hasSize(1);
        assertThat(r2.state().standing()).isEqualTo(asRecovering(R2));
        assertThat(r2.response(Response.Appended.class).from()).isEqualTo(asRecovering(R2));
    }

    @Test
    @DisplayName("V15 Rebuilt in the same write that brings the committed readmission")
    void aCommittedReadmissionEndsTheRebuild() {
        ReplicaScene r2 = readmitted(3);
        assertThat(r2.events()).hasSize(2);
        assertThat(r2.events().get(1)).isEqualTo(new Event.Rebuilt(id("5/3")));
        assertThat(r2.response(Response.Appended.class).from()).isEqualTo(asReadmitted(R2));
        assertThat(r2.restarted().state().standing()).isEqualTo(asReadmitted(R2));
    }

    @Test
    @DisplayName("V15 A heartbeat that commits the readmission completes the rebuild")
    void aHeartbeatEndsTheRebuildOnceTheReadmissionIsCommitted() {
        ReplicaScene r2 = readmitted(2).on(append(5, L1, "5/3", "", 2));
        assertThat(r2.events()).isEmpty();
        r2.on(append(5, L1, "5/3", "", 3));
        assertThat(r2.events()).isEqualTo(List.of(new Event.Rebuilt(id("5/3"))));
        assertThat(r2.response(Response.Appended.class).from()).isEqualTo(asReadmitted(R2));
        r2.on(append(5, L1, "5/3", "", 3));
        assertThat(r2.events()).isEmpty();
    }

    @Test
    @DisplayName("V15 A commit index beyond the match index does not complete the rebuild")
    void aCommitIndexBeyondTheMatchDoesNotEndTheRebuild() {
        ReplicaScene r2 = readmitted(2).on(append(5, L1, "5/2", "", 9));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.state().standing().isRecovering()).isTrue();
    }

    @Test
    @DisplayName("V16 The readmission of another incarnation or replica completes no rebuild")
    void onlyItsOwnReadmissionEndsTheRebuild() {
        for (Entry other :
                List.of(
                        readmission("5/1", R2, incarnation(R2)),
                        readmission("5/1", R2, secondIncarnation(R2).next()),
                        readmission("5/1", R3, secondIncarnation(R2)))) {
            ReplicaScene r2 = rebuilding().on(append(5, L1, "0/0", List.of(other), 1));
            assertThat(r2.events()).hasSize(1);
            assertThat(r2.state().standing()).isEqualTo(asRecovering(R2));
        }
    }

    @Test
    @DisplayName("V17 Readmission spends the vote of its term")
    void readmissionSpendsTheVoteOfItsTerm() {
        ReplicaState wiped = ReplicaState.blank(R2).apply(new Event.Started(secondIncarnation(R2)));
        ReplicaScene r2 = ReplicaScene.of(wiped).on(open(12, L1, 1));
        r2.on(append(12, L1, "0/0", List.of(readmission("12/1", R2, secondIncarnation(R2))), 1));
        assertThat(r2.state().standing()).isEqualTo(asReadmitted(R2));
        r2.on(requestVote(12, L3));
        assertThat(r2.response())
                .isEqualTo(
                        new Response.VoteTaken(asReadmitted(R2), Term.of(12), L3, LeaderId.SPENT));
        assertThat(r2.on(requestVote(13, L3)).response()).isInstanceOf(Response.Granted.class);
    }

    @Test
    @DisplayName("V19 A quarantined replica keeps its log until a quorum can do without it")
    void aQuarantinedReplicaKeepsItsLog() {
        ReplicaScene r2 = ReplicaScene.of(quarantined());
        Incarnation other = incarnation(R2);
        for (Message.OpenStream m : List.of(open(5, L1, 1), recovery(5, L1, 1, other))) {
            r2.on(m);
            assertThat(r2.events()).isEmpty();
            assertThat(r2.response(Response.Refused.class).boundary())
                    .isEqualTo(Boundary.HANDSHAKE);
            assertThat(r2.volatileState()).isEqualTo(VolatileState.NONE);
        }
        assertThat(r2.state()).isEqualTo(quarantined());
    }

    @Test
    void aQuarantinedReplicaDropsItsLogOnceAtTheLeadersRequest() {
        ReplicaScene r2 =
                ReplicaScene.of(quarantined()).on(recovery(5, L1, 1, incarnation(R2).next()));
        assertThat(r2.events()).isEqualTo(List.of(new Event.RebuildStarted(FOUNDING)));
        assertThat(r2.actions().get(0)).isEqualTo(new Action.Reset());
        assertThat(r2.state().log()).isEqualTo(Log.EMPTY);
        assertThat(r2.volatileState().commitIndex()).isEqualTo(Index.ZERO);
        Response.StreamOpened opened = r2.response(Response.StreamOpened.class);
        assertThat(opened.last()).isEqualTo(EntryId.ZERO);
        assertThat(opened.from().incarnation()).isEqualTo(incarnation(R2).next());
    }

    @Test
    @DisplayName("F11 A recovering replica reports the uncommitted entries that it drops")
    void aRecoveringReplicaReportsDiscardedEntries() {
        ReplicaState state = voter(R2, 5, Optional.of(L1), "1/1 1/2 1/3 5/4", 2);
        ReplicaScene r2 = ReplicaScene.of(state.apply(new Event.Quarantined("damage")));
        r2.on(recovery(5, L1, 1, incarnation(R2).next()));
        assertThat(r2.actions(Action.ReportDiscarded.class))
                .containsExactly(
                        new Action.ReportDiscarded(new Discarded(List.of(), ids("1/3 5/4"))));
    }

    @Test
    void aQuarantinedReplicaAcceptsNothingBeforeItsRebuildStarts() {
        ReplicaScene r2 = ReplicaScene.of(quarantined()).on(append(5, L1, "1/2", "5/3", 3));
        assertThat(r2.response()).isInstanceOf(Response.StreamUnknown.class);
        assertThat(r2.events()).isEmpty();
    }

    @Test
    @DisplayName("V19 N6 An interrupted rebuild resumes, even after a restart")
    void anInterruptedRebuildResumes() {
        ReplicaScene r2 = rebuilding().on(append(5, L1, "0/0", "1/1 5/2", 1)).restarted();
        r2.on(open(5, L1, 2));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.actions(Action.Reset.class)).isEmpty();
        assertThat(r2.response(Response.StreamOpened.class).last()).isEqualTo(id("5/2"));
        assertThat(r2.state().standing().isRecovering()).isTrue();
    }

    @Test
    void aRebuildResumesUnderTheNextLeader() {
        ReplicaScene r2 = rebuilding().on(append(5, L1, "0/0", "1/1 5/2", 1)).on(open(6, L2, 1));
        assertThat(r2.events()).isEqualTo(List.of(new Event.VoteGranted(Term.of(6), L2)));
        assertThat(r2.response(Response.StreamOpened.class).last()).isEqualTo(id("5/2"));
    }

    @Test
    void aRebuildRestartsForAnotherGroup() {
        Founding other = Replicas.founding("g9", 5);
        ReplicaScene r2 = rebuilding().on(append(5, L1, "0/0", "1/1 5/2", 1));
        Optional<Incarnation> rebuilds = Optional.of(secondIncarnation(R2));
        r2.on(
                new Message.OpenStream(
                        Term.of(6), L2, new StreamId(1), other, rebuilds, Optional.empty()));
        assertThat(r2.events())
                .isEqualTo(
                        List.of(
                                new Event.VoteGranted(Term.of(6), L2),
                                new Event.RebuildStarted(other)));
        assertThat(r2.response(Response.StreamOpened.class).last()).isEqualTo(EntryId.ZERO);
    }

    @Test
    @DisplayName(
            "F13 A recovering replica whose new log is contradicted is quarantined again, as a new"
                    + " incarnation")
    void aContradictedRecoveringReplicaIsQuarantinedAgain() {
        ReplicaScene r2 = rebuilding().on(append(5, L1, "0/0", "1/1 1/2", 2));
        r2.on(append(5, L1, "1/1", "5/2", 2));
        assertThat(r2.events().get(0)).isInstanceOf(Event.Quarantined.class);
        assertThat(r2.state().standing().incarnation()).isEqualTo(secondIncarnation(R2).next());
        r2.on(recovery(5, L1, 2, secondIncarnation(R2).next()));
        assertThat(r2.events()).isEqualTo(List.of(new Event.RebuildStarted(FOUNDING)));
    }

    @Test
    @DisplayName("V19 The cause of a quarantine is kept until the rebuild")
    void theCauseOfAQuarantineIsKeptUntilTheRebuild() {
        ReplicaScene r2 =
                ReplicaScene.of(quarantined()).on(recovery(5, L1, 1, incarnation(R2).next()));
        assertThat(r2.state().recovery().quarantine()).contains("damage");
        r2.on(append(5, L1, "0/0", List.of(readmission("5/1", R2, incarnation(R2).next())), 1));
        assertThat(r2.state().recovery()).isEqualTo(ReplicaState.Recovery.NONE);
        assertThat(r2.state().standing().isVoter()).isTrue();
    }

    @Test
    @DisplayName("V16 A stale disk is given up once another incarnation's readmission is committed")
    void aStaleDiskIsQuarantinedOnceItsSuccessorIsCommitted() {
        ReplicaScene r2 = ReplicaScene.following(5, "1/1", 1);
        r2.on(append(5, L1, "1/1", List.of(readmission("5/2", R2, secondIncarnation(R2))), 1));
        r2.on(append(5, L1, "5/2", "", 1));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.state().standing().isVoter()).isTrue();
        r2.on(append(5, L1, "5/2", "", 2)).on(append(5, L1, "5/2", "", 2));
        assertThat(r2.events()).hasSize(1);
        assertThat(r2.events().get(0)).isInstanceOf(Event.Quarantined.class);
        assertThat(r2.state().log().lastId()).isEqualTo(id("5/2"));
    }

    @Test
    void aReplicaStartsOnceAndKeepsItsIncarnation() {
        ReplicaScene r2 = ReplicaScene.of(ReplicaState.blank(R2)).on(new Local.Start("a"));
        assertThat(r2.events()).isEqualTo(List.of(new Event.Started(Incarnation.first("a"))));
        assertThat(r2.actions()).isEmpty();
        r2.on(new Local.Start("b"));
        assertThat(r2.events()).isEmpty();
        assertThat(r2.state().incarnation()).contains(Incarnation.first("a"));
    }
}
