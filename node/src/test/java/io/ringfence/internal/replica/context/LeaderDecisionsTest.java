package io.ringfence.internal.replica.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.internal.replica.group.KeyExpiry;
import io.ringfence.machines.AtomicCounter;
import io.ringfence.machines.Suite;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.EncodedDecision;
import io.ringfence.protocol.internal.effects.PendingEffects;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.log.SpeculativeState;
import io.ringfence.protocol.internal.session.DecidingState;
import io.ringfence.protocol.internal.session.Sessions;
import org.junit.jupiter.api.Test;

/** Speculative states that a leader passes to its local replica, and undecodable commands. */
class LeaderDecisionsTest {
    private final LeaderDecisions decisions = LeaderDecisions.none();

    private static DecidingState<String> state(String state) {
        return new DecidingState<>(
                (now, command, version) -> EncodedDecision.refused("no", now),
                state,
                Sessions.NONE,
                0,
                PendingEffects.NONE,
                0);
    }

    @Test
    void aStateIsReusedOnlyForExactlyItsEntry() {
        decisions.offer(EntryId.of(3, 7), state("x"));
        decisions.offer(EntryId.of(3, 8), state("y"));
        assertThat(decisions.after(EntryId.of(3, 6))).isEmpty();
        assertThat(decisions.after(EntryId.of(3, 7))).contains(state("x"));
        assertThat(decisions.after(EntryId.of(3, 8))).as("one at a time").isEmpty();
        decisions.offer(EntryId.of(3, 9), state("z"));
        assertThat(decisions.after(EntryId.of(4, 9))).as("another leader's entry").isEmpty();
        assertThat(decisions.after(EntryId.of(3, 9))).isEmpty();
    }

    @Test
    void anUncommittedStateIsDroppedWithItsLeader() {
        decisions.offer(EntryId.of(3, 7), state("x"));
        decisions.forget();
        assertThat(decisions.after(EntryId.of(3, 7))).isEmpty();
    }

    @Test
    void builtInStateMachinesReportTheDataFormatOfClockSteps() {
        assertThat(Contexts.of(AtomicCounter.machine()).types().program(false).format())
                .isEqualTo(Feature.HIGHEST_FORMAT);
        assertThat(Contexts.of(Suite.machine()).types().program(false).format())
                .isEqualTo(Feature.HIGHEST_FORMAT);
        assertThat(Contexts.of(new KeyExpiry().machine()).types().program(false).format())
                .isEqualTo(Feature.HIGHEST_FORMAT);
    }

    @Test
    void anUndecodableCommandIsRejectedOnceAVersionIsActive() {
        SpeculativeState reads =
                Contexts.of(AtomicCounter.machine()).decisions().fixedState().orElseThrow();
        Entry command = Entry.of(EntryId.of(1, 1), 5, new Content.Command(Payload.utf8("draw")));

        Entry refused = reads.decide(command, 1).entry();
        assertThat(refused.id()).isEqualTo(command.id());
        assertThat(((Content.Decided) refused.content()).refusal().orElseThrow())
                .startsWith("the release on the leader's node cannot read this command (")
                .endsWith("send it again once all nodes run that");
    }
}
