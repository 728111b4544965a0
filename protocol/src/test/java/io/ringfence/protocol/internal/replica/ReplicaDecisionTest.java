package io.ringfence.protocol.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.Term;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaDecisionTest {
    private static final Event FIRST = new Event.TermAdvanced(Term.of(2));
    private static final Event SECOND = new Event.Quarantined("damage");

    @Test
    void prependedEventsAreWrittenFirst() {
        ReplicaDecision decision =
                new ReplicaDecision(List.of(SECOND), List.of(new Action.Reset()));
        ReplicaDecision after = decision.after(List.of(FIRST));
        assertThat(after.events()).isEqualTo(List.of(FIRST, SECOND));
        assertThat(after.actions()).isEqualTo(decision.actions());
        assertThat(decision.after(List.of())).isSameAs(decision);
    }

    @Test
    void theEmptyDecisionHasNoEventsOrActions() {
        assertThat(ReplicaDecision.NOTHING.events()).isEmpty();
        assertThat(ReplicaDecision.NOTHING.actions()).isEmpty();
        assertThat(ReplicaDecision.act(new Action.Reset()).events()).isEmpty();
    }

    @Test
    void aDecisionCopiesItsLists() {
        List<Event> events = new ArrayList<>(List.of(FIRST));
        ReplicaDecision decision = new ReplicaDecision(events, List.of());
        events.clear();
        assertThat(decision.events()).isEqualTo(List.of(FIRST));
    }
}
