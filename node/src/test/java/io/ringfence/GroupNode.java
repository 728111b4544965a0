package io.ringfence;

import static io.ringfence.TestNode.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.Outcome;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** A node in this JVM with one group of any state machine, which is named {@link #GROUP}. */
final class GroupNode<C, R> implements AutoCloseable {
    static final String GROUP = "counter";

    final GroupHandle<C, R> group;
    final ActorSystem<Void> system;

    /** Starts a node, which has yet to join a cluster. */
    GroupNode(String replica, Disk disk, Group<?, C, R> definition, String settings) {
        Config over = ConfigFactory.parseString("ringfence { " + settings + " }");
        system =
                ActorSystem.create(Behaviors.empty(), "test", TestNode.config(replica, disk, over));
        group = Ringfence.get(system).init(definition);
    }

    GroupNode<C, R> join(GroupNode<?, ?> seed) {
        Cluster.get(system)
                .manager()
                .tell(Join.create(Cluster.get(seed.system).selfMember().address()));
        return this;
    }

    static <T> T done(CompletionStage<Outcome<T>> request) {
        return request.toCompletableFuture().join().orElseThrow();
    }

    R submit(C command) {
        return done(group.submit(command, TIMEOUT));
    }

    Outcome<R> submit(EntryId session, long sequence, C command) {
        InSession numbered = new InSession(session, sequence, 1);
        return group.submit(command, numbered, TIMEOUT).toCompletableFuture().join();
    }

    R query(C query) {
        return done(group.query(query, TIMEOUT));
    }

    EntryId openSession() {
        return done(group.openSession(TIMEOUT)).id();
    }

    ReplicaStatus status() {
        return group.status().toCompletableFuture().join();
    }

    /** Returns when the snapshot is stored. */
    EntryId snapshot() {
        EntryId at = done(group.snapshot(TIMEOUT));
        await(() -> assertThat(status().snapshot()).isEqualTo(at));
        return at;
    }

    void await(Runnable assertion) {
        TestProbe.create(system)
                .awaitAssert(
                        TIMEOUT,
                        Duration.ofMillis(20),
                        () -> {
                            assertion.run();
                            return null;
                        });
    }

    @Override
    public void close() {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }
}
