package io.ringfence.internal.node.membership;

import akka.actor.ActorContext;
import akka.actor.ActorIdentity;
import akka.actor.Identify;
import akka.cluster.UniqueAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the members that keep a restarted node out of the cluster. Akka admits the node only after
 * it has removed the previous member at that address, and removes no member while another is
 * unreachable. A node that is not a member has no heartbeats, so it pings the members that the
 * voters report as unreachable.
 */
final class JoinBlockers {
    private final ActorContext context;
    private final long timeoutMillis;
    private final Map<String, Long> unansweredSinceMillis = new HashMap<>();

    /** Takes the context of the downing actor, whose parent exists on every member. */
    JoinBlockers(ActorContext context, long timeoutMillis) {
        this.context = context;
        this.timeoutMillis = timeoutMillis;
    }

    /** Pings the suspects, and returns those that have not responded for the timeout. */
    List<UniqueAddress> among(List<UniqueAddress> suspects, long nowMillis) {
        List<UniqueAddress> blockers = new ArrayList<>();
        for (UniqueAddress suspect : suspects) {
            String id = suspect.toString();
            String path = context.parent().path().toStringWithAddress(suspect.address());
            context.actorSelection(path).tell(new Identify(id), context.self());
            long sinceMillis = unansweredSinceMillis.computeIfAbsent(id, any -> nowMillis);
            if (nowMillis - sinceMillis >= timeoutMillis) blockers.add(suspect);
        }
        return blockers;
    }

    /** An empty response may come from this node's own dead letters. */
    void onResponse(ActorIdentity response) {
        if (response.getActorRef().isEmpty()) return;
        unansweredSinceMillis.remove(String.valueOf(response.correlationId()));
    }
}
