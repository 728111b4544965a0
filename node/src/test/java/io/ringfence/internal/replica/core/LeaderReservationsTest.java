package io.ringfence.internal.replica.core;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestInbox;
import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.machines.TimestampCommand;
import io.ringfence.machines.TimestampCommand.Take;
import io.ringfence.machines.TimestampOracle;
import io.ringfence.machines.TimestampReply;
import io.ringfence.machines.TimestampReply.Taken;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.leader.ReadTime;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** How the local replica hands out the timestamps that its leader reserved. */
class LeaderReservationsTest {
    private static final long CLOCK = 5_000;

    private final TestInbox<LeaderMessage> leader = TestInbox.create();
    private final TestInbox<LeaderMessage.QueryAnswered> answers = TestInbox.create();
    private final TestInbox<RouterMessage> settled = TestInbox.create();
    private final Machine<Long, TimestampCommand, TimestampReply> machine =
            Machines.of(TimestampOracle.machine(), 1_000);
    private final LeaderReservations<Long, TimestampCommand, TimestampReply> reservations =
            new LeaderReservations<>(Duration.ofMillis(100), settled.getRef());
    private long index;

    private void begin(long epoch) {
        reservations.startEpoch(new ReplicaMessage.ReportResults(Term.of(epoch), leader.getRef()));
    }

    private static Payload take(int count) {
        return Payload.wrap(TimestampOracle.codec().encodeCommand(new Take(count)));
    }

    private Optional<Outcome<Payload>> ask(long request, OptionalLong clock) {
        ReadTime time = ReadTime.ZERO.plus(clock.orElse(0));
        return reservations.answer(
                new ReplicaMessage.RunQuery(
                        request, Index.of(1), take(1), time, clock.isPresent(), answers.getRef()),
                machine);
    }

    private Optional<Long> given(long request) {
        return ask(request, OptionalLong.of(CLOCK)).map(LeaderReservationsTest::first);
    }

    private static long first(Outcome<Payload> outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        byte[] reply = ((Outcome.Done<Payload>) outcome).result().toByteArray();
        return ((Taken) TimestampOracle.codec().decodeReply(reply)).first();
    }

    /** The state machine's outcome for the command, once it is committed. */
    private Outcome<Payload> applied(Payload command) {
        EntryId id = EntryId.of(1, ++index);
        Entry entry = Entry.of(id, CLOCK, new Content.Command(command));
        return machine.outcome(machine.apply(entry).orElseThrow());
    }

    private LeaderMessage.Request submitted() {
        return (LeaderMessage.Request) leader.receiveMessage();
    }

    private List<ReplicaMessage.RunQuery> settle(
            LeaderMessage.Request m, Outcome<Payload> outcome) {
        assertThat(m.replyTo()).isEqualTo(settled.getRef());
        return reservations.onReserved(new RouterMessage.Settled(m.id(), outcome), machine);
    }

    private void fill() {
        assertThat(given(1)).isEmpty();
        LeaderMessage.Request reservation = submitted();
        settle(reservation, applied(reservation.operation().payload()));
    }

    @Test
    void theFirstQueriesWaitForOneCommand() {
        begin(1);
        assertThat(given(1)).isEmpty();
        assertThat(given(2)).isEmpty();
        LeaderMessage.Request reservation = submitted();
        assertThat(leader.hasMessages()).isFalse();
        List<ReplicaMessage.RunQuery> again =
                settle(reservation, applied(reservation.operation().payload()));
        assertThat(again).extracting(ReplicaMessage.RunQuery::request).containsExactly(1L, 2L);
        assertThat(reservations.answer(again.get(0), machine).map(LeaderReservationsTest::first))
                .contains(5_000_000L);
        assertThat(reservations.answer(again.get(1), machine).map(LeaderReservationsTest::first))
                .contains(5_000_001L);
        assertThat(given(3)).contains(5_000_002L);
        assertThat(leader.hasMessages()).isFalse();
    }

    @Test
    @DisplayName("C8 an older epoch's reservation is not used in a newer one")
    void eachEpochReservesItsOwn() {
        begin(1);
        fill();
        assertThat(given(2)).contains(5_000_000L);
        begin(2);
        assertThat(given(3)).isEmpty();
        assertThat(submitted().id()).isEqualTo(2);
    }

    @Test
    @DisplayName("C8 a reservation that an older epoch requested is ignored when it arrives late")
    void anOlderEpochsLateReservationIsIgnored() {
        begin(1);
        assertThat(given(1)).isEmpty();
        LeaderMessage.Request late = submitted();
        begin(2);
        assertThat(settle(late, applied(late.operation().payload()))).isEmpty();
        assertThat(given(2)).isEmpty();
        assertThat(submitted().id()).isEqualTo(2);
    }

    @Test
    void waitingQueriesLearnWhyNothingWasReserved() {
        begin(1);
        assertThat(given(1)).isEmpty();
        Rejection full = new Rejection.Overloaded(7);
        assertThat(settle(submitted(), new Outcome.Rejected<>(full))).isEmpty();
        assertThat(given(2)).isEmpty();
        // Whether the command is applied or not, its timestamps are never handed out.
        assertThat(settle(submitted(), new Outcome.Unknown<>("superseded"))).isEmpty();
        assertThat(answers.getAllReceived())
                .containsExactly(
                        new LeaderMessage.QueryAnswered(1, new Outcome.Rejected<>(full)),
                        new LeaderMessage.QueryAnswered(
                                2, new Outcome.Rejected<>(new Rejection.NotServing("superseded"))));
    }

    @Test
    void anInvalidReplyReservesNothing() {
        begin(1);
        assertThat(given(1)).isEmpty();
        EntryId at = EntryId.of(1, 1);
        assertThat(settle(submitted(), new Outcome.Done<>(Payload.utf8("x"), at))).isEmpty();
        assertThat(answers.receiveMessage().outcome().toString())
                .contains("no reply of the oracle");
        assertThat(given(2)).isEmpty();
    }

    @Test
    void waitingQueriesRunAgainAfterAReset() {
        begin(1);
        assertThat(given(1)).isEmpty();
        submitted();
        List<ReplicaMessage.RunQuery> again = reservations.release();
        assertThat(again).hasSize(1);
        assertThat(reservations.answer(again.get(0), machine)).isEmpty();
        submitted();
    }

    @Test
    @DisplayName("C8 a replica that serves a read by itself issues no timestamps")
    void withoutALeaderNoTimestampIsIssued() {
        begin(1);
        fill();
        assertThat(ask(2, OptionalLong.empty()).orElseThrow().toString())
                .contains("only a leader gives timestamps");
    }
}
