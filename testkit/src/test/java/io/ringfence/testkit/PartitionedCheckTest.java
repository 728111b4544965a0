package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.Partitioned;
import io.ringfence.outbox.Outbox;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** {@link PartitionedRun}, and what {@link MachineCheck} finds in partitioned state machines. */
class PartitionedCheckTest {
    /** Goes to the key, and from there to the first key of the route. */
    record Hop(String key, List<String> route, String text) {}

    /** A partition's state is the texts that have ended there. */
    static class Relay implements Partitioned<String, Hop, String, String> {
        @Override
        public String key(Hop hop) {
            return hop.key();
        }

        @Override
        public String empty() {
            return "";
        }

        @Override
        public Decision<String, String> decide(String state, Context context, Hop hop) {
            if (hop.route().isEmpty()) return arrived(state, hop);
            List<String> rest = List.copyOf(hop.route().subList(1, hop.route().size()));
            return send(new Hop(hop.route().get(0), rest, hop.text())).reply("");
        }

        Decision<String, String> arrived(String state, Hop hop) {
            return Decision.persist(hop.text(), "");
        }

        @Override
        public String apply(String state, String text) {
            return state + text;
        }
    }

    static final class Throwing extends Relay {
        @Override
        Decision<String, String> arrived(String state, Hop hop) {
            throw new IllegalStateException("the account is closed");
        }
    }

    static final class Looping extends Relay {
        @Override
        Decision<String, String> arrived(String state, Hop hop) {
            return send(hop).reply("");
        }
    }

    /** Assumes that the first of two messages arrives first, although it takes another route. */
    static final class Hasty extends Relay {
        @Override
        public Decision<String, String> decide(String state, Context context, Hop hop) {
            if (!hop.text().equals("both")) return super.decide(state, context, hop);
            return send(new Hop(hop.key(), List.of("z"), "("))
                    .send(new Hop("other", List.of("z"), ")"))
                    .reply("");
        }
    }

    static final class Mistyped extends Relay {
        @Override
        public Decision<String, String> decide(String state, Context context, Hop hop) {
            return Decision.publish("x").send("no command").persist(hop.text(), "");
        }
    }

    /** Sends from a timer. */
    static final class Unpartitioned implements EventSourced<String, Hop, String, String> {
        @Override
        public String empty() {
            return "";
        }

        @Override
        public Decision<String, String> decide(String state, Context context, Hop hop) {
            return Decision.schedule("t", Instant.EPOCH).reply("");
        }

        @Override
        public Decision<String, String> onTimer(String state, Context context, String key) {
            return Decision.cancel("t").send(new Hop("a", List.of(), "")).reply("");
        }

        @Override
        public String apply(String state, String text) {
            return state;
        }
    }

    private static Hop any(RandomGenerator random) {
        return new Hop("k" + random.nextInt(9), List.of("z"), "both");
    }

    private static String arrivals(long seed) {
        var run = MachineRun.partitioned(new Relay(), 16).reorder(seed);
        run.submit(new Hop("a", List.of("z"), "1"));
        run.submit(new Hop("a", List.of("z"), "2"));
        run.submit(new Hop("b", List.of("z"), "x"));
        assertThat(run.inFlight()).hasSize(3);
        run.deliverAll();
        assertThat(run.inFlight()).isEmpty();
        return run.forKey("z").state();
    }

    @Test
    void messagesKeepTheirOrderOnlyBetweenTwoPartitions() {
        assertThat(LongStream.range(0, 30).mapToObj(PartitionedCheckTest::arrivals).distinct())
                .containsExactlyInAnyOrder("12x", "1x2", "x12");
    }

    @Test
    void aMessageThatThrowsStaysInFlight() {
        var run = MachineRun.partitioned(new Throwing(), 2);
        run.submit(new Hop("a", List.of("z"), "1"));

        assertThatThrownBy(run::deliverAll).hasMessage("the account is closed");
        assertThat(run.inFlight()).containsExactly(new Hop("z", List.of(), "1"));
    }

    @Test
    void onlyTheMessagesBetweenTheSameKeysWaitForAParkedOne() {
        AtomicBoolean corrected = new AtomicBoolean();
        Relay faulty =
                new Relay() {
                    @Override
                    Decision<String, String> arrived(String state, Hop hop) {
                        if (corrected.get() || !hop.text().equals("1")) {
                            return super.arrived(state, hop);
                        }
                        throw new IllegalStateException("a fault");
                    }
                };
        var run = MachineRun.partitioned(faulty, 1);
        run.submit(new Hop("a", List.of("z"), "1"));
        run.submit(new Hop("a", List.of("z"), "2"));
        run.submit(new Hop("b", List.of("z"), "b"));
        run.submit(new Hop("a", List.of("y"), "y"));

        assertThatThrownBy(run::deliverOne).hasMessage("a fault");
        assertThatThrownBy(run::deliverAll).hasMessage("a fault");

        assertThat(run.states()).containsExactly("by");
        assertThat(run.inFlight()).map(Hop::text).containsExactly("1", "2");
        corrected.set(true);
        run.deliverAll();
        assertThat(run.states()).containsExactly("by12");
    }

    @Test
    void aHandlersCommandForAnotherPartitionBecomesAMessage() throws Exception {
        Relay publishing =
                new Relay() {
                    @Override
                    Decision<String, String> arrived(String state, Hop hop) {
                        return Decision.publish("arrived").persist(hop.text(), "");
                    }
                };
        var run = MachineRun.partitioned(publishing, 64);
        Hop next = new Hop("b", List.of(), "second");
        run.submit(new Hop("a", List.of(), "first"));

        run.forKey("a").deliver(Outbox.each("arrived", event -> Optional.of(next)));

        assertThat(run.inFlight()).containsExactly(next);
        run.deliverAll();
        assertThat(run.forKey("b").state()).isEqualTo("second");
    }

    @Test
    void theCheckFindsAMessageThatThrows() {
        assertThatThrownBy(
                        () ->
                                MachineCheck.of(Throwing::new)
                                        .commands(PartitionedCheckTest::any)
                                        .seeds(1)
                                        .run())
                .hasMessageContainingAll(
                        "no message throws", "the account is closed", "-Dringfence.seed=1");
    }

    @Test
    void aMessageThatIsNotACommandIsAnErrorWithAdvice() {
        String[] advice = {"sends a java.lang.String, which is not one of its commands", "publish"};
        var run = MachineRun.partitioned(new Mistyped(), 2);

        assertThatThrownBy(() -> run.submit(new Hop("a", List.of(), "1")))
                .hasMessageStartingWith("state machine error: ")
                .hasMessageContainingAll(advice);
        assertThat(run.states()).containsOnly("");
        assertThatThrownBy(
                        () ->
                                MachineCheck.of(Mistyped::new)
                                        .commands(PartitionedCheckTest::any)
                                        .seeds(1)
                                        .run())
                .hasMessageContaining("no command causes a programming error")
                .hasMessageContainingAll(advice);
    }

    @Test
    void theCheckFindsAMessageOfAStateMachineWithoutPartitions() {
        assertThatThrownBy(
                        () ->
                                MachineCheck.of(Unpartitioned::new)
                                        .commands(PartitionedCheckTest::any)
                                        .seeds(1)
                                        .run())
                .hasMessageContainingAll("every timer fires", "implements Partitioned");
    }

    @Test
    void theCheckFindsMessagesThatNeverEnd() {
        assertThatThrownBy(
                        () ->
                                MachineCheck.of(Looping::new)
                                        .commands(PartitionedCheckTest::any)
                                        .seeds(1)
                                        .run())
                .hasMessageContaining("messages end");
    }

    @Test
    void theCheckFindsAnInvariantThatOnlyReorderingBreaks() {
        assertThatThrownBy(
                        () ->
                                MachineCheck.of(Hasty::new)
                                        .commands(PartitionedCheckTest::any)
                                        .invariant(
                                                states ->
                                                        states.stream()
                                                                .allMatch(
                                                                        PartitionedCheckTest
                                                                                ::isNested))
                                        .seeds(1)
                                        .run())
                .hasMessageContainingAll("the invariant holds", "the last steps")
                .hasMessageNotContaining("partitions: 1;");
    }

    private static boolean isNested(String brackets) {
        int depth = 0;
        for (int i = 0; i < brackets.length() && depth >= 0; i++) {
            depth += brackets.charAt(i) == '(' ? 1 : -1;
        }
        return depth == 0;
    }
}
