package io.ringfence.api.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Metadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Each request of a JVM's clients has exactly one outcome. */
class PendingRequestsTest {
    private static final Outcome<Payload> DONE =
            new Outcome.Done<>(Payload.EMPTY, EntryId.of(1, 2));

    private static final String GONE = "that one is gone";

    private static final Duration WITHIN = Duration.ofSeconds(60);

    private final PendingRequests<String> pendingRequests =
            new PendingRequests<>(0, "nobody serves yet");
    private final List<Outcome<Payload>> outcomes = new ArrayList<>();

    private void add(boolean changes) {
        Duration within = Duration.ofMillis(100);
        pendingRequests.add(
                new ClientRequest(
                        changes
                                ? new Operation.Command(Payload.EMPTY)
                                : new Operation.Query(Payload.EMPTY, Consistency.LINEARIZABLE),
                        within,
                        outcomes::add),
                1_000);
    }

    private static Outcome<Payload> notServing(String reason) {
        return new Outcome.Rejected<>(new Rejection.NotServing(reason));
    }

    @Test
    void aCommandIsSentToOneLeaderOnly() {
        add(true);
        assertThat(pendingRequests.assignAllTo("L1")).hasSize(1);
        pendingRequests.takeBack("another was heard of");
        assertThat(pendingRequests.assignAllTo("L2")).isEmpty();
    }

    @Test
    void aCommandThatWasCertainlyNotAppliedIsRetried() {
        add(true);
        long id = pendingRequests.assignAllTo("L1").get(0).id();
        pendingRequests.settle(id, notServing("stepping down"));
        assertThat(outcomes).isEmpty();
        assertThat(pendingRequests.assignAllTo("L2")).hasSize(1);
        pendingRequests.settle(id, DONE);
        assertThat(outcomes).containsExactly(DONE);
        assertThat(pendingRequests.size()).isZero();
    }

    @Test
    void aCommandWaitsForRoomInTheLogAndIsRejectedShortlyBeforeItsDeadline() {
        Outcome<Payload> noRoom =
                new Outcome.Rejected<>(new Rejection.Overloaded(0, "no room", false));
        pendingRequests.add(
                new ClientRequest(new Operation.Command(Payload.EMPTY), WITHIN, outcomes::add), 0);
        long id = pendingRequests.assignAllTo("L1").get(0).id();
        pendingRequests.settle(id, noRoom);
        assertThat(pendingRequests.assignAllTo("L1")).as("not at once").isEmpty();
        pendingRequests.expire(WITHIN.toMillis() - 300);
        assertThat(outcomes).isEmpty();
        assertThat(pendingRequests.assignAllTo("L1")).hasSize(1);
        pendingRequests.settle(id, noRoom);
        assertThat(outcomes)
                .containsExactly(
                        new Outcome.Rejected<>(new Rejection.Overloaded(200, "no room", false)));
        assertThat(pendingRequests.bytes()).isZero();
    }

    /** A session rejects its commands once too many have passed an earlier one. */
    @Test
    void aSessionsNewCommandsDoNotOvertakeOneThatWaitsForRoom() {
        pendingRequests.add(numbered(1), 0);
        long first = pendingRequests.assignAllTo("L1").get(0).id();
        pendingRequests.settle(
                first, new Outcome.Rejected<>(new Rejection.Overloaded(0, "no room", false)));

        pendingRequests.add(numbered(2), 300);
        assertThat(pendingRequests.assignAllTo("L1")).isEmpty();
        pendingRequests.expire(300);
        pendingRequests.add(numbered(3), 300);

        assertThat(pendingRequests.assignAllTo("L1"))
                .extracting(each -> each.id())
                .containsExactly(first, first + 1, first + 2);
    }

    private ClientRequest numbered(long sequence) {
        InSession session = new InSession(EntryId.of(1, 1), sequence, 1);
        return new ClientRequest(
                new Operation.Command(Payload.EMPTY, Optional.of(session), Metadata.NONE),
                WITHIN,
                outcomes::add);
    }

    @Test
    void requestsThatWaitForRoomAreOfferedTogetherAndTheOldestFirst() {
        Outcome<Payload> noRoom =
                new Outcome.Rejected<>(new Rejection.Overloaded(0, "no room", false));
        for (int now = 0; now < 600; now++) {
            pendingRequests.expire(now);
            var offered = pendingRequests.assignAllTo("L1");
            assertThat(offered.size()).isIn(0, now);
            assertThat(offered.stream().map(each -> each.id())).isSorted();
            offered.forEach(each -> pendingRequests.settle(each.id(), noRoom));
            pendingRequests.add(
                    new ClientRequest(new Operation.Command(Payload.EMPTY), WITHIN, outcomes::add),
                    now);
            pendingRequests.settle(pendingRequests.assignAllTo("L1").get(0).id(), noRoom);
        }
    }

    @Test
    @DisplayName("C7 a watch moves to another node when its node is gone or unreachable")
    void aWatchMovesToAnotherNode() {
        pendingRequests.add(
                new ClientRequest(new Operation.Watch(Payload.EMPTY), WITHIN, outcomes::add),
                1_000);
        assertThat(pendingRequests.assignAllTo("r1")).hasSize(1);
        pendingRequests.gone("r1", GONE);
        assertThat(pendingRequests.assignAllTo("r2")).hasSize(1);
        pendingRequests.takeBack("r2 is away");
        assertThat(pendingRequests.assignAllTo("r3")).hasSize(1);
        assertThat(outcomes).isEmpty();
    }

    @Test
    void aCommandInFlightToALostLeaderIsUnknown() {
        add(true);
        add(false);
        List<PendingRequests.PendingRequest<String>> handed = pendingRequests.assignAllTo("L1");
        pendingRequests.gone("L2", GONE);
        assertThat(outcomes).isEmpty();
        pendingRequests.gone("L1", GONE);
        assertThat(outcomes).containsExactly(new Outcome.Unknown<>(GONE));
        assertThat(pendingRequests.assignAllTo("L2"))
                .extracting(pending -> pending.id())
                .containsExactly(handed.get(1).id());
    }

    @Test
    void nothingIsSentToATerminatedLeader() {
        add(true);
        pendingRequests.ended("L1");
        assertThat(pendingRequests.assignAllTo("L1")).isEmpty();
        assertThat(pendingRequests.assignAllTo("L2")).hasSize(1);
    }

    @Test
    void aResponseSentBeforeTerminationIsDelivered() {
        add(true);
        long id = pendingRequests.assignAllTo("L1").get(0).id();
        pendingRequests.ended("L1");
        pendingRequests.settle(id, DONE);
        assertThat(outcomes).containsExactly(DONE);
    }

    @Test
    void aResponseAfterTheOutcomeIsIgnored() {
        add(true);
        long id = pendingRequests.assignAllTo("L1").get(0).id();
        pendingRequests.gone("L1", GONE);
        pendingRequests.settle(id, DONE);
        assertThat(outcomes).hasSize(1);
    }

    @Test
    void atItsDeadlineAnUnsentCommandIsRejected() {
        add(true);
        pendingRequests.expire(1_099);
        assertThat(outcomes).isEmpty();
        pendingRequests.expire(1_100);
        assertThat(outcomes).containsExactly(notServing("nobody serves yet"));
        assertThat(pendingRequests.size()).isZero();
    }

    @Test
    void atItsDeadlineACommandInFlightIsUnknown() {
        add(true);
        pendingRequests.assignAllTo("L1");
        pendingRequests.expire(1_100);
        assertThat(outcomes).containsExactly(new Outcome.Unknown<>("no answer within 100 ms"));
    }

    @Test
    void atItsDeadlineAQueryIsRejected() {
        add(false);
        pendingRequests.assignAllTo("L1");
        pendingRequests.expire(1_100);
        assertThat(outcomes).containsExactly(notServing("no answer within 100 ms"));
    }

    @Test
    void atShutdownEveryRequestGetsAnOutcome() {
        add(true);
        pendingRequests.assignAllTo("L1");
        add(true);
        pendingRequests.giveUp("the end");
        assertThat(outcomes)
                .containsExactly(notServing("the end"), new Outcome.Unknown<>("the end"));
        assertThat(pendingRequests.size()).isZero();
    }

    private long addInSession() {
        InSession session = new InSession(EntryId.of(1, 1), 1, 1);
        pendingRequests.add(
                new ClientRequest(
                        new Operation.Command(Payload.EMPTY, Optional.of(session), Metadata.NONE),
                        WITHIN,
                        outcomes::add),
                1_000);
        return pendingRequests.assignAllTo("L1").get(0).id();
    }

    @Test
    @DisplayName("C1 a session command goes to the next leader when the first is gone")
    void aSessionCommandIsResentToTheNextLeader() {
        long id = addInSession();
        pendingRequests.gone("L1", GONE);
        assertThat(outcomes).isEmpty();
        assertThat(pendingRequests.assignAllTo("L2"))
                .extracting(pending -> pending.id())
                .containsExactly(id);
        pendingRequests.settle(id, DONE);
        assertThat(outcomes).containsExactly(DONE);
        assertThat(pendingRequests.size()).isZero();
    }

    @Test
    @DisplayName("C1 a session command with an unknown outcome is resent after a backoff")
    void aSessionCommandWithAnUnknownOutcomeIsResent() {
        long id = addInSession();
        pendingRequests.settle(id, new Outcome.Unknown<>("stepped down"));
        assertThat(pendingRequests.assignAllTo("L1")).isEmpty();
        pendingRequests.expire(1_100);
        assertThat(pendingRequests.assignAllTo("L1")).hasSize(1);
        pendingRequests.settle(id, DONE);
        assertThat(outcomes).containsExactly(DONE);
    }

    @Test
    void aSessionCommandWithoutAResponseIsResent() {
        addInSession();
        pendingRequests.expire(2_999);
        assertThat(pendingRequests.assignAllTo("L1")).isEmpty();
        pendingRequests.expire(3_000);
        assertThat(pendingRequests.assignAllTo("L1")).hasSize(1);
        pendingRequests.expire(6_999);
        assertThat(pendingRequests.assignAllTo("L1")).isEmpty();
        pendingRequests.expire(7_000);
        assertThat(pendingRequests.assignAllTo("L1")).hasSize(1);
    }

    @Test
    void theResponseToAnEarlierAttemptIsDelivered() {
        long id = addInSession();
        pendingRequests.takeBack("another was heard of");
        pendingRequests.settle(id, notServing("of the first sending"));
        assertThat(outcomes).isEmpty();
        pendingRequests.settle(id, DONE);
        assertThat(outcomes).containsExactly(DONE);
        assertThat(pendingRequests.assignAllTo("L2")).isEmpty();
    }

    /** Later commands cannot acknowledge past it, so their replies would fill the session. */
    @Test
    void aCommandInDoubtThatFindsNoRoomDoesNotHoldUpItsSessionUntilItsDeadline() {
        for (Rejection noRoom :
                List.of(
                        new Rejection.SessionsFull("no room", 1_000),
                        Rejection.Overloaded.ofFull("no room"))) {
            long id = addInSession();
            pendingRequests.gone("L1", GONE);
            int attempts = 0;
            for (long millis = 1_000; millis < 10_000; millis += 50) {
                pendingRequests.expire(millis);
                if (pendingRequests.assignAllTo("L2").isEmpty()) continue;
                attempts++;
                pendingRequests.settle(id, new Outcome.Rejected<>(noRoom));
            }
            assertThat(attempts).as("room may come soon").isGreaterThan(1);
            assertThat(outcomes).hasSize(1);
            assertThat(((Outcome.Unknown<Payload>) outcomes.remove(0)).reason())
                    .endsWith("no room");
        }
    }

    @Test
    @DisplayName("C1 a command that may have been applied is never reported as rejected")
    void aCommandThatMayHaveBeenAppliedIsNotRejected() {
        List<Outcome<Payload>> refusals =
                List.of(
                        notServing("no leader"),
                        new Outcome.Rejected<>(new Rejection.Overloaded(20)),
                        new Outcome.Rejected<>(new Rejection.SessionsFull("full", 20)),
                        new Outcome.Rejected<>(new Rejection.TooLarge(300_000, 262_144)),
                        new Outcome.Rejected<>(new Rejection.BadRequest("invalid")),
                        new Outcome.Rejected<>(new Rejection.ChangesGone(Index.of(1))),
                        new Outcome.Rejected<>(new Rejection.SessionExpired(EntryId.of(1, 1))));
        for (Outcome<Payload> refusal : refusals) {
            long id = addInSession();
            pendingRequests.gone("L1", GONE);
            pendingRequests.assignAllTo("L2");
            pendingRequests.settle(id, refusal);
            pendingRequests.expire(61_000);
            assertThat(outcomes).as(refusal.toString()).hasSize(1);
            assertThat(outcomes.remove(0)).isInstanceOf(Outcome.Unknown.class);
        }
        assertThat(pendingRequests.size()).isZero();
    }

    @Test
    @DisplayName("C2 an expired session is reported if no earlier attempt can have been applied")
    void anExpiredSessionIsReported() {
        Outcome<Payload> expired =
                new Outcome.Rejected<>(new Rejection.SessionExpired(EntryId.of(1, 1)));
        pendingRequests.settle(addInSession(), expired);
        assertThat(outcomes).containsExactly(expired);
    }

    @Test
    void aSessionCommandThatWasNeverSentIsRejectedAtItsDeadline() {
        pendingRequests.settle(addInSession(), notServing("stepping down"));
        pendingRequests.expire(61_000);
        assertThat(outcomes).containsExactly(notServing("stepping down"));
    }

    /** The session stores that rejection, and returns it for every retry of the command. */
    @Test
    void theStateMachinesRejectionOfAResentCommandIsFinal() {
        Outcome<Payload> failed = new Outcome.Rejected<>(new Rejection.Failed("sold out"));
        long id = addInSession();
        pendingRequests.gone("L1", GONE);
        pendingRequests.assignAllTo("L2");
        pendingRequests.settle(id, failed);
        assertThat(outcomes).containsExactly(failed);
    }

    @Test
    void aCommandThatNoLeaderCanHaveAppliedIsRejectedAsTooLarge() {
        Outcome<Payload> large = new Outcome.Rejected<>(new Rejection.TooLarge(300_000, 262_144));
        long id = addInSession();
        pendingRequests.settle(id, notServing("stepping down"));
        pendingRequests.assignAllTo("L2");
        pendingRequests.settle(id, large);
        assertThat(outcomes).containsExactly(large);
    }
}
