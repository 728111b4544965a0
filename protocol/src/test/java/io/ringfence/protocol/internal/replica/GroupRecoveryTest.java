package io.ringfence.protocol.internal.replica;

import static io.ringfence.protocol.Replicas.FOUNDING;
import static io.ringfence.protocol.Replicas.L1;
import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.Replicas.entries;
import static io.ringfence.protocol.Replicas.id;
import static io.ringfence.protocol.Replicas.incarnation;
import static io.ringfence.protocol.Replicas.readmission;
import static io.ringfence.protocol.Replicas.recovering;
import static io.ringfence.protocol.Replicas.secondIncarnation;
import static io.ringfence.protocol.Replicas.snapshot;
import static io.ringfence.protocol.Replicas.unfounded;
import static io.ringfence.protocol.Replicas.voter;
import static io.ringfence.protocol.internal.replica.ReplicaScene.requestVote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.GroupId;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.LogPosition;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.Standing;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Which replicas an operator may choose as the recovery source, and what they then do. */
@DisplayName("§13.15 a group is recovered from a recovery source")
class GroupRecoveryTest {
    private static final long TERM = 1_000_005;
    private static final ReplicaState CHOSEN = voter(R2, 5, Optional.of(L1), "1/1 3/2 5/3", 2);

    private static ReplicaScene apart() {
        return ReplicaScene.of(CHOSEN).on(new Local.FoundAnew("r2i2", false, 0));
    }

    /** A bootstrap by L1 in that term, which names r2's current incarnation. */
    private static Message.Found found(long term, String origin) {
        TreeMap<ReplicaId, Incarnation> voters = new TreeMap<>();
        voters.put(R1, incarnation(R1));
        voters.put(R2, secondIncarnation(R2));
        voters.put(R3, incarnation(R3));
        GroupId group = new GroupId("g", "g" + term);
        Founding founding = new Founding(group, Term.of(term), voters, id(origin));
        return new Message.Found(Term.of(term), L1, founding);
    }

    private static ReplicaScene founded() {
        return apart().on(requestVote(TERM + 1, L1)).on(found(TERM + 1, "5/3"));
    }

    private static void assertRefused(ReplicaState state, String why) {
        ReplicaScene replica = ReplicaScene.of(state).on(new Local.FoundAnew("r2i3", false, 0));
        assertThat(replica.events()).isEmpty();
        assertThat(replica.actions(Action.Report.class).get(0).sentence()).contains(why);
        assertThat(GroupRecovery.refusal(state, false).orElseThrow()).contains(why);
    }

    @Test
    void theSourceLeavesItsGroupAndKeepsItsData() {
        ReplicaScene r2 = apart();
        assertThat(r2.events())
                .isEqualTo(
                        List.of(
                                new Event.SetApart(
                                        FOUNDING.group(), secondIncarnation(R2), Term.of(TERM))));
        ReplicaState s = r2.state();
        assertThat(s.isRecoverySource()).isTrue();
        assertThat(s.standing())
                .isEqualTo(new Standing(R2, secondIncarnation(R2), Standing.Kind.UNFOUNDED));
        assertThat(s.vote()).isEmpty();
        assertThat(s.log()).isEqualTo(CHOSEN.log());
        assertThat(s.commitIndex()).isEqualTo(CHOSEN.commitIndex());
    }

    @Test
    void theNewTermIsAboveAllKnownTerms() {
        ReplicaState floored = voter(R2, 3, "1/1 5/2");
        ReplicaScene r2 = ReplicaScene.of(floored).on(new Local.FoundAnew("r2i2", false, 0));
        assertThat(r2.state().term()).isEqualTo(GroupRecovery.term(floored));
        assertThat(r2.state().term()).isEqualTo(Term.of(TERM));
        ReplicaState free = voter(R2, 5, "1/1 5/2");
        assertThatThrownBy(
                        () ->
                                free.apply(
                                        new Event.SetApart(
                                                FOUNDING.group(),
                                                secondIncarnation(R2),
                                                Term.of(5))))
                .hasMessageContaining("a recovery source starts in a new term");
    }

    @Test
    void anEmptyOrUntrustedReplicaIsRejected() {
        assertRefused(ReplicaState.blank(R2), "its log is empty");
        assertRefused(unfounded(R2), "its log is empty");
        assertRefused(voter(R2, 5, ""), "its log is empty");
        assertRefused(CHOSEN.apply(new Event.Quarantined("damage")), "it is quarantined: damage");
        ReplicaState curing =
                recovering(R2, 5)
                        .apply(new Event.EntriesAppended(EntryId.ZERO, entries("1/1"), Index.ZERO));
        assertRefused(curing, "it was wiped");
        assertRefused(apart().state(), "already the recovery source, with its log up to 5/3");
    }

    @Test
    void theOperatorMayChooseAQuarantinedReplica() {
        ReplicaState damaged = CHOSEN.apply(new Event.Quarantined("damage"));
        Local.FoundAnew all = new Local.FoundAnew("r2i2", true, 0);
        ReplicaScene r2 = ReplicaScene.of(damaged).on(all);
        assertThat(r2.state().isRecoverySource()).isTrue();
        assertThat(r2.state().recovery()).isEqualTo(ReplicaState.Recovery.NONE);
        assertThat(r2.state().log()).isEqualTo(CHOSEN.log());

        ReplicaState curing =
                damaged.apply(new Event.RebuildStarted(FOUNDING))
                        .apply(new Event.EntriesAppended(EntryId.ZERO, entries("1/1"), Index.ZERO));
        assertThat(ReplicaScene.of(curing).on(all).events()).isEmpty();
        assertThat(GroupRecovery.refusal(curing, true).orElseThrow())
                .endsWith("it is quarantined: damage; its own log is gone");
    }

    @Test
    void theSourceAcceptsABootstrapFromItsEntireLog() {
        ReplicaScene r2 = founded();
        assertThat(r2.response()).isInstanceOf(Response.FoundAccepted.class);
        assertThat(r2.state().standing().isVoter()).isTrue();
        assertThat(r2.state().isRecoverySource()).isFalse();
        assertThat(r2.state().log()).isEqualTo(CHOSEN.log());
    }

    @Test
    void aBootstrapWithoutTheSourcesLogIsRejected() {
        for (String origin : List.of("0/0", "3/2", "5/4")) {
            ReplicaScene r2 = apart().on(requestVote(TERM + 1, L1)).on(found(TERM + 1, origin));
            assertThat(r2.response()).isInstanceOf(Response.Refused.class);
            assertThat(r2.events()).isEmpty();
        }
    }

    @Test
    void aBootstrapWithoutEntriesIsSuperseded() {
        ReplicaScene r2 = founded().on(requestVote(TERM + 2, L1)).on(found(TERM + 2, "5/3"));
        assertThat(r2.state().founding().orElseThrow().term()).isEqualTo(Term.of(TERM + 2));
    }

    @Test
    void aBootstrapWithEntriesIsNotSuperseded() {
        ReplicaState begun =
                founded()
                        .state()
                        .apply(
                                new Event.EntriesAppended(
                                        id("5/3"), entries((TERM + 1) + "/4"), Index.of(3)));
        ReplicaScene r2 = ReplicaScene.of(begun).on(requestVote(TERM + 2, L1));
        r2.on(found(TERM + 2, (TERM + 1) + "/4"));
        assertThat(r2.response()).isInstanceOf(Response.Refused.class);
        assertThat(r2.state().founding()).isEqualTo(begun.founding());
    }

    @Test
    void theSourceNeverDropsItsLog() {
        ReplicaScene r2 =
                apart().on(
                                new Message.OpenStream(
                                        Term.of(TERM + 9),
                                        L1,
                                        new StreamId(1),
                                        FOUNDING,
                                        Optional.empty(),
                                        Optional.empty()));
        assertThat(r2.response(Response.Refused.class).reason())
                .contains("r2 is a recovery source", "g:g1");
        assertThat(r2.state().log()).isEqualTo(CHOSEN.log());
    }

    @Test
    void theSourceMayBeChosenAgainAfterAFailedBootstrap() {
        ReplicaScene r2 = founded().on(new Local.FoundAnew("r2i3", false, 0));
        assertThat(r2.state().isRecoverySource()).isTrue();
        assertThat(r2.state().log()).isEqualTo(CHOSEN.log());
    }

    @Test
    void aLogThatEndsBeforeTheOriginIsDetected() {
        Founding founding = found(TERM + 1, "5/3").founding();
        ReplicaState partial =
                unfounded(R1)
                        .apply(new Event.VoteGranted(Term.of(TERM + 1), L1))
                        .apply(new Event.GroupFounded(founding))
                        .apply(
                                new Event.EntriesAppended(
                                        EntryId.ZERO, entries("1/1 3/2"), Index.ZERO));
        assertThat(GroupRecovery.missingOrigin(partial)).contains(id("5/3"));
        assertThat(GroupRecovery.missingOrigin(founded().state())).isEmpty();
        assertThat(GroupRecovery.missingOrigin(CHOSEN)).isEmpty();
    }

    @Test
    void aReadmissionInTheOldGroupDoesNotCountInTheNewOne() {
        List<Entry> all = new ArrayList<>(entries("1/1"));
        all.add(readmission("3/2", R3, secondIncarnation(R3)));
        Log log = Log.EMPTY.append(all);
        Founding anew =
                new Founding(new GroupId("g", "n"), Term.of(9), FOUNDING.voters(), id("3/2"));
        assertThat(log.memberHistory().voter(FOUNDING, R3)).contains(secondIncarnation(R3));
        assertThat(log.memberHistory().voter(anew, R3)).contains(incarnation(R3));
        Log later = log.append(List.of(readmission("9/3", R3, secondIncarnation(R3))));
        assertThat(later.memberHistory().voter(anew, R3)).contains(secondIncarnation(R3));
    }

    @Test
    void aBootstrapHasALaterTermThanItsOrigin() {
        assertThatThrownBy(() -> found(5, "5/3"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("later than the epoch of its origin");
    }

    /** A minute after the epoch, in microseconds. */
    private static final EntryId MINUTE = EntryId.of(60_000_000, 60_000_000);

    private static ReplicaScene recovered(ReplicaState state, long wallMillis) {
        return ReplicaScene.taking(state).on(new Local.FoundAnew("r2i2", false, wallMillis));
    }

    private static Local.SnapshotWritten written(ReplicaScene r2) {
        LogPosition at = r2.actions(Action.TakeSnapshot.class).get(0).at();
        Snapshot any = snapshot("1/1");
        return new Local.SnapshotWritten(
                new Snapshot(at, any.chain(), any.state(), any.content(), 1, 1));
    }

    @Test
    @DisplayName("the next group starts at an entry id above all lost entries")
    void theNextGroupStartsAboveAllLostEntries() {
        ReplicaScene r2 = recovered(CHOSEN, 60_000);
        assertThat(r2.state().pendingFirstEntry()).contains(MINUTE);
        assertThat(r2.state().term()).isEqualTo(MINUTE.epoch());

        r2.on(requestVote(60_000_001, L1));
        assertThat(r2.response(Response.Refused.class).reason())
                .isEqualTo(
                        "r2 writes its state, from which the group is recovered as entry "
                                + MINUTE);

        r2.on(new Local.Recovered());
        assertThat(r2.actions(Action.Apply.class)).containsExactly(new Action.Apply(Index.of(3)));
        r2.on(written(r2));
        assertThat(r2.state().isRecoverySource()).isTrue();
        assertThat(r2.state().pendingFirstEntry()).isEmpty();
        assertThat(r2.state().log().lastId()).isEqualTo(MINUTE);
        assertThat(r2.state().log().stampMillis()).as("the old stamp").isEqualTo(3);
        assertThat(r2.actions(Action.Restore.class)).hasSize(1);

        r2.on(requestVote(60_000_002, L1)).on(found(60_000_002, MINUTE.toString()));
        assertThat(r2.response()).isInstanceOf(Response.FoundAccepted.class);
    }

    @Test
    void theNextGroupStartsAboveTheLogEvenIfTheClockIsBehind() {
        ReplicaScene r2 = recovered(CHOSEN, 1);
        assertThat(r2.state().pendingFirstEntry()).contains(EntryId.of(1_000_005, 1_000_005));
    }

    @Test
    @DisplayName("restoring one backup twice starts two groups that share no entry")
    void twoRestoresOfOneBackupShareNoEntry() {
        Snapshot saved = snapshot("1/24");
        Snapshot first = GroupRecovery.asFirstEntry(saved, 60_000);
        Snapshot second = GroupRecovery.asFirstEntry(saved, 61_000);
        assertThat(first.at()).isEqualTo(MINUTE);
        assertThat(second.at()).isEqualTo(EntryId.of(61_000_000, 61_000_000));
        assertThat(second.position().stampMillis()).isEqualTo(saved.position().stampMillis());
        assertThat(second.content()).isEqualTo(saved.content());
    }
}
