package io.ringfence.internal.node;

import io.ringfence.internal.replica.context.GroupTypes;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.metrics.MeterFactory;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.values.Program;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/** Gauges of the release that this node runs, and of the one that is active in its log. */
public final class ReleaseGauges {
    private ReleaseGauges() {}

    public static void register(MeterFactory meters, PublishedState published, GroupTypes types) {
        Program own = types.program(false);
        meters.with("version", Integer.toString(own.version()))
                .with("shape", own.shape().toString())
                .with("format", Integer.toString(own.format()))
                .with("activation", own.manual() ? "manual" : "automatic")
                .gauge(
                        "ringfence.release",
                        "Always 1. The labels name this node's release.",
                        () -> 1);
        meters.gauge(
                "ringfence.release.pending",
                "1 while this node's release waits for its activation.",
                of(
                        published,
                        log -> types.isRolledBack() || own.isSameRelease(active(log)) ? 0 : 1));
        meters.gauge(
                "ringfence.release.rolled.back",
                "1 while this node's release is from before the active one.",
                () -> types.isRolledBack() ? 1 : 0);
        meters.gauge(
                "ringfence.active.version",
                "The active state machine version.",
                of(published, Log::version));
        meters.gauge(
                "ringfence.active.format", "The active data format.", of(published, Log::format));
    }

    private static Program active(Log log) {
        return new Program(false, log.version(), log.format(), log.shape(), false);
    }

    /** 0 until the replica has replayed its journal. */
    private static Supplier<Number> of(PublishedState published, ToIntFunction<Log> value) {
        return () ->
                published.replica().map(view -> value.applyAsInt(view.state().log())).orElse(0);
    }
}
