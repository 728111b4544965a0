package io.ringfence.internal.runtime;

import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import io.ringfence.internal.config.HostPort;
import io.ringfence.protocol.replica.ReplicaState;
import java.util.List;
import java.util.function.Function;

/** What a program does with the actor systems of its node. */
public interface NodeProgram {
    /**
     * The settings of the next actor system, except those of the journal.
     *
     * @param seeds the first one may found the cluster
     */
    Config settings(List<HostPort> seeds);

    /**
     * Whether the cluster is the application's. Then only its first seed founds it, as always in
     * Akka, for there may be singletons of which each cluster would have one.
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

    /** Starts the group there. The actor system may end meanwhile. */
    void begin(ActorSystem<?> system);

    /** The Artery addresses of all nodes that are known now. May block. */
    List<HostPort> nodes();

    /** The group cannot be used from here now; the reason is a sentence for clients. */
    void unavailable(String reason);
}
