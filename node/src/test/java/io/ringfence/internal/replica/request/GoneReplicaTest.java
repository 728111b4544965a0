package io.ringfence.internal.replica.request;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.api.Consistency;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.context.Contexts;
import io.ringfence.internal.replica.context.GroupClock;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.message.ReaderMessage;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.values.Roster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Reads on a node whose replica cannot read its journal. */
class GoneReplicaTest {
    private final Config config =
            RingfenceConfig.load(
                    ConfigFactory.parseString(
                            "ringfence.replica = r1, akka.actor.provider = local"));
    private final ActorTestKit kit = ActorTestKit.create("test", config);
    private final PublishedState published = new PublishedState();
    private final GroupContext shared =
            Contexts.of(Roster.of("g", "r1"), config, GroupClock.system(), published);
    private final ActorRef<ReplicaMessage> replica = kit.<ReplicaMessage>createTestProbe().getRef();
    private final ActorRef<RouterMessage> router = kit.<RouterMessage>createTestProbe().getRef();
    private final ActorRef<ReaderMessage> reader =
            kit.spawn(ReaderActor.create(shared, replica, router));

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    private CompletableFuture<Outcome<Payload>> read() {
        CompletableFuture<Outcome<Payload>> outcome = new CompletableFuture<>();
        reader.tell(
                new ReaderMessage.Take(
                        new ClientRequest(
                                new Operation.Query(Payload.EMPTY, Consistency.LOCAL),
                                Duration.ofDays(1),
                                outcome::complete)));
        return outcome;
    }

    @Test
    void readsAreRejectedOnceTheReplicaHasFailed() {
        CompletableFuture<Outcome<Payload>> before = read();
        published.serving(new ServingState.Poisoned("its journal is damaged"));
        Duration soon = Duration.ofSeconds(20);
        assertThat(before).succeedsWithin(soon).asString().contains("its journal is damaged");
        assertThat(read()).succeedsWithin(soon).asString().contains("its journal is damaged");
    }
}
