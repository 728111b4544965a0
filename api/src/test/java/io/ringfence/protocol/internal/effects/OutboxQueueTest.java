package io.ringfence.protocol.internal.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Acknowledgement.Kind;
import org.junit.jupiter.api.Test;

/** Acknowledgements that arrive late, or twice. */
class OutboxQueueTest {
    private static final EventId A = new EventId(EntryId.of(1, 1), 0);
    private static final EventId B = new EventId(EntryId.of(1, 1), 1);

    private OutboxQueue outbox =
            OutboxQueue.EMPTY
                    .plus(new OutboxEvent(A, 5, Payload.utf8("a"), 7, Metadata.NONE))
                    .plus(new OutboxEvent(B, 5, Payload.utf8("b"), 7, Metadata.NONE));
    private long index = 1;

    private void apply(Kind kind, EventId event) {
        Acknowledgement what =
                kind == Kind.DEAD
                        ? Acknowledgement.dead("o", event, new DeadLetter.Cause(2, "no"))
                        : Acknowledgement.of(kind, "o", event);
        outbox = outbox.after(what, EntryId.of(1, ++index), 9);
    }

    @Test
    void aRetriedEventOutlastsTheAcknowledgementsOfItsFirstPlace() {
        apply(Kind.DEAD, A);
        apply(Kind.RETRY, A);

        apply(Kind.DEAD, A);
        apply(Kind.ONE, A);
        apply(Kind.UP_TO, B);

        assertThat(outbox.deadLetters()).isEmpty();
        assertThat(outbox.events())
                .extracting(OutboxEvent::first)
                .containsExactly(new OutboxEvent(A, 5, Payload.utf8("a"), 7, Metadata.NONE));
    }

    @Test
    void aLateDropOfAllLeavesLaterDeadLetters() {
        apply(Kind.DEAD, B);
        EventId seen = EventId.endOf(EntryId.of(1, index));
        apply(Kind.DEAD, A);

        apply(Kind.DROP_ALL, seen);

        assertThat(outbox.deadLetters())
                .extracting(letter -> letter.event().id())
                .containsExactly(A);
    }

    @Test
    void aDeadLetterOutlastsASkipAndCountsUntilItIsDropped() {
        apply(Kind.DEAD, A);
        apply(Kind.UP_TO, B);
        assertThat(outbox.size()).isZero();
        assertThat(outbox.sizeBytes()).isEqualTo(256 + 1 + 4);

        apply(Kind.DROP, A);

        assertThat(outbox.isEmpty()).isTrue();
        assertThat(outbox.sizeBytes()).isZero();
    }
}
