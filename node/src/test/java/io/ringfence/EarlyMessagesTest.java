package io.ringfence;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.internal.membership.GroupNodes;
import io.ringfence.internal.message.StatusMessage;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Other nodes send to a restarted node before its groups have started. Artery's compression of
 * actor references would remember that these recipients do not exist, and then drop their messages.
 */
class EarlyMessagesTest {
    private static final String SETTINGS =
            """
            ringfence.actor-system = %s
            akka.actor.provider = cluster
            akka.remote.artery.advanced.compression {
              actor-refs.advertisement-interval = 100 ms
              manifests.advertisement-interval = 100 ms
            }
            """;

    /** Artery publishes this event when a node has sent its table of compressed manifests. */
    private static final String TABLE_RECEIVED =
            "akka.remote.artery.compress.CompressionProtocol"
                    + "$Events$ReceivedClassManifestCompressionTable";

    private static final int ADVERTISEMENTS = 3;

    @ParameterizedTest
    @ValueSource(strings = {"shared", "guest"})
    void aGroupReceivesMessagesFromANodeThatSentBeforeItStarted(String mode) throws Exception {
        Config over = ConfigFactory.parseString(SETTINGS.formatted(mode));
        ActorSystem<Void> node = start("r1", over);
        ActorSystem<Void> peer = start("r2", over);
        try {
            String path = node.address() + "/system/" + GroupNodes.nameOf("counter") + "/";
            ActorRef<StatusMessage> status =
                    ActorRefResolver.get(peer).resolveActorRef(path + GroupNodes.STATUS);
            TestProbe<StatusMessage.Reported> reports = TestProbe.create(peer);
            Runnable send = () -> status.tell(new StatusMessage.Report(reports.ref()));
            TestProbe<Object> tables = TestProbe.create(peer);
            peer.classicSystem()
                    .eventStream()
                    .subscribe(Adapter.toClassic(tables.ref()), Class.forName(TABLE_RECEIVED));
            Duration interval = Duration.ofMillis(20);
            peer.scheduler()
                    .scheduleWithFixedDelay(interval, interval, send, peer.executionContext());
            tables.receiveSeveralMessages(ADVERTISEMENTS, TestNode.TIMEOUT);

            Ringfence.get(node)
                    .init(Group.of("counter", new Counter(false)).withVoters("r1", "r2"));

            assertThat(reports.receiveMessage(TestNode.TIMEOUT).status().replica()).isEqualTo("r1");
        } finally {
            node.terminate();
            peer.terminate();
            node.getWhenTerminated().toCompletableFuture().join();
            peer.getWhenTerminated().toCompletableFuture().join();
        }
    }

    private static ActorSystem<Void> start(String replica, Config over) {
        return ActorSystem.create(
                Behaviors.empty(), "test", TestNode.config(replica, Disk.empty(), over));
    }
}
