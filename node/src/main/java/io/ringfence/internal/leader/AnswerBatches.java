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

/** Collects a leader's responses while it handles a message, and sends one batch per router. */
final class AnswerBatches {
    private final Map<ActorRef<RouterMessage>, List<RouterMessage.Settled>> waiting =
            new LinkedHashMap<>();

    /** Remote routers that accept batched responses. Earlier releases do not. */
    private final Set<ActorRef<RouterMessage>> takers = new HashSet<>();

    void together(ActorRef<RouterMessage> router) {
        takers.add(router);
    }

    /** Remote routers get single responses until they announce support for batches again. */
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
