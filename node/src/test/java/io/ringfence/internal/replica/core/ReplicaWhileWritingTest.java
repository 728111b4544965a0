package io.ringfence.internal.replica.core;

import static io.ringfence.internal.replica.core.Messages.append;
import static io.ringfence.internal.replica.core.Messages.entry;
import static io.ringfence.internal.replica.core.Messages.open;
import static io.ringfence.internal.replica.core.Messages.probe;
import static io.ringfence.internal.replica.core.Messages.vote;
import static io.ringfence.internal.replica.core.ReplicaFixture.L1;
import static io.ringfence.internal.replica.core.ReplicaFixture.ROSTER;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import io.ringfence.internal.replica.message.ReplicaView;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.replica.Event;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What a replica does during a write, and how it handles the messages that arrive meanwhile. */
class ReplicaWhileWritingTest {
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
    @DisplayName("thousands of messages that waited for a slow write are all answered")
    void queuedMessagesAreAllAnswered() {
        int count = 5_000;
        r1.view();
        r1.disk().hang();
        r1.tell(vote(7, L1, ROSTER));
        r1.leader().awaitAssert(() -> assertThat(r1.disk().isWriting()).isTrue());
        TestProbe<ReplicaView> eye = r1.requestViews(count);
        r1.disk().heal();
        for (ReplicaView view : eye.receiveSeveralMessages(count)) {
            assertThat(view.state().term()).isEqualTo(Term.of(7));
        }
    }

    @Test
    @DisplayName("a write that takes a second or longer is logged with its duration")
    void aSlowWriteIsLogged() {
        r1.view();
        List<String> warnings =
                r1.warnings(
                        () -> {
                            r1.send(vote(6, L1, ROSTER));
                            r1.disk().hang();
                            r1.tell(vote(7, L1, ROSTER));
                            r1.leader()
                                    .awaitAssert(() -> assertThat(r1.disk().isWriting()).isTrue());
                            r1.clock().pass(Duration.ofSeconds(3));
                            r1.disk().heal();
                            r1.answer();
                        });
        assertThat(warnings).hasSize(1);
        assertThat(warnings.get(0))
                .matches(
                        "r1: a write to the journal took 3\\d{3} ms: its database or its disk is"
                                + " slow.*");
    }

    @Test
    @DisplayName("entries that a quorum has are applied and readable during the local write")
    void committedEntriesDoNotWaitForTheLocalWrite() {
        r1.found();
        r1.send(append(1, L1, EntryId.ZERO, 0, entry(1, 1, "1")));
        r1.disk().hang();
        r1.tell(append(1, L1, EntryId.of(1, 1), 1, entry(1, 2, "2")));
        r1.leader().awaitAssert(() -> assertThat(r1.disk().isWriting()).isTrue());
        assertThat(r1.sumAt(1)).isEqualTo("1");
        // The other two are a quorum, and have the entry that is being written here.
        r1.tell(append(1, L1, EntryId.of(1, 2), 2));
        assertThat(r1.sumAt(2)).isEqualTo("3");
        r1.leader().expectNoMessage();
    }

    @Test
    @DisplayName("a state machine that is ahead of the log continues when the log has caught up")
    void aMachineMayBeAheadOfTheLog() {
        r1.found();
        r1.disk().hang();
        r1.tell(append(1, L1, EntryId.ZERO, 0, entry(1, 1, "1")));
        r1.leader().awaitAssert(() -> assertThat(r1.disk().isWriting()).isTrue());
        r1.tell(append(1, L1, EntryId.of(1, 1), 1, entry(1, 2, "2")));
        r1.tell(probe());
        r1.tell(append(1, L1, EntryId.of(1, 2), 1, entry(1, 3, "3"), entry(1, 4, "4")));
        r1.tell(append(1, L1, EntryId.of(1, 4), 4));
        assertThat(r1.sumAt(4)).isEqualTo("10");
        r1.disk().heal();
        r1.send(append(1, L1, EntryId.of(1, 4), 4, entry(1, 5, "5")));
        r1.tell(append(1, L1, EntryId.of(1, 5), 5));
        assertThat(r1.sumAt(5)).isEqualTo("15");
    }

    @Test
    @DisplayName("after a failed write the state is rebuilt from the durable entries")
    void entriesAppliedFromAFailedWriteAreForgotten() {
        r1.found();
        r1.send(append(1, L1, EntryId.ZERO, 0, entry(1, 1, "1")));
        r1.disk().hang();
        r1.disk().fail(1, Event.class);
        r1.tell(append(1, L1, EntryId.of(1, 1), 1, entry(1, 2, "2")));
        r1.leader().awaitAssert(() -> assertThat(r1.disk().isWriting()).isTrue());
        r1.tell(append(1, L1, EntryId.of(1, 2), 2));
        assertThat(r1.sumAt(2)).isEqualTo("3");
        r1.disk().release();
        assertThat(r1.view().applied()).isEqualTo(EntryId.ZERO);
        r1.send(open(1, L1, r1.view().state().founding().get()));
        r1.send(append(1, L1, EntryId.of(1, 1), 2, entry(1, 2, "2")));
        assertThat(r1.sumAt(2)).isEqualTo("3");
    }

    @Test
    @DisplayName("appends that waited for a write are written together, and each is answered")
    void queuedAppendsAreWrittenTogether() {
        r1.found();
        r1.disk().hang();
        r1.tell(append(1, L1, EntryId.ZERO, 0, entry(1, 1, "1")));
        r1.leader().awaitAssert(() -> assertThat(r1.disk().isWriting()).isTrue());
        int writes = r1.disk().writes();
        for (int i = 1; i <= 3; i++) {
            r1.tell(append(1, L1, EntryId.of(1, i), 0, entry(1, i + 1, "1")));
        }
        r1.disk().heal();
        for (int i = 1; i <= 4; i++) {
            assertThat(((Response.Appended) r1.answer()).match()).isEqualTo(Index.of(i));
        }
        assertThat(r1.disk().writes()).isEqualTo(writes + 2);
        assertThat(r1.view().state().log().lastId()).isEqualTo(EntryId.of(1, 4));
    }
}
