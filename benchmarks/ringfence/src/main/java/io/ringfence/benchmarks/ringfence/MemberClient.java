package io.ringfence.benchmarks.ringfence;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.GroupClient;
import io.ringfence.api.Outcome;
import io.ringfence.benchmarks.load.Client;
import io.ringfence.benchmarks.load.Site;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A client that is a member of the cluster, and has no replica.
 *
 * @param writer submits a command, with or without a session
 * @param puts creates the command that writes a key
 * @param gets creates the query that reads a key
 */
record MemberClient<C, R>(
        ActorSystem<Void> system,
        GroupClient<C, R> group,
        Writer<C, R> writer,
        BiFunction<String, byte[], C> puts,
        Function<String, C> gets)
        implements Client {
    interface Writer<C, R> {
        CompletionStage<Outcome<R>> submit(C command, Duration within);
    }

    /** The settings from {@code docs/use/java-api.md} for a service without a replica. */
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

    /** Starts an actor system that joins the cluster at that site. */
    static ActorSystem<Void> join(Site site, Config overrides) {
        String settings =
                SETTINGS.formatted(
                        Site.HOST,
                        site.clientPort(),
                        site.address(0, RingfenceNodes.CLUSTER),
                        site.address(Math.min(1, site.servers() - 1), RingfenceNodes.CLUSTER));
        return ActorSystem.create(
                Behaviors.empty(),
                "ringfence",
                overrides
                        .withFallback(ConfigFactory.parseString(settings))
                        .withFallback(ConfigFactory.load()));
    }

    @Override
    public CompletableFuture<?> put(String key, byte[] value) {
        return done(writer.submit(puts.apply(key, value), TIMEOUT));
    }

    @Override
    public CompletableFuture<?> get(String key) {
        return done(group.query(gets.apply(key), TIMEOUT));
    }

    static <R> CompletableFuture<?> done(CompletionStage<Outcome<R>> stage) {
        return stage.toCompletableFuture().thenApply(Outcome::orElseThrow);
    }

    @Override
    public void close() {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }
}
