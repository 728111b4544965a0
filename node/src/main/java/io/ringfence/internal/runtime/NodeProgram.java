package io.ringfence.internal.runtime;

import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import io.ringfence.protocol.replica.ReplicaState;
import java.util.List;
import java.util.function.Function;

/** The callbacks with which an application configures and uses its node's actor systems. */
public interface NodeProgram {
    /**
     * The settings of the next actor system, except those of the journal.
     *
     * @param seeds the first seed may bootstrap the cluster
     */
    Config settings(List<HostPort> seeds);

    /**
     * Whether the cluster is the application's. If so, only its first seed may bootstrap it, as
     * usual in Akka, because a second cluster would duplicate the application's singletons.
     */
    default boolean isGuest() {
        return false;
    }

    /**
     * Called before the first actor system is created, and throws if the node must not start.
     *
     * @param stored reads this node's replica of the group with that name, and blocks
     */
    default void check(Function<String, ReplicaState> stored) {}

    /** Creates the next actor system. Its name is a part of every node's address. */
    default ActorSystem<?> create(ActorSystemSetup setup) {
        return ActorSystem.create(Behaviors.empty(), "ringfence", setup);
    }

    /** Starts the groups. The actor system may terminate meanwhile. */
    void startGroups(ActorSystem<?> system);

    /** The Artery addresses of all nodes that are known now. May block. */
    List<HostPort> nodes();

    /** Reports that the groups are unavailable on this node. The reason is shown to clients. */
    void unavailable(String reason);
}
