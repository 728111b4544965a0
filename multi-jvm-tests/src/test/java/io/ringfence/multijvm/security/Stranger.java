package io.ringfence.multijvm.security;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.http.tls.PemFiles;
import io.ringfence.multijvm.harness.TestCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** An actor system in this JVM that tries to join a cluster, again and again. */
final class Stranger implements AutoCloseable {
    private static final int END_SECONDS = 20;

    private final ActorSystem<Void> system;

    private Stranger(Config config) {
        this.system = ActorSystem.create(Behaviors.empty(), "ringfence", config);
    }

    /** An actor system without TLS. */
    static Stranger plain(TestCluster cluster) {
        return new Stranger(config(cluster, "akka.remote.artery.transport = tcp"));
    }

    /** An actor system that presents a certificate, and trusts that CA. */
    static Stranger showing(TestCluster cluster, PemFiles own, Path authority) {
        String tls =
                """
                akka.remote.artery {
                  transport = tls-tcp
                  ssl {
                    ssl-engine-provider =
                      "akka.remote.artery.tcp.ssl.RotatingKeysSSLEngineProvider"
                    rotating-keys-engine {
                      cert-file = "%s"
                      key-file = "%s"
                      ca-cert-file = "%s"
                    }
                  }
                }
                """;
        return new Stranger(
                config(cluster, tls.formatted(own.certificate(), own.key(), authority)));
    }

    private static Config config(TestCluster cluster, String transport) {
        List<String> seeds =
                cluster.nodes().stream()
                        .map(n -> "\"akka://ringfence@" + n.address() + "\"")
                        .toList();
        String settings =
                """
                akka {
                  remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                  cluster { roles = [service], seed-nodes = %s }
                  coordinated-shutdown.run-by-jvm-shutdown-hook = off
                  loglevel = OFF
                  stdout-loglevel = OFF
                }
                akka.cluster.shutdown-after-unsuccessful-join-seed-nodes = off
                """
                        .formatted(seeds);
        Config reference = ConfigFactory.load();
        return ConfigFactory.parseString(settings)
                .withFallback(ConfigFactory.parseString(transport))
                .withFallback(reference.getConfig("ringfence.profiles.default"))
                .withFallback(reference.getConfig("ringfence.akka-defaults"))
                .withFallback(reference)
                .resolve();
    }

    /** Its address, as the nodes print it. */
    String address() {
        return Cluster.get(system).selfMember().address().hostPort();
    }

    boolean isMember() {
        return Cluster.get(system).selfMember().status().equals(MemberStatus.up());
    }

    /** Leaves the cluster, if it is in one. */
    @Override
    public void close() {
        CoordinatedShutdown.get(system)
                .runAll(CoordinatedShutdown.unknownReason())
                .toCompletableFuture()
                .completeOnTimeout(null, END_SECONDS, TimeUnit.SECONDS)
                .join();
    }
}
