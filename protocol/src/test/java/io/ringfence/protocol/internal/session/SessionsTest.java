package io.ringfence.protocol.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.session.Sessions.Verdict;
import io.ringfence.protocol.internal.values.Invariants;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** How sessions handle the entries of a log. */
class SessionsTest {
    private static final EntryId S = EntryId.of(3, 5);
    private static final EntryId OTHER = EntryId.of(3, 6);
    private static final SessionLimits LIMITS = new SessionLimits(1_000, 2, 3, 1_000);

    private Sessions sessions = Sessions.NONE;

    private Verdict open(EntryId id, long stampMillis) {
        Verdict verdict = sessions.open(id, stampMillis, LIMITS, false);
        sessions = verdict.after();
        return verdict;
    }

    private static InSession command(long sequence, long acknowledgedBelow) {
        return new InSession(S, sequence, acknowledgedBelow);
    }

    private static Remembered reply(long at, String text) {
        return new Remembered.Kept(EntryId.of(3, at), Payload.utf8(text));
    }

    /** Applies a command as a replica does. An executed command replies with its own number. */
    private Verdict apply(InSession command, long index, long stampMillis) {
        Verdict verdict = sessions.admit(command, stampMillis);
        sessions = verdict.after();
        if (verdict instanceof Verdict.Execute) {
            sessions = sessions.remember(command, reply(index, "reply " + command.sequence()));
        }
        return verdict;
    }

    private static Object rejection(Verdict verdict) {
        return ((Verdict.Refuse) verdict).rejection();
    }

    private static Remembered repeated(Verdict verdict) {
        return ((Verdict.Repeat) verdict).what();
    }

    @Test
    void aSessionIsNamedByTheEntryThatOpensIt() {
        assertThat(open(S, 0)).isInstanceOf(Verdict.Opened.class);
        assertThat(sessions.all()).extracting(Session::id).containsExactly(S);
    }

    @Test
    void aPurgeForgetsEarlierRepliesAndAllReasonsButExecutesNothingAgain() {
        open(S, 0);
        apply(command(1, 1), 7, 1);
        apply(command(2, 1), 8, 1);
        sessions = sessions.remember(command(3, 1), new Remembered.Failed("ann is blocked"));

        sessions = sessions.purged(Index.of(7));

        assertThat(Stream.of(1, 2, 3).map(n -> repeated(apply(command(n, 1), 10, 2))))
                .containsExactly(
                        new Remembered.Lost("applied, but its reply was purged"),
                        reply(8, "reply 2"),
                        new Remembered.Failed("the reason was purged"));
    }

    @Test
    @DisplayName("C1 a retried command gets the same reply, with the same entry id")
    void aCommandIsExecutedOnce() {
        open(S, 0);
        assertThat(apply(command(1, 1), 7, 1)).isInstanceOf(Verdict.Execute.class);
        assertThat(repeated(apply(command(1, 1), 9, 2))).isEqualTo(reply(7, "reply 1"));
        assertThat(repeated(apply(command(1, 1), 10, 3))).isEqualTo(reply(7, "reply 1"));
    }

    @Test
    void outstandingCommandsMayArriveInAnyOrder() {
        open(S, 0);
        assertThat(apply(command(3, 1), 7, 1)).isInstanceOf(Verdict.Execute.class);
        assertThat(apply(command(1, 1), 8, 1)).isInstanceOf(Verdict.Execute.class);
        assertThat(apply(command(2, 1), 9, 1)).isInstanceOf(Verdict.Execute.class);
        assertThat(repeated(apply(command(1, 1), 10, 1))).isEqualTo(reply(8, "reply 1"));
        assertThat(repeated(apply(command(3, 1), 11, 1))).isEqualTo(reply(7, "reply 3"));
    }

    @Test
    void anAcknowledgedCommandIsForgottenAndNeverExecuted() {
        open(S, 0);
        apply(command(1, 1), 7, 1);
        apply(command(3, 3), 8, 1);
        assertThat(sessions.all().get(0).answers()).hasSize(1);
        // 1 was executed and 2 never arrived, but the session can no longer distinguish them.
        for (int sequence = 1; sequence <= 2; sequence++) {
            assertThat(repeated(apply(command(sequence, 1), 9, 1)))
                    .isInstanceOf(Remembered.Lost.class);
        }
    }

    @Test
    void anOlderAcknowledgementChangesNothing() {
        open(S, 0);
        apply(command(4, 4), 7, 1);
        apply(command(5, 1), 8, 1);
        assertThat(sessions.all().get(0).acknowledgedBelow()).isEqualTo(4);
    }

    @Test
    @DisplayName("C2 an expired session answers SessionExpired, and never executes again")
    void anExpiredSessionNeverExecutes() {
        open(S, 0);
        apply(command(1, 1), 7, 10);
        assertThat(apply(command(2, 1), 8, 1_010)).isInstanceOf(Verdict.Execute.class);
        for (long sequence : new long[] {1, 2, 3}) {
            assertThat(rejection(apply(command(sequence, 1), 9, 2_011)))
                    .isEqualTo(new Rejection.SessionExpired(S));
        }
        assertThat(sessions).isEqualTo(Sessions.NONE);
    }

    @Test
    @DisplayName("C2 a session that was never opened answers SessionExpired")
    void anUnknownSessionCountsAsExpired() {
        open(OTHER, 0);
        assertThat(rejection(apply(command(1, 1), 7, 0)))
                .isEqualTo(new Rejection.SessionExpired(S));
        InSession sameIndex = new InSession(EntryId.of(2, 6), 1, 1);
        assertThat(rejection(apply(sameIndex, 7, 0)))
                .isEqualTo(new Rejection.SessionExpired(sameIndex.session()));
    }

    @Test
    void evenADuplicateCommandRenewsTheSession() {
        open(S, 0);
        apply(command(1, 1), 7, 900);
        apply(command(1, 1), 8, 1_800);
        assertThat(apply(command(2, 1), 9, 2_700)).isInstanceOf(Verdict.Execute.class);
    }

    @Test
    void aLiveSessionIsNotEvicted() {
        open(S, 0);
        open(OTHER, 0);
        assertThat(rejection(open(EntryId.of(3, 7), 1_000)))
                .isEqualTo(
                        new Rejection.SessionsFull(
                                "2 sessions are open, and no more may be: let all threads and"
                                        + " actors of a process share one, and close it at the end",
                                1_000));
        assertThat(apply(command(1, 1), 8, 1_000)).isInstanceOf(Verdict.Execute.class);
        assertThat(open(EntryId.of(3, 9), 1_001)).isInstanceOf(Verdict.Opened.class);
        assertThat(sessions.all()).extracting(Session::id).containsExactly(S, EntryId.of(3, 9));
    }

    @Test
    void aRejectionAtTheLimitSaysWhenTheNextSessionMayExpire() {
        SessionLimits one = new SessionLimits(60_000, 1, 3, 1_000);
        Sessions open = Sessions.NONE.open(S, 0, one, false).after();
        Verdict refused = open.open(OTHER, 20_000, one, false);
        assertThat(((Rejection.SessionsFull) rejection(refused)).retryAfterMillis())
                .isEqualTo(40_001);
        assertThat(refused.after().open(OTHER, 60_001, one, false))
                .isInstanceOf(Verdict.Opened.class);
    }

    @Test
    void anIdleSessionIsEvictedForANewOne() {
        SessionLimits two = new SessionLimits(60_000, 2, 3, 1_000);
        sessions = Sessions.NONE.open(S, 0, two, false).after().open(OTHER, 0, two, false).after();
        apply(command(1, 1), 7, 500);
        EntryId third = EntryId.of(3, 9);
        Verdict early = sessions.open(third, 999, two, true);
        assertThat(early).isInstanceOf(Verdict.Refuse.class);
        assertThat(((Rejection.SessionsFull) rejection(early)).retryAfterMillis()).isEqualTo(1_000);
        sessions = early.after().open(third, 1_000, two, true).after();
        assertThat(sessions.all()).extracting(Session::id).containsExactly(S, third);
        assertThat(rejection(apply(new InSession(OTHER, 1, 1), 10, 1_000)))
                .isEqualTo(new Rejection.SessionExpired(OTHER));
    }

    @Test
    void aSessionThatWasClosedExecutesNothingAgain() {
        open(S, 0);
        apply(command(1, 1), 7, 0);
        sessions = sessions.close(S).close(S);
        assertThat(sessions.isEmpty()).isTrue();
        assertThat(rejection(apply(command(1, 1), 8, 0)))
                .isEqualTo(new Rejection.SessionExpired(S));
    }

    @Test
    void anUnacknowledgedReplyIsNotEvicted() {
        open(S, 0);
        for (int i = 1; i <= 3; i++) apply(command(i, 1), 6 + i, 0);
        assertThat(rejection(apply(command(4, 1), 10, 0)))
                .isInstanceOf(Rejection.SessionsFull.class);
        assertThat(repeated(apply(command(1, 1), 11, 0))).isEqualTo(reply(7, "reply 1"));
        // The rejected command was not executed, and may be retried with an acknowledgement.
        assertThat(apply(command(4, 2), 12, 0)).isInstanceOf(Verdict.Execute.class);
    }

    @Test
    void theBytesOfRepliesAreBounded() {
        open(S, 0);
        apply(command(1, 1), 7, 0);
        sessions = sessions.admit(command(2, 1), 0).after();
        sessions = sessions.remember(command(2, 1), reply(8, "x".repeat(930)));
        assertThat(rejection(apply(command(3, 1), 9, 0)))
                .isInstanceOf(Rejection.SessionsFull.class);
        assertThat(apply(command(3, 3), 10, 0)).isInstanceOf(Verdict.Execute.class);
    }

    @Test
    void anOversizedReplyIsRememberedAsApplied() {
        open(S, 0);
        sessions = sessions.admit(command(1, 1), 0).after();
        sessions = sessions.remember(command(1, 1), reply(7, "x".repeat(937)));
        assertThat(repeated(apply(command(1, 1), 8, 0)))
                .isEqualTo(
                        new Remembered.Lost(
                                "applied, but its reply is too large to be remembered"));
    }

    @Test
    void sessionsAreImmutable() {
        open(S, 0);
        apply(command(1, 1), 7, 0);
        Sessions before = sessions;
        List<Session> all = new ArrayList<>(before.all());
        apply(command(2, 2), 8, 500);
        open(OTHER, 2_000);
        assertThat(before.all()).isEqualTo(all);
        assertThat(Sessions.of(all)).isEqualTo(before).hasSameHashCodeAs(before);
    }

    @Test
    void executingTwiceIsAViolation() {
        open(S, 0);
        apply(command(1, 1), 7, 0);
        assertThatThrownBy(() -> sessions.remember(command(1, 1), reply(8, "again")))
                .isInstanceOf(Invariants.Violation.class);
    }

    @Test
    void invalidArgumentsAreRejected() {
        assertThatThrownBy(() -> command(0, 0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> command(1, 2)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> command(1, 0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new InSession(EntryId.ZERO, 1, 1))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new SessionLimits(0, 1, 1, 1))
                .isInstanceOf(IllegalArgumentException.class);
        Session one = sessions.open(S, 0, LIMITS, false).after().all().get(0);
        assertThatThrownBy(() -> Sessions.of(List.of(one, one)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aRememberedReplyDoesNotHoldTheAppendThatCarriedIt() {
        byte[] append = {1, 2, 3};
        EntryId at = EntryId.of(1, 2);
        Optional<InSession> command = Optional.of(new InSession(EntryId.of(1, 1), 1, 1));
        Payload reply = Payload.slice(append, 1, 1);
        Remembered kept =
                Remembered.of(at, new Content.Decided(List.of(), reply, Optional.empty(), command));
        append[1] = 0;
        assertThat(kept).isEqualTo(new Remembered.Kept(at, Payload.wrap(new byte[] {2})));
    }
}
