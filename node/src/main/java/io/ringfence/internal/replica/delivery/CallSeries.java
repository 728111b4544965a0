package io.ringfence.internal.replica.delivery;

import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.effects.OutboxEvent;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Calls a handler for one event after another, on the handler's thread, because a change of threads
 * costs more than most calls. No call starts after {@link HandlerCalls#CHECK_MILLIS}, so none
 * starts after the series was abandoned, and the age of the series is about that of its last call.
 */
final class CallSeries implements Callable<CallSeries.End> {
    private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(HandlerCalls.CHECK_MILLIS);

    /** One call of the handler, which returns its command. */
    interface Call {
        Optional<Payload> on(OutboxEvent event) throws Exception;
    }

    /**
     * @param handled how many calls have returned without a command
     * @param command of the call that followed those
     * @param failure of the call that followed those
     */
    record End(int handled, Optional<Payload> command, Optional<Throwable> failure) {}

    private final List<OutboxEvent> events;
    private final Predicate<OutboxEvent> isWanted;
    private final Call handler;
    private final long startNanos = System.nanoTime();
    private volatile int current;

    CallSeries(List<OutboxEvent> events, Predicate<OutboxEvent> isWanted, Call handler) {
        this.events = events;
        this.isWanted = isWanted;
        this.handler = handler;
    }

    /** The index of the event whose call was started last. All earlier events are handled. */
    int current() {
        return current;
    }

    @Override
    public End call() {
        int next = 0;
        while (next < events.size()
                && (next == 0 || mayContinue())
                && isWanted.test(events.get(next))) {
            current = next;
            try {
                Optional<Payload> command = handler.on(events.get(next));
                if (command.isPresent()) return new End(next, command, Optional.empty());
            } catch (Throwable e) {
                return new End(next, Optional.empty(), Optional.of(e));
            }
            next++;
        }
        return new End(next, Optional.empty(), Optional.empty());
    }

    private boolean mayContinue() {
        return System.nanoTime() - startNanos < NANOS_MAX
                && !Thread.currentThread().isInterrupted();
    }
}
