package io.ringfence.internal.partition;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.internal.context.GroupEffects;
import io.ringfence.persistence.codec.EffectsCodec;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.effects.Acknowledgement;
import io.ringfence.protocol.effects.PendingEffects;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/** One epoch of a {@link Courier}. The results of its requests are handled on its own thread. */
final class CourierRun {
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    final RunningReplica<?, ?> replica;
    final GroupEffects effects;
    final MessageGate gate;
    private final Queue<Runnable> results = new ConcurrentLinkedQueue<>();

    CourierRun(RunningReplica<?, ?> replica, GroupEffects effects, MessageGate gate) {
        this.replica = replica;
        this.effects = effects;
        this.gate = gate;
    }

    <T> void then(CompletionStage<T> request, Consumer<T> handler) {
        request.thenAccept(
                result -> {
                    results.add(() -> handler.accept(result));
                    effects.wake();
                });
    }

    void acknowledge(
            Acknowledgement what, Optional<Payload> command, Consumer<Outcome<Payload>> handler) {
        Payload request = EffectsCodec.encode(what, command);
        then(
                replica.requester().requestRaw(ClientRequest.Kind.ACKNOWLEDGE, request, TIMEOUT),
                handler);
    }

    void handleResults() {
        for (Runnable next = results.poll(); next != null; next = results.poll()) next.run();
    }

    /** Waits until the outboxes have changed, or a request has its result. */
    @SuppressWarnings("ReferenceEquality") // a change gives another instance
    void await(PendingEffects seen, Duration atMost) throws InterruptedException {
        effects.await(() -> effects.pending() != seen || !results.isEmpty(), atMost);
    }

    /** The active state machine version. */
    int version() {
        return replica.shared().published().replica().orElseThrow().state().log().version();
    }
}
