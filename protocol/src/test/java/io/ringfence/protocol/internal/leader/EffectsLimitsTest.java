package io.ringfence.protocol.internal.leader;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.DeadLetter;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.ScheduledTimer;
import io.ringfence.protocol.internal.session.EffectsLimits;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits for all timers and all outboxes of a group. */
class EffectsLimitsTest {
    private static final int LIMIT = 30_000;
    private static final int SHARE = 40_000;
    private static final int EVENT_BYTES = 265;
    private static final String ERROR = "e".repeat(400);

    private final EffectsFixture group =
            new EffectsFixture(new EffectsLimits(LIMIT, SHARE, Long.MAX_VALUE));

    private long bytes(String outbox) {
        return group.pending().outbox(outbox).sizeBytes();
    }

    /** Returns the first rejection. */
    private String fill(String outbox) {
        while (group.commit().submit("publish " + outbox).rejections().isEmpty()) {
            assertThat(bytes(outbox)).isLessThan(LIMIT + EVENT_BYTES);
        }
        return group.rejections().get(0).reason();
    }

    /** Gives up all waiting events, and returns the stored errors. */
    private List<String> giveUp(String outbox, String error) {
        for (OutboxEvent each : group.pending().outbox(outbox).events()) {
            group.commit()
                    .send(Acknowledgement.dead(outbox, each.id(), new DeadLetter.Cause(1, error)));
        }
        assertThat(group.pending().outbox(outbox).size()).isZero();
        return group.pending().outbox(outbox).deadLetters().stream()
                .map(letter -> letter.cause().error())
                .toList();
    }

    private void receive(String command) {
        EventId last = group.pending().written(Envelope.inboxFrom(7));
        EventId id = new EventId(EntryId.of(1, last.entry().index().value() + 1), 0);
        group.commit().submit(command, new Envelope(7, last, id, 1).around(Metadata.NONE));
    }

    @Test
    void eachOutboxLeavesRoomForAnotherAndAHandlerCanStillDrainIt() {
        fill("a");
        assertThat(fill("b")).contains("the outbox b is full", "beside the other outboxes");
        fill("c");

        assertThat(bytes("b")).isBetween(7_500L, 7_500L + EVENT_BYTES);
        assertThat(bytes("a") + bytes("b") + bytes("c")).isLessThan(SHARE);
        assertThat(group.submit("publish d").rejections()).isEmpty();
        assertThat(group.acknowledge("a", group.oldest("a"), "publish b").rejections()).isEmpty();
    }

    @Test
    void errorsAreShortenedToTheRoomOfTheirOutboxAlsoAfterARetry() {
        group.submit("publish a 40 times");

        for (int round = 0; round < 2; round++) {
            List<String> errors = giveUp("a", ERROR);

            assertThat(errors.get(1)).isEqualTo(ERROR);
            assertThat(errors.get(39)).matches("e{200,}\\.\\.\\.");
            assertThat(bytes("a")).isLessThanOrEqualTo(LIMIT);
            assertThat(group.submit("publish b").rejections()).isEmpty();
            EventId all = EventId.endOf(group.last().id());
            group.send(Acknowledgement.of(Acknowledgement.Kind.RETRY_ALL, "a", all));
        }
    }

    @Test
    void theEventsOfAFullOutboxStillDieAndOnlyTheFirstKeepsItsError() {
        fill("a");

        assertThat(giveUp("a", ERROR)).containsOnlyOnce(ERROR).containsOnly(ERROR, "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "e"})
    void aShortenedErrorSplitsNoCharacter(String prefix) {
        group.submit("publish a 40 times");

        assertThat(giveUp("a", prefix + "\ud83d\ude00".repeat(200)))
                .allMatch(UTF_8.newEncoder()::canEncode);
    }

    @Test
    void oneDecisionCannotExceedTheLimitByMuchAndItsMetadataCounts() {
        Metadata large = Metadata.of(Map.of("note", "n".repeat(500)));
        group.submit("publish a");

        assertThat(group.submit("publish a 200 times").rejections())
                .singleElement()
                .isInstanceOf(Rejection.Overloaded.class)
                .asString()
                .contains("the outbox a has no room for", "Publish fewer events");
        assertThat(group.submit("publish a 40 times", large).rejections()).hasSize(1);
        assertThat(group.submit("publish empty 500 times").refusal()).isPresent();
        assertThat(group.submit("publish empty 200 times").rejections()).isEmpty();
    }

    @Test
    void aHandlerThatMultipliesItsEventsStopsAtFourTimesTheLimit() {
        fill("a");

        int accepted = 0;
        while (group.commit()
                .acknowledge("a", group.oldest("a"), "publish a 3 times")
                .rejections()
                .isEmpty()) {
            assertThat(bytes("a")).isLessThanOrEqualTo(4 * LIMIT);
            accepted++;
        }

        assertThat(accepted).as("more than the outbox held").isGreaterThan(LIMIT / EVENT_BYTES);
        assertThat(group.acknowledge("a", group.oldest("a"), "publish a").rejections()).isEmpty();
        assertThat(group.submit("publish b", "publish b").rejections()).isEmpty();
    }

    @Test
    void whatMessagesAddBeyondTheLimitTakesNoRoomFromOthersAndStillDrains() {
        receive("publish a 500 times");

        fill("b");

        assertThat(bytes("b")).isGreaterThanOrEqualTo(7_500);
        assertThat(group.acknowledge("a", group.oldest("a"), "publish a 2 times").rejections())
                .isEmpty();
    }

    @Test
    void fullTimersCanBeMovedFiredAndCancelledButNotAdded() {
        EffectsFixture group = new EffectsFixture(new EffectsLimits(700, 1_000, 400));
        group.submit("schedule a 9000", "schedule schedule-c-9000 100", "schedule split 100");

        assertThat(group.submit("schedule b 9000").rejections())
                .singleElement()
                .matches(Rejection::full)
                .asString()
                .contains("the timers are full: 3 timers take 522 bytes");
        assertThat(group.submit("schedule a 8000").rejections()).isEmpty();
        assertThat(group.after(100).fired()).containsExactly("schedule-c-9000");

        group.submit("cancel a").after(1_000);
        assertThat(group.pending().timers())
                .extracting(ScheduledTimer::key)
                .containsExactly("c", "left", "right");
        assertThat(group.pending().timerBytes()).isEqualTo(500);
    }

    @Test
    void onlySoManyOutboxesContainEvents() {
        EffectsFixture group = new EffectsFixture();
        for (int i = 0; i < EffectsLimits.OUTBOXES_MAX; i++) group.submit("publish o" + i).commit();

        assertThat(group.submit("publish new").rejections())
                .singleElement()
                .asString()
                .contains("at most 256 outboxes");
        assertThat(group.submit("publish o1").rejections()).isEmpty();
        group.acknowledge("o0", group.oldest("o0"), "");
        assertThat(group.submit("publish new").rejections()).isEmpty();
    }
}
