package io.ringfence.internal.partition;

import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.effects.Acknowledgement;
import io.ringfence.protocol.effects.DeadLetter;
import io.ringfence.protocol.effects.Envelope;
import io.ringfence.protocol.effects.EventId;
import io.ringfence.protocol.effects.OutboxEvent;
import io.ringfence.protocol.effects.OutboxQueue;
import io.ringfence.protocol.effects.PendingEffects;
import io.ringfence.protocol.effects.Sent;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retries the received commands that the state machine has rejected, one at a time and in order. A
 * pass over all of them starts with each epoch, so a corrected release heals them. A retry that
 * fails writes nothing. For the courier's thread.
 */
final class ParkedMessages {
    private static final Logger LOG = LoggerFactory.getLogger(ParkedMessages.class);
    private static final Duration PAUSE_FIRST = Duration.ofSeconds(1);
    private static final int DOUBLINGS_MAX = 5;

    private final CourierRun run;
    private EventId tried = EventId.ZERO;
    private Deadline next = Deadline.after(Duration.ZERO);
    private int passes;
    private boolean busy;

    ParkedMessages(CourierRun run) {
        this.run = run;
    }

    /** Like {@link Line#advance}. */
    Optional<Duration> advance(PendingEffects committed) {
        OutboxQueue parked = committed.outbox(Envelope.PARKED);
        if (parked.isEmpty()) passes = 0;
        if (busy || parked.isEmpty()) return Optional.empty();
        if (!next.isOver()) return Optional.of(next.left());
        if (parked.oldest().isPresent()) {
            attempt(Acknowledgement.Kind.ONE, parked.oldest().get());
            return Optional.empty();
        }
        Optional<DeadLetter> letter = parked.deadLetterAfter(tried);
        tried = letter.map(each -> each.event().id()).orElse(EventId.ZERO);
        if (letter.isPresent()) {
            attempt(Acknowledgement.Kind.DROP, letter.get().event());
            return Optional.empty();
        }
        if (passes == 0) warn(parked);
        next = Deadline.after(PAUSE_FIRST.multipliedBy(1L << Math.min(passes++, DOUBLINGS_MAX)));
        return Optional.of(next.left());
    }

    private void warn(OutboxQueue parked) {
        LOG.warn(
                "{} has parked messages that its state machine rejects: {}. The first: {}",
                run.replica.shared().group(),
                parked.deadLetters().size(),
                parked.deadLetters().iterator().next().cause().error().replaceAll("\\R", " "));
    }

    /** A message that an operator has retried waits in the outbox, and is a dead letter again. */
    private void attempt(Acknowledgement.Kind kind, OutboxEvent message) {
        busy = true;
        run.acknowledge(
                Acknowledgement.of(kind, Envelope.PARKED, message.id()),
                Optional.of(message.event()),
                outcome -> {
                    if (kind == Acknowledgement.Kind.ONE
                            && outcome instanceof Outcome.Rejected<Payload> rejected
                            && rejected.rejection() instanceof Rejection.Failed failed) {
                        Acknowledgement dead =
                                Acknowledgement.dead(
                                        Envelope.PARKED,
                                        message.id(),
                                        Sent.cause(failed.message()));
                        run.acknowledge(dead, Optional.empty(), this::onOutcome);
                    } else {
                        onOutcome(outcome);
                    }
                });
    }

    private void onOutcome(Outcome<Payload> outcome) {
        busy = false;
        boolean decided =
                outcome instanceof Outcome.Done<Payload>
                        || (outcome instanceof Outcome.Rejected<Payload> rejected
                                && rejected.rejection() instanceof Rejection.Failed);
        if (!decided) next = Deadline.after(PAUSE_FIRST);
    }
}
