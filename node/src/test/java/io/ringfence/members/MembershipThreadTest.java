package io.ringfence.members;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.Cluster;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.TestNode;
import io.ringfence.api.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Nodes with a dedicated actor system that has one thread for actors, as on two CPUs. */
class MembershipThreadTest {
    private static final String[] VOTERS = {"r1", "r2"};
    private static final int THREADS = 2;
    private static final Config ALONE =
            ConfigFactory.parseString(
                    """
                    ringfence.actor-system = alone
                    akka.actor.default-dispatcher.fork-join-executor.parallelism-max = 1
                    """);

    private final CompletableFuture<Void> over = new CompletableFuture<>();
    private final List<TestNode> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        over.complete(null);
        TestNode.closeAll(nodes);
    }

    private TestNode start(String replica) {
        TestNode node = TestNode.start(replica, Disk.empty(), new Counter(), ALONE, VOTERS);
        nodes.add(node);
        return node.join(nodes.get(0));
    }

    private void occupyMembership(TestNode node) {
        ActorSystem system = Adapter.toClassic(node.system());
        CompletableFuture<Void> begun = new CompletableFuture<>();
        system.dispatchers()
                .lookup(Cluster.get(system).settings().UseDispatcher())
                .execute(
                        () -> {
                            begun.complete(null);
                            // Unlike join(), this makes no pool start another thread.
                            Semaphore released = new Semaphore(0);
                            over.thenRun(released::release);
                            released.acquireUninterruptibly();
                        });
        begun.join();
    }

    @Test
    @DisplayName("G3 writes do not wait while Akka's membership is busy")
    void writesGoOnWhileMembershipIsBusy() {
        for (String voter : VOTERS) start(voter);
        assertThat(nodes.get(0).done("1")).isEqualTo(1);

        for (int thread = 0; thread < THREADS; thread++) nodes.forEach(this::occupyMembership);

        assertThat(nodes.get(0).group().submit("1", TestNode.TIMEOUT))
                .succeedsWithin(TestNode.TIMEOUT)
                .isInstanceOf(Outcome.Done.class);
    }

    /** One actor answers all requests to join, and a slow node may take seconds for a burst. */
    @Test
    void heartbeatsAreAnsweredWhileOneActorOfMembershipIsBusy() {
        TestNode node = start("r1");
        ActorSystem system = Adapter.toClassic(node.system());

        occupyMembership(node);

        var receiver = system.actorSelection("/system/cluster/heartbeatReceiver");
        assertThat(receiver.resolveOne(TestNode.TIMEOUT)).succeedsWithin(TestNode.TIMEOUT);
    }

    @Test
    void downingWaitsForTheThreadThatHeartbeatsWaitFor() {
        ActorSystem system = Adapter.toClassic(start("r1").system());
        String heartbeats = "akka.remote.artery.advanced.use-control-stream-dispatcher";

        assertThat(Cluster.get(system).downingProvider().downingActorProps().get().dispatcher())
                .isEqualTo(system.settings().config().getString(heartbeats));
    }
}
