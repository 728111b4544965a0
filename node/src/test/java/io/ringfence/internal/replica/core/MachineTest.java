package io.ringfence.internal.replica.core;

import static io.ringfence.internal.replica.core.Messages.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.Counter;
import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.Outcome;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.FailureText;
import io.ringfence.internal.replica.metrics.LeaderMetrics;
import io.ringfence.machines.LeaseCommand.Renew;
import io.ringfence.machines.WriterLease;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.Digest;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.leader.ReadTime;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The user's state machine at one position of the log. */
class MachineTest {
    private final Machine<Long, String, Long> machine = Machines.of(new Counter(true), 3);

    private Outcome<Payload> apply(Entry entry) {
        return machine.outcome(machine.apply(entry).orElseThrow());
    }

    private static Outcome<Payload> failed(String message) {
        return new Outcome.Rejected<>(new Rejection.Failed(message));
    }

    @Test
    void aCommandIsAppliedAndAnswered() {
        assertThat(apply(entry(1, 1, "7")))
                .isEqualTo(new Outcome.Done<>(Payload.utf8("7"), EntryId.of(1, 1)));
        assertThat(machine.applied()).isEqualTo(EntryId.of(1, 1));
    }

    @Test
    void onlyCommandsReachTheMachine() {
        Entry fence = Entry.of(EntryId.of(1, 1), 1, new Content.NoOp());
        assertThat(machine.apply(fence)).isEmpty();
        assertThat(machine.applied()).isEqualTo(fence.id());
    }

    @Test
    @DisplayName(
            "C11 an exception from the state machine is the result, and the state is unchanged")
    void anExceptionIsTheCommandsResult() {
        apply(entry(1, 1, "7"));
        assertThat(apply(entry(1, 2, "x"))).isEqualTo(failed("For input string: \"x\""));
        assertThat(machine.queries().query(Payload.utf8("get"), ReadTime.ZERO))
                .isEqualTo(new Outcome.Done<>(Payload.utf8("7"), EntryId.of(1, 2)));
    }

    @Test
    void aJvmErrorIsNotAResult() {
        assertThatThrownBy(() -> machine.apply(entry(1, 1, "error")))
                .isInstanceOf(CannotApply.class);
    }

    @Test
    void anOversizedReplyIsNotARejectionBecauseTheCommandIsApplied() {
        assertThat(apply(entry(1, 1, "1234"))).isInstanceOf(Outcome.Unknown.class);
        assertThat(machine.queries().query(Payload.utf8("get"), ReadTime.ZERO))
                .isEqualTo(
                        failed(
                                "the answer has 4 bytes, and the limit is 3 bytes"
                                        + " (ringfence.reply-size)"));
    }

    @Test
    void aQueryOnWhichTheMachineThrowsFails() {
        assertThat(machine.queries().query(Payload.utf8("x"), ReadTime.ZERO))
                .isEqualTo(failed("no query: x"));
    }

    @Test
    void aNewInstanceIsBeforeTheFirstEntry() {
        apply(entry(1, 1, "7"));
        assertThat(machine.reset().applied()).isEqualTo(EntryId.ZERO);
        assertThat(machine.reset().queries().query(Payload.utf8("get"), ReadTime.ZERO))
                .isEqualTo(new Outcome.Done<>(Payload.utf8("0"), EntryId.ZERO));
    }

    private Entry opening(long index, long stampMillis) {
        SessionLimits limits = new SessionLimits(100, 1, 10, 1_000);
        return Entry.of(EntryId.of(1, index), stampMillis, new Content.OpenSession(limits, false));
    }

    private static Entry inSession(long index, long stampMillis, long sequence, String command) {
        return inSession(index, stampMillis, sequence, Payload.utf8(command));
    }

    private static Entry inSession(long index, long stampMillis, long sequence, Payload command) {
        InSession session = new InSession(EntryId.of(1, 1), sequence, 1);
        Content content = new Content.Command(command, Optional.of(session));
        return Entry.of(EntryId.of(1, index), stampMillis, content);
    }

    private Outcome<Payload> get() {
        return machine.queries().query(Payload.utf8("get"), ReadTime.ZERO);
    }

    @Test
    @DisplayName(
            "C1 a retried command of a session gets its first reply, and is not executed again")
    void aCommandOfASessionIsExecutedOnce() {
        assertThat(apply(opening(1, 0))).isInstanceOf(Outcome.Done.class);
        Outcome<Payload> first = apply(inSession(2, 1, 1, "7"));
        assertThat(first).isEqualTo(new Outcome.Done<>(Payload.utf8("7"), EntryId.of(1, 2)));
        apply(entry(1, 3, "1"));
        assertThat(apply(inSession(4, 2, 1, "7"))).isEqualTo(first);
        assertThat(get()).isEqualTo(new Outcome.Done<>(Payload.utf8("8"), EntryId.of(1, 4)));
    }

    @Test
    @DisplayName("C1 C11 the session also remembers an exception from the state machine")
    void anExceptionIsRemembered() {
        apply(opening(1, 0));
        assertThat(apply(inSession(2, 1, 1, "x"))).isEqualTo(failed("For input string: \"x\""));
        assertThat(apply(inSession(3, 2, 1, "7"))).isEqualTo(failed("For input string: \"x\""));
        assertThat(get()).isEqualTo(new Outcome.Done<>(Payload.utf8("0"), EntryId.of(1, 3)));
    }

    private static Entry raised(long index, int version) {
        return Entry.of(EntryId.of(1, index), index, new Content.VersionRaised(version));
    }

    /** A machine of a release that knows one command less. */
    private static Machine<Long, Long, Long> numbers() {
        StateMachine<Long, Long, Long> sum =
                new StateMachine<>() {
                    @Override
                    public Long empty() {
                        return 0L;
                    }

                    @Override
                    public Applied<Long, Long> apply(Long state, Context context, Long command) {
                        long next = state + command * context.version();
                        return new Applied<>(next, next);
                    }

                    @Override
                    public int version() {
                        return 2;
                    }

                    @Override
                    public Codec<Long, Long> codec() {
                        return JsonCodec.of(Long.class, Long.class);
                    }

                    @Override
                    public SnapshotCodec<Long> snapshots() {
                        return JsonCodec.snapshots(Long.class);
                    }
                };
        return Machines.of(sum, 100);
    }

    @Test
    @DisplayName("E9 a command that no replica can read fails, and halts no replica")
    void anUnreadableCommandFailsWithoutAnActiveVersion() {
        Machine<Long, Long, Long> sum = numbers();
        assertThat(sum.outcome(sum.apply(entry(1, 1, "x")).orElseThrow()))
                .isInstanceOf(Outcome.Rejected.class);
        assertThat(sum.applied()).isEqualTo(EntryId.of(1, 1));
    }

    @Test
    @DisplayName("E2 a command of a later release is not applied, and nothing after it")
    void anUnreadableCommandHaltsTheReplicaWithAnActiveVersion() {
        Machine<Long, Long, Long> sum = numbers();
        sum.apply(raised(1, 1));
        Digest before = sum.chain();
        assertThatThrownBy(() -> sum.apply(entry(1, 2, "x"))).isInstanceOf(CannotApply.class);
        assertThat(sum.applied()).isEqualTo(EntryId.of(1, 1));
        assertThat(sum.chain()).isEqualTo(before);
    }

    @Test
    @DisplayName("E4 a command uses the version that precedes it in the log")
    void aCommandUsesTheVersionThatIsActiveAtItsEntry() {
        Machine<Long, Long, Long> sum = numbers();
        for (Entry each : List.of(entry(1, 1, "5"), raised(2, 1), entry(1, 3, "5"), raised(4, 2))) {
            sum.apply(each);
        }
        assertThat(sum.outcome(sum.apply(entry(1, 5, "5")).orElseThrow()))
                .isEqualTo(new Outcome.Done<>(Payload.utf8("20"), EntryId.of(1, 5)));
        assertThatThrownBy(() -> sum.apply(raised(6, 3)))
                .hasMessageContaining(
                        "the group uses version 3 of the state machine, and this release"
                                + " knows up to version 2");
    }

    @Test
    @DisplayName("E6 the session remembers a leader's rejection, and the first outcome stays")
    void aLeadersRejectionIsRemembered() {
        apply(opening(1, 0));
        InSession session = new InSession(EntryId.of(1, 1), 1, 1);
        Content refused = Content.Decided.refused("unreadable", Optional.of(session));
        assertThat(apply(Entry.of(EntryId.of(1, 2), 2, refused))).isEqualTo(failed("unreadable"));
        assertThat(apply(inSession(3, 3, 1, "7"))).isEqualTo(failed("unreadable"));
        Outcome<Payload> first = apply(inSession(4, 4, 2, "7"));
        InSession second = new InSession(EntryId.of(1, 1), 2, 1);
        Content late = Content.Decided.refused("unreadable", Optional.of(second));
        assertThat(apply(Entry.of(EntryId.of(1, 5), 5, late))).isEqualTo(first);
    }

    @Test
    void aRetriedCommandCountsAsOneFencedToken() {
        var leases = Machines.of(WriterLease.machine(), 1_000);
        leases.apply(opening(1, 0));
        Renew stale = new Renew("jobs", EntryId.of(1, 1), OptionalLong.empty());
        Payload command = Payload.wrap(WriterLease.codec().encodeCommand(stale));
        assertThat(
                        LeaderMetrics.isFencedToken(
                                leases.apply(inSession(2, 1, 1, command)).orElseThrow().result()))
                .isTrue();
        assertThat(
                        LeaderMetrics.isFencedToken(
                                leases.apply(inSession(3, 2, 1, command)).orElseThrow().result()))
                .isFalse();
    }

    @Test
    @DisplayName("C2 an expired session answers SessionExpired, and executes nothing")
    void anExpiredSessionExecutesNothing() {
        apply(opening(1, 0));
        apply(inSession(2, 0, 1, "7"));
        Outcome<Payload> expired =
                new Outcome.Rejected<>(new Rejection.SessionExpired(EntryId.of(1, 1)));
        assertThat(apply(inSession(3, 101, 1, "7"))).isEqualTo(expired);
        assertThat(apply(inSession(4, 101, 2, "7"))).isEqualTo(expired);
        assertThat(get()).isEqualTo(new Outcome.Done<>(Payload.utf8("7"), EntryId.of(1, 4)));
    }

    @Test
    void theSessionLimitIsEnforced() {
        apply(opening(1, 0));
        assertThat(apply(opening(2, 100)))
                .isEqualTo(
                        new Outcome.Rejected<>(
                                new Rejection.SessionsFull(
                                        "1 sessions are open, and no more may be: let all threads"
                                            + " and actors of a process share one, and close it at"
                                            + " the end",
                                        1_000)));
        assertThat(apply(opening(3, 101))).isInstanceOf(Outcome.Done.class);
    }

    @Test
    @DisplayName("C1 the text for an exception from the JVM itself is equal on every replica")
    void jvmSpecificMessagesAreLeftOut() {
        assertThat(FailureText.deterministic(new NullPointerException("because x is null")))
                .isEqualTo("java.lang.NullPointerException");
        assertThat(FailureText.deterministic(new IllegalStateException("no"))).isEqualTo("no");
    }
}
