package io.ringfence.statemachines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.GroupNode;
import io.ringfence.TestMember;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A state machine whose {@code apply} changes a map in place. */
class MutableStateTest {
    record State(Map<String, String> jobs) {}

    record Completed(String job) {}

    static final class Jobs implements EventSourced<State, String, Completed, String> {
        @Override
        public State empty() {
            return new State(new HashMap<>());
        }

        @Override
        public Decision<Completed, String> decide(State state, Context context, String job) {
            if (job.startsWith("?")) return Decision.reply(state.jobs().toString());
            return Decision.publish("done").persist(new Completed(job), "");
        }

        @Override
        public State apply(State state, Completed event) {
            state.jobs().put(event.job(), "done");
            return state;
        }
    }

    @Test
    void itsCommandsAreRejectedWithTheFieldAndTakeNoEffect() {
        Group<State, String, String> group = Group.of(GroupNode.GROUP, new Jobs()).withVoters("r1");
        try (GroupNode<String, String> node = new GroupNode<>("r1", Disk.empty(), group, "")) {
            node.join(node);

            for (String job : List.of("first", "second")) {
                assertThatThrownBy(node.submit(job)::orElseThrow)
                        .hasMessageContaining(
                                "apply changed the HashMap State.jobs in place, for Completed");
            }

            assertThat(node.query("?")).isEqualTo("{}");
            assertThat(TestMember.done(node.group().outboxes(TestMember.TIMEOUT))).isEmpty();
        }
    }
}
