package io.ringfence.internal.replica.metrics;

import io.ringfence.protocol.internal.message.HeapLevel;
import io.ringfence.protocol.internal.message.HeapReading;
import java.util.function.Supplier;

/** Gauges for the heap and the disk of a node, which all its groups share. */
public final class HeapGauges {
    private HeapGauges() {}

    public static void register(
            MeterFactory meters, Supplier<HeapReading> heap, Supplier<HeapLevel> disk) {

        meters.gauge(
                "ringfence.heap.live",
                "bytes",
                "The heap in use without garbage, as last measured.",
                () -> heap.get().liveBytes());
        meters.gauge(
                "ringfence.heap.max",
                "bytes",
                "The size of the heap.",
                () -> heap.get().maxBytes());
        meters.gauge(
                "ringfence.heap.full",
                "bytes",
                "The live heap above which the node is full; 0 if off.",
                () -> heap.get().fullBytes());
        meters.gauge(
                "ringfence.heap.level",
                "0 room, 1 warning, 2 giving back, 3 full, 4 also rejects unknown commands.",
                () -> heap.get().level().number());
        meters.gauge(
                "ringfence.disk.level",
                "0 room, 1 warning, 3 full, 4 also rejects updates and messages.",
                () -> disk.get().number());
    }
}
