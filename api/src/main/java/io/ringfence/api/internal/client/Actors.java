package io.ringfence.api.internal.client;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.typed.ClusterSingletonSettings;
import java.time.Duration;
import java.util.function.BiFunction;
import scala.Option;

/** Creates the behaviors and the settings with which actors start. */
public final class Actors {
    private Actors() {}

    /** The factory is called at each start and restart of the actor. */
    public static <T> Behavior<T> withTimers(
            BiFunction<ActorContext<T>, TimerScheduler<T>, Behavior<T>> factory) {
        return Behaviors.setup(context -> Behaviors.withTimers(own -> factory.apply(context, own)));
    }

    /**
     * Like {@link ActorRef#tell}, which throws an undeclared {@link InterruptedException} while a
     * top-level actor is starting. The thread keeps its interrupt status.
     */
    static <T> void tellUninterruptibly(ActorRef<T> actor, T message) {
        try {
            actor.tell(message);
        } catch (Exception e) {
            if (!(e instanceof InterruptedException)) throw e;
            tellUninterruptibly(actor, message);
            Thread.currentThread().interrupt();
        }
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
                // Not zero, for which Akka would use the downing provider's removal margin.
                .withRemovalMargin(Duration.ofMillis(1))
                .withHandoverRetryInterval(Duration.ofMillis(200));
    }
}
