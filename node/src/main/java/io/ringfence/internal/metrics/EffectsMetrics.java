package io.ringfence.internal.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.ringfence.EffectsStatus;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.session.EffectsLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The metrics of timers and outboxes. Those of an outbox appear with its handler or its first
 * event. Beyond {@link EffectsLimits#OUTBOXES_MAX} names, those of unused outboxes are removed.
 */
public final class EffectsMetrics {
    private final MeterFactory meterFactory;
    private final Tags tags;
    private final Function<String, OutboxStatus> outboxes;
    private final Timer lateness;
    private final Counter postponed;
    private final Map<String, OutboxMeters> meters = new ConcurrentHashMap<>();

    private record OutboxMeters(List<Gauge> gauges, Counter failures) {}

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
        meters.computeIfAbsent(outbox, this::register).failures().increment();
    }

    public void registerHandled(String outbox) {
        meters.computeIfAbsent(outbox, this::register);
    }

    /** Registers the outboxes that contain events, as far as there is room. */
    public void registerWaiting(Set<String> waiting, Set<String> handled) {
        for (String outbox : waiting) {
            if (meters.containsKey(outbox)) continue;
            if (isFull(handled)) removeExcept(waiting, handled);
            if (isFull(handled)) return;
            meters.computeIfAbsent(outbox, this::register);
        }
    }

    private boolean isFull(Set<String> handled) {
        return meters.size() >= EffectsLimits.OUTBOXES_MAX + handled.size();
    }

    private void removeExcept(Set<String> waiting, Set<String> handled) {
        for (String outbox : List.copyOf(meters.keySet())) {
            if (waiting.contains(outbox) || handled.contains(outbox)) continue;
            OutboxMeters unused = meters.remove(outbox);
            unused.gauges().forEach(meterFactory::remove);
            meterFactory.remove(unused.failures());
        }
    }

    private long callAgeMillis(String outbox) {
        return outboxes.apply(outbox).call().map(OutboxStatus.Call::ageMillis).orElse(0L);
    }

    private OutboxMeters register(String outbox) {
        Tags own = tags.and("outbox", outbox);
        List<Gauge> gauges = new ArrayList<>();
        gauges.add(
                meterFactory.gauge(
                        "ringfence.outbox.events",
                        own,
                        "Events that are not acknowledged yet.",
                        () -> outboxes.apply(outbox).events()));
        gauges.add(
                meterFactory.gauge(
                        Gauge.builder("ringfence.outbox.size", () -> outboxes.apply(outbox).bytes())
                                .baseUnit("bytes")
                                .tags(own)
                                .description("The size of these events.")));
        gauges.add(
                meterFactory.gauge(
                        Gauge.builder(
                                        "ringfence.outbox.age",
                                        () -> outboxes.apply(outbox).ageMillis() / 1e3)
                                .baseUnit("seconds")
                                .tags(own)
                                .description(
                                        "How long the oldest of these events has waited, or 0.")));
        gauges.add(
                meterFactory.gauge(
                        Gauge.builder(
                                        "ringfence.outbox.call.age",
                                        () -> callAgeMillis(outbox) / 1e3)
                                .baseUnit("seconds")
                                .tags(own)
                                .description(
                                        "How long the current call of the handler has taken, or"
                                                + " 0.")));
        gauges.add(
                meterFactory.gauge(
                        "ringfence.outbox.stopped",
                        own,
                        "1 while delivery waits for an operator to accept the read model's"
                                + " position.",
                        () -> outboxes.apply(outbox).stopped().isPresent() ? 1 : 0));
        return new OutboxMeters(
                gauges,
                meterFactory.counter(
                        "ringfence.outbox.failures", own, "Attempts to deliver that failed."));
    }
}
