package io.ringfence.benchmarks.ringfence;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.GroupClient;
import io.ringfence.api.Outcome;
import io.ringfence.api.RingfenceClient;
import io.ringfence.benchmarks.load.Client;
import io.ringfence.benchmarks.load.Site;
import io.ringfence.machines.Registry;
import io.ringfence.machines.RegistryCommand;
import io.ringfence.machines.RegistryReply;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Ringfence by its actor API: the client is a member of the cluster that has no replica. */
public final class RingfencePeer extends RingfenceNodes {
    /** As {@code docs/use/java-api.md} has it for a service without a replica. */
    private static final String SETTINGS =
            """
            akka {
              loglevel = ERROR
              stdout-loglevel = ERROR
              actor.provider = cluster
              actor.internal-dispatcher {
                fork-join-executor { parallelism-min = 1, parallelism-factor = 0.5 }
                throughput = 64
              }
              remote.artery {
                canonical { hostname = %s, port = %d }
                advanced {
                  maximum-frame-size = 2 MiB
                  inbound-lanes = 1
                  use-dispatcher = akka.actor.internal-dispatcher
                  use-control-stream-dispatcher = akka.actor.internal-dispatcher
                }
              }
              cluster {
                seed-nodes = ["akka://ringfence@%s", "akka://ringfence@%s"]
                downing-provider-class = "io.ringfence.api.VotersDowning"
              }
            }
            """;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Override
    public Client connect(Site site) throws Exception {
        leaderPort(site);
        Config settings =
                ConfigFactory.parseString(
                        SETTINGS.formatted(
                                Site.HOST,
                                site.clientPort(),
                                site.address(0, CLUSTER),
                                site.address(1, CLUSTER)));
        ActorSystem<Void> system =
                ActorSystem.create(
                        Behaviors.empty(),
                        "ringfence",
                        settings.withFallback(ConfigFactory.load()));
        return new Member(system, RingfenceClient.get(system).group("registry", Registry.codec()));
    }

    private record Member(
            ActorSystem<Void> system, GroupClient<RegistryCommand, RegistryReply> registry)
            implements Client {
        @Override
        public CompletableFuture<?> put(String key, byte[] value) {
            return done(registry.submit(new RegistryCommand.Put(key, value), TIMEOUT));
        }

        @Override
        public CompletableFuture<?> get(String key) {
            return done(registry.query(new RegistryCommand.Get(key), TIMEOUT));
        }

        private static CompletableFuture<?> done(CompletionStage<Outcome<RegistryReply>> stage) {
            return stage.toCompletableFuture().thenApply(Member::requireDone);
        }

        private static RegistryReply requireDone(Outcome<RegistryReply> outcome) {
            if (outcome instanceof Outcome.Done<RegistryReply> done) return done.result();
            throw new IllegalStateException(outcome.toString());
        }

        @Override
        public void close() {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }
}
