package io.ringfence.protocol.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.message.MachineMessage;
import io.ringfence.protocol.internal.message.Message;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What a leader decides about outboxes. */
class LeaderOutboxTest {
    private final EffectsFixture group = new EffectsFixture();

    @Test
    @DisplayName("outbox O2: the command of an acknowledgement is decided once")
    void theCommandOfAnAcknowledgementIsDecidedOnce() {
        EventId first = group.submit("publish out", "publish out").oldest("out");

        group.acknowledge("out", first, "paid").acknowledge("out", first, "paid");

        assertThat(group.events()).containsOnlyOnce("paid");
        assertThat(group.leader.actions(LeaderAction.Accept.class)).hasSize(1);
        assertThat(group.pending().outbox("out").size()).isEqualTo(1);
    }

    @Test
    @DisplayName("outbox O4: a full outbox rejects only the decisions that publish to it")
    void aFullOutboxRejectsOnlyItsOwnDecisions() {
        group.submit("publish out", "publish out", "publish out");

        assertThat(group.submit("publish out").rejections())
                .singleElement()
                .matches(each -> each instanceof Rejection.Overloaded && !each.full())
                .asString()
                .contains(
                        "the outbox out is full", "3 undelivered events", "ringfence.outbox.size");
        assertThat(group.submit("publish other").rejections()).isEmpty();
        assertThat(group.submit("plain").rejections()).isEmpty();
        assertThat(group.pending().outbox("out").size()).isEqualTo(3);
    }

    @Test
    @DisplayName("outbox O4: an acknowledgement's command and a timer wait for room")
    void anAcknowledgementAndATimerWaitForRoom() {
        group.submit(
                "publish out",
                "publish out",
                "publish out",
                "publish other",
                "schedule publish-out 100");
        EventId waiting = group.oldest("other");

        assertThat(group.acknowledge("other", waiting, "publish out").rejections())
                .singleElement()
                .asString()
                .contains("the outbox out is full");
        assertThat(group.oldest("other")).isEqualTo(waiting);
        assertThat(group.after(100).fired()).isEmpty();

        group.acknowledge("out", EventId.endOf(group.last().id()), "")
                .acknowledge("other", waiting, "publish out");

        assertThat(group.after(1_000).fired()).containsExactly("publish-out");
        assertThat(group.pending().outboxes()).containsOnlyKeys("out");
        assertThat(group.pending().outbox("out").size()).isEqualTo(2);
    }

    @Test
    void anAcknowledgementMayPublishToItsOwnFullOutbox() {
        EventId first = group.submit("publish out", "publish out", "publish out").oldest("out");

        assertThat(group.acknowledge("out", first, "publish out").rejections()).isEmpty();
        assertThat(group.oldest("out").isAfter(first)).isTrue();
    }

    @Test
    void anAcknowledgementOfTheFutureOrWithoutOutboxesIsRejected() {
        EventId future = EventId.endOf(EntryId.of(9, 1));

        Message plain =
                new MachineMessage.Acknowledge(
                        1, new Acknowledgement("out", future), Optional.empty());
        assertThat(LeaderFixture.serving("1/1").on(plain).actions(LeaderAction.Reject.class))
                .singleElement()
                .asString()
                .contains("no outboxes");
        assertThat(group.submit("publish out").acknowledge("out", future, "").rejections())
                .singleElement()
                .asString()
                .contains("9/1 does not exist");
    }
}
