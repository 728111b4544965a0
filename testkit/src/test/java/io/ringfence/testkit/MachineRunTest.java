package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MachineRunTest {
    record State(Map<String, String> owners) {}

    static final class ChangesItsMap implements EventSourced<State, String, String, String> {
        @Override
        public State empty() {
            return new State(new HashMap<>());
        }

        @Override
        public Decision<String, String> decide(State state, Context context, String seat) {
            return seat.equals("?")
                    ? Decision.reply(context.metadata().toString())
                    : Decision.persist(seat, "");
        }

        @Override
        public State apply(State state, String seat) {
            state.owners().put(seat, "taken");
            return state;
        }
    }

    private final MachineRun<State, String, String, String> run =
            MachineRun.of(new ChangesItsMap());

    @Test
    void aChangeInPlaceFailsWithItsFieldAndIsUndone() {
        assertThatThrownBy(() -> run.submit("a1"))
                .hasMessageContaining("changed the HashMap State.owners in place");

        assertThat(run.state().owners()).isEmpty();
    }

    @Test
    void metadataReachesDecide() {
        assertThat(run.submit("?", Map.of("user", "ann"))).isEqualTo("{user=ann}");
    }
}
