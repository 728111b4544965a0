package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Releases.A;
import static io.ringfence.protocol.Releases.B;
import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static io.ringfence.protocol.internal.effects.Envelope.HELD;
import static io.ringfence.protocol.internal.effects.Envelope.PARKED;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.EntryEffects;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Freeze;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.session.EffectsLimits;
import io.ringfence.protocol.internal.values.Program;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The messages that a leader holds while r3 cannot read new events, and their retries. */
class LeaderHeldMessagesTest {
    private static final int FORMAT = Feature.OLDEST_FORMAT;
    private static final Metadata USER = Metadata.of(Map.of("user", "ann"));

    private EffectsFixture group = rollingOut(FORMAT, Long.MAX_VALUE);
    private final CourierFixture port = new CourierFixture(() -> group);

    private static Program in(int format, Program release) {
        return new Program(false, 1, format, release.shape(), false);
    }

    private static EffectsFixture rollingOut(int format, long outboxBytes) {
        EffectsFixture group =
                EffectsFixture.running(in(format, A), EffectsLimits.ofOutbox(outboxBytes));
        group.leader.restarted(in(format, B), R1, R2);
        return group;
    }

    private void finishRollout() {
        group.leader.restarted(in(FORMAT, B), R3);
        group.commit();
    }

    private List<Rejection> offer(String command) {
        EventId last = group.pending().written(Envelope.inboxFrom(7));
        EventId id = new EventId(EntryId.of(1, last.entry().index().value() + 1), 0);
        return group.submit(command, new Envelope(7, last, id, 1).around(USER)).rejections();
    }

    private void receive(String... commands) {
        for (String each : commands) {
            assertThat(offer(each)).isEmpty();
            group.commit();
        }
    }

    private OutboxQueue held() {
        return group.pending().outbox(HELD);
    }

    private List<Rejection> retry(OutboxEvent message) {
        Acknowledgement one = Acknowledgement.of(Acknowledgement.Kind.ONE, HELD, message.id());
        return group.send(one, Optional.of(message.event())).rejections();
    }

    @Test
    void aMessageThatAwaitsAnUpgradeHoldsUpOnlyItsKey() {
        receive("@a new", "@b old", "@a old", "without a key");

        assertThat(group.events()).containsExactly("@b old", "without a key");
        assertThat(held().heldKeys()).containsExactly("a");
        finishRollout();
        receive("@a last");
        port.drain();
        assertThat(group.events()).endsWith("@a new", "@a old", "@a last");
        assertThat(group.last().metadata()).isEqualTo(USER);
    }

    @Test
    void earlyReorderedAndRepeatedRetriesChangeNothing() {
        receive("@a new", "@a old");
        OutboxEvent first = held().oldest().orElseThrow();
        OutboxEvent second = held().newest().orElseThrow();
        EntryId last = group.last().id();

        assertThat(retry(first)).singleElement().matches(Rejection::awaitsUpgrade);
        assertThat(retry(second)).singleElement().asString().contains("an earlier message");
        assertThat(group.last().id()).isEqualTo(last);
        finishRollout();
        List.of(second, first, first, second, second).forEach(this::retry);
        assertThat(group.events()).containsExactly("@a new", "@a old");
    }

    @Test
    void aHeldMessageThatIsRejectedIsParkedAlsoInAFrozenPartition() {
        group.send(Freeze.START);
        receive("@a new", "fail @a", "@a old");
        finishRollout();

        port.pass(2_000);

        assertThat(group.events()).containsExactly("@a new");
        assertThat(held().size()).isOne();
        assertThat(group.pending().outbox(PARKED).deadLetters())
                .map(letter -> letter.event().metadata())
                .containsExactly(USER);
    }

    @Test
    void withoutAKeyNothingIsHeld() {
        assertThat(offer("new")).singleElement().matches(Rejection::awaitsUpgrade);
    }

    @Test
    void aCommandThatTheLeaderCannotReadAwaitsAnUpgradeOnlyIfItHasAKey() {
        receive("unknown @a", "unknown");

        assertThat(held().size()).isOne();
        assertThat(group.pending().outbox(PARKED).deadLetters()).hasSize(1);
        assertThat(retry(held().oldest().orElseThrow())).hasSize(1);
    }

    private List<Rejection> handle(String command) {
        List<Rejection> why = group.acknowledge("out", group.oldest("out"), command).rejections();
        group.commit();
        return why;
    }

    @Test
    void theCommandOfAHandlerIsHeldLikeAMessageAndItsOutboxGoesOn() {
        receive("publish out 3 times");

        for (String each : List.of("@a new", "@b old", "@a old")) {
            assertThat(handle(each)).isEmpty();
        }

        assertThat(group.pending().outbox("out").size()).isZero();
        assertThat(group.events()).endsWith("publish out 3 times", "@b old");
        finishRollout();
        port.drain();
        assertThat(group.events()).endsWith("@b old", "@a new", "@a old");
        assertThat(group.last().metadata()).isEqualTo(USER);
    }

    @Test
    void theCommandOfAHandlerThatCannotBeHeldKeepsItsEventAndPassesNothing() {
        group = rollingOut(FORMAT, 800);
        receive("publish out", "@a new");

        assertThat(handle("new")).singleElement().matches(Rejection::awaitsUpgrade);
        assertThat(handle("@a unreadable")).singleElement().matches(Rejection::awaitsUpgrade);
        receive("@a old");
        assertThat(handle("@a old")).singleElement().asString().contains("messages.held is full");

        assertThat(group.events()).containsExactly("publish out");
        assertThat(group.pending().outbox("out").size()).isOne();
    }

    @Test
    void atTheLimitAMessageThatWouldBeHeldWaitsAtItsSender() {
        group = rollingOut(FORMAT, 800);
        receive("@a new", "@a old");

        assertThat(offer("@a old")).singleElement().asString().contains("messages.held is full");
        assertThat(offer("@b new")).singleElement().asString().contains("messages.held is full");
        receive("@b old");
        assertThat(group.submit("send 1 1").rejections()).isEmpty();
    }

    @Test
    void aFullGroupDecidesAHeldMessageThatFreesMoreThanItSends() {
        group = rollingOut(FORMAT, 4_000);
        receive("send 1 1000", "send 1 1 @a new", "send 1 1000 @b new");
        finishRollout();
        group.leader.heap(R2, HeapLevel.FULL);

        assertThat(retry(held().oldest().orElseThrow())).isEmpty();
        assertThat(retry(held().oldest().orElseThrow())).singleElement().matches(Rejection::full);
    }

    @Test
    void anOperatorWhoSkipsTheMessagesOfAKeyFreesIt() {
        receive("@a new", "@b new");

        group.acknowledge(HELD, group.oldest(HELD), "");

        assertThat(held().heldKeys()).containsExactly("b");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 1_000})
    void aBacklogCostsLittleWhileItWaitsAndThenDrainsInFullBatches(int keys) {
        for (int i = 0; i < 1_000; i++) receive("@" + i % keys + " new");

        while (port.nowMillis < 10_000) port.step();
        assertThat(port.requests).isLessThanOrEqualTo(12 * Math.min(keys, 16));
        assertThat(port.why).hasValue("waiting for an upgrade: start the release of r1 on r3");
        finishRollout();

        assertThat(port.drain()).isLessThanOrEqualTo(10);
        assertThat(group.events()).hasSize(1_000);
        assertThat(port.why).isEmpty();
    }

    @Test
    void keysThatStayHeldDoNotStarveTheOthers() {
        for (int i = 0; i < 40; i++) receive("unknown @" + i);
        receive("@z new", "@ new", "@z old");
        finishRollout();

        for (int i = 0; i < 8; i++) port.step();

        assertThat(group.events()).containsExactlyInAnyOrder("@z new", "@ new", "@z old");
    }

    @Test
    void aParkedMessageThatAwaitsAnUpgradeHoldsUpNoOtherParkedMessage() {
        List<Sent> letters =
                Stream.of("unknown @a", "fail")
                        .map(each -> Sent.parked(Payload.utf8(each), "it fails"))
                        .toList();
        EntryEffects parking = EntryEffects.NONE.sending(letters);
        group =
                EffectsFixture.resuming(
                        in(FORMAT, A),
                        PendingEffects.NONE.after(EntryId.of(1, 2), 0, List.of(), parking));
        group.leader.restarted(in(FORMAT, B), R1, R2, R3);
        EventId all = EventId.endOf(group.commit().last().id());
        group.send(Acknowledgement.of(Acknowledgement.Kind.RETRY_ALL, PARKED, all));

        for (int i = 0; i < 8; i++) port.step();

        assertThat(group.pending().outbox(PARKED).deadLetters())
                .map(letter -> letter.cause().error())
                .containsExactly("waiting for an upgrade: it is unknown", "it fails");
    }
}
