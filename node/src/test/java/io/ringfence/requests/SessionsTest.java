package io.ringfence.requests;

import static akka.actor.testkit.typed.javadsl.FishingOutcomes.complete;
import static akka.actor.testkit.typed.javadsl.FishingOutcomes.continueAndIgnore;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestNode;
import io.ringfence.api.GroupSession;
import io.ringfence.api.OpenedSession;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.replica.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands of sessions, on a group of one replica that takes a snapshot every ten entries. */
class SessionsTest {
    private final Disk disk = Disk.empty();
    private TestNode node;

    @BeforeEach
    void start() {
        start("clock-offset = 0 s");
    }

    private void start(String settings) {
        Config over = ConfigFactory.parseString("ringfence { " + settings + " }");
        node = TestNode.start("r1", disk, new Counter(), over, "r1");
        node.join(node);
    }

    private void restart(String settings) {
        node.close();
        start(settings);
    }

    @AfterEach
    void stop() {
        disk.heal();
        node.close();
    }

    private Outcome<OpenedSession> opened() {
        return node.group().openSession(TestNode.TIMEOUT).toCompletableFuture().join();
    }

    private Outcome<Long> submit(EntryId session, long sequence, long below, String command) {
        return node.group()
                .submit(command, new InSession(session, sequence, below), TestNode.TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    @Test
    @DisplayName("C1 sent again after a restart from a snapshot, a command gets its first reply")
    void aSnapshotHoldsTheSessions() {
        EntryId session = node.openSession();
        Outcome<Long> first = submit(session, 1, 1, "5");
        assertThat(first).isInstanceOf(Outcome.Done.class);
        for (int i = 0; i < 25; i++) node.done("1");
        node.await(
                () ->
                        assertThat(node.status().snapshot().index().value())
                                .isGreaterThan(session.index().value() + 5));
        restart("clock-offset = 10 minutes");
        node.done("1");
        assertThat(submit(session, 1, 1, "5")).isEqualTo(first);
        assertThat(node.get()).isEqualTo(31);
    }

    @Test
    @DisplayName("C1 a session continues under a leader whose clock is an hour ahead")
    void aClockThatIsAnHourAheadExpiresNoSession() {
        EntryId session = node.openSession();
        Outcome<Long> first = submit(session, 1, 1, "5");
        restart("clock-offset = 1 hour");
        assertThat(submit(session, 1, 1, "5")).isEqualTo(first);
        assertThat(submit(session, 2, 2, "5")).isInstanceOf(Outcome.Done.class);
        assertThat(node.get()).isEqualTo(10);
    }

    @Test
    @DisplayName("C2 after its time to live on the replicated clock a session has expired")
    void aSessionExpires() {
        EntryId session = node.openSession();
        assertThat(submit(session, 1, 1, "5")).isInstanceOf(Outcome.Done.class);
        restart("clock-offset = 121 minutes");
        Outcome<Long> expired = new Outcome.Rejected<>(new Rejection.SessionExpired(session));
        assertThat(submit(session, 1, 1, "5")).isEqualTo(expired);
        // The wall clock is now behind the replicated clock, which never goes back.
        restart("clock-offset = 0 s");
        assertThat(submit(session, 1, 1, "5")).isEqualTo(expired);
        assertThat(submit(session, 2, 2, "5")).isEqualTo(expired);
        assertThat(node.get()).isEqualTo(5);
    }

    @Test
    void noSessionIsOpenedOverTheLimit() {
        restart("sessions { open = 1, replies = 3 }");
        EntryId one = node.openSession();
        assertThat(opened())
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        o -> assertThat(o.rejection()).isInstanceOf(Rejection.SessionsFull.class));
        for (int i = 1; i <= 3; i++) submit(one, i, 1, "1");
        assertThat(submit(one, 4, 1, "1"))
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        o -> assertThat(o.rejection()).isInstanceOf(Rejection.SessionsFull.class));
        assertThat(submit(one, 4, 4, "1")).isInstanceOf(Outcome.Done.class);
        assertThat(node.get()).isEqualTo(4);
    }

    @Test
    void aSessionThatWasClosedBeforeItsFirstCommandIsNeverOpened() {
        restart("sessions { open = 1 }");
        GroupSession<String, Long> session = node.group().session();
        session.close(TestNode.TIMEOUT).toCompletableFuture().join();
        assertThat(session.submit("1", TestNode.TIMEOUT).toCompletableFuture().join())
                .isEqualTo(
                        new Outcome.Rejected<>(new Rejection.BadRequest("the session was closed")));
        assertThat(opened()).isInstanceOf(Outcome.Done.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSessionThatIsStillOpeningWhenCloseIsGivenUpIsClosedLater(boolean cancelled) {
        restart("sessions { open = 1 }");
        assertThat(node.get()).isZero();
        disk.hold(Event.EntriesAppended.class);
        GroupSession<String, Long> session = node.group().session();
        session.submit("1", Duration.ofMillis(1)).toCompletableFuture().join();
        node.await(() -> assertThat(disk.isWriting()).isTrue());

        if (cancelled) {
            assertThat(session.close(TestNode.TIMEOUT).toCompletableFuture().cancel(true)).isTrue();
        } else {
            assertThat(session.close(Duration.ofMillis(1)).toCompletableFuture().join())
                    .isInstanceOf(Outcome.Unknown.class);
        }
        disk.heal();
        node.await(() -> assertThat(opened()).isInstanceOf(Outcome.Done.class));
        assertThat(node.get()).isZero();
    }

    @Test
    void aClosedSessionFreesItsSlotAtOnce() {
        restart("sessions { open = 1 }");
        EntryId one = node.openSession();
        assertThat(submit(one, 1, 1, "5")).isInstanceOf(Outcome.Done.class);
        assertThat(node.group().closeSession(one, TestNode.TIMEOUT).toCompletableFuture().join())
                .isInstanceOf(Outcome.Done.class);
        EntryId next = node.openSession();
        assertThat(submit(one, 1, 1, "5"))
                .isEqualTo(new Outcome.Rejected<>(new Rejection.SessionExpired(one)));
        assertThat(submit(next, 1, 1, "5")).isInstanceOf(Outcome.Done.class);
        assertThat(node.get()).isEqualTo(10);
    }

    @Test
    void aClosedSessionAcceptsNoCommands() {
        restart("sessions { open = 1 }");
        for (int i = 0; i < 3; i++) {
            GroupSession<String, Long> session = node.group().session();
            assertThat(session.submit("1", TestNode.TIMEOUT).toCompletableFuture().join())
                    .isInstanceOf(Outcome.Done.class);
            assertThat(session.close(TestNode.TIMEOUT).toCompletableFuture().join())
                    .isInstanceOf(Outcome.Done.class);
            assertThat(session.submit("1", TestNode.TIMEOUT).toCompletableFuture().join())
                    .isInstanceOfSatisfying(
                            Outcome.Rejected.class,
                            o ->
                                    assertThat(o.rejection())
                                            .isInstanceOf(Rejection.BadRequest.class));
        }
        assertThat(node.get()).isEqualTo(3);
    }

    @Test
    @DisplayName("C1 a session numbers its commands, and each is applied once, several at a time")
    void aSessionAppliesConcurrentCommandsOnce() {
        GroupSession<String, Long> session = node.group().session();
        List<CompletableFuture<Outcome<Long>>> all = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            all.add(session.submit("1", TestNode.TIMEOUT).toCompletableFuture());
        }
        assertThat(all).allMatch(o -> o.join() instanceof Outcome.Done<Long>);
        assertThat(node.get()).isEqualTo(500);
    }

    @Test
    @DisplayName("C1 a command whose leader lost its quorum meanwhile is sent again, and done once")
    void aSessionRetriesAnUnknownCommand() {
        restart("leader.check-quorum = 1 s");
        GroupSession<String, Long> session = node.group().session();
        session.submit("1", TestNode.TIMEOUT).toCompletableFuture().join();
        TestProbe<ServingState> state = node.serving();
        disk.hold(Event.EntriesAppended.class);
        CompletableFuture<Outcome<Long>> outcome =
                session.submit("1", TestNode.TIMEOUT).toCompletableFuture();
        state.fishForMessage(
                TestNode.TIMEOUT,
                s -> s.toString().contains("quorum") ? complete() : continueAndIgnore());
        assertThat(outcome).isNotDone();
        disk.heal();
        assertThat(outcome.join()).isInstanceOf(Outcome.Done.class);
        assertThat(node.get()).isEqualTo(2);
    }
}
