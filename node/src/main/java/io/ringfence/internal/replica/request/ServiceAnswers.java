package io.ringfence.internal.replica.request;

import akka.actor.typed.ActorRef;
import io.ringfence.api.internal.client.RequestBatches;
import io.ringfence.api.internal.wire.ClientWire;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Sends responses to remote clients, and batches those that are ready together. Thread-safe. */
final class ServiceAnswers {
    private record Pending(ActorRef<ClientWire.ToService> to, ClientWire.Response answer) {}

    private final Executor dispatcher;
    private final Queue<Pending> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean sendScheduled = new AtomicBoolean();

    /** Takes the responding actors' dispatcher, so that they finish their current work first. */
    ServiceAnswers(Executor dispatcher) {
        this.dispatcher = dispatcher;
    }

    void add(ActorRef<ClientWire.ToService> to, ClientWire.Response answer) {
        waiting.add(new Pending(to, answer));
        if (!sendScheduled.compareAndSet(false, true)) return;
        try {
            dispatcher.execute(this::send);
        } catch (RejectedExecutionException e) {
            // The actor system is terminating, so these are the last responses.
            send();
        }
    }

    private void send() {
        sendScheduled.set(false);
        Map<ActorRef<ClientWire.ToService>, List<ClientWire.Response>> all = new LinkedHashMap<>();
        for (Pending one = waiting.poll(); one != null; one = waiting.poll()) {
            all.computeIfAbsent(one.to(), service -> new ArrayList<>()).add(one.answer());
        }
        all.forEach(ServiceAnswers::send);
    }

    private static void send(ActorRef<ClientWire.ToService> to, List<ClientWire.Response> answers) {
        for (List<ClientWire.Response> some :
                RequestBatches.split(answers, a -> RequestBatches.size(a.outcome()))) {
            to.tell(some.size() == 1 ? some.get(0) : new ClientWire.ResponseBatch(some));
        }
    }
}
