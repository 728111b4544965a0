package io.ringfence.internal.replica.metrics;

import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.ClientRequest;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.Rejection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Counts and times the requests of one node's clients, by outcome. */
public final class RouterMetrics {
    private final MeterFactory meters;
    private final Clock clock;
    private final AtomicLong pending = new AtomicLong();
    private final Map<Class<?>, Map<String, Timer>> latencies = new ConcurrentHashMap<>();
    private final Map<String, Counter> rejected = new ConcurrentHashMap<>();

    RouterMetrics(MeterFactory meters) {
        this.meters = meters;
        this.clock = meters.clock();
        meters.gauge(
                "ringfence.requests.pending",
                "Requests of this node's clients without an outcome yet.",
                pending::get);
    }

    /** Wraps the request, to time it until its outcome. Callable from any thread. */
    public ClientRequest measured(ClientRequest request) {
        // An internal request, which the reader sends periodically.
        if (request.operation() instanceof Operation.Confirm) return request;
        long startNanos = clock.monotonicTime();
        pending.incrementAndGet();
        Class<?> kind = request.operation().getClass();
        return new ClientRequest(
                request.operation(),
                request.within(),
                outcome -> {
                    recordOutcome(kind, outcome, clock.monotonicTime() - startNanos);
                    request.outcome().accept(outcome);
                });
    }

    private void recordOutcome(Class<?> kind, Outcome<Payload> outcome, long nanos) {
        pending.decrementAndGet();
        latencies
                .computeIfAbsent(kind, first -> new ConcurrentHashMap<>())
                .computeIfAbsent(nameOf(outcome), name -> latency(kind, name))
                .record(nanos, TimeUnit.NANOSECONDS);
        if (outcome instanceof Outcome.Rejected<Payload> o) {
            rejected.computeIfAbsent(nameOf(o.rejection()), this::counter).increment();
        }
    }

    private Timer latency(Class<?> kind, String outcome) {
        return meters.with("kind", Labels.of(kind), "outcome", outcome)
                .latency(
                        "ringfence.request.latency",
                        "Time from when this node received a request until its outcome.");
    }

    private Counter counter(String reason) {
        return meters.with("reason", reason)
                .counter(
                        "ringfence.rejected",
                        "Requests of this node's clients that were certainly not applied.");
    }

    private static String nameOf(Outcome<Payload> outcome) {
        if (outcome instanceof Outcome.Done<Payload>) return "done";
        if (outcome instanceof Outcome.Rejected<Payload>) return "rejected";
        if (outcome instanceof Outcome.Unknown<Payload>) return "unknown";
        throw new AssertionError("no name for " + outcome);
    }

    private static String nameOf(Rejection rejection) {
        if (rejection instanceof Rejection.NotServing) return "not_serving";
        if (rejection.full()) return "full";
        if (rejection instanceof Rejection.Overloaded) return "overloaded";
        if (rejection instanceof Rejection.TooLarge) return "too_large";
        if (rejection instanceof Rejection.Failed) return "failed";
        if (rejection instanceof Rejection.BadRequest) return "bad_request";
        if (rejection instanceof Rejection.SessionExpired) return "session_expired";
        if (rejection instanceof Rejection.SessionsFull) return "sessions_full";
        // A rejection type that is missing above is still counted.
        return "other";
    }
}
