package io.ringfence.protocol.internal.leader;

import static io.ringfence.protocol.Releases.A;
import static io.ringfence.protocol.Releases.B;
import static io.ringfence.protocol.Releases.manual;
import static io.ringfence.protocol.Replicas.R1;
import static io.ringfence.protocol.Replicas.R2;
import static io.ringfence.protocol.Replicas.R3;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.Metadata;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.values.Program;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What waits while r1 and r2 run a release whose new events r3 cannot read. */
class LeaderTypesTest {
    private static final Rejection WAITS =
            Rejection.Overloaded.ofUpgrade("start the release of r1 on r3");

    private final EffectsFixture group = rollingOut(A, B);

    private static EffectsFixture rollingOut(Program from, Program to) {
        EffectsFixture group = EffectsFixture.running(from);
        group.leader.restarted(to, R1, R2);
        return group;
    }

    private void finishRollout() {
        group.leader.restarted(B, R3);
        group.commit();
    }

    @Test
    void aCommandThatWaitsLeavesNoEntryAndNoTraceInItsSession() {
        group.leader.on(new Local.OpenSession(90, new SessionLimits(60_000, 2, 3, 1_000)));
        Optional<InSession> first = Optional.of(new InSession(group.last().id(), 1, 1));
        Replication before = group.leader.replication();

        group.leader.on(new Local.Propose(91, Payload.utf8("new"), first));

        assertThat(group.rejections()).containsExactly(WAITS);
        assertThat(group.log()).isEqualTo(before.log());
        assertThat(group.leader.replication().ahead()).isEqualTo(before.ahead());
        group.submit("old");
        finishRollout();
        group.leader.on(new Local.Propose(92, Payload.utf8("new"), first));
        assertThat(group.events()).containsExactly("old", "new");
    }

    @Test
    void aMemberThatIsDownStillCounts() {
        group.leader.streamUnknown(R3).after(1);

        assertThat(group.submit("new").rejections()).containsExactly(WAITS);
    }

    @Test
    void aMemberThatHasRetiredANameCountsBeforeItsReleaseIsActive() {
        EffectsFixture retiring = EffectsFixture.running(B);
        retiring.leader.restarted(A, R3);

        assertThat(retiring.submit("new").rejections()).containsExactly(WAITS);
    }

    @Test
    void withManualActivationACommandWaitsForTheOperator() {
        EffectsFixture held = rollingOut(A, manual(B));
        held.leader.restarted(manual(B), R3);
        assertThat(held.submit("new").rejections())
                .containsExactly(Rejection.Overloaded.ofUpgrade("run ringfence activate"));

        held.leader.on(new Local.Activate(90));

        assertThat(held.submit("new").events()).containsExactly("new");
    }

    @Test
    void aPartitionNamesTheNodesOfItsWholeGroup() {
        group.leader.on(
                new Local.GroupRelease(1, Feature.OLDEST_FORMAT, A.shape(), List.of("r3", "r4")));

        assertThat(group.submit("new").rejections())
                .containsExactly(
                        Rejection.Overloaded.ofUpgrade("start the release of r1 on r3, r4"));
    }

    @Test
    void aTimerWaitsWithoutHoldingUpOthersAndFiresSoonAfterTheRollout() {
        group.submit("schedule new 100", "schedule old 200");
        assertThat(group.after(120_000).fired()).containsExactly("old");

        finishRollout();

        assertThat(group.after(4_000).fired()).containsExactly("old", "new");
    }

    @Test
    void aMessageWaitsAndIsNotParked() {
        EventId id = new EventId(EntryId.of(1, 1), 0);
        Metadata envelope = new Envelope(7, EventId.ZERO, id, 1).around(Metadata.NONE);
        assertThat(group.submit("new", envelope).rejections()).containsExactly(WAITS);
        assertThat(group.pending().outboxes()).isEmpty();

        finishRollout();

        assertThat(group.submit("new", envelope).events()).containsExactly("new");
    }

    @Test
    void aHandlersCommandWaitsAndItsEventStays() {
        EventId event = group.submit("publish out").oldest("out");
        assertThat(group.acknowledge("out", event, "new").rejections()).containsExactly(WAITS);
        assertThat(group.oldest("out")).isEqualTo(event);

        finishRollout();

        assertThat(group.acknowledge("out", event, "new").events()).endsWith("new");
    }
}
