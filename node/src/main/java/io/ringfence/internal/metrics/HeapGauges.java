package io.ringfence.internal.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.message.HeapReading;
import java.util.function.Supplier;

/** Gauges for the heap of a node, which all its groups share. */
public final class HeapGauges {
    private HeapGauges() {}

    public static void register(
            MeterFactory meterFactory, ReplicaId replica, Supplier<HeapReading> heap) {
        Tags tags = Tags.of("replica", replica.name());
        meterFactory.gauge(
                bytes("ringfence.heap.live", tags, () -> heap.get().liveBytes())
                        .description("The heap in use without garbage, as last measured."));
        meterFactory.gauge(
                bytes("ringfence.heap.max", tags, () -> heap.get().maxBytes())
                        .description("The size of the heap."));
        meterFactory.gauge(
                bytes("ringfence.heap.full", tags, () -> heap.get().fullBytes())
                        .description("The live heap above which the node is full; 0 if off."));
        meterFactory.gauge(
                "ringfence.heap.level",
                tags,
                "0 room, 1 warning, 2 giving back, 3 full, 4 also rejects unknown commands.",
                () -> heap.get().level().number());
    }

    private static Gauge.Builder<?> bytes(String name, Tags tags, Supplier<Number> value) {
        return Gauge.builder(name, value).baseUnit("bytes").tags(tags);
    }
}
