package io.ringfence.internal.compat;

import static io.ringfence.api.internal.client.Actors.harmlessTwice;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.ClusterSingleton;
import akka.cluster.typed.SingletonActor;
import io.ringfence.RingfenceConfig;
import io.ringfence.internal.message.LeaderMessage;

/**
 * Builds before {@code c9f8fa4d} run their leader in a cluster singleton. Such a node hands the
 * singleton over when it leaves, and would wait for a long time if no node took it.
 */
public final class SingletonPlaceholder {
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
}
