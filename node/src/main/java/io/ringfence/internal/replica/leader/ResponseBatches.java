package io.ringfence.internal.replica.leader;

import akka.actor.typed.ActorRef;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Backlogs;
import io.ringfence.api.internal.client.RequestBatches;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.protocol.Payload;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects a leader's responses while it handles a message, and sends one batch per router. */
final class ResponseBatches {
    private final Map<ActorRef<RouterMessage>, List<RouterMessage.Settled>> waiting =
            new LinkedHashMap<>();

    private final Backlogs backlogs;

    ResponseBatches(Backlogs backlogs) {
        this.backlogs = backlogs;
    }

    void add(Requests.Caller caller, Outcome<Payload> outcome) {
        caller.span().accept(outcome);
        waiting.computeIfAbsent(caller.replyTo(), router -> new ArrayList<>())
                .add(new RouterMessage.Settled(caller.id(), outcome));
    }

    /** Adds the state machine's reply, which may be large, if the router's node has room for it. */
    void addReply(Requests.Caller caller, Outcome<Payload> outcome, boolean isWrite) {
        add(caller, backlogs.admit(caller.replyTo(), outcome, isWrite));
    }

    void send() {
        if (waiting.isEmpty()) return;
        waiting.forEach(this::send);
        waiting.clear();
    }

    private void send(ActorRef<RouterMessage> router, List<RouterMessage.Settled> responses) {
        boolean local = !router.path().address().hasGlobalScope();
        if (responses.size() == 1) {
            router.tell(responses.get(0));
        } else if (local) {
            router.tell(new RouterMessage.SettledAll(responses));
        } else {
            RequestBatches.split(responses, a -> RequestBatches.size(a.outcome()))
                    .forEach(some -> router.tell(new RouterMessage.SettledAll(some)));
        }
    }
}
