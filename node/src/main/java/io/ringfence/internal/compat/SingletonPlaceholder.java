package io.ringfence.internal.compat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.ClusterSingleton;
import akka.cluster.typed.ClusterSingletonSettings;
import akka.cluster.typed.SingletonActor;
import io.ringfence.RingfenceConfig;
import io.ringfence.internal.message.LeaderMessage;
import java.time.Duration;
import scala.Option;

/**
 * Builds before {@code c9f8fa4d} run their leader in a cluster singleton. Such a node hands the
 * singleton over when it leaves, and would wait for a long time if no node took it.
 */
public final class SingletonPlaceholder {
    /** Not zero, for which Akka would use the downing provider's removal margin. */
    private static final Duration REMOVAL_MARGIN = Duration.ofMillis(1);

    private static final Duration HAND_OVER_RETRY = Duration.ofMillis(200);

    private SingletonPlaceholder() {}

    public static void start(ActorSystem<?> system, String group) {
        Behavior<LeaderMessage> idle =
                Behaviors.receive(LeaderMessage.class)
                        .onMessage(LeaderMessage.Stop.class, m -> Behaviors.stopped())
                        .build();
        ClusterSingleton.get(system)
                .init(
                        SingletonActor.of(idle, "ringfence-leader-" + group)
                                .withSettings(harmlessTwice(system).withRole(RingfenceConfig.ROLE))
                                .withStopMessage(new LeaderMessage.Stop()));
    }

    /**
     * Ignores the application's removal margin and lease for singletons. Two instances at once are
     * harmless, and waiting would delay a leaving node.
     */
    public static ClusterSingletonSettings harmlessTwice(ActorSystem<?> system) {
        ClusterSingletonSettings all = ClusterSingletonSettings.create(system);
        return new ClusterSingletonSettings(
                        all.role(),
                        all.dataCenter(),
                        all.singletonIdentificationInterval(),
                        all.removalMargin(),
                        all.handOverRetryInterval(),
                        all.bufferSize(),
                        Option.empty())
                .withRemovalMargin(REMOVAL_MARGIN)
                .withHandoverRetryInterval(HAND_OVER_RETRY);
    }
}
