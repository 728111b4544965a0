package io.ringfence.internal.node.runtime;

import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.Ownership;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** What differs between the host of an application and the host of the standalone server. */
public interface NodeProgram {
    /** Called once the data directory is locked, and before the database starts. */
    default void open(Path directory) throws InterruptedException {}

    /**
     * The settings of the next actor system, except those of the journal.
     *
     * @param seeds the first seed may bootstrap the cluster
     * @param own the address of this node, as the seeds have it if they list the node
     */
    Config settings(List<HostPort> seeds, String own);

    /**
     * Whether the application creates the actor systems. If so, the cluster is the application's
     * too, and only its first seed may bootstrap it, as usual in Akka, because a second cluster
     * would duplicate the application's singletons.
     */
    default boolean suppliesSystem() {
        return false;
    }

    /** See {@link Trial}. */
    default boolean isTrial() {
        return false;
    }

    /** Called before the first actor system is created, and throws if the node must not start. */
    default void check(Database database, Ownership ownership) {}

    /**
     * Creates the next actor system. Its name is a part of every node's address. Akka does not
     * terminate an actor system whose creation is interrupted, so another thread creates it.
     */
    default ActorSystem<?> create(ActorSystemSetup setup) {
        try {
            return CompletableFuture.supplyAsync(
                            () -> ActorSystem.create(Behaviors.empty(), "ringfence", setup),
                            work -> new Thread(work, "ringfence-start").start())
                    .join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) throw error;
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Called when the groups have started. The actor system may terminate meanwhile. */
    default void started(ActorSystem<?> system) {}

    /** The Artery addresses of all nodes that are known now. May block. */
    List<HostPort> nodes();

    /** Called after the last actor system, and before the database stops. */
    default void close() {}
}
