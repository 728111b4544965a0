package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** An event-sourced state machine that replies from the state after its events. */
class LaterRepliesTest {
    record Sum(List<Integer> total) {}

    /** Adds its commands, of which 0 is a query. */
    static class Adder implements EventSourced<Sum, Integer, Integer, Integer> {
        Integer reply(Sum after) {
            return after.total().get(0);
        }

        @Override
        public Sum empty() {
            return new Sum(List.of(0));
        }

        @Override
        public Decision<Integer, Integer> decide(Sum state, Context context, Integer command) {
            Function<Sum, Integer> reply = this::reply;
            return Decision.persistAllThenReply(command == 0 ? List.of() : List.of(command), reply);
        }

        @Override
        public Sum apply(Sum state, Integer event) {
            return new Sum(new ArrayList<>(List.of(state.total().get(0) + event)));
        }
    }

    static final class WithoutReply extends Adder {
        @Override
        Integer reply(Sum after) {
            return null;
        }
    }

    static final class Resetting extends Adder {
        @Override
        Integer reply(Sum after) {
            return after.total().set(0, 0);
        }
    }

    @Test
    void commandsAndQueriesGetTheReply() {
        var run = MachineRun.of(new Adder());
        assertThat(List.of(run.submit(2), run.submit(3), run.query(0))).containsExactly(2, 5, 5);
    }

    @Test
    void aFunctionThatChangesTheStateInPlaceIsRejected() {
        var run = MachineRun.of(new Resetting());
        assertThatThrownBy(() -> run.submit(2)).hasMessageContaining("the reply function changed");
        assertThat(run.state()).isEqualTo(new Adder().empty());
    }

    @Test
    void theCheckLooksAtTheResultOfTheFunction() {
        MachineCheck.of(Adder::new).commands(random -> random.nextInt(9)).seeds(1).run();
        var broken = MachineCheck.of(WithoutReply::new).commands(random -> 1).seeds(1);
        assertThatThrownBy(broken::run).hasMessageContaining("a null reply");
    }
}
