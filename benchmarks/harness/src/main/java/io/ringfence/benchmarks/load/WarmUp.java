package io.ringfence.benchmarks.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Loads a system until the compilers of its servers and of its client are quiet. */
final class WarmUp {
    /** The compilers are quiet when they take less than this share of the CPU time. */
    private static final double QUIET = 0.1;

    /** Code that runs rarely, such as that of snapshots, is compiled in bursts. */
    private static final int QUIET_ROUNDS = 3;

    /** One round runs each load once. */
    private static final long ROUND_MILLIS = 6_000;

    private static final int FIRST_MINUTE_ROUNDS = 10;

    private final Servers servers;
    private final List<Load> loads;
    private final Task task;

    /** What each load has achieved so far. */
    private final Map<String, ClosedLoop.Measured> totals = new LinkedHashMap<>();

    WarmUp(Servers servers, List<Load> loads, Task task) {
        this.servers = servers;
        this.loads = loads;
        this.task = task;
    }

    /** Reports the first minute too, if the warm-up takes that long. */
    void run() throws InterruptedException {
        int secondsMin = task.warmUpSeconds();
        if (secondsMin == 0) return;
        Measurement.say(
                "warming up for at least " + secondsMin + " s, until the compilers are quiet");
        List<Double> shares = new ArrayList<>();
        double share = 1;
        int rounds = 0;
        while (rounds * ROUND_MILLIS < secondsMin * 1_000L
                || (share >= QUIET && rounds * ROUND_MILLIS < task.warmUpSecondsMax() * 1_000L)) {
            shares.add(round());
            share =
                    shares.stream()
                            .skip(Math.max(0, shares.size() - QUIET_ROUNDS))
                            .max(Double::compare)
                            .orElseThrow();
            if (++rounds == FIRST_MINUTE_ROUNDS) totals.forEach(this::reportFirstMinute);
        }
        Measurement.say(
                "after %d s the compilers take at most %.0f %% of the CPU time"
                        .formatted(rounds * ROUND_MILLIS / 1_000, 100 * share));
    }

    private void reportFirstMinute(String load, ClosedLoop.Measured total) {
        String what = load + ", first minute: ";
        Measurement.result(what + "a second", total.perSecond());
        if (total.failed() > 0) Measurement.result(what + "failed", (double) total.failed());
    }

    /**
     * Uses each load, because each runs through other code. Returns the compilers' share of the CPU
     * time.
     */
    private double round() throws InterruptedException {
        Duration compiled = compilers(servers);
        Duration used = all(servers);
        for (Load load : loads) {
            ClosedLoop loop = load.start();
            TimeUnit.MILLISECONDS.sleep(ROUND_MILLIS / loads.size());
            totals.merge(load.name(), loop.measured(), ClosedLoop.Measured::plus);
            loop.stop();
            if (loop.failure() != null) Measurement.say("a request failed: " + loop.failure());
        }
        return (double) compilers(servers).minus(compiled).toNanos()
                / all(servers).minus(used).toNanos();
    }

    private static Duration compilers(Servers servers) {
        return Compilers.cpuTime(Stream.concat(servers.jvms(), Stream.of(ProcessHandle.current())));
    }

    private static Duration all(Servers servers) {
        Duration client = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
        return servers.processorTime().plus(client);
    }
}
