package io.ringfence.internal.replica.delivery;

import io.ringfence.LeaderTask;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.api.internal.codec.AwaitsUpgrade;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.GroupEffects;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.Published;
import io.ringfence.outbox.internal.Position;
import io.ringfence.outbox.internal.PositionedTarget;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Backoff;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.PendingEffects;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers one outbox while this node leads. It reads the state that the local replica has applied,
 * so every event is committed.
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
    private final HandlerCodec<E, C> codec;
    private final Outbox<E, C> outbox;
    private final Requester<C, ?> requester;
    private final HandlerCalls calls;

    /** Present for a handler that stores its position. */
    private final Optional<PositionedWrites<E>> positioned;

    // State of the current run.
    private Leadership leadership;
    private DeliveryRun run;
    private EventId acknowledged;
    private int batchEvents;
    private int failures;
    private boolean positionChecked;

    public OutboxDelivery(
            GroupContext shared,
            EventSourcedMachine<?, C, E, ?> machine,
            Outbox<E, C> outbox,
            Requester<C, ?> requester) {
        this.shared = shared;
        this.effects = shared.effects();
        this.codec = new HandlerCodec<>(shared, machine);
        this.outbox = outbox;
        this.requester = requester;
        this.calls = new HandlerCalls(shared, outbox.name());
        Duration timeout = shared.settings().groups().statementTimeout();
        this.positioned =
                positionedTarget(outbox)
                        .map(
                                target ->
                                        new PositionedWrites<>(
                                                shared, outbox.name(), target, timeout));
    }

    @SuppressWarnings("unchecked") // such a target gets the events of its BatchHandler
    private static <E> Optional<PositionedTarget<Published<E>>> positionedTarget(
            Outbox<E, ?> outbox) {
        return outbox instanceof Outbox.Batches<E, ?> batches
                        && batches.handler() instanceof PositionedTarget<?> target
                ? Optional.of((PositionedTarget<Published<E>>) target)
                : Optional.empty();
    }

    /** Synchronized, because the next run may start before this one has returned. */
    @Override
    public synchronized void run(Leadership current) throws InterruptedException {
        leadership = current;
        run = new DeliveryRun(shared, requester, ACKNOWLEDGE_TIMEOUT);
        acknowledged = EventId.ZERO;
        batchEvents = BATCH_EVENTS_MAX;
        positionChecked = positioned.isEmpty();
        try {
            while (leadership.isActive()) {
                try {
                    if (positionChecked) deliverNext();
                    else checkPosition(positioned.orElseThrow());
                } catch (HandlerCalls.Unwanted e) {
                    succeeded();
                }
            }
        } finally {
            calls.close();
            succeeded();
        }
    }

    /** Runs also while the outbox is empty, so that a stop shows at once and can be accepted. */
    private void checkPosition(PositionedWrites<E> writes)
            throws InterruptedException, HandlerCalls.Unwanted {
        String subject = "the position of the read model";
        boolean accepted = effects.isAccepted(outbox.name());
        PendingEffects pending = effects.pending();
        Position position;
        try {
            position =
                    calls.call(
                            subject,
                            writes.write(leadership.token(), pending, List::of),
                            () -> true);
        } catch (ExecutionException e) {
            failed(subject, e.getCause(), () -> !accepted && effects.isAccepted(outbox.name()));
            return;
        }
        if (effects.isAccepted(outbox.name())) {
            LOG.info(
                    "the outbox {} of group {} continues after event {}: an operator accepted the"
                            + " position of its read model",
                    outbox.name(),
                    shared.group(),
                    position.event());
        }
        positionChecked = true;
        succeeded();
        // Records what leaders wrote before data format 3, so that a gap in it is noticed too.
        if (position.event().isAfter(pending.written(outbox.name()))
                && position.event().entry().compareTo(leadership.token()) < 0) {
            acknowledge(position.event(), Optional.empty());
        }
    }

    private void deliverNext() throws InterruptedException, HandlerCalls.Unwanted {
        PendingEffects pending = effects.awaitEvents(outbox.name(), acknowledged);
        if (outbox instanceof Outbox.Each<E, C> each && each.handler().policy().isPresent()) {
            calls.close();
            new ConcurrentDelivery<>(codec, each, run).run(leadership);
            return;
        }
        List<OutboxEvent> batch = batch(pending.outbox(outbox.name()).after(acknowledged));
        if (outbox instanceof Outbox.Each<E, C> each) deliver(each, batch);
        else deliver(batch, traced(batch, batchCall(pending, batch)));
    }

    private Callable<?> traced(List<OutboxEvent> batch, Callable<?> call) {
        return () -> shared.traces().deliver(outbox.name(), batch, call);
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

    private Callable<?> batchCall(PendingEffects pending, List<OutboxEvent> batch) {
        if (positioned.isPresent()) {
            return positioned.get().write(leadership.token(), pending, () -> published(batch));
        }
        return () -> {
            ((Outbox.Batches<E, C>) outbox).handler().handle(shared.group(), published(batch));
            return null;
        };
    }

    private void deliver(List<OutboxEvent> batch, Callable<?> call)
            throws InterruptedException, HandlerCalls.Unwanted {
        EventId first = batch.get(0).id();
        EventId last = batch.get(batch.size() - 1).id();
        String subject = batch.size() == 1 ? "event " + first : "events " + first + " to " + last;
        int size = batchEvents;
        // After a failure, smaller batches get past the events before the one that fails.
        batchEvents = 1;
        try {
            calls.call(subject, call, () -> isWaiting(first));
        } catch (ExecutionException e) {
            failed(subject, e.getCause(), () -> !isWaiting(first));
            return;
        }
        batchEvents = Math.min(2 * size, BATCH_EVENTS_MAX);
        acknowledge(last, Optional.empty());
    }

    private void deliver(Outbox.Each<E, C> target, List<OutboxEvent> batch)
            throws InterruptedException, HandlerCalls.Unwanted {
        long startNanos = System.nanoTime();
        EventId handled = acknowledged;
        for (OutboxEvent next : batch) {
            boolean overdue =
                    handled.isAfter(acknowledged)
                            && System.nanoTime() - startNanos > UNACKNOWLEDGED_NANOS;
            if (overdue || !leadership.isActive() || !isWaiting(next.id())) break;
            Optional<Payload> command;
            try {
                command = call(target, next, handled);
            } catch (ExecutionException e) {
                acknowledge(handled, Optional.empty());
                failed("event " + next.id(), e.getCause(), () -> !isWaiting(next.id()));
                return;
            }
            if (command.isPresent()) {
                // If the command is rejected, its event is the oldest one, which skip removes.
                acknowledge(handled, Optional.empty());
                acknowledge(next.id(), command);
            }
            handled = next.id();
        }
        acknowledge(handled, Optional.empty());
    }

    private Optional<Payload> call(Outbox.Each<E, C> target, OutboxEvent next, EventId handled)
            throws ExecutionException, InterruptedException, HandlerCalls.Unwanted {
        return calls.call(
                "event " + next.id(),
                () -> codec.handle(target, next),
                () -> {
                    // The event of a slow call becomes the oldest one, which skip removes.
                    acknowledge(handled, Optional.empty());
                    return isWaiting(next.id());
                });
    }

    private boolean isWaiting(EventId event) {
        return effects.contains(outbox.name(), event);
    }

    /**
     * For a read model a retried dead letter is a new event, because its position only advances.
     */
    private List<Published<E>> published(List<OutboxEvent> batch) {
        return batch.stream()
                .map(each -> codec.published(positioned.isPresent() ? each : each.first()))
                .toList();
    }

    /** Repeats the acknowledgement until it is committed. The handler is not called again. */
    private void acknowledge(EventId upTo, Optional<Payload> command) throws InterruptedException {
        if (!upTo.isAfter(acknowledged)) return;
        Acknowledgement done = new Acknowledgement(outbox.name(), upTo, positioned.isPresent());
        while (true) {
            Outcome<Payload> outcome = DeliveryRun.outcomeOf(run.acknowledge(done, command));
            if (outcome instanceof Outcome.Done<Payload>) break;
            checkActive();
            if (outcome instanceof Outcome.Rejected<Payload> o
                    && (o.rejection() instanceof Rejection.Failed
                            || o.rejection().full()
                            || OutboxQueue.isCauseOf(o.rejection()))) {
                String why =
                        "the command for event "
                                + upTo
                                + " was rejected: "
                                + o.rejection().reason();
                pause(why, null, () -> !isWaiting(upTo));
            } else {
                if (outcome instanceof Outcome.Rejected<Payload> o
                        && o.rejection().awaitsUpgrade()) {
                    effects.failed(
                            outbox.name(),
                            ++failures,
                            "event " + upTo + ": " + o.rejection().reason());
                }
                TimeUnit.MILLISECONDS.sleep(Backoff.DEFAULT.firstMillis());
            }
        }
        acknowledged = upTo;
        positioned.ifPresent(writes -> writes.acknowledged(upTo));
        succeeded();
    }

    private void checkActive() throws InterruptedException {
        if (!leadership.isActive()) throw new InterruptedException("the epoch has ended");
    }

    private void failed(String subject, Throwable thrown, BooleanSupplier over)
            throws InterruptedException {
        checkActive();
        if (thrown instanceof PositionCheck.Mismatch mismatch) {
            stop(mismatch);
            return;
        }
        if (thrown instanceof AwaitsUpgrade later) {
            pause(subject + ": " + run.awaitsUpgrade(later, true), null, over);
            return;
        }
        pause(subject + ": " + FailureText.withClass(thrown), failures == 0 ? thrown : null, over);
    }

    /** Waits for an operator, or for the next check: the database may have been put right. */
    private void stop(PositionCheck.Mismatch mismatch) throws InterruptedException {
        DeliveryRun.outcomeOf(run.confirmEpoch());
        checkActive();
        positionChecked = false;
        positioned.orElseThrow().refused(mismatch.found);
        String why = mismatch.getMessage() + ". To continue with the read model as it is";
        run.stop(outbox.name(), ++failures, why, mismatch.kind);
        effects.await(() -> effects.isAccepted(outbox.name()), backoff());
    }

    private Duration backoff() {
        return Duration.ofMillis(Backoff.DEFAULT.millisAfter(failures));
    }

    /** Logs the failure and backs off. {@code thrown} may be null, to omit the stack trace. */
    private void pause(String why, Throwable thrown, BooleanSupplier over)
            throws InterruptedException {
        failures++;
        effects.failed(outbox.name(), failures, why);
        Duration pause = backoff();
        LOG.warn(
                "the outbox {} of group {} is held up, and is tried again in {} ms: {}",
                outbox.name(),
                shared.group(),
                pause.toMillis(),
                why.replaceAll("[\\p{Cc}\\v]", " "),
                thrown);
        if (effects.await(over, pause) && positionChecked) succeeded();
    }

    private void succeeded() {
        failures = 0;
        effects.succeeded(outbox.name());
    }
}
