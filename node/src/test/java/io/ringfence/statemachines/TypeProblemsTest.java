package io.ringfence.statemachines;

import static io.ringfence.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.CoordinatedShutdown;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Afterwards;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.HostedGroup;
import io.ringfence.ReplicaSetup;
import io.ringfence.Ringfence;
import io.ringfence.TestHosts;
import io.ringfence.TestMember;
import io.ringfence.TestNode;
import io.ringfence.TestSettings;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.replica.Event.GroupFounded;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The start of groups whose state machine has values that cannot be stored. */
class TypeProblemsTest {
    private static final Duration WITHIN = Duration.ofSeconds(60);
    private static final Config DEFAULT = ConfigFactory.parseString("ringfence.profile = default");
    private static final String[] VOTERS = {"r1", "r2", "r3"};

    /** Its empty state is read back as another one. */
    private static final Counter FAULTY = new Counter(false, state -> state == 0 ? -1 : state);

    private final List<TestNode> nodes = new ArrayList<>();

    @TempDir Path root;

    /** Its events are not sealed, so that JSON cannot read them. */
    public static final class Unsealed
            implements EventSourced<Long, Unsealed.Add, Unsealed.Event, Long> {
        public record Add(long amount) {}

        public interface Event {}

        public record Added(long amount) implements Event {}

        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Decision<Event, Long> decide(Long state, Context context, Add command) {
            return Decision.persist(new Added(command.amount()), state);
        }

        @Override
        public Long apply(Long state, Event event) {
            return state + ((Added) event).amount();
        }
    }

    @AfterEach
    void stop() {
        TestNode.closeAll(nodes);
        nodes.clear();
    }

    private void start(Counter machine, List<Disk> disks) {
        for (int i = 0; i < VOTERS.length; i++) {
            nodes.add(TestNode.start(VOTERS[i], disks.get(i), machine, DEFAULT, VOTERS));
        }
        nodes.forEach(node -> node.join(nodes.get(0)));
    }

    private static long add(GroupHandle<String, Long> group) {
        return TestMember.done(group.session().submit("1", WITHIN));
    }

    @Test
    @Tag("ci")
    void aNewGroupOfThreeFailsButOneWithDataStartsAndRebuildsAWipedReplica() {
        List<Disk> disks = List.of(Disk.empty(), Disk.empty(), Disk.empty());
        Queue<Object> written = new ConcurrentLinkedQueue<>();
        disks.forEach(disk -> disk.watch(written::add));

        start(FAULTY, disks);

        for (TestNode node : nodes) {
            assertThat(node.system().getWhenTerminated()).succeedsWithin(WITHIN);
            assertThat(Ringfence.afterwards(node.system())).isEqualTo(Afterwards.FAIL);
            assertThat(CoordinatedShutdown.get(node.system()).getShutdownReason().toString())
                    .contains("the new group counter does not start", "read back as -1");
        }
        assertThat(written).noneMatch(GroupFounded.class::isInstance);

        stop();
        start(new Counter(), disks);
        assertThat(add(nodes.get(0).group())).isOne();
        nodes.get(0).awaitCaughtUp();

        stop();
        start(FAULTY, List.of(disks.get(0), disks.get(1), Disk.empty()));
        assertThat(add(nodes.get(0).group())).isEqualTo(2);
        nodes.get(0).awaitCaughtUp();
        assertThat(nodes.get(2).local()).isEqualTo(2);
    }

    @Test
    void initRejectsANewGroupOfOne() {
        assertThatThrownBy(
                        () -> nodes.add(TestNode.start("r1", Disk.empty(), FAULTY, DEFAULT, "r1")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("the new group counter does not start", "read back as -1");
    }

    @Test
    @Tag("ci")
    void aHostRejectsANewGroupUnlessAnotherOneHasData() throws Exception {
        var counter = Group.of("counter", new Counter()).withVoters("r1");
        var unsealed = Group.of("unsealed", new Unsealed()).withVoters("r1");

        assertThatThrownBy(() -> setup(counter).withGroup(unsealed).start().close())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("the new group unsealed does not start", "Event");
        assertThat(ProcessHandle.allProcesses().map(p -> p.info().commandLine().orElse("")))
                .noneMatch(line -> line.contains(root.toString()));

        try (var host = setup(counter).start()) {
            assertThat(add(host.group().toCompletableFuture().join())).isOne();
        }
        try (var host = setup(counter).withGroup(unsealed).start()) {
            assertThat(add(host.group().toCompletableFuture().join())).isEqualTo(2);
            HostedGroup<Unsealed.Add, Long> failed = host.group(unsealed);
            await(() -> assertThat(failed.serving()).isInstanceOf(ServingState.Poisoned.class));
            assertThat(failed.readiness().toCompletableFuture().join().toString())
                    .contains("the new group unsealed does not start");
            var refused = failed.submit(new Unsealed.Add(1), Duration.ofMillis(100));
            assertThat(refused.toCompletableFuture().join().toString())
                    .contains("the new group unsealed does not start");
            assertThat(add(host.group().toCompletableFuture().join())).isEqualTo(3);
        }
    }

    private ReplicaSetup<String, Long> setup(Group<Long, String, Long> group) {
        return TestHosts.alone(group, root.resolve("r1"), TestSettings.QUICK_CLUSTER);
    }
}
