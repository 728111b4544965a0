package io.ringfence.members;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Counter;
import io.ringfence.Disk;
import io.ringfence.Group;
import io.ringfence.Ringfence;
import io.ringfence.TestMember;
import io.ringfence.TestNode;
import io.ringfence.internal.replica.message.StatusMessage;
import io.ringfence.internal.replica.peers.GroupNodes;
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
        try (TestMember r1 = start("r1", over);
                TestMember r2 = start("r2", over)) {
            ActorSystem<Void> node = r1.system();
            ActorSystem<Void> peer = r2.system();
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
        }
    }

    private static TestMember start(String replica, Config over) {
        return new TestMember(TestNode.config(replica, Disk.empty(), over));
    }
}
