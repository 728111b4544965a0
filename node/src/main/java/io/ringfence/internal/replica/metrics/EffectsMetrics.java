package io.ringfence.internal.replica.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Timer;
import io.ringfence.EffectsStatus;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.internal.effects.Envelope;
import io.ringfence.protocol.internal.effects.Streams;
import io.ringfence.protocol.internal.session.EffectsLimits;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The metrics of timers, outboxes and tables. Those of an outbox appear with its handler or its
 * first event. Beyond {@link EffectsLimits#OUTBOXES_MAX} names, those of unused outboxes are
 * removed.
 */
public final class EffectsMetrics {
    private final MeterFactory meters;
    private final Function<String, OutboxStatus> outboxes;
    private final Timer lateness;
    private final Counter postponed;
    private final Map<String, OutboxMeters> byOutbox = new ConcurrentHashMap<>();

    private record OutboxMeters(List<Gauge> gauges, Optional<Counter> failures) {}

    public EffectsMetrics(
            MeterFactory meters,
            Supplier<EffectsStatus> status,
            Function<String, OutboxStatus> outboxes) {
        this.meters = meters;
        this.outboxes = outboxes;
        this.lateness =
                meters.latency(
                        "ringfence.timer.lateness",
                        "Time from when a timer was due until the leader fired it.");
        this.postponed =
                meters.counter("ringfence.timer.failures", "Timers that the leader postponed.");
        meters.gauge(
                "ringfence.timers", "Timers that have not fired.", () -> status.get().timers());
        meters.gauge(
                "ringfence.timers.overdue",
                "seconds",
                "How long the earliest timer is overdue, or 0.",
                () -> status.get().timersLateMillis() / 1e3);
    }

    public void fired(long lateMillis) {
        lateness.record(lateMillis, TimeUnit.MILLISECONDS);
    }

    public void postponed() {
        postponed.increment();
    }

    public void deliveryFailed(String outbox) {
        byOutbox.computeIfAbsent(label(outbox), this::register)
                .failures()
                .ifPresent(Counter::increment);
    }

    /** Metrics for each pair of partitions would be too many. */
    private static String label(String outbox) {
        return Envelope.isToPartition(outbox) ? Envelope.ALL_RECEIVERS : outbox;
    }

    public void registerHandled(String outbox) {
        byOutbox.computeIfAbsent(outbox, this::register);
    }

    /** Registers the outboxes that contain events, as far as there is room. */
    public void registerWaiting(Set<String> waiting, Set<String> handled) {
        for (String name : waiting) {
            String outbox = label(name);
            if (byOutbox.containsKey(outbox)) continue;
            if (isFull(handled)) removeExcept(waiting, handled);
            if (isFull(handled)) return;
            byOutbox.computeIfAbsent(outbox, this::register);
        }
    }

    private boolean isFull(Set<String> handled) {
        return byOutbox.size() >= EffectsLimits.OUTBOXES_MAX + handled.size();
    }

    private void removeExcept(Set<String> waiting, Set<String> handled) {
        for (String outbox : List.copyOf(byOutbox.keySet())) {
            if (waiting.contains(outbox) || handled.contains(outbox)) continue;
            OutboxMeters unused = byOutbox.remove(outbox);
            unused.gauges().forEach(meters::remove);
            unused.failures().ifPresent(meters::remove);
        }
    }

    private long callAgeMillis(String outbox) {
        return outboxes.apply(outbox).call().map(OutboxStatus.Call::ageMillis).orElse(0L);
    }

    private OutboxMeters registerTable(String name) {
        MeterFactory own = meters.with("table", name.substring(OutboxStatus.TABLE.length()));
        List<Gauge> gauges =
                List.of(
                        own.gauge(
                                "ringfence.table.lag.entries",
                                "Entries that the table lacks; at least 1 unless it is up to date.",
                                () -> outboxes.apply(name).events()),
                        own.gauge(
                                "ringfence.table.lag",
                                "seconds",
                                "The age of the oldest of these entries, or 0.",
                                () -> outboxes.apply(name).ageMillis() / 1e3),
                        own.gauge(
                                "ringfence.table.lag.size",
                                "bytes",
                                "The size of the decisions that wait on disk for the table's"
                                        + " history.",
                                () -> outboxes.apply(name).bytes()),
                        own.gauge(
                                "ringfence.table.refill.compared",
                                "Rows and entities that the running refill has compared, or NaN.",
                                () ->
                                        outboxes.apply(name)
                                                .refilled()
                                                .map(Long::doubleValue)
                                                .orElse(Double.NaN)),
                        own.gauge(
                                "ringfence.table.refused.rows",
                                "Rows that are set aside, because they cannot be written.",
                                () -> outboxes.apply(name).refusedRows()),
                        own.gauge(
                                "ringfence.table.stopped",
                                "1 while the table waits for an operator to accept its position.",
                                () -> outboxes.apply(name).stopped().isPresent() ? 1 : 0));
        return new OutboxMeters(
                gauges,
                Optional.of(
                        own.counter("ringfence.table.failures", "Attempts to write that failed.")));
    }

    /** Kept events are no lag, so the alerts on outboxes must not see them. */
    private OutboxMeters registerRetention(String name) {
        MeterFactory own = meters.with("kind", name.substring(Streams.KEPT.length()));
        return new OutboxMeters(
                List.of(
                        own.gauge(
                                "ringfence.kept.events",
                                "Events that the kind keeps.",
                                () -> outboxes.apply(name).events()),
                        own.gauge(
                                "ringfence.kept.size",
                                "bytes",
                                "The size of these events on disk.",
                                () -> outboxes.apply(name).bytes()),
                        own.gauge(
                                "ringfence.kept.age",
                                "seconds",
                                "The age of the oldest of these events, or 0.",
                                () -> outboxes.apply(name).ageMillis() / 1e3)),
                Optional.empty());
    }

    private OutboxMeters register(String outbox) {
        if (outbox.startsWith(Streams.KEPT)) return registerRetention(outbox);
        if (outbox.startsWith(OutboxStatus.TABLE)) return registerTable(outbox);
        MeterFactory own = meters.with("outbox", outbox);
        List<Gauge> gauges =
                List.of(
                        own.gauge(
                                "ringfence.outbox.events",
                                "Events that are not acknowledged yet.",
                                () -> outboxes.apply(outbox).events()),
                        own.gauge(
                                "ringfence.outbox.size",
                                "bytes",
                                "The size of these events.",
                                () -> outboxes.apply(outbox).bytes()),
                        own.gauge(
                                "ringfence.outbox.age",
                                "seconds",
                                "How long the oldest of these events has waited, or 0.",
                                () -> outboxes.apply(outbox).ageMillis() / 1e3),
                        own.gauge(
                                "ringfence.outbox.call.age",
                                "seconds",
                                "How long the current call of the handler has taken, or 0.",
                                () -> callAgeMillis(outbox) / 1e3),
                        own.gauge(
                                "ringfence.outbox.dead.letters",
                                "Events that were given up, and wait for an operator.",
                                () -> outboxes.apply(outbox).deadLetters()),
                        own.gauge(
                                "ringfence.outbox.stopped",
                                "1 while delivery waits for an operator to accept the read model's"
                                        + " position.",
                                () -> outboxes.apply(outbox).stopped().isPresent() ? 1 : 0));
        return new OutboxMeters(
                gauges,
                Optional.of(
                        own.counter(
                                "ringfence.outbox.failures", "Attempts to deliver that failed.")));
    }
}
