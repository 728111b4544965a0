package io.ringfence.internal.context;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The metrics of timers and outboxes. Those of an outbox appear with its handler or its first
 * event.
 */
public final class EffectsMetrics {
    private final MeterFactory meterFactory;
    private final Tags tags;
    private final GroupEffects effects;
    private final Timer lateness;
    private final Counter postponed;
    private final Map<String, Counter> deliveryFailures = new ConcurrentHashMap<>();

    EffectsMetrics(MeterFactory meterFactory, Tags tags, GroupEffects effects) {
        this.meterFactory = meterFactory;
        this.tags = tags;
        this.effects = effects;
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
                () -> effects.status().timers());
        meterFactory.gauge(
                Gauge.builder(
                                "ringfence.timers.overdue",
                                () -> effects.status().timersLateMillis() / 1e3)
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

    void deliveryFailed(String outbox) {
        deliveryFailures.computeIfAbsent(outbox, this::register).increment();
    }

    void register(Set<String> outboxes) {
        for (String outbox : outboxes) deliveryFailures.computeIfAbsent(outbox, this::register);
    }

    private Counter register(String outbox) {
        Tags own = tags.and("outbox", outbox);
        meterFactory.gauge(
                "ringfence.outbox.events",
                own,
                "Events that are not acknowledged yet.",
                () -> effects.status(outbox).events());
        meterFactory.gauge(
                Gauge.builder("ringfence.outbox.size", () -> effects.status(outbox).bytes())
                        .baseUnit("bytes")
                        .tags(own)
                        .description("The size of these events."));
        meterFactory.gauge(
                Gauge.builder(
                                "ringfence.outbox.age",
                                () -> effects.status(outbox).ageMillis() / 1e3)
                        .baseUnit("seconds")
                        .tags(own)
                        .description("How long the oldest of these events has waited, or 0."));
        return meterFactory.counter(
                "ringfence.outbox.failures", own, "Attempts to deliver that failed.");
    }
}
