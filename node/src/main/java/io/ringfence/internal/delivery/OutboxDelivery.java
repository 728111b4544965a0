package io.ringfence.internal.delivery;

import io.ringfence.LeaderTask;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.internal.context.GroupContext;
import io.ringfence.internal.context.GroupEffects;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.Published;
import io.ringfence.persistence.codec.EffectsCodec;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.effects.Acknowledgement;
import io.ringfence.protocol.effects.EventId;
import io.ringfence.protocol.effects.OutboxEvent;
import io.ringfence.protocol.effects.OutboxQueue;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers one outbox while this node leads. It reads the state that the local replica has applied,
 * so every event is committed, and it remembers nothing from one epoch to the next.
 */
public final class OutboxDelivery<E, C> implements LeaderTask {
    private static final Logger LOG = LoggerFactory.getLogger(OutboxDelivery.class);
    private static final int BATCH_EVENTS_MAX = 4_096;
    private static final long BATCH_BYTES_MAX = 4 << 20;
    private static final Duration ACKNOWLEDGE_TIMEOUT = Duration.ofSeconds(10);

    /** Handler calls that return no command share one acknowledgement, for at most this long. */
    private static final long UNACKNOWLEDGED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final GroupContext shared;
    private final GroupEffects effects;
    private final EventSourcedMachine<?, C, E, ?> machine;
    private final Outbox<E, C> outbox;
    private final Requester<C, ?> requester;

    // State of the current run.
    private EventId acknowledged;
    private int batchEvents;
    private int failures;

    public OutboxDelivery(
            GroupContext shared,
            EventSourcedMachine<?, C, E, ?> machine,
            Outbox<E, C> outbox,
            Requester<C, ?> requester) {
        this.shared = shared;
        this.effects = shared.decisions().effects();
        this.machine = machine;
        this.outbox = outbox;
        this.requester = requester;
    }

    @Override
    public void run(Leadership leadership) throws InterruptedException {
        acknowledged = EventId.ZERO;
        batchEvents = BATCH_EVENTS_MAX;
        try {
            while (leadership.isActive()) {
                List<OutboxEvent> batch = batch(effects.awaitEvents(outbox.name(), acknowledged));
                if (outbox instanceof Outbox.Each<E, C> each) deliver(each, batch, leadership);
                else deliver((Outbox.Batches<E, C>) outbox, batch, leadership);
            }
        } finally {
            succeeded();
        }
    }

    private List<OutboxEvent> batch(OutboxQueue queue) {
        List<OutboxEvent> batch = new ArrayList<>();
        long bytes = 0;
        for (OutboxEvent each : queue.events()) {
            batch.add(each);
            bytes += each.event().size();
            if (batch.size() == batchEvents || bytes >= BATCH_BYTES_MAX) break;
        }
        return batch;
    }

    private void deliver(
            Outbox.Batches<E, C> target, List<OutboxEvent> batch, Leadership leadership)
            throws InterruptedException {
        try {
            target.handler().handle(shared.group(), batch.stream().map(this::published).toList());
        } catch (Throwable e) {
            // Smaller batches get past the events before the one that fails.
            batchEvents = 1;
            failed(batch.get(0).id(), e, leadership);
            return;
        }
        batchEvents = Math.min(2 * batchEvents, BATCH_EVENTS_MAX);
        acknowledge(batch.get(batch.size() - 1).id(), Optional.empty(), leadership);
    }

    private void deliver(Outbox.Each<E, C> target, List<OutboxEvent> batch, Leadership leadership)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        EventId handled = acknowledged;
        for (OutboxEvent next : batch) {
            boolean overdue =
                    handled.isAfter(acknowledged)
                            && System.nanoTime() - startNanos > UNACKNOWLEDGED_NANOS;
            if (overdue || !leadership.isActive() || !effects.contains(outbox.name(), next.id())) {
                break;
            }
            Optional<Payload> command;
            try {
                command =
                        Objects.requireNonNull(
                                        target.handler().handle(published(next)),
                                        "the handler returned null")
                                .map(this::encode);
            } catch (Throwable e) {
                acknowledge(handled, Optional.empty(), leadership);
                failed(next.id(), e, leadership);
                return;
            }
            if (command.isPresent()) {
                // If the command is rejected, its event is the oldest one, which skip removes.
                acknowledge(handled, Optional.empty(), leadership);
                acknowledge(next.id(), command, leadership);
            }
            handled = next.id();
        }
        acknowledge(handled, Optional.empty(), leadership);
    }

    private Published<E> published(OutboxEvent e) {
        E event = machine.events().decode(e.event().toByteArray());
        return new Published<>(
                e.id().entry(), e.id().position(), Instant.ofEpochMilli(e.stampMillis()), event);
    }

    private Payload encode(C command) {
        Payload bytes = Payload.wrap(machine.codec().encodeCommand(command));
        int bytesMax = shared.settings().leader().commandBytesMax();
        if (bytes.size() <= bytesMax) return bytes;
        throw new IllegalArgumentException(new Rejection.TooLarge(bytes.size(), bytesMax).reason());
    }

    /** Repeats the acknowledgement until it is committed. The handler is not called again. */
    private void acknowledge(EventId upTo, Optional<Payload> command, Leadership leadership)
            throws InterruptedException {
        if (!upTo.isAfter(acknowledged)) return;
        Payload request = EffectsCodec.encode(new Acknowledgement(outbox.name(), upTo), command);
        for (Outcome<Payload> outcome = send(request);
                !(outcome instanceof Outcome.Done<Payload>);
                outcome = send(request)) {
            if (!leadership.isActive()) throw new InterruptedException("the epoch has ended");
            if (outcome instanceof Outcome.Rejected<Payload> o
                    && o.rejection() instanceof Rejection.Failed rejected) {
                String why =
                        "the command for event " + upTo + " was rejected: " + rejected.message();
                pause(upTo, why, null);
            } else {
                TimeUnit.MILLISECONDS.sleep(Backoff.after(1).toMillis());
            }
        }
        acknowledged = upTo;
        succeeded();
    }

    private Outcome<Payload> send(Payload request) throws InterruptedException {
        try {
            return requester
                    .requestRaw(ClientRequest.Kind.ACKNOWLEDGE, request, ACKNOWLEDGE_TIMEOUT)
                    .toCompletableFuture()
                    .get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("a request never completes exceptionally", e);
        }
    }

    private void failed(EventId event, Throwable thrown, Leadership leadership)
            throws InterruptedException {
        // The handler may have interrupted itself.
        Thread.interrupted();
        if (!leadership.isActive()) throw new InterruptedException("the epoch has ended");
        pause(
                event,
                "event " + event + ": " + FailureText.withClass(thrown),
                failures == 0 ? thrown : null);
    }

    /** Logs the failure and backs off. {@code thrown} may be null, to omit the stack trace. */
    private void pause(EventId event, String why, Throwable thrown) throws InterruptedException {
        failures++;
        effects.failed(outbox.name(), failures, why);
        Duration pause = Backoff.after(failures);
        LOG.warn(
                "the outbox {} of group {} is held up, and is tried again in {} ms: {}",
                outbox.name(),
                shared.group(),
                pause.toMillis(),
                why.replaceAll("\\R", " "),
                thrown);
        if (effects.awaitRemoval(outbox.name(), event, pause)) succeeded();
    }

    private void succeeded() {
        failures = 0;
        effects.succeeded(outbox.name());
    }
}
