package io.ringfence.internal.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.ringfence.EffectsStatus;
import io.ringfence.outbox.OutboxStatus;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The metrics of timers and outboxes. Those of an outbox appear with its handler or its first
 * event.
 */
public final class EffectsMetrics {
    private final MeterFactory meterFactory;
    private final Tags tags;
    private final Function<String, OutboxStatus> outboxes;
    private final Timer lateness;
    private final Counter postponed;
    private final Map<String, Counter> deliveryFailures = new ConcurrentHashMap<>();

    public EffectsMetrics(
            MeterFactory meterFactory,
            Tags tags,
            Supplier<EffectsStatus> status,
            Function<String, OutboxStatus> outboxes) {
        this.meterFactory = meterFactory;
        this.tags = tags;
        this.outboxes = outboxes;
        this.lateness =
                meterFactory.latency(
                        "ringfence.timer.lateness",
                        tags,
                        "Time from when a timer was due until the leader fired it.");
        this.postponed =
                meterFactory.counter(
                        "ringfence.timer.failures", tags, "Timers that the leader postponed.");
        meterFactory.gauge(
                "ringfence.timers",
                tags,
                "Timers that have not fired.",
                () -> status.get().timers());
        meterFactory.gauge(
                Gauge.builder(
                                "ringfence.timers.overdue",
                                () -> status.get().timersLateMillis() / 1e3)
                        .baseUnit("seconds")
                        .tags(tags)
                        .description("How long the earliest timer is overdue, or 0."));
    }

    public void fired(long lateMillis) {
        lateness.record(lateMillis, TimeUnit.MILLISECONDS);
    }

    public void postponed() {
        postponed.increment();
    }

    public void deliveryFailed(String outbox) {
        deliveryFailures.computeIfAbsent(outbox, this::register).increment();
    }

    public void register(Set<String> names) {
        for (String outbox : names) deliveryFailures.computeIfAbsent(outbox, this::register);
    }

    private long callAgeMillis(String outbox) {
        return outboxes.apply(outbox).call().map(OutboxStatus.Call::ageMillis).orElse(0L);
    }

    private Counter register(String outbox) {
        Tags own = tags.and("outbox", outbox);
        meterFactory.gauge(
                "ringfence.outbox.events",
                own,
                "Events that are not acknowledged yet.",
                () -> outboxes.apply(outbox).events());
        meterFactory.gauge(
                Gauge.builder("ringfence.outbox.size", () -> outboxes.apply(outbox).bytes())
                        .baseUnit("bytes")
                        .tags(own)
                        .description("The size of these events."));
        meterFactory.gauge(
                Gauge.builder(
                                "ringfence.outbox.age",
                                () -> outboxes.apply(outbox).ageMillis() / 1e3)
                        .baseUnit("seconds")
                        .tags(own)
                        .description("How long the oldest of these events has waited, or 0."));
        meterFactory.gauge(
                Gauge.builder("ringfence.outbox.call.age", () -> callAgeMillis(outbox) / 1e3)
                        .baseUnit("seconds")
                        .tags(own)
                        .description("How long the current call of the handler has taken, or 0."));
        meterFactory.gauge(
                "ringfence.outbox.stopped",
                own,
                "1 while delivery waits for an operator to accept the read model's position.",
                () -> outboxes.apply(outbox).stopped().isPresent() ? 1 : 0);
        return meterFactory.counter(
                "ringfence.outbox.failures", own, "Attempts to deliver that failed.");
    }
}
