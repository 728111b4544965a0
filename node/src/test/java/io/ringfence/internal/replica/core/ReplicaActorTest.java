package io.ringfence.internal.replica.core;

import static io.ringfence.internal.replica.core.Messages.append;
import static io.ringfence.internal.replica.core.Messages.before;
import static io.ringfence.internal.replica.core.Messages.entry;
import static io.ringfence.internal.replica.core.Messages.open;
import static io.ringfence.internal.replica.core.Messages.probe;
import static io.ringfence.internal.replica.core.Messages.vote;
import static io.ringfence.internal.replica.core.ReplicaFixture.L1;
import static io.ringfence.internal.replica.core.ReplicaFixture.L2;
import static io.ringfence.internal.replica.core.ReplicaFixture.ROSTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import akka.actor.testkit.typed.javadsl.TestInbox;
import io.ringfence.internal.replica.context.PermanentFailure;
import io.ringfence.internal.replica.message.GroupActorMessage;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.persistence.internal.codec.CorruptRecord;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaLines;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.values.Failure;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.Roster;
import io.ringfence.protocol.internal.values.Standing;
import io.ringfence.protocol.internal.values.StreamId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The actor of a replica persists, and then acts. */
class ReplicaActorTest {
    private static final Path OLDER_JOURNAL =
            Path.of("../persistence/src/test/resources/golden/journal-without-terms");

    private ReplicaFixture r1;

    @BeforeEach
    void start() {
        r1 = new ReplicaFixture();
    }

    @AfterEach
    void stop() {
        r1.close();
    }

    @Test
    @DisplayName("V1 term and vote are what they were before the restart")
    void termAndVoteOutliveTheProcess() {
        r1.send(vote(7, L1, ROSTER));
        r1.restart();
        assertThat(r1.view().state().term()).isEqualTo(Term.of(7));
        assertThat(r1.view().state().vote()).contains(L1);

        r1.send(vote(8, L1, Roster.of("another", "r1")));
        r1.restart();
        assertThat(r1.view().state().term()).isEqualTo(Term.of(8));
        assertThat(r1.view().state().vote()).isEmpty();
    }

    @Test
    @DisplayName("V3 a vote that was granted is spent, also after a restart")
    void aSpentVoteStaysSpent() {
        assertThat(r1.send(vote(7, L1, ROSTER))).isInstanceOf(Response.Granted.class);
        r1.restart();
        assertThat(r1.send(vote(7, L2, ROSTER))).isInstanceOf(Response.VoteTaken.class);
        assertThat(r1.send(vote(7, L1, ROSTER))).isInstanceOf(Response.Granted.class);
    }

    @Test
    @DisplayName("V3 the vote is spent if the replica is killed between the write and the response")
    void aVoteIsSpentBeforeItIsSent() {
        r1.incarnation();
        r1.disk().hang();
        r1.tell(vote(7, L1, ROSTER));
        r1.leader().awaitAssert(() -> assertThat(r1.disk().isWriting()).isTrue());
        r1.kill();
        r1.disk().heal();
        r1.start();
        assertThat(r1.send(vote(7, L2, ROSTER))).isInstanceOf(Response.VoteTaken.class);
        r1.leader().expectNoMessage();
    }

    static Stream<Message> changesOfTerm() {
        LeaderId localReplica = new LeaderId(ReplicaId.of("r1"), "L0");
        return Stream.of(
                vote(7, localReplica, ROSTER),
                vote(7, L1, ROSTER),
                vote(7, L1, Roster.of("counter", "r1", "r2")),
                append(7, L1, EntryId.ZERO, 0));
    }

    @ParameterizedTest
    @MethodSource("changesOfTerm")
    @DisplayName("V4 a term or vote is written before any message carries it")
    void theWriteComesFirst(Message message) {
        r1.incarnation();
        TestInbox<LeaderMessage> network = TestInbox.create();
        List<String> written = new CopyOnWriteArrayList<>();
        r1.disk()
                .watch(
                        event -> {
                            String line = ReplicaLines.event((Event) event);
                            written.add(network.hasMessages() ? "too late: " + line : line);
                        });
        r1.tell(message, network.getRef());
        r1.leader().awaitAssert(() -> network.hasMessages() ? null : fail("no answer yet"));
        LeaderMessage.Answered answered = (LeaderMessage.Answered) network.receiveMessage();
        assertThat(answered.answer().term()).isEqualTo(Term.of(7));
        assertThat(written).hasSize(1);
        assertThat(written.get(0)).matches("(TermAdvanced|VoteGranted) term=7.*");
    }

    @ParameterizedTest
    @MethodSource("changesOfTerm")
    @DisplayName("V5 when the write fails nothing is sent, granted or adopted")
    void aWriteThatFailsChangesNothing(Message message) {
        ReplicaState before = r1.view().state();
        r1.disk().fail(1, Event.class);
        r1.tell(message);
        assertThat(r1.send(probe()).term()).isEqualTo(Term.ZERO);
        assertThat(r1.view().state()).isEqualTo(before);
        assertThat(r1.disk().size()).isEqualTo(1);
        assertThat(r1.send(message).term()).isEqualTo(Term.of(7));
    }

    @Test
    void timePassesForAReplicaWhoseWriteFailed() {
        r1.found();
        r1.disk().fail(1, Event.class);
        r1.tell(append(1, L1, EntryId.ZERO, 0, entry(1, 1, "1")));
        r1.send(open(1, L1, r1.view().state().founding().get()));
        assertThat(r1.view().leader()).isPresent();
        r1.leader().awaitAssert(() -> assertThat(r1.view().leader()).isEmpty());
    }

    @Test
    @DisplayName("L2 only a leader on the same node is notified of a failed write")
    void theLocalLeaderIsNotifiedOfAFailedWrite() {
        LeaderId here = new LeaderId(ReplicaId.of("r1"), "L0");
        r1.incarnation();
        r1.disk().fail(1, Event.class);
        r1.tell(vote(7, here, ROSTER));
        LeaderMessage.LocalReplicaFailed told =
                r1.leader().expectMessageClass(LeaderMessage.LocalReplicaFailed.class);
        assertThat(told.failure()).isInstanceOf(Failure.Transient.class);
        TestInbox<LeaderMessage> elsewhere = TestInbox.create();
        r1.disk().fail(1, Event.class);
        r1.tell(vote(7, L1, ROSTER), elsewhere.getRef());
        assertThat(r1.send(vote(8, here, ROSTER)).term()).isEqualTo(Term.of(8));
        assertThat(elsewhere.hasMessages()).isFalse();
    }

    @Test
    @DisplayName("L2 the local leader is notified even after a message from a stale remote one")
    void aStaleLeaderDoesNotDisplaceTheLocalOne() {
        LeaderId here = new LeaderId(ReplicaId.of("r1"), "L0");
        TestInbox<LeaderMessage> elsewhere = TestInbox.create();
        r1.send(vote(7, here, ROSTER));
        r1.tell(append(3, L1, EntryId.ZERO, 0), elsewhere.getRef());
        r1.leader().awaitAssert(() -> assertThat(elsewhere.hasMessages()).isTrue());
        r1.disk().fail(1, Event.class);
        r1.tell(vote(8, L2, ROSTER), elsewhere.getRef());
        r1.leader().expectMessageClass(LeaderMessage.LocalReplicaFailed.class);
    }

    @Test
    @DisplayName("F7 a live follower that adopted a term fences the older ones after a restart")
    void theFenceOutlivesTheProcess() {
        r1.send(append(6, L1, EntryId.ZERO, 0));
        r1.restart();
        Response answer = r1.send(append(5, L2, EntryId.ZERO, 0));
        assertThat(answer).isInstanceOf(Response.Fenced.class);
        assertThat(answer.term()).isEqualTo(Term.of(6));
    }

    @Test
    @DisplayName("V7 a corrupt record prevents the start, with the reason, and nothing is lost")
    void aCorruptRecordPreventsTheStart() {
        r1.send(vote(7, L1, ROSTER));
        int rows = r1.disk().size();
        r1.disk().damage(rows - 1, ReplicaActorTest::flipped);
        r1.restart();
        GroupActorMessage.RecoveryFailed failed =
                r1.group().expectMessageClass(GroupActorMessage.RecoveryFailed.class);
        assertThat(failed.cause()).isInstanceOf(CorruptRecord.class).hasMessageContaining("E1");
        assertThat(PermanentFailure.is(failed.cause())).isTrue();
        assertThat(r1.disk().size()).isEqualTo(rows);
        r1.leader().expectNoMessage();

        r1.disk().damage(rows - 1, ReplicaActorTest::flipped);
        assertThat(r1.view().state().vote()).contains(L1);
    }

    @Test
    @DisplayName("V7 a journal of an older version, without terms, is opened, and fences by V6")
    void aJournalOfAnOlderVersionIsOpened() throws IOException {
        r1.incarnation();
        r1.kill();
        r1.disk().overwrite("ringfence|counter|r1", Files.readAllLines(OLDER_JOURNAL));
        r1.start();
        ReplicaState state = r1.view().state();
        assertThat(state.term()).isEqualTo(Term.of(5));
        assertThat(state.log().lastId()).isEqualTo(EntryId.of(5, 3));
        assertThat(r1.send(append(4, L1, EntryId.ZERO, 0))).isInstanceOf(Response.Fenced.class);
        assertThat(r1.send(vote(5, L1, ROSTER))).isInstanceOf(Response.VoteTaken.class);
        assertThat(r1.send(vote(6, L1, ROSTER))).isInstanceOf(Response.Granted.class);
        r1.restart();
        assertThat(r1.view().state().vote()).contains(L1);
        assertThat(r1.view().state().log().lastId()).isEqualTo(EntryId.of(5, 3));
    }

    @Test
    @DisplayName("V8 a commit index beyond the end of the log is set to the end, with a warning")
    void aCommitIndexPastTheEndIsWarnedOf() {
        List<Event> torn =
                List.of(
                        new Event.Started(r1.incarnation()),
                        new Event.GroupFounded(r1.founding(1)),
                        new Event.EntriesAppended(
                                EntryId.ZERO,
                                List.of(entry(1, 1, "1"), entry(1, 2, "2")),
                                Index.of(9)));
        r1.kill();
        r1.disk().overwrite("ringfence|counter|r1", torn.stream().map(Messages::row).toList());
        List<String> warnings =
                r1.warnings(
                        () -> {
                            r1.start();
                            assertThat(r1.view().state().commitIndex()).isEqualTo(Index.of(2));
                        });
        assertThat(warnings)
                .containsExactly(
                        "r1: the recorded commit index 9 is beyond the end of the log at 1/2;"
                                + " using 2");
    }

    private static byte[] flipped(byte[] bytes) {
        bytes[bytes.length - 1] ^= 1;
        return bytes;
    }

    @Test
    @DisplayName(
            "V19 a recovering replica killed in the middle of its rebuild is still a recovering"
                    + " replica")
    void aReplicaKilledDuringItsRebuildIsStillRecovering() {
        r1.send(open(7, L1, before(r1.founding(1))));
        r1.send(append(7, L1, EntryId.ZERO, 0, entry(1, 1, "1"), entry(1, 2, "2")));
        assertThat(r1.view().state().log().lastId()).isEqualTo(EntryId.of(1, 2));
        r1.restart();
        assertThat(r1.view().state().standing().kind()).isEqualTo(Standing.Kind.RECOVERING);
        assertThat(r1.view().state().log().lastId()).isEqualTo(EntryId.of(1, 2));
        assertThat(r1.send(vote(8, L2, ROSTER))).isInstanceOf(Response.Refused.class);
    }

    @Test
    @DisplayName("V19 a quarantined replica that restarts is still a recovering replica")
    void aQuarantinedReplicaIsStillOneAfterARestart() {
        r1.found();
        r1.send(append(1, L1, EntryId.ZERO, 2, entry(1, 1, "1"), entry(1, 2, "2")));
        r1.send(open(2, L2, r1.view().state().founding().get()));
        // The leader contradicts committed entries: whichever log is damaged, this one stops.
        r1.tell(append(2, L2, EntryId.of(1, 1), 2, entry(2, 2, "3")));
        r1.leader()
                .awaitAssert(
                        () -> assertThat(r1.view().state().standing().isRecovering()).isTrue());
        r1.restart();
        assertThat(r1.view().state().recovery().quarantine()).isPresent();
        assertThat(r1.send(vote(8, L1, ROSTER))).isInstanceOf(Response.Refused.class);
    }

    @Test
    @DisplayName("N6 a snapshot that was received is acknowledged once it is durable")
    void aSnapshotIsDurableBeforeItIsAcknowledged() {
        r1.found();
        Snapshot whole = r1.stored(EntryId.of(1, 9), 42);
        r1.disk().hold(Event.SnapshotInstalled.class);
        Response offered =
                r1.send(
                        new Message.InstallSnapshot(
                                Term.of(1), L1, new StreamId(1), whole, ReplicaId.of("r2"), true));
        assertThat(offered).isInstanceOf(Response.SnapshotProgress.class);
        r1.leader().awaitAssert(() -> assertThat(r1.disk().isWriting()).isTrue());
        r1.leader().expectNoMessage();
        r1.disk().heal();
        assertThat(((Response.Appended) r1.answer()).match()).isEqualTo(Index.of(9));
        r1.restart();
        assertThat(r1.view().state().snapshot()).contains(whole);
    }

    @Test
    @DisplayName("F11 discarded entries are counted, whether replaced or dropped for a rebuild")
    void discardedEntriesAreCounted() {
        r1.found();
        Founding group = r1.view().state().founding().get();
        r1.send(append(1, L1, EntryId.ZERO, 1, entry(1, 1, "1"), entry(1, 2, "2")));
        r1.send(open(2, L2, group));
        r1.send(append(2, L2, EntryId.of(1, 1), 1, entry(2, 2, "3"), entry(2, 3, "4")));
        assertThat(r1.view().discarded()).isEqualTo(1);
        r1.tell(
                new Message.Quarantine(
                        Term.of(2), L2, new StreamId(1), "damage", Optional.empty()));
        Message.OpenStream recovery =
                new Message.OpenStream(
                        Term.of(3),
                        L1,
                        new StreamId(1),
                        group,
                        Optional.of(r1.incarnation()),
                        Optional.empty());
        r1.send(recovery);
        assertThat(r1.view().state().log().isEmpty()).isTrue();
        assertThat(r1.view().discarded()).isEqualTo(3);
    }
}
