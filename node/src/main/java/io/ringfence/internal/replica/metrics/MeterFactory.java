package io.ringfence.internal.replica.metrics;

import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/**
 * Creates the metrics of one actor system in the registries that it was given, if any. Thread-safe.
 *
 * <p>Counters and timers stay in a registry when the actor system terminates, so that the next one
 * in the process continues them. Gauges are removed.
 */
public final class MeterFactory {
    private static final Duration[] LATENCIES = {
        Duration.ofNanos(500_000),
        Duration.ofMillis(1),
        Duration.ofNanos(2_500_000),
        Duration.ofMillis(5),
        Duration.ofMillis(10),
        Duration.ofMillis(25),
        Duration.ofMillis(50),
        Duration.ofMillis(100),
        Duration.ofMillis(250),
        Duration.ofMillis(500),
        Duration.ofSeconds(1),
        Duration.ofMillis(2_500),
        Duration.ofSeconds(5)
    };

    private final CompositeMeterRegistry registry;
    private final Queue<Meter> gauges;
    private final Tags tags;

    public MeterFactory() {
        this(Clock.SYSTEM);
    }

    MeterFactory(Clock clock) {
        this(new CompositeMeterRegistry(clock), new ConcurrentLinkedQueue<>(), Tags.empty());
    }

    private MeterFactory(CompositeMeterRegistry registry, Queue<Meter> gauges, Tags tags) {
        this.registry = registry;
        this.gauges = gauges;
        this.tags = tags;
    }

    /** A view of this factory whose meters also have these tags, as keys and values in turn. */
    public MeterFactory with(String... more) {
        return new MeterFactory(registry, gauges, tags.and(more));
    }

    /** Also records in that registry from now on. */
    public void addRegistry(MeterRegistry other) {
        registry.add(other);
    }

    public Clock clock() {
        return registry.config().clock();
    }

    Counter counter(String name, String description) {
        return Counter.builder(name).tags(tags).description(description).register(registry);
    }

    /** Counts bytes. */
    Counter bytes(String name, String description) {
        return Counter.builder(name)
                .tags(tags)
                .baseUnit("bytes")
                .description(description)
                .register(registry);
    }

    /** A timer with a histogram. */
    Timer latency(String name, String description) {
        return Timer.builder(name)
                .tags(tags)
                .description(description)
                .serviceLevelObjectives(LATENCIES)
                .register(registry);
    }

    /** A timer without a histogram. */
    Timer timer(String name, String description) {
        return Timer.builder(name).tags(tags).description(description).register(registry);
    }

    /** A summary with a histogram, whose ascending bucket bounds are {@code steps}. */
    DistributionSummary sizes(String name, String unit, String description, double... steps) {
        return DistributionSummary.builder(name)
                .baseUnit(unit)
                .tags(tags)
                .description(description)
                .serviceLevelObjectives(steps)
                .register(registry);
    }

    public Gauge gauge(String name, String description, Supplier<Number> value) {
        return gauge(name, null, description, value);
    }

    /** {@code unit} is the base unit, or null for a plain number. */
    public Gauge gauge(String name, String unit, String description, Supplier<Number> value) {
        Gauge gauge =
                Gauge.builder(name, value)
                        .baseUnit(unit)
                        .tags(tags)
                        .description(description)
                        .register(registry);
        gauges.add(gauge);
        return gauge;
    }

    void remove(Meter gauge) {
        gauges.remove(gauge);
        registry.remove(gauge);
    }

    /** Removes all meters with that tag, also counters. */
    public void removeAll(String key, String value) {
        for (Meter each : registry.getMeters()) {
            if (value.equals(each.getId().getTag(key))) remove(each);
        }
    }

    /** Called when the actor system has terminated. */
    public void close() {
        gauges.forEach(registry::remove);
        gauges.clear();
        List<MeterRegistry> others = new ArrayList<>(registry.getRegistries());
        others.forEach(registry::remove);
    }
}
