package io.ringfence.outbox;

import io.ringfence.api.internal.Facade;
import io.ringfence.outbox.internal.DeliveryKey;
import io.ringfence.protocol.internal.effects.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * How many calls of a handler run at a time, and when an event is given up. Immutable.
 *
 * <pre>{@code
 * var policy = DeliveryPolicy.DEFAULT.withAttempts(5).withConcurrency(32, Event::customer);
 * Outbox.each("webhooks", policy, next -> post(next.key(), next.event()));
 * }</pre>
 *
 * <p>After its last attempt an event becomes a dead letter, and later events are delivered. A dead
 * letter stays in the replicated state until an operator retries or drops it. The policy may change
 * in any release.
 *
 * @param <E> events
 */
public final class DeliveryPolicy<E> extends Facade<DeliveryKey<E>> {
    /** One call at a time, attempts without end, and pauses that double from 100 ms to 30 s. */
    public static final DeliveryPolicy<Object> DEFAULT =
            new DeliveryPolicy<>(
                    1,
                    new DeliveryKey<>(event -> "", false),
                    new Retries(Integer.MAX_VALUE, Backoff.DEFAULT, List.of()));

    /** Each call takes two threads. */
    private static final int CONCURRENCY_MAX = 256;

    private static final Duration PAUSE_MAX = Duration.ofDays(1);

    private record Retries(
            int attempts, Backoff backoff, List<Class<? extends Throwable>> permanent) {}

    private final int concurrency;
    private final DeliveryKey<E> key;
    private final Retries retries;

    private DeliveryPolicy(int concurrency, DeliveryKey<E> key, Retries retries) {
        this.concurrency = concurrency;
        this.key = key;
        this.retries = retries;
    }

    /**
     * Calls the handler for several events at a time. Events with equal keys are delivered one at a
     * time and in order, so an event that fails holds up only those with its key. An event that a
     * rolled-back release cannot read may have any key, so it holds up all later ones.
     *
     * @param calls from 1 to 256
     * @param key must not block. Its results are compared by {@code equals}
     */
    public <F extends E> DeliveryPolicy<F> withConcurrency(int calls, Function<? super F, ?> key) {
        return concurrent(calls, new DeliveryKey<>(Objects.requireNonNull(key, "key"), false));
    }

    private <F> DeliveryPolicy<F> concurrent(int calls, DeliveryKey<F> other) {
        if (calls < 1 || calls > CONCURRENCY_MAX) {
            throw new IllegalArgumentException(
                    "the number of concurrent calls is "
                            + calls
                            + ", but must be from 1 to "
                            + CONCURRENCY_MAX);
        }
        return new DeliveryPolicy<>(calls, other, retries);
    }

    /**
     * Like {@link #withConcurrency}, for an {@link EntityOutbox}: the key of an event is its
     * entity. In any other outbox all events have the same key.
     */
    public DeliveryPolicy<E> withConcurrencyByEntity(int calls) {
        return concurrent(calls, new DeliveryKey<>(event -> "entity", true));
    }

    /**
     * Makes an event a dead letter after this many failed attempts. A rejection of the handler's
     * command is a failed attempt too. Each leader counts from the start.
     */
    public DeliveryPolicy<E> withAttempts(int attempts) {
        if (attempts < 1) {
            throw new IllegalArgumentException(
                    "the number of attempts is " + attempts + ", but must be at least 1");
        }
        return with(new Retries(attempts, retries.backoff(), retries.permanent()));
    }

    /** Sets the pauses between attempts, which double from the first to the longest. */
    public DeliveryPolicy<E> withBackoff(Duration first, Duration longest) {
        if (longest.compareTo(PAUSE_MAX) > 0
                || first.compareTo(longest) > 0
                || first.toMillis() < 1) {
            throw new IllegalArgumentException(
                    "the pauses are "
                            + first
                            + " and "
                            + longest
                            + ", but must be from 1 ms to one day, and the first must not be the"
                            + " longer");
        }
        Backoff backoff = new Backoff(first.toMillis(), longest.toMillis());
        return with(new Retries(retries.attempts(), backoff, retries.permanent()));
    }

    /** Makes an event a dead letter at once if the handler throws this class or a subclass. */
    public DeliveryPolicy<E> withoutRetryOn(Class<? extends Throwable> permanent) {
        List<Class<? extends Throwable>> all = new ArrayList<>(retries.permanent());
        all.add(permanent);
        return with(new Retries(retries.attempts(), retries.backoff(), List.copyOf(all)));
    }

    private DeliveryPolicy<E> with(Retries other) {
        return new DeliveryPolicy<>(concurrency, key, other);
    }

    /** The maximum number of calls at a time. */
    public int concurrency() {
        return concurrency;
    }

    public Object keyOf(E event) {
        return key.function().apply(event);
    }

    @Override
    protected DeliveryKey<E> internals() {
        return key;
    }

    /**
     * The pause before the next attempt; empty if the event is given up.
     *
     * @param failures the number of failed attempts, at least 1
     * @param thrown by the last attempt
     */
    public Optional<Duration> pauseAfter(int failures, Throwable thrown) {
        if (failures >= retries.attempts()
                || retries.permanent().stream().anyMatch(type -> type.isInstance(thrown))) {
            return Optional.empty();
        }
        return Optional.of(Duration.ofMillis(retries.backoff().millisAfter(failures)));
    }
}
