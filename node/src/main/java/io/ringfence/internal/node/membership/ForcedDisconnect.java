package io.ringfence.internal.node.membership;

import akka.Done;
import akka.actor.ActorRef;
import akka.actor.CoordinatedShutdown;
import akka.actor.PoisonPill;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes connections that keep an actor system from terminating. Artery waits indefinitely for the
 * other side to close (akka-core #30326), so a node could not release its port while a peer is
 * paused.
 */
public final class ForcedDisconnect {
    private static final Logger LOG = LoggerFactory.getLogger(ForcedDisconnect.class);

    /** Artery's own flush takes up to 1 s (akka.remote.artery.advanced.shutdown-flush-timeout). */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Each open TCP connection has an actor at this path. */
    private static final String CONNECTIONS = "/system/IO-TCP/selectors/*/*";

    private ForcedDisconnect() {}

    /** Call it once, when the actor system starts. */
    public static void prepare(ActorSystem<?> system) {
        CoordinatedShutdown.get(system)
                .addTask(
                        CoordinatedShutdown.PhaseActorSystemTerminate(),
                        "ringfence-farewell",
                        () -> {
                            system.scheduler()
                                    .scheduleOnce(
                                            TIMEOUT,
                                            () -> closeConnections(system),
                                            system.executionContext());
                            return CompletableFuture.completedFuture(Done.getInstance());
                        });
    }

    /** Runs only if the actor system has not terminated, because its scheduler stops with it. */
    private static void closeConnections(ActorSystem<?> system) {
        LOG.warn(
                "the actor system has not ended within {} s, because a node that it "
                        + "talked to is paused or cut off: closing its connections",
                TIMEOUT.toSeconds());
        Adapter.toClassic(system)
                .actorSelection(CONNECTIONS)
                .tell(PoisonPill.getInstance(), ActorRef.noSender());
    }
}
