package io.ringfence.internal.leader;

import akka.actor.typed.ActorRef;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.RequestBatches;
import io.ringfence.internal.message.RouterMessage;
import io.ringfence.protocol.Payload;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Collects the answers that a leader gives while it handles one message, and sends them as one
 * message for each router.
 */
final class AnswerBatches {
    private final Map<ActorRef<RouterMessage>, List<RouterMessage.Settled>> waiting =
            new LinkedHashMap<>();

    /** Routers on other nodes that take several answers in one message; older versions do not. */
    private final Set<ActorRef<RouterMessage>> takers = new HashSet<>();

    /** That router can take several outcomes in one message. */
    void together(ActorRef<RouterMessage> router) {
        takers.add(router);
    }

    /** Routers get outcomes one by one until they ask again. */
    void forgetTakers() {
        takers.clear();
    }

    void add(Requests.Asker asker, Outcome<Payload> outcome) {
        waiting.computeIfAbsent(asker.replyTo(), router -> new ArrayList<>())
                .add(new RouterMessage.Settled(asker.id(), outcome));
    }

    void send() {
        if (waiting.isEmpty()) return;
        waiting.forEach(this::send);
        waiting.clear();
    }

    private void send(ActorRef<RouterMessage> router, List<RouterMessage.Settled> answers) {
        boolean here = !router.path().address().hasGlobalScope();
        if (answers.size() == 1 || !(here || takers.contains(router))) {
            answers.forEach(router::tell);
        } else if (here) {
            router.tell(new RouterMessage.SettledAll(answers));
        } else {
            RequestBatches.split(answers, a -> RequestBatches.size(a.outcome()))
                    .forEach(some -> router.tell(new RouterMessage.SettledAll(some)));
        }
    }
}
