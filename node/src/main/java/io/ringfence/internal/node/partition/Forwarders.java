package io.ringfence.internal.node.partition;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import io.ringfence.internal.replica.peers.GroupNodes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The actors at the paths by which other nodes address a partition. They outlive its replicas on
 * this node, because Akka caches the actor of a path: messages would never reach a second actor
 * with the same path. Thread-safe.
 */
final class Forwarders {
    private static final List<String> NAMES =
            List.of(
                    GroupNodes.REPLICA,
                    GroupNodes.ROUTER,
                    GroupNodes.STATUS,
                    GroupNodes.SUCCESSION,
                    GroupNodes.GATEWAY);

    private final ActorRefResolver resolver;
    private volatile Map<String, ActorRef<Object>> targets = Map.of();
    private volatile boolean takesClients;

    Forwarders(ActorSystem<?> system, String group) {
        this.resolver = ActorRefResolver.get(system);
        Behavior<Void> parent =
                Behaviors.setup(
                        context -> {
                            for (String name : NAMES) {
                                context.spawn(
                                        forwarder(name), name, DispatcherSelector.sameAsParent());
                            }
                            return Behaviors.empty();
                        });
        system.systemActorOf(
                parent,
                GroupNodes.nameOf(group),
                DispatcherSelector.fromConfig("ringfence.dispatcher"));
    }

    private Behavior<Object> forwarder(String name) {
        boolean gateway = name.equals(GroupNodes.GATEWAY);
        return Behaviors.receiveMessage(
                message -> {
                    ActorRef<Object> target = targets.get(name);
                    if (target != null && (takesClients || !gateway)) target.tell(message);
                    return Behaviors.same();
                });
    }

    /** Forwards to the children of that actor. */
    void to(ActorRef<?> replica) {
        Map<String, ActorRef<Object>> children = new HashMap<>();
        for (String name : NAMES) {
            children.put(name, resolver.resolveActorRef(replica.path().child(name).toString()));
        }
        targets = children;
    }

    /** Drops all messages, as a node that is down would. */
    void clear() {
        targets = Map.of();
    }

    /** A replica that is no member may know no leader, so new clients must not choose it. */
    void takeClients(boolean takes) {
        takesClients = takes;
    }
}
