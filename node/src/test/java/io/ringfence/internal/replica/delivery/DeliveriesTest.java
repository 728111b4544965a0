package io.ringfence.internal.replica.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.internal.replica.delivery.Deliveries.Delivery;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.DeadLetter;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three events, each with a key of its own. */
class DeliveriesTest {
    private final Deliveries deliveries = new Deliveries();

    private static EventId id(int position) {
        return new EventId(EntryId.of(1, 1), position);
    }

    @BeforeEach
    void add() {
        for (int i = 0; i < 3; i++) {
            deliveries.add(new OutboxEvent(id(i), 0, Payload.EMPTY, 0, Metadata.NONE), i);
        }
    }

    private Delivery returned(int commandBytes) {
        Delivery next = deliveries.take(0, true).orElseThrow();
        deliveries.hold(
                next,
                Acknowledgement.of(Acknowledgement.Kind.ONE, "out", next.id()),
                Optional.of(Payload.wrap(new byte[commandBytes])));
        return next;
    }

    @Test
    void aResultCountsUntilItIsCommittedGivenUpOrSkipped() {
        Delivery skipped = returned(1_000);
        Delivery dead = returned(2_000);
        Delivery committed = returned(4_000);
        assertThat(deliveries.heldBytes()).isEqualTo(7_000 + 3 * 256);

        deliveries.remove(committed);
        DeadLetter.Cause cause = new DeadLetter.Cause(1, "error");
        deliveries.hold(dead, Acknowledgement.dead("out", dead.id(), cause), Optional.empty());
        deliveries.pause(skipped, 10);
        assertThat(deliveries.heldBytes()).isEqualTo(1_256 + 10);

        deliveries.removeBefore(Optional.of(id(1)));
        deliveries.remove(dead);
        assertThat(deliveries.heldBytes()).isZero();
    }

    @Test
    void aRejectedResultIsSentAgainWhileNoCallMayStart() {
        Delivery failed = deliveries.take(0, true).orElseThrow();
        Delivery rejected = returned(1_000);
        deliveries.pause(failed, 5);
        deliveries.pause(rejected, 10);

        assertThat(deliveries.take(9, false)).isEmpty();
        assertThat(deliveries.nextDueNanos()).isEqualTo(10);
        assertThat(deliveries.take(10, false)).contains(rejected);
        assertThat(deliveries.take(10, false)).isEmpty();
        assertThat(deliveries.take(10, true)).contains(failed);
    }
}
