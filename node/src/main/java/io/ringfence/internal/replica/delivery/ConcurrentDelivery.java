package io.ringfence.internal.replica.delivery;

import io.ringfence.LeaderTask.Leadership;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.FailureText;
import io.ringfence.api.internal.codec.AwaitsUpgrade;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.internal.replica.context.GroupEffects;
import io.ringfence.internal.replica.delivery.Deliveries.Delivery;
import io.ringfence.internal.replica.memory.MemoryBudget;
import io.ringfence.outbox.DeliveryPolicy;
import io.ringfence.outbox.Outbox;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.effects.Acknowledgement;
import io.ringfence.protocol.internal.effects.Acknowledgement.Kind;
import io.ringfence.protocol.internal.effects.Backoff;
import io.ringfence.protocol.internal.effects.DeadLetter;
import io.ringfence.protocol.internal.effects.EventId;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers an outbox by its {@link DeliveryPolicy}, for one epoch (ADR 0065). The thread that calls
 * {@link #run} makes all decisions; other threads call the handler, and post their results.
 *
 * <p>A key is free only once the acknowledgement of its event is committed. Otherwise the next
 * leader could repeat an event after its successor, and not repeat the successor.
 */
final class ConcurrentDelivery<E, C> {
    private static final Logger LOG = LoggerFactory.getLogger(ConcurrentDelivery.class);

    /** Limits the calls that the next leader repeats if this one can no longer commit. */
    private static final int UNCOMMITTED_MAX = 256;

    private static final Duration CHECK = Duration.ofMillis(HandlerCalls.CHECK_MILLIS);
    private static final Duration IDLE = Duration.ofMinutes(1);
    private static final long LOG_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Shared by the events whose key function throws. */
    private static final Object UNKNOWN_KEY = new Object();

    private final HandlerCodec<E, C> codec;
    private final Outbox.Each<E, C> outbox;
    private final DeliveryPolicy<? super E> policy;
    private final DeliveryRun run;
    private final GroupEffects effects;
    private final ThreadPoolExecutor callers;
    private final ThreadLocal<HandlerCalls> calls;
    private final Deliveries deliveries = new Deliveries();
    private final long startNanos = System.nanoTime();
    private EventId added = EventId.ZERO;

    /** An event whose key only a later release can tell. No event passes it while it waits. */
    private EventId barrier = EventId.ZERO;

    private int calling;
    private int uncommitted;
    private long loggedNanos = -LOG_EVERY_NANOS;

    @SuppressWarnings("ThreadLocalUsage") // its threads belong to this instance
    ConcurrentDelivery(HandlerCodec<E, C> codec, Outbox.Each<E, C> outbox, DeliveryRun run) {
        this.codec = codec;
        this.outbox = outbox;
        this.policy = outbox.handler().policy().orElseThrow();
        this.run = run;
        this.effects = codec.shared().effects();
        this.calls = ThreadLocal.withInitial(() -> new HandlerCalls(codec.shared(), outbox.name()));
        int threads = policy.concurrency();
        this.callers =
                new ThreadPoolExecutor(
                        threads,
                        threads,
                        IDLE.toMillis(),
                        TimeUnit.MILLISECONDS,
                        new LinkedBlockingQueue<>(),
                        this::caller);
        callers.allowCoreThreadTimeOut(true);
    }

    private Thread caller(Runnable work) {
        Runnable closing =
                () -> {
                    try {
                        work.run();
                    } finally {
                        calls.get().close();
                    }
                };
        Thread thread =
                new Thread(
                        closing, "ringfence-" + group() + "-outbox-" + outbox.name() + "-caller");
        thread.setDaemon(true);
        return thread;
    }

    void run(Leadership leadership) throws InterruptedException {
        try {
            while (leadership.isActive()) step();
        } finally {
            callers.shutdownNow();
            // The next run must know which of these calls are stuck.
            Thread.interrupted();
            callers.awaitTermination(2 * HandlerCalls.GRACE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged outbox is the same object
    private void step() throws InterruptedException {
        OutboxQueue queue = queue();
        for (OutboxEvent each : queue.eventsAfter(added)) {
            if (queue.contains(barrier)) break;
            deliveries.add(each, keyOf(each));
            added = each.id();
        }
        deliveries.removeBefore(queue.oldest().map(OutboxEvent::id));
        if (!deliveries.isFailing()) effects.succeeded(outbox.name());
        int callsMax = callsMax();
        while (maySend()) {
            boolean mayCall = calling < callsMax && deliveries.heldBytes() < heldBytesMax();
            Optional<Delivery> next = deliveries.take(nowNanos(), mayCall);
            if (next.isEmpty()) break;
            attempt(next.get());
        }
        long waitNanos = maySend() ? deliveries.nextDueNanos() - nowNanos() : Long.MAX_VALUE;
        Duration atMost = callsMax < policy.concurrency() ? CHECK : IDLE;
        run.await(() -> queue() != queue, Duration.ofNanos(Math.min(waitNanos, atMost.toNanos())));
    }

    private boolean maySend() {
        return uncommitted < UNCOMMITTED_MAX;
    }

    /**
     * A skip and the end of an epoch abandon calls beyond the limit. Those keep their places,
     * except for one, with which an operator can get past them.
     */
    private int callsMax() {
        int excess = effects.abandoned(outbox.name()).size() - HandlerCalls.STUCK_MAX;
        return Math.max(1, policy.concurrency() - Math.max(0, excess));
    }

    /** The handlers divide the quarter of the share that a full outbox leaves (ADR 0063). */
    private long heldBytesMax() {
        long share = codec.shared().budget().bytes(MemoryBudget.Buffer.OUTBOXES);
        return share / 4 / Math.max(1, effects.handlers());
    }

    /** An exception is thrown again in the attempt, where it counts and is reported. */
    private Object keyOf(OutboxEvent event) {
        try {
            return policy.keyOf(codec.decode(event));
        } catch (AwaitsUpgrade e) {
            barrier = event.id();
            return barrier;
        } catch (Throwable e) {
            return UNKNOWN_KEY;
        }
    }

    private void attempt(Delivery delivery) {
        if (!queue().contains(delivery.id())) {
            deliveries.remove(delivery);
        } else if (delivery.acknowledgement.isPresent()) {
            send(delivery);
        } else {
            calling++;
            callers.execute(() -> call(delivery));
        }
    }

    /** On a caller's thread. */
    private void call(Delivery delivery) {
        Runnable result;
        try {
            Optional<Payload> command =
                    calls.get()
                            .call(
                                    "event " + delivery.id(),
                                    () -> handle(delivery.event),
                                    () -> queue().contains(delivery.id()));
            result =
                    () ->
                            acknowledge(
                                    delivery,
                                    Acknowledgement.of(Kind.ONE, outbox.name(), delivery.id()),
                                    command);
        } catch (ExecutionException e) {
            result = () -> failed(delivery, e.getCause(), FailureText.withClass(e.getCause()));
        } catch (HandlerCalls.Unwanted e) {
            result = () -> deliveries.remove(delivery);
        } catch (InterruptedException e) {
            // The epoch has ended.
            Thread.currentThread().interrupt();
            return;
        }
        run.post(() -> calling--);
        run.post(result);
    }

    private Optional<Payload> handle(OutboxEvent event) throws Exception {
        var unused = policy.keyOf(codec.decode(event));
        return codec.handle(outbox, event);
    }

    private void acknowledge(Delivery delivery, Acknowledgement what, Optional<Payload> command) {
        deliveries.hold(delivery, what, command);
        send(delivery);
    }

    private void send(Delivery delivery) {
        uncommitted++;
        run.then(
                run.acknowledge(delivery.acknowledgement.orElseThrow(), delivery.command),
                outcome -> sent(delivery, outcome));
    }

    /**
     * After any other outcome than {@code Done} the acknowledgement is repeated, and not the call.
     */
    private void sent(Delivery delivery, Outcome<Payload> outcome) {
        uncommitted--;
        Rejection rejection = outcome instanceof Outcome.Rejected<Payload> o ? o.rejection() : null;
        if (outcome instanceof Outcome.Done<Payload>) {
            deliveries.remove(delivery);
        } else if (rejection instanceof Rejection.Failed) {
            failed(delivery, null, "the handler's command was rejected: " + rejection.reason());
        } else if (rejection instanceof Rejection.Overloaded lasting
                && (lasting.full() || lasting.awaitsUpgrade() || OutboxQueue.isCauseOf(lasting))) {
            // No fault of the event, so it uses up no attempt.
            report(delivery, lasting.reason());
            pause(delivery, Duration.ofMillis(lasting.retryAfterMillis()));
        } else {
            if (deliveries.heldBytes() >= heldBytesMax()) {
                report(
                        delivery,
                        rejection == null
                                ? "its acknowledgement has no outcome"
                                : rejection.reason());
            }
            pause(delivery, Duration.ofMillis(Backoff.DEFAULT.firstMillis()));
        }
    }

    /** Puts into the status why the event waits, and whether that holds up all keys. */
    private void report(Delivery delivery, String why) {
        deliveries.holdUp(delivery);
        String text = "event " + delivery.id() + ": " + why;
        if (deliveries.heldBytes() >= heldBytesMax()) {
            text +=
                    (". No call starts while the waiting results take " + deliveries.heldBytes())
                            + (" bytes: the limit is " + heldBytesMax() + " bytes (")
                            + (Settings.BUDGET + ")");
        }
        effects.failed(outbox.name(), Math.max(1, delivery.failures), text);
    }

    /** {@code thrown} is null if the handler has returned. */
    private void failed(Delivery delivery, Throwable thrown, String error) {
        if (thrown instanceof AwaitsUpgrade later) {
            // No fault of the event, so it uses up no attempt.
            String why = run.awaitsUpgrade(later, delivery.id().equals(barrier));
            report(delivery, why);
            retry(delivery, IDLE, why, null);
            return;
        }
        delivery.failures++;
        report(delivery, error);
        Optional<Duration> pause = policy.pauseAfter(delivery.failures, thrown);
        if (pause.isEmpty()) {
            LOG.warn(
                    "the outbox {} of group {} gives up event {} after attempt {}, and keeps it as"
                            + " a dead letter: {}",
                    outbox.name(),
                    group(),
                    delivery.event.firstId(),
                    delivery.failures,
                    line(error));
            DeadLetter.Cause cause = new DeadLetter.Cause(delivery.failures, error);
            acknowledge(
                    delivery,
                    Acknowledgement.dead(outbox.name(), delivery.id(), cause),
                    Optional.empty());
            return;
        }
        retry(delivery, pause.get(), error, thrown);
    }

    private static String line(String error) {
        return error.replaceAll("[\\p{Cc}\\v]", " ");
    }

    private void retry(Delivery delivery, Duration pause, String error, Throwable thrown) {
        pause(delivery, pause);
        if (nowNanos() - loggedNanos < LOG_EVERY_NANOS) return;
        loggedNanos = nowNanos();
        LOG.warn(
                "the outbox {} of group {} tries event {} again in {} ms (logged at most once in 10"
                        + " s): {}",
                outbox.name(),
                group(),
                delivery.id(),
                pause.toMillis(),
                line(error),
                thrown);
    }

    private void pause(Delivery delivery, Duration pause) {
        deliveries.pause(delivery, nowNanos() + pause.toNanos());
    }

    private OutboxQueue queue() {
        return effects.pending().outbox(outbox.name());
    }

    private String group() {
        return codec.shared().group();
    }

    private long nowNanos() {
        return System.nanoTime() - startNanos;
    }
}
