package io.ringfence.protocol.internal.partition;

import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Backoff;
import io.ringfence.protocol.internal.effects.DeadLetter;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.Sent;
import io.ringfence.protocol.internal.partition.CourierPort.Result;
import java.util.Optional;

/**
 * Retries the received commands that the state machine has rejected, one at a time and in order. A
 * pass over all of them starts with each epoch, so a corrected release heals them. A retry that
 * fails writes nothing. The leader rejects the retry of one that follows another parked message.
 */
final class ParkedMessages {
    private static final Backoff BETWEEN_PASSES = new Backoff(1_000, 32_000);

    private final CourierPort port;
    private EventId tried = EventId.ZERO;
    private long nextMillis;
    private int passes;
    private boolean busy;

    ParkedMessages(CourierPort port) {
        this.port = port;
    }

    /** Returns the time at which something is due. */
    long advance() {
        OutboxQueue parked = port.committed().outbox(Envelope.PARKED);
        if (parked.isEmpty()) passes = 0;
        if (busy || parked.isEmpty()) return Courier.NEVER;
        if (port.nowMillis() < nextMillis) return nextMillis;
        if (parked.oldest().isPresent()) {
            attempt(Acknowledgement.Kind.ONE, parked.oldest().get());
            return Courier.NEVER;
        }
        Optional<DeadLetter> letter = parked.deadLetterAfter(tried);
        tried = letter.map(each -> each.event().id()).orElse(EventId.ZERO);
        if (letter.isPresent()) {
            attempt(Acknowledgement.Kind.DROP, letter.get().event());
            return Courier.NEVER;
        }
        if (passes == 0) port.parked(parked);
        nextMillis = port.nowMillis() + BETWEEN_PASSES.millisAfter(++passes);
        return nextMillis;
    }

    /** A message that an operator has retried waits in the outbox, and is a dead letter again. */
    private void attempt(Acknowledgement.Kind kind, OutboxEvent message) {
        busy = true;
        port.acknowledge(
                Acknowledgement.of(kind, Envelope.PARKED, message.id()),
                Optional.of(message.event()),
                result -> {
                    Optional<String> error = error(result);
                    if (kind == Acknowledgement.Kind.ONE && error.isPresent()) {
                        parkAgain(message, error.get());
                    } else {
                        onResult(result);
                    }
                });
    }

    private void parkAgain(OutboxEvent message, String error) {
        Acknowledgement dead =
                Acknowledgement.dead(Envelope.PARKED, message.id(), Sent.cause(error));
        port.acknowledge(dead, Optional.empty(), this::onResult);
    }

    private void onResult(Result result) {
        busy = false;
        if (result.reply().isEmpty() && error(result).isEmpty()) {
            nextMillis = port.nowMillis() + BETWEEN_PASSES.firstMillis();
        }
    }

    /** Present if the state machine has rejected the message, or if it awaits an upgrade. */
    private static Optional<String> error(Result result) {
        return result.rejection()
                .filter(why -> why instanceof Rejection.Failed || why.awaitsUpgrade())
                .map(Rejection::reason);
    }
}
