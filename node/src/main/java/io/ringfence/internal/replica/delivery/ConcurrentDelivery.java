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
import io.ringfence.protocol.internal.effects.FeedConsumer;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import io.ringfence.protocol.internal.effects.PendingEffects;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers an outbox by its {@link DeliveryPolicy}, for one epoch or until a rewind (ADR 0065). The
 * thread that calls {@link #run} makes all decisions; other threads call the handler, and post
 * their results.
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
    private final WaitingEvents waiting;
    private final HeapWindow window;

    /** The last report about an event. */
    private String reported = "";

    private int reportedFailures;

    /** Why the status says that no further event is taken from the feed. */
    private Optional<String> blocked = Optional.empty();

    /** An event whose key only a later release can tell. No event passes it while it waits. */
    private EventId barrier = EventId.ZERO;

    private int calling;
    private int uncommitted;
    private long loggedNanos = -LOG_EVERY_NANOS;

    @SuppressWarnings("ThreadLocalUsage") // its threads belong to this instance
    ConcurrentDelivery(
            HandlerCodec<E, C> codec,
            Outbox.Each<E, C> outbox,
            DeliveryRun run,
            WaitingEvents waiting) {
        this.codec = codec;
        this.outbox = outbox;
        this.policy = outbox.handler().policy().orElseThrow();
        this.run = run;
        this.waiting = waiting;
        Predicate<E> taking = EntityOutboxes.taking(outbox);
        this.window =
                new HeapWindow(
                        codec.shared(), outbox.name(), run, waiting, event -> isOwn(taking, event));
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
            while (leadership.isActive() && waiting.isCurrent()) step();
        } finally {
            callers.shutdownNow();
            // The next run must know which of these calls are stuck.
            Thread.interrupted();
            callers.awaitTermination(2 * HandlerCalls.GRACE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged outbox is the same object
    private void step() throws InterruptedException {
        PendingEffects now = effects.pending();
        OutboxQueue queue = now.outbox(outbox.name());
        window.offer(now, event -> add(queue, event));
        deliveries.removeBefore(queue.oldest().map(OutboxEvent::id));
        int callsMax = callsMax();
        while (maySend()) {
            boolean mayCall = calling < callsMax && deliveries.heldBytes() < heldBytesMax();
            Optional<Delivery> next = deliveries.take(nowNanos(), mayCall);
            if (next.isEmpty()) break;
            attempt(next.get());
        }
        // The window grows only while callers find no event that may be attempted.
        boolean starves = !deliveries.hasReady() && calling + uncommitted < callsMax;
        boolean wantsMore = starves || deliveries.size() < HeapWindow.TAKEN_MAX;
        boolean takes = wantsMore && !queue.contains(barrier) && window.roomBytes(now) > 0;
        if (takes && window.mayTake(now)) window.take();
        reportWindow(now);
        long waitNanos = maySend() ? deliveries.nextDueNanos() - nowNanos() : Long.MAX_VALUE;
        boolean polls = callsMax < policy.concurrency() || window.isPaused() || blocked.isPresent();
        run.await(
                () ->
                        queue() != queue
                                || isMoved(now)
                                || (takes && window.mayTake(effects.pending()))
                                || !waiting.isCurrent(),
                Duration.ofNanos(Math.min(waitNanos, (polls ? CHECK : IDLE).toNanos())));
    }

    /** Whether the position in the feed has changed since that state. */
    private boolean isMoved(PendingEffects before) {
        return !position(before).equals(position(effects.pending()));
    }

    private Optional<EventId> position(PendingEffects state) {
        return state.feed().consumer(outbox.name()).map(FeedConsumer::position);
    }

    private boolean add(OutboxQueue queue, OutboxEvent event) {
        if (queue.contains(barrier)) return false;
        deliveries.add(event, keyOf(event));
        return true;
    }

    /** An event that cannot be decoded is taken, and fails in its attempt. */
    private boolean isOwn(Predicate<E> taking, OutboxEvent event) {
        try {
            return taking.test(codec.decode(event));
        } catch (Throwable e) {
            return true;
        }
    }

    /** A heap that is full of events on their way is no failure. */
    private void reportWindow(PendingEffects now) {
        boolean failing = deliveries.isFailing();
        Optional<String> before = blocked;
        OutboxQueue queue = now.outbox(outbox.name());
        boolean rests =
                deliveries.size() == 0 && (queue.size() == 0 || !queue.deadLetters().isEmpty());
        blocked = failing || rests ? window.whyBlocked(now) : Optional.empty();
        boolean changed = !blocked.equals(before) || (!failing && !reported.isEmpty());
        if (!failing) reported = "";
        if (!failing && blocked.isEmpty()) effects.succeeded(outbox.name());
        else if (changed) publishReport();
    }

    private void publishReport() {
        String text =
                blocked.map(why -> reported.isEmpty() ? why : reported + "; " + why)
                        .orElse(reported);
        effects.failed(outbox.name(), Math.max(1, reportedFailures), text);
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
                run.acknowledge(
                        waiting.untilRewind(delivery.acknowledgement.orElseThrow(), List.of()),
                        delivery.command),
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
        reported = text;
        reportedFailures = delivery.failures;
        publishReport();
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
