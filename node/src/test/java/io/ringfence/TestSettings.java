package io.ringfence;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;

/** Settings for actor systems that share the CPU with many others. */
public final class TestSettings {
    /**
     * Short intervals for what Akka does periodically, so that members join and leave at once. On a
     * busy machine these steps only come later.
     */
    public static final Config QUICK_CLUSTER =
            ConfigFactory.parseString(
                    """
                    akka.cluster {
                      jmx.enabled = off
                      periodic-tasks-initial-delay = 20 ms
                      gossip-interval = 100 ms
                      leader-actions-interval = 50 ms
                      unreachable-nodes-reaper-interval = 100 ms
                    }
                    akka.remote.artery.advanced.shutdown-flush-timeout = 100 ms
                    """);

    /**
     * The short intervals of the profile {@code fast}, with timeouts that a busy machine does not
     * reach. A crash is still noticed at once, by the closed port. A test that waits for one of
     * these timeouts shortens it.
     */
    public static final Config REPLICA =
            ConfigFactory.parseString(
                    """
                    ringfence {
                      profile = fast
                      leader { election-timeout = 4 s, silence = 10 s, check-quorum = 10 s }
                      status-timeout = 2 s
                      # Heartbeats and gossip are a large part of what a test costs.
                      leader.heartbeat = 250 ms
                      downing.round = 80 ms
                    }
                    akka {
                      remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                      remote.artery.advanced.shutdown-flush-timeout = 100 ms
                      cluster.jmx.enabled = off
                      cluster.failure-detector {
                        heartbeat-interval = 500 ms
                        acceptable-heartbeat-pause = 10 s
                      }
                      # Terminating the actor system is a crash: the node does not leave first.
                      coordinated-shutdown.run-by-actor-system-terminate = off
                      coordinated-shutdown.run-by-jvm-shutdown-hook = off
                    }
                    """);

    /** Like {@link #REPLICA}, for nodes whose many groups each have heartbeats and ticks. */
    public static final Config PARTITIONS =
            ConfigFactory.parseString("ringfence { tick = 50 ms, leader.heartbeat = 500 ms }")
                    .withFallback(REPLICA);

    /** Like {@link #PARTITIONS}, for nodes whose operator has no token, and needs their data. */
    public static final Config INSPECTED =
            ConfigFactory.parseString("ringfence.inspector = on").withFallback(PARTITIONS);

    /** For a test of what a leader still does while its node leaves. */
    public static final Config LONG_SHUTDOWN =
            ConfigFactory.parseString(
                    """
                    ringfence.leader.drain = 20 s
                    akka.coordinated-shutdown {
                      default-phase-timeout = 30 s
                      phases.cluster-exiting.timeout = 30 s
                    }
                    """);

    private TestSettings() {}

    /** The configuration of a member without a replica, with that role. */
    public static Config service(String role) {
        String settings =
                """
                akka {
                  remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                  cluster.roles = [%s]
                  cluster.failure-detector.heartbeat-interval = 500 ms
                  cluster.failure-detector.acceptable-heartbeat-pause = 10 s
                }
                """
                        .formatted(role);
        Config reference = ConfigFactory.load();
        return ConfigFactory.parseString(settings)
                .withFallback(QUICK_CLUSTER)
                .withFallback(reference.getConfig("ringfence.profiles.fast"))
                .withFallback(reference.getConfig("ringfence.akka-defaults"))
                .withFallback(reference);
    }
}
