package io.ringfence.protocol.internal.session;

import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.PendingEffects;
import java.util.Optional;

/**
 * Which received messages have to follow a parked or a held one (ADR 0069). A message is parked
 * only after those that it follows were decided, so it precedes the held ones whatever its id is.
 */
public record MessageOrder(OutboxQueue parked, OutboxQueue held) {
    public static MessageOrder of(PendingEffects effects) {
        return new MessageOrder(effects.outbox(Envelope.PARKED), effects.outbox(Envelope.HELD));
    }

    boolean isEmpty() {
        return parked.isEmpty() && held.isEmpty();
    }

    /** The parked message that a held one waits for. */
    public Optional<EventId> parkedBefore(OutboxEvent message) {
        return parked.firstOf(held.keyOf(message), message.pair());
    }

    public boolean followsHeld(OutboxEvent message) {
        return held.firstOf(held.keyOf(message), message.pair())
                .filter(message.id()::isAfter)
                .isPresent();
    }

    /** Why that held message cannot be retried yet. */
    public Optional<String> whyStillHeld(EventId id) {
        OutboxEvent message = held.get(id).orElse(null);
        if (message == null) return Optional.empty();
        Optional<String> why = parkedBefore(message).map(MessageOrder::behind);
        if (why.isPresent() || !followsHeld(message)) return why;
        return Optional.of("an earlier message with its key is still held");
    }

    /** Why that parked message cannot be retried yet. Only earlier builds park two of a pair. */
    public Optional<String> whyStillParked(EventId id) {
        return parked.get(id)
                .or(() -> parked.deadLetter(id).map(letter -> letter.event()))
                .flatMap(
                        message ->
                                parked.firstOf(parked.keyOf(message), message.pair())
                                        .filter(message.firstId()::isAfter))
                .map(MessageOrder::behind);
    }

    /** The reason, and the remedy. It quotes no key, so any client may see it. */
    public static String behind(EventId parked) {
        return ("waiting for the parked message " + parked)
                + ": deploy a release that accepts it, or give it up with ringfence outbox drop "
                + (Envelope.PARKED + " " + parked);
    }
}
