package io.ringfence.hosts;

import static io.ringfence.Eventually.await;
import static io.ringfence.TestMember.done;
import static io.ringfence.api.Consistency.LOCAL;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestSettings;
import io.ringfence.api.GroupSession;
import io.ringfence.api.RingfenceClient;
import io.ringfence.machines.Registry;
import io.ringfence.machines.RegistryCommand;
import io.ringfence.machines.RegistryCommand.Get;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.RegistryReply;
import io.ringfence.protocol.MemberChange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicas join a running cluster that has Akka's resolver and default frame size. */
@Tag("ci")
class GuestClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String APPLICATION =
            """
            akka {
              actor.provider = cluster
              remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
              cluster.failure-detector.acceptable-heartbeat-pause = 1 minute
              cluster.downing-provider-class = akka.cluster.sbr.SplitBrainResolverProvider
            }
            """;

    /** The log is compacted early, so that a new replica needs a snapshot. */
    private static final String REPLICA =
            """
            ringfence {
              actor-system = guest
              join = on
              snapshots { every-entries = 10, tail-entries = 2, tail-size = 0, held-size = 0 }
            }
            """;

    /** The largest value that fits into a command in that cluster. */
    private static final byte[] LARGE = new byte[191 * 1024];

    @TempDir Path root;

    private final ActorSystem<Void> member =
            ActorSystem.create(
                    Behaviors.empty(),
                    "shop",
                    ConfigFactory.parseString(APPLICATION)
                            .withFallback(TestSettings.QUICK_CLUSTER)
                            .withFallback(ConfigFactory.load()));
    private final List<ReplicaHost<RegistryCommand, RegistryReply>> replicas = new ArrayList<>();

    @AfterEach
    void stop() {
        replicas.forEach(ReplicaHost::close);
        member.terminate();
        member.getWhenTerminated().toCompletableFuture().join();
    }

    private void start(String replica) throws InterruptedException {
        Config seeds =
                ConfigFactory.parseString(
                        "ringfence.replica = %s, akka.cluster.seed-nodes = [\"%s\"]"
                                .formatted(replica, Cluster.get(member).selfMember().address()));
        replicas.add(
                ReplicaSetup.of(
                                Group.of("stock", Registry.machine()).withVoters("r1", "r2", "r3"),
                                root.resolve(replica))
                        .withOverrides(
                                seeds.withFallback(TestSettings.QUICK_CLUSTER)
                                        .withFallback(
                                                ConfigFactory.parseString(REPLICA + APPLICATION)))
                        .withSystem(setup -> ActorSystem.create(Behaviors.empty(), "shop", setup))
                        .start());
    }

    @Test
    void itsMembersUseTheStateAndANewReplicaGetsIt() throws Exception {
        Cluster cluster = Cluster.get(member);
        cluster.manager().tell(Join.create(cluster.selfMember().address()));
        GroupSession<RegistryCommand, RegistryReply> service =
                RingfenceClient.get(member).group("stock", Registry.codec()).session();
        for (String replica : List.of("r1", "r2", "r3")) start(replica);
        for (int i = 0; i < 25; i++) done(service.submit(new Put("k" + i % 8, LARGE), TIMEOUT));

        start("r4");
        GroupHandle<RegistryCommand, RegistryReply> there =
                replicas.get(3).group().toCompletableFuture().join();
        done(there.change(MemberChange.add("r4"), TIMEOUT));
        await(
                () ->
                        assertThat(done(there.query(new Get("k7"), LOCAL, TIMEOUT)))
                                .isInstanceOf(RegistryReply.Value.class));

        String leader = there.status().toCompletableFuture().join().leader().orElseThrow();
        replicas.get(List.of("r1", "r2", "r3").indexOf(leader)).close();
        done(service.submit(new Put("k", LARGE), TIMEOUT));
        assertThat(done(there.query(new Get("k"), TIMEOUT)))
                .isInstanceOf(RegistryReply.Value.class);
    }
}
