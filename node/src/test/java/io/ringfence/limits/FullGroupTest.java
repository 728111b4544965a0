package io.ringfence.limits;

import static io.ringfence.TestNode.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import io.ringfence.AlarmNode;
import io.ringfence.Alarms;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.Readiness;
import io.ringfence.TestHosts;
import io.ringfence.TestNode;
import io.ringfence.TestSettings;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.memory.NodeHeap;
import io.ringfence.outbox.Outbox;
import io.ringfence.protocol.Rejection;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.PSet;
import org.pcollections.TreePSet;

/** Groups of an application's state machines, on a node that assumes a full heap. */
@Tag("ci")
class FullGroupTest {
    /** A set of names. The commands are {@code +name}, {@code -name}, and a query for the size. */
    private record Names() implements EventSourced<Names.State, String, String, Integer> {
        record State(PSet<String> names) {}

        @Override
        public State empty() {
            return new State(TreePSet.empty());
        }

        @Override
        public Decision<String, Integer> decide(State state, Context context, String command) {
            int size = state.names().size();
            return command.equals("size") ? Decision.reply(size) : Decision.persist(command, size);
        }

        @Override
        public State apply(State state, String event) {
            String name = event.substring(1);
            boolean adds = event.startsWith("+");
            return new State(adds ? state.names().plus(name) : state.names().minus(name));
        }
    }

    @Test
    void aHostWithoutASessionDeletesInAFullGroupAndGrowsAgainWithRoom(@TempDir Path root)
            throws InterruptedException {
        var names = Group.of("names", new Names()).withVoters("r1");
        try (var host = TestHosts.alone(names, root, TestSettings.QUICK_CLUSTER).start()) {
            outcome(host.query("size", TIMEOUT)).orElseThrow();
            GroupHandle<String, Integer> group = host.group().toCompletableFuture().join();
            for (String name : List.of("+a", "+b")) {
                outcome(group.submit(name, TIMEOUT)).orElseThrow();
            }
            assume(host.system(), group, 90, "size");
            Readiness readiness = host.readiness().toCompletableFuture().join();
            assertThat(readiness.ready()).isTrue();
            assertThat(readiness.reason()).endsWith("r1 is full: it has used 90 % of its heap");

            assertThat(outcome(host.submit("-a", TIMEOUT)).orElseThrow()).isEqualTo(2);
            // More than a session may have outstanding.
            for (int i = 0; i < 1_100; i++) assertFull(outcome(host.submit("+c", TIMEOUT)));
            assertThat(outcome(host.submit("-b", TIMEOUT)).orElseThrow()).isEqualTo(1);

            assume(host.system(), group, 10, "size");
            assertThat(outcome(host.submit("+c", TIMEOUT)).orElseThrow()).isZero();
            assertThat(outcome(host.query("size", TIMEOUT)).orElseThrow()).isEqualTo(1);
        }
    }

    @Test
    void aStateMachineThatDeclaresNothingIsStoppedOnlyAtTheSecondMark() {
        try (TestNode node = TestNode.start("r1", Disk.empty(), new Counter(), "r1")) {
            GroupHandle<String, Long> group = node.join(node).group();
            assume(node.system(), group, 75, "0");
            assertThat(outcome(group.submit("1", TIMEOUT)).orElseThrow()).isEqualTo(1);

            assume(node.system(), group, 85, "0");
            assertThat(assertFull(outcome(group.submit("1", TIMEOUT))).reason())
                    .contains("mayGrow");
            assertThat(outcome(group.query("get", TIMEOUT)).orElseThrow()).isEqualTo(1);
        }
    }

    @Test
    void timersAndTheCommandsOfHandlersWaitForRoom() {
        try (AlarmNode node = AlarmNode.alone(Disk.empty(), "")) {
            node.write(Alarms.publish("out", "event"));
            // The timer is due once the group is full.
            node.machine.broken = true;
            node.write(new Alarms.Schedule("x", 1, 0));
            assume(node.system(), node.group(), 75, new Alarms.Read());
            node.machine.broken = false;
            AtomicInteger calls = new AtomicInteger();
            node.deliver(
                    Outbox.each(
                            "out",
                            next -> Optional.of(new Alarms.Note("h" + calls.incrementAndGet()))));

            node.await(() -> assertThat(node.machine.firedAtMillis).isNotEmpty());
            node.await(
                    () ->
                            assertThat(node.outbox("out").problem().orElse(""))
                                    .contains("r1 is full"));
            assertThat(node.counts().byLetter()).containsOnlyKeys("e");
            assertThat(
                            node.meters
                                    .get("ringfence.rejected")
                                    .tag("reason", "full")
                                    .counter()
                                    .count())
                    .isPositive();

            assume(node.system(), node.group(), 10, new Alarms.Read());
            node.awaitDelivered("out");
            node.await(() -> assertThat(node.counts().of("x")).isEqualTo(1));
            assertThat(node.counts().of("h")).isEqualTo(1);
            assertThat(calls).hasValue(1);
        }
    }

    /** The acknowledgement of an entry takes the node's level to the leader. */
    private static <C> void assume(
            ActorSystem<?> system, GroupHandle<C, ?> group, int percent, C harmless) {
        NodeHeap.of(system).assumePercent(percent);
        outcome(group.submit(harmless, TIMEOUT));
    }

    private static <R> Outcome<R> outcome(CompletionStage<Outcome<R>> request) {
        return request.toCompletableFuture().join();
    }

    private static Rejection assertFull(Outcome<?> outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
        Rejection rejection = ((Outcome.Rejected<?>) outcome).rejection();
        assertThat(rejection.full()).as(rejection.reason()).isTrue();
        assertThat(rejection.reason()).startsWith("r1 is full");
        return rejection;
    }
}
