package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Replicas.R2;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.session.EffectsLimits;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which work a partition's leader throttles, and which it has accepted and lets drain. */
class LeaderMessagesTest {
    /** One message of 1,000 bytes fills the room of its receiver, and four fill an outbox. */
    private final EffectsFixture group =
            new EffectsFixture(new EffectsLimits(4_000, 5_000, 10_000));

    private List<Rejection> receive(String command) {
        EventId last = group.pending().written(Envelope.inboxFrom(7));
        EventId id = new EventId(EntryId.of(1, last.entry().index().value() + 1), 0);
        return group.submit(command, new Envelope(7, last, id, 1).around(Metadata.NONE))
                .rejections();
    }

    private void receive(int times, String command) {
        for (int i = 0; i < times; i++) {
            assertThat(receive(command)).isEmpty();
            group.commit();
        }
    }

    @Test
    void clientsAndTimersWaitForAReceiverButMessagesAndHandlersDoNot() {
        group.submit("publish out", "schedule send-1-1 100", "send 1 1000");

        assertThat(group.submit("send 1 1").rejections())
                .singleElement()
                .asString()
                .contains("1 messages wait for partition 1");
        assertThat(group.after(100).fired()).isEmpty();
        receive(20, "send 1 1000");
        assertThat(group.acknowledge("out", group.oldest("out"), "send 1 1").rejections())
                .isEmpty();
        assertThat(group.pending().outbox("to.1").size()).isEqualTo(22);
    }

    @Test
    void aReceiverThatIsDownTakesNoRoomFromOtherReceiversOrFromOutboxes() {
        receive(20, "send 1 1000");

        assertThat(group.submit("send 2 100", "send 2 100").rejections()).isEmpty();
        assertThat(group.submit("publish out").rejections()).isEmpty();
    }

    @Test
    void aMessageWaitsNeitherForParkedMessagesNorForOutboxesNorForTimers() {
        receive(30, "fail");
        receive(30, "publish out");
        for (int i = 0; i < 70; i++) receive(1, "schedule t" + i + " 9000");

        assertThat(group.pending().outbox(Envelope.PARKED).deadLetters()).hasSize(30);
        assertThat(group.submit("publish out").rejections())
                .singleElement()
                .asString()
                .contains("is full");
    }

    /** A timer takes 166 bytes, and a message 257. */
    @Test
    void clientsStopSendingBeforeTheirMessagesCouldPassTheLimitOfTimers() {
        for (int i = 10; i < 67; i++) receive(1, "schedule t" + i + " 9000");
        assertThat(group.submit("send 1 1", "send 2 1", "send 3 1").rejections()).isEmpty();

        assertThat(group.submit("send 4 1").rejections())
                .singleElement()
                .matches(Rejection::full)
                .asString()
                .contains("the timers are full");
        assertThat(group.submit("send 4 1 SHRINKS").rejections()).isEmpty();
        assertThat(group.submit("send 4 1 harmless").rejections()).isEmpty();
        assertThat(receive("send 4 1")).isEmpty();
    }

    /** The receiver 1 is backed up. */
    @ParameterizedTest
    @CsvSource({
        "GROWS, FULL, true",
        "GROWS, CRITICAL, false",
        "NONE, CRITICAL, true",
        "send 2 1000, FULL, true",
        "send 1 1000, FULL, false",
        "send 1 1, FULL, true",
        "send 1 1 harmless, CRITICAL, false",
        "fail, FULL, true",
        "fail, CRITICAL, false"
    })
    void aMessageUsesTheHeapUpToTheLastMarkUnlessItEnlargesABacklog(
            String command, HeapLevel level, boolean accepted) {
        receive(1, "send 1 1000");
        group.leader.heap(R2, level);

        assertThat(receive(command)).hasSize(accepted ? 0 : 1).allMatch(Rejection::full);
    }

    @Test
    void aFullGroupTakesNoNewWorkThatSends() {
        group.leader.heap(R2, HeapLevel.FULL);

        assertThat(group.submit("send 1 1").rejections()).singleElement().matches(Rejection::full);
        assertThat(group.submit("send 1 1 UNKNOWN").rejections()).hasSize(1);
        assertThat(group.submit("send 1 1 SHRINKS").rejections()).isEmpty();
    }

    @Test
    void aHandlerDrainsAnOutboxThatMessagesHaveOverfilledAlsoInAFullGroup() {
        receive(1, "publish other");
        receive(40, "publish out");
        group.leader.heap(R2, HeapLevel.FULL);

        assertThat(group.acknowledge("out", group.oldest("out"), "GROWS").rejections()).isEmpty();
        assertThat(group.acknowledge("other", group.oldest("other"), "GROWS").rejections())
                .hasSize(1);
    }
}
