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
import io.ringfence.protocol.internal.effects.StateUnavailable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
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

    private static final Duration REST_MAX = Duration.ofSeconds(2);
    private static final Duration RECHECK = Duration.ofSeconds(1);

    /** Handler calls that return no command share one acknowledgement, for at most this long. */
    private static final long UNACKNOWLEDGED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final GroupContext shared;
    private final GroupEffects effects;
    private final HandlerCodec<E, C> codec;
    private final Outbox<E, C> outbox;
    private final Requester<C, ?> requester;
    private final HandlerCalls calls;
    private final CatchUpPace pace = new CatchUpPace();

    /** Present for a handler that stores its position. */
    private final Optional<PositionedWrites<E>> positioned;

    // State since the start of the run, or since the last rewind.
    private Leadership leadership;
    private DeliveryRun run;
    private WaitingEvents waiting;
    private EventId handled;
    private EventId acknowledged;
    private long acknowledgedNanos;
    private int batchEvents;
    private int failures;
    private boolean positionChecked;
    private boolean wasUnreadable;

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
        try {
            while (leadership.isActive()) {
                begin();
                if (waiting.maySubscribe()) subscribe();
                else deliverUntilRewind();
                succeeded();
            }
        } finally {
            calls.close();
            succeeded();
        }
    }

    private void begin() throws InterruptedException {
        run = new DeliveryRun(shared, requester, ACKNOWLEDGE_TIMEOUT);
        waiting =
                new WaitingEvents(
                        shared,
                        outbox.name(),
                        EntityOutboxes.subscription(outbox),
                        leadership.token());
        handled = EventId.ZERO;
        acknowledged = EventId.ZERO;
        acknowledgedNanos = System.nanoTime() - UNACKNOWLEDGED_NANOS;
        batchEvents = BATCH_EVENTS_MAX;
        positionChecked = positioned.isEmpty();
        positioned.ifPresent(PositionedWrites::begin);
    }

    /** Any entry adds the subscription, but an idle group has none. */
    private void subscribe() throws InterruptedException {
        Acknowledgement nothing = new Acknowledgement(outbox.name(), EventId.ZERO);
        DeliveryRun.outcomeOf(run.acknowledge(nothing, Optional.empty()));
        effects.await(
                () -> !waiting.maySubscribe(), Duration.ofMillis(Backoff.DEFAULT.firstMillis()));
    }

    private void deliverUntilRewind() throws InterruptedException {
        while (leadership.isActive() && waiting.isCurrent()) {
            try {
                if (!positionChecked) checkPosition(positioned.orElseThrow());
                else if (waiting.hasAfter(handled)) deliverNext();
                else idle();
            } catch (HandlerCalls.Unwanted e) {
                succeeded();
            } catch (StateUnavailable e) {
                unreadable(e);
            }
        }
        acknowledgeHandled();
    }

    private void idle() throws InterruptedException {
        if (unacknowledgedNanosLeft() <= 0) acknowledgeHandled();
        if (failures > 0 && !waiting.awaitsUpgrade()) succeeded();
        if (failures == 0 && waiting.awaitsUpgrade()) {
            effects.failed(
                    outbox.name(),
                    ++failures,
                    "the consumer gets events from data format 6 on: upgrade all nodes, and"
                            + " activate the release");
        }
        effects.await(
                () -> waiting.hasAfter(handled) || !waiting.isCurrent(),
                handled.isAfter(acknowledged)
                        ? Duration.ofNanos(unacknowledgedNanosLeft())
                        : RECHECK);
    }

    private long unacknowledgedNanosLeft() {
        return acknowledgedNanos + UNACKNOWLEDGED_NANOS - System.nanoTime();
    }

    /** A snapshot may have replaced a segment, so only a second failure is reported. */
    private void unreadable(StateUnavailable e) throws InterruptedException {
        acknowledgeHandled();
        if (wasUnreadable) pause("the events cannot be read: " + e.getMessage(), null, () -> false);
        else TimeUnit.MILLISECONDS.sleep(Backoff.DEFAULT.firstMillis());
        wasUnreadable = true;
    }

    /** Runs also while the outbox is empty, so that a stop shows at once and can be accepted. */
    private void checkPosition(PositionedWrites<E> writes)
            throws InterruptedException, HandlerCalls.Unwanted {
        String subject = "the position of the read model";
        boolean accepted = effects.isAccepted(outbox.name());
        Backlog backlog = waiting.read();
        if (!waiting.isCurrent(backlog)) return;
        Position position;
        try {
            position =
                    calls.call(
                            subject,
                            writes.write(leadership.token(), backlog, List::of),
                            waiting::isCurrent);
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
        // Records what earlier leaders wrote, or a consumer's start, so that a gap is noticed.
        if (position.event().isAfter(backlog.effects().written(outbox.name()))
                && position.event().entry().compareTo(leadership.token()) < 0) {
            handled(position.event());
            acknowledgeHandled();
        }
    }

    private void deliverNext() throws InterruptedException, HandlerCalls.Unwanted {
        if (outbox instanceof Outbox.Each<E, C> each && each.handler().policy().isPresent()) {
            calls.close();
            new ConcurrentDelivery<>(codec, each, run, waiting).run(leadership);
            return;
        }
        long restNanos = deliverBatch();
        if (restNanos <= 0) return;
        if (restNanos > unacknowledgedNanosLeft()) acknowledgeHandled();
        TimeUnit.NANOSECONDS.sleep(Math.min(restNanos, REST_MAX.toNanos()));
    }

    /** Returns how long to rest, in nanoseconds. */
    private long deliverBatch() throws InterruptedException, HandlerCalls.Unwanted {
        Backlog backlog = waiting.read();
        if (!waiting.isCurrent(backlog)) return 0;
        long startNanos = System.nanoTime();
        List<OutboxEvent> batch = batch(backlog);
        wasUnreadable = false;
        if (batch.isEmpty()) passErased(backlog);
        else if (outbox instanceof Outbox.Each<E, C> each) deliver(each, batch);
        else deliver(batch, traced(batch, batchCall(backlog, batch)));
        // Events in the heap take room until they are acknowledged.
        if (unacknowledgedNanosLeft() <= 0 || backlog.effects().outbox(outbox.name()).size() > 0) {
            acknowledgeHandled();
        }
        if (failures > 0 || !Backlog.feedHasAfter(backlog.effects(), outbox.name(), handled)) {
            return 0;
        }
        return pace.afterBatch(
                batch.size(),
                System.nanoTime() - startNanos,
                backlog.at().value(),
                backlog.recordsInFeed(),
                shared.budget().groups());
    }

    /** No read model has stored the id of an erased record as its position. */
    private void passErased(Backlog backlog) throws InterruptedException {
        EventId last = backlog.lastInFeed();
        if (!last.isAfter(handled)) return;
        acknowledgeHandled();
        commit(
                waiting.untilRewind(new Acknowledgement(outbox.name(), last), List.of()),
                Optional.empty());
    }

    private Callable<?> traced(List<OutboxEvent> batch, Callable<?> call) {
        return () -> shared.traces().deliver(outbox.name(), batch, call);
    }

    private List<OutboxEvent> batch(Backlog backlog) {
        List<OutboxEvent> batch = new ArrayList<>();
        long bytesMax =
                backlog.consumer().isPresent() ? WaitingEvents.READ_BYTES_MAX : BATCH_BYTES_MAX;
        long bytes = 0;
        Iterator<OutboxEvent> events = backlog.after(handled);
        while (batch.size() < batchEvents && bytes < bytesMax && events.hasNext()) {
            OutboxEvent next = events.next();
            batch.add(next);
            bytes += next.event().size() + next.metadata().sizeBytes();
        }
        return batch;
    }

    private Callable<?> batchCall(Backlog backlog, List<OutboxEvent> batch) {
        if (positioned.isPresent()) {
            return positioned
                    .get()
                    .write(
                            leadership.token(),
                            backlog,
                            () -> batch.stream().map(codec::placed).toList());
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
            calls.call(subject, call, () -> isStillWanted(first));
        } catch (ExecutionException e) {
            failed(subject, e.getCause(), () -> !waiting.contains(first));
            return;
        }
        batchEvents = Math.min(2 * size, BATCH_EVENTS_MAX);
        handled(last);
    }

    /** The batch is read again after a while, so that it has no event that was erased meanwhile. */
    private void deliver(Outbox.Each<E, C> target, List<OutboxEvent> batch)
            throws InterruptedException, HandlerCalls.Unwanted {
        long endNanos = System.nanoTime() + RECHECK.toNanos();
        int from = 0;
        while (from < batch.size() && System.nanoTime() - endNanos < 0) {
            List<OutboxEvent> rest = batch.subList(from, batch.size());
            CallSeries.End end = call(target, rest);
            handled(rest, end.handled());
            from += end.handled();
            if (end.failure().isPresent()) {
                EventId id = batch.get(from).id();
                failed("event " + id, end.failure().get(), () -> !waiting.contains(id));
                return;
            }
            if (end.command().isPresent()) acknowledge(batch.get(from++), end.command());
            else if (end.handled() == 0) return;
            if (unacknowledgedNanosLeft() <= 0) acknowledgeHandled();
        }
    }

    private CallSeries.End call(Outbox.Each<E, C> target, List<OutboxEvent> events)
            throws InterruptedException, HandlerCalls.Unwanted {
        Leadership epoch = leadership;
        WaitingEvents wanted = waiting;
        CallSeries series =
                new CallSeries(
                        events,
                        next -> epoch.isActive() && wanted.contains(next.id()),
                        next -> codec.handle(target, next));
        try {
            return calls.call(
                    () -> "event " + events.get(series.current()).id(),
                    series,
                    () -> {
                        int current = series.current();
                        handled(events, current);
                        return isStillWanted(events.get(current).id());
                    });
        } catch (ExecutionException e) {
            return new CallSeries.End(
                    series.current(), Optional.empty(), Optional.of(e.getCause()));
        }
    }

    /** The event of a slow call becomes the oldest one, which skip removes. */
    private boolean isStillWanted(EventId event) throws InterruptedException {
        acknowledgeHandled();
        return waiting.contains(event);
    }

    private List<Published<E>> published(List<OutboxEvent> batch) {
        return batch.stream().map(codec::published).toList();
    }

    private void handled(List<OutboxEvent> events, int count) {
        if (count > 0) handled(events.get(count - 1).id());
    }

    private void handled(EventId upTo) {
        handled = handled.max(upTo);
        positioned.ifPresent(writes -> writes.written(upTo));
        if (failures > 0) succeeded();
    }

    private void acknowledgeHandled() throws InterruptedException {
        if (!handled.isAfter(acknowledged)) return;
        Acknowledgement done = new Acknowledgement(outbox.name(), handled, positioned.isPresent());
        commit(waiting.untilRewind(done, List.of()), Optional.empty());
    }

    private void acknowledge(OutboxEvent event, Optional<Payload> command)
            throws InterruptedException, HandlerCalls.Unwanted {
        // If the command is rejected, its event is the oldest one, which skip removes.
        acknowledgeHandled();
        commit(
                waiting.withCommandFor(new Acknowledgement(outbox.name(), event.id()), event),
                command);
        if (event.id().isAfter(acknowledged)) throw new HandlerCalls.Unwanted();
    }

    /**
     * Repeats the acknowledgement until it is committed, and does not call the handler again. A
     * rejected command is given up if the delivery has to start again.
     */
    private void commit(Acknowledgement done, Optional<Payload> command)
            throws InterruptedException {
        EventId upTo = done.upTo();
        while (true) {
            Outcome<Payload> outcome = DeliveryRun.outcomeOf(run.acknowledge(done, command));
            if (waiting.isDone(outcome)) break;
            checkActive();
            if (outcome instanceof Outcome.Rejected<Payload> o
                    && (o.rejection() instanceof Rejection.Failed
                            || o.rejection().full()
                            || OutboxQueue.isCauseOf(o.rejection()))) {
                if (!waiting.isCurrent()) return;
                String why =
                        "the command for event "
                                + upTo
                                + " was rejected: "
                                + o.rejection().reason();
                pause(why, null, () -> !waiting.contains(upTo));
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
        handled = handled.max(upTo);
        acknowledged = upTo;
        acknowledgedNanos = System.nanoTime();
        succeeded();
    }

    private void checkActive() throws InterruptedException {
        if (!leadership.isActive()) throw new InterruptedException("the epoch has ended");
    }

    private void failed(String subject, Throwable thrown, BooleanSupplier over)
            throws InterruptedException {
        checkActive();
        acknowledgeHandled();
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
        run.stop(outbox.name(), ++failures, mismatch.getMessage(), mismatch.kind);
        effects.awaitPosition(
                () -> effects.isAccepted(outbox.name()) || !waiting.isCurrent(), backoff());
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
        if (effects.awaitPosition(() -> over.getAsBoolean() || !waiting.isCurrent(), pause)
                && positionChecked) succeeded();
    }

    private void succeeded() {
        failures = 0;
        effects.succeeded(outbox.name());
    }
}
