package io.ringfence.internal.replica.core;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.persistence.JournalProtocol;
import io.ringfence.internal.replica.context.DataOwnership;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.persistence.Ownership;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.leader.ReadTime;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OwnedReplicaTest {
    private final ActorTestKit kit = ActorTestKit.create();
    private final ReplicaActor.Siblings siblings =
            new ReplicaActor.Siblings(kit.system().ignoreRef(), kit.system().ignoreRef());

    @AfterEach
    void end() {
        kit.shutdownTestKit();
    }

    @Test
    void aLateJournalResponseDoesNotFailAReplicaThatWaitsForItsData() {
        CompletableFuture<DataOwnership.Held> first = new CompletableFuture<>();
        CompletableFuture<DataOwnership.Held> second = new CompletableFuture<>();
        var ownerships = new ConcurrentLinkedQueue<>(List.of(first, second));
        TestProbe<DataOwnership.Held> begun = kit.createTestProbe();
        ActorRef<ReplicaMessage> replica =
                kit.spawn(
                        OwnedReplica.create(
                                ownerships::remove,
                                held -> {
                                    begun.ref().tell(held);
                                    return whileOwned();
                                },
                                siblings));
        DataOwnership.Held held = held();
        first.complete(held);
        assertThat(begun.receiveMessage()).isSameAs(held);

        held.lost().complete("the lock is lost");
        begun.awaitAssert(() -> assertThat(ownerships).hasSize(0));
        replica.<Object>unsafeUpcast().tell(JournalProtocol.WriteMessagesSuccessful$.MODULE$);
        DataOwnership.Held next = held();
        second.complete(next);

        assertThat(begun.receiveMessage()).isSameAs(next);
    }

    /** The leader asks once, and would wait for the state and for its results for ever. */
    @Test
    void theLeadersRequestsAreKeptWhileTheReplicaWaitsForItsLock() {
        CompletableFuture<DataOwnership.Held> lock = new CompletableFuture<>();
        TestProbe<LeaderMessage> leader = kit.createTestProbe();
        TestProbe<List<Optional<?>>> found = kit.createTestProbe();
        LocalLeaderRequests wishes = siblings.leaderRequests();
        ActorRef<ReplicaMessage> replica =
                kit.spawn(
                        OwnedReplica.create(
                                () -> lock,
                                held -> {
                                    found.ref().tell(List.of(wishes.state(), wishes.results()));
                                    return whileOwned();
                                },
                                siblings));
        var state = new ReplicaMessage.HandOverState(EntryId.of(2, 7), 1_000, leader.ref());
        var results = new ReplicaMessage.ReportResults(Term.of(2), leader.ref());
        replica.tell(state);
        replica.tell(results);
        lock.complete(held());

        found.expectMessage(List.of(Optional.of(state), Optional.of(results)));
    }

    @Test
    void aQueryIsRejectedWhileTheReplicaWaitsForItsLock() {
        TestProbe<LeaderMessage.QueryAnswered> leader = kit.createTestProbe();
        kit.spawn(OwnedReplica.create(CompletableFuture::new, held -> whileOwned(), siblings))
                .tell(
                        new ReplicaMessage.RunQuery(
                                7, Index.of(1), Payload.EMPTY, ReadTime.ZERO, false, leader.ref()));

        assertThat(leader.receiveMessage().outcome().toString()).contains("NotServing", "lock");
    }

    private static DataOwnership.Held held() {
        return new DataOwnership.Held(Ownership.BY_DIRECTORY, new CompletableFuture<>());
    }

    private static Behavior<ReplicaMessage> whileOwned() {
        return Behaviors.receive(ReplicaMessage.class)
                .onMessage(
                        OwnedReplica.Lost.class,
                        lost -> {
                            throw new OwnedReplica.DataLost(lost.cause());
                        })
                .build();
    }
}
