package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Releases.A;
import static io.ringfence.protocol.Releases.B;
import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.internal.effects.Envelope.HELD;
import static io.ringfence.protocol.internal.effects.Envelope.PARKED;
import static io.ringfence.protocol.internal.effects.Sent.NO_PAIR;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Acknowledgement.Kind;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.session.EffectsLimits;
import io.ringfence.protocol.internal.values.Program;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No message passes a parked one between the same two keys, and the others continue. */
class LeaderParkedMessagesTest {
    private static final int FORMAT = Feature.MESSAGE_PAIRS.format();

    /** Parked messages are retried at least this often. */
    private static final long RETRY_MILLIS = 34_000;

    private static final long ANN_TO_A = 1;
    private static final long BOB_TO_A = 2;
    private static final long ANN_TO_B = 3;

    private EffectsFixture group = running(FORMAT, Long.MAX_VALUE);
    private final CourierFixture courier = new CourierFixture(() -> group);

    private static Program in(int format, Program release) {
        return new Program(false, 1, format, release.shape(), false);
    }

    private static EffectsFixture running(int format, long outboxBytes) {
        return EffectsFixture.running(in(format, A), EffectsLimits.ofOutbox(outboxBytes));
    }

    private List<Rejection> offer(long pair, String command) {
        EventId last = group.pending().written(Envelope.inboxFrom(7));
        EventId id = new EventId(EntryId.of(1, last.entry().index().value() + 1), 0);
        Metadata envelope = new Envelope(7, last, id, 1, pair).around(Metadata.NONE);
        return group.submit(command, envelope).rejections();
    }

    private void receive(long pair, String... commands) {
        for (String each : commands) {
            assertThat(offer(pair, each)).isEmpty();
            group.commit();
        }
    }

    private void park(long pair, String command) {
        group.faulty().add(command);
        receive(pair, command);
    }

    private void correct(String... commands) {
        List.of(commands).forEach(group.faulty()::remove);
        courier.pass(RETRY_MILLIS);
    }

    private List<EventId> parked() {
        return group.pending().outbox(PARKED).deadLetters().stream()
                .map(letter -> letter.event().id())
                .toList();
    }

    private void operator(Kind kind, EventId letter) {
        assertThat(group.send(Acknowledgement.of(kind, PARKED, letter)).rejections()).isEmpty();
        group.commit();
    }

    @Test
    void laterMessagesOfThePairWaitForTheCorrectedReleaseAndOtherPairsContinue() {
        park(ANN_TO_A, "@a 1");
        receive(ANN_TO_A, "@a 2", "@a 3");
        receive(BOB_TO_A, "@a bob");
        receive(ANN_TO_B, "@b 1");
        EntryId last = group.last().id();

        courier.pass(RETRY_MILLIS);

        assertThat(group.last().id()).isEqualTo(last);
        assertThat(group.events()).containsExactly("@a bob", "@b 1");
        assertThat(courier.why.orElseThrow())
                .contains("ringfence outbox drop messages.parked " + parked().get(0));
        correct("@a 1");
        assertThat(group.events()).containsExactly("@a bob", "@b 1", "@a 1", "@a 2", "@a 3");
        assertThat(group.pending().outboxes()).isEmpty();
        assertThat(courier.why).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"DROP", "DROP_ALL"})
    void aDroppedMessageFreesItsPair(Kind drop) {
        park(ANN_TO_A, "@a 1");
        receive(ANN_TO_A, "@a 2");

        operator(drop, parked().get(0));
        receive(ANN_TO_A, "@a 3");
        courier.drain();

        assertThat(group.events()).containsExactly("@a 2", "@a 3");
    }

    @ParameterizedTest
    @EnumSource(names = {"RETRY", "RETRY_ALL"})
    void anOperatorsRetryThatFailsAgainLetsNothingPass(Kind retry) {
        park(ANN_TO_A, "@a 1");
        operator(retry, parked().get(0));
        receive(ANN_TO_A, "@a 2");
        OutboxEvent held = group.pending().outbox(HELD).oldest().orElseThrow();

        group.send(Acknowledgement.of(Kind.ONE, HELD, held.id()), Optional.of(held.event()));
        assertThat(group.rejections()).singleElement().asString().contains("the parked message");
        courier.pass(RETRY_MILLIS);

        assertThat(group.events()).isEmpty();
        correct("@a 1");
        assertThat(group.events()).containsExactly("@a 1", "@a 2");
    }

    @Test
    void aPairThatIsFreedPassesOneThatStillWaits() {
        park(ANN_TO_A, "@a 1");
        park(BOB_TO_A, "@a bob 1");
        receive(ANN_TO_A, "@a 2");
        receive(BOB_TO_A, "@a bob 2");

        correct("@a bob 1");

        assertThat(group.events()).containsExactly("@a bob 1", "@a bob 2");
    }

    @Test
    void aHeldMessageThatIsParkedLaterKeepsItsPlaceAndFreesTheOtherSenders() {
        group.leader.restarted(in(FORMAT, B), R1, R2);
        receive(ANN_TO_A, "@a new", "@a 2");
        receive(BOB_TO_A, "@a bob");
        assertThat(group.events()).isEmpty();
        group.faulty().add("@a new");
        group.leader.restarted(in(FORMAT, B), R3);
        group.commit();

        courier.pass(RETRY_MILLIS);

        assertThat(group.events()).containsExactly("@a bob");
        correct("@a new");
        assertThat(group.events()).containsExactly("@a bob", "@a new", "@a 2");
    }

    @Test
    void aParkedMessageWhoseRetryAwaitsAnUpgradeIsNotPassed() {
        park(ANN_TO_A, "@a new");
        receive(ANN_TO_A, "@a 2");
        group.leader.restarted(in(FORMAT, B), R1, R2);

        correct("@a new");

        assertThat(group.events()).isEmpty();
        group.leader.restarted(in(FORMAT, B), R3);
        courier.pass(RETRY_MILLIS);
        assertThat(group.events()).containsExactly("@a new", "@a 2");
    }

    @Test
    void aParkedMessageOfAnUnknownSenderHoldsUpItsReceiver() {
        park(NO_PAIR, "@a 1");
        receive(ANN_TO_A, "@a 2");
        receive(ANN_TO_B, "@b 1");

        correct("@a 1");

        assertThat(group.events()).containsExactly("@b 1", "@a 1", "@a 2");
    }

    @Test
    void theMessageOfAnUnknownSenderPassesNoOtherAndIsNotPassed() {
        park(ANN_TO_A, "@a 1");
        receive(NO_PAIR, "@a 2");
        receive(BOB_TO_A, "@a 3");
        courier.pass(RETRY_MILLIS);

        correct("@a 1");

        assertThat(group.events()).containsExactly("@a 1", "@a 2", "@a 3");
    }

    @Test
    void aBacklogOfKnownAndUnknownSendersDrainsInFullBatches() {
        park(ANN_TO_A, "@a 1");
        for (int i = 0; i < 500; i++) receive(i % 3, "@a later");

        operator(Kind.DROP, parked().get(0));

        assertThat(courier.drain()).isLessThanOrEqualTo(6);
        assertThat(group.events()).hasSize(500);
    }

    @Test
    void aMessageWhoseKeyCannotBeReadIsKnownByItsPair() {
        park(ANN_TO_A, "first");
        receive(ANN_TO_A, "second", "@a third");

        correct("first");

        assertThat(group.events()).containsExactly("first", "second", "@a third");
    }

    @Test
    void beforeItsDataFormatNoEntryRecordsAPairAndAllSendersWait() {
        group = running(FORMAT - 1, Long.MAX_VALUE);
        park(ANN_TO_A, "@a 1");
        receive(BOB_TO_A, "@a bob");
        group.submit("send 1 1");

        assertThat(Stream.of(HELD, "to.1").map(group.pending()::outbox))
                .flatMap(OutboxQueue::events)
                .map(OutboxEvent::pair)
                .containsExactly(NO_PAIR, NO_PAIR);
        correct("@a 1");
        assertThat(group.events()).containsExactly("send 1 1", "@a 1", "@a bob");
    }

    @Test
    void theLettersThatAnEarlierBuildHasLeftAreDecidedInOrder() {
        List<Sent> letters =
                Stream.of("@a 1", "@a 2", "@b 1")
                        .map(each -> Sent.parked(Payload.utf8(each), "it fails"))
                        .toList();
        EntryEffects parking = EntryEffects.NONE.sending(letters);
        group =
                EffectsFixture.resuming(
                        in(FORMAT, A),
                        PendingEffects.NONE.after(EntryId.of(1, 1), 0, List.of(), parking));
        group.faulty().add("@a 1");
        receive(ANN_TO_A, "@a 3");

        operator(Kind.RETRY, parked().get(1));
        courier.pass(RETRY_MILLIS);

        assertThat(group.events()).containsExactly("@b 1");
        assertThat(parked()).hasSize(2);
        correct("@a 1");
        assertThat(group.events()).containsExactly("@b 1", "@a 1", "@a 2", "@a 3");
    }

    @Test
    void theCommandOfAHandlerWaitsTooAndItsOutboxGoesOn() {
        park(ANN_TO_A, "@a 1");
        group.submit("publish out");

        assertThat(group.acknowledge("out", group.oldest("out"), "@a 2").rejections()).isEmpty();

        assertThat(group.pending().outbox("out").size()).isZero();
        correct("@a 1");
        assertThat(group.events()).containsExactly("publish out", "@a 1", "@a 2");
    }

    @Test
    void atTheLimitTheSenderLearnsWhichMessageItWaitsFor() {
        group = running(FORMAT, 800);
        park(ANN_TO_A, "@a 1");
        receive(ANN_TO_A, "@a 2", "@a 3");

        assertThat(offer(ANN_TO_A, "@a 4"))
                .singleElement()
                .matches(OutboxQueue::isCauseOf)
                .asString()
                .contains("messages.held is full", "drop messages.parked " + parked().get(0));
        receive(BOB_TO_A, "@a bob");
        correct("@a 1");
        receive(ANN_TO_A, "@a 4");
        assertThat(group.events()).containsExactly("@a bob", "@a 1", "@a 2", "@a 3", "@a 4");
    }
}
