package io.ringfence.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.GroupNode;
import io.ringfence.TestJvm;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.internal.replica.memory.NodeHeap;
import io.ringfence.outbox.DeliveryPolicy;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.OutboxStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A full group rejects the commands of concurrent calls, which together are larger than the heap.
 * An {@link OutOfMemoryError} ends that JVM.
 */
@Tag("ci")
class HeldResultsTest {
    private static final int EVENTS = 1_000;
    private static final int CALLS = 4;

    @Test
    void rejectedResultsStayWithinTheBudgetAndDrainOnceTheGroupHasRoom(@TempDir Path root)
            throws Exception {
        Path output = root.resolve("output");
        Process node =
                TestJvm.of("-Xmx64m -XX:+UseSerialGC -XX:+ExitOnOutOfMemoryError", Program.class)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            assertThat(node.waitFor(5, TimeUnit.MINUTES)).isTrue();
        } finally {
            node.destroyForcibly().waitFor();
        }

        assertThat(node.exitValue()).as(Files.readString(output)).isZero();
    }

    /** Counts the commands of the handler. */
    private record Orders() implements EventSourced<Integer, String, String, Integer> {
        @Override
        public Integer empty() {
            return 0;
        }

        @Override
        public Decision<String, Integer> decide(Integer state, Context context, String command) {
            if (command.equals("count")) return Decision.reply(state);
            if (!command.equals("publish")) return Decision.persist("answered", state);
            List<String> events = IntStream.range(0, EVENTS).mapToObj(i -> "order " + i).toList();
            return Decision.publish("out").persistAll(events, state);
        }

        @Override
        public Integer apply(Integer state, String event) {
            return event.equals("answered") ? state + 1 : state;
        }

        @Override
        public boolean mayGrow(String command) {
            return !command.equals("count");
        }
    }

    /** Runs in the other JVM. */
    public static final class Program {
        /** Falls once the group has room, which only makes the rest of the test shorter. */
        private static volatile int commandChars = 100_000;

        private Program() {}

        public static void main(String[] args) {
            Orders orders = new Orders();
            Group<?, String, Integer> group = Group.of(GroupNode.GROUP, orders).withVoters("r1");
            String settings =
                    "snapshots { every-entries = 10000, fingerprint-every-entries = 1000 }";
            try (var node = new GroupNode<>("r1", Disk.empty(), group, settings)) {
                node.join(node).query("count");
                node.write("publish");
                assume(node, 75);
                AtomicInteger calls = new AtomicInteger();
                node.group().deliver(orders, outbox(calls));

                node.await(
                        () ->
                                assertThat(status(node).problem().orElse(""))
                                        .contains("r1 is full", "No call starts"));
                // A quarter of the outboxes' share is about 320 KB.
                assertThat(calls.get()).isLessThanOrEqualTo(4 + CALLS);

                commandChars = 1;
                assume(node, 10);
                node.await(() -> assertThat(node.query("count")).isEqualTo(EVENTS));
                node.await(() -> assertThat(status(node).problem()).isEmpty());
                assertThat(calls).hasValue(EVENTS);
            }
            System.exit(0);
        }

        private static Outbox<String, String> outbox(AtomicInteger calls) {
            return Outbox.each(
                    "out",
                    DeliveryPolicy.DEFAULT.withConcurrency(CALLS, (String event) -> event),
                    next -> {
                        calls.incrementAndGet();
                        return Optional.of("x".repeat(commandChars));
                    });
        }

        /** The acknowledgement of an entry tells the leader of the level. */
        private static void assume(GroupNode<String, Integer> node, int percent) {
            NodeHeap.of(node.system()).assumePercent(percent);
            node.write("count");
        }

        private static OutboxStatus status(GroupNode<?, ?> node) {
            return node.status().effects().orElseThrow().outboxes().get(0);
        }
    }
}
