package io.ringfence.internal.replica.delivery;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.api.internal.codec.AwaitsUpgrade;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.GroupEffects;
import io.ringfence.persistence.internal.codec.EffectsCodec;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What all deliveries of events and messages share: their requests, the results of those, and the
 * stop at a gap. One thread makes the decisions of a run. Any thread may post a result to it.
 */
public final class DeliveryRun {
    /** The cause of a stop that an operator has asked for. */
    public static final String REWOUND = "rewound";

    private static final Logger LOG = LoggerFactory.getLogger(DeliveryRun.class);

    private final GroupContext shared;
    private final GroupEffects effects;
    private final Requester<?, ?> requester;
    private final Duration timeout;
    private final Queue<Runnable> results = new ConcurrentLinkedQueue<>();

    /**
     * @param requester of the group whose outboxes are delivered
     * @param timeout of each request
     */
    public DeliveryRun(GroupContext shared, Requester<?, ?> requester, Duration timeout) {
        this.shared = shared;
        this.effects = shared.effects();
        this.requester = requester;
        this.timeout = timeout;
    }

    /** Changes an outbox of this group, and decides the command in the same entry. */
    public CompletionStage<Outcome<Payload>> acknowledge(
            Acknowledgement what, Optional<Payload> command) {
        return requester.send(
                new Operation.Acknowledge(EffectsCodec.encode(what, command)), timeout);
    }

    /**
     * A linearizable read, which ends the epoch of a leader that was replaced. Such a leader would
     * take the progress of its successor for a gap.
     */
    public CompletionStage<Outcome<Payload>> confirmEpoch() {
        return requester.send(new Operation.Members(), timeout);
    }

    /**
     * Reports an outbox that waits until an operator accepts its gap.
     *
     * @param why ends with the advice that the command completes
     * @param kind see {@link io.ringfence.outbox.OutboxStatus#stopped}
     */
    public void stop(String outbox, int failures, String why, String kind) {
        String advice = why + ", run: ringfence outbox accept " + outbox;
        if (kind.equals(REWOUND)) {
            LOG.warn("the outbox {} of group {} has stopped: {}", outbox, shared.group(), advice);
        } else {
            LOG.error("the outbox {} of group {} has stopped: {}", outbox, shared.group(), advice);
        }
        effects.stopped(outbox, failures, advice, kind);
    }

    /** Notes the entity of an event that only a later release can read. Returns the advice. */
    String awaitsUpgrade(AwaitsUpgrade failure, boolean holdsUpAll) {
        shared.types().refused(failure);
        return FailureText.part(failure)
                + ". Roll forward to deliver the event"
                + (holdsUpAll
                        ? ", or give it up with ringfence outbox skip. All later events wait behind"
                                + " it"
                        : ". Only the later events with its key wait behind it");
    }

    /** Passes the result to the handler on the run's thread. */
    public <T> void then(CompletionStage<T> request, Consumer<T> handler) {
        request.thenAccept(result -> post(() -> handler.accept(result)));
    }

    /** Thread-safe. */
    void post(Runnable result) {
        results.add(result);
        effects.wake();
    }

    /** Waits until the outboxes have changed or results have arrived, and handles the results. */
    public void await(BooleanSupplier changed, Duration atMost) throws InterruptedException {
        effects.await(() -> !results.isEmpty() || changed.getAsBoolean(), atMost);
        for (Runnable next = results.poll(); next != null; next = results.poll()) next.run();
    }

    /** Blocks until the request has its outcome. */
    public static Outcome<Payload> outcomeOf(CompletionStage<Outcome<Payload>> request)
            throws InterruptedException {
        try {
            return request.toCompletableFuture().get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("a request never completes exceptionally", e);
        }
    }
}
