package io.ringfence.benchmarks.ringfence;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.Outcome;
import io.ringfence.api.PartitionedClient;
import io.ringfence.api.RingfenceClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A service without a replica, which writes to {@link Host}s for each line of input. */
public final class PartitionsService {
    /** As in the manual. */
    private static final String SETTINGS =
            """
            akka {
              actor.provider = cluster
              actor.internal-dispatcher {
                fork-join-executor { parallelism-min = 1, parallelism-factor = 0.5 }
                throughput = 64
              }
              remote.artery {
                canonical { hostname = 127.0.0.1, port = 0 }
                advanced.maximum-frame-size = 2 MiB
                advanced.inbound-lanes = 1
                advanced.use-dispatcher = akka.actor.internal-dispatcher
              }
              cluster.seed-nodes = ["akka://ringfence@%s"]
              cluster.downing-provider-class = "io.ringfence.api.VotersDowning"
            }
            """;

    private PartitionsService() {}

    /** Takes the address of a node. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Config config =
                ConfigFactory.parseString(SETTINGS.replace("%s", arguments[0]))
                        .withFallback(ConfigFactory.load());
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "ringfence", config);
        MapLoad.KeyedMap machine = new MapLoad.KeyedMap();
        var map = RingfenceClient.get(system).partitioned("map", machine.codec(), machine::key);
        Host.serve(
                words ->
                        words[0].equals("pace")
                                ? pace(map, words)
                                : MapLoad.load(map::submit, words));
        system.terminate();
    }

    /** Like {@link MapLoad#load}, but the last word is the number of writes a second. */
    private static String pace(
            PartitionedClient<EventMap.Command, EventMap.Reply> map, String[] words) {
        int perSecond = Integer.parseInt(words[3]);
        List<CompletableFuture<Outcome<EventMap.Reply>>> writes = new ArrayList<>();
        long startNanos = System.nanoTime();
        for (long n = 0; n < Long.parseLong(words[2]) * perSecond; n++) {
            LockSupport.parkNanos(
                    startNanos + TimeUnit.SECONDS.toNanos(n) / perSecond - System.nanoTime());
            writes.add(
                    map.submit(MapLoad.anyWrite(words[1]), MapLoad.TIMEOUT).toCompletableFuture());
        }
        long done =
                writes.stream()
                        .map(CompletableFuture::join)
                        .filter(Outcome.Done.class::isInstance)
                        .count();
        return done + " " + (writes.size() - done);
    }
}
