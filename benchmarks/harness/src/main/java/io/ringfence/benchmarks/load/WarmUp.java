package io.ringfence.benchmarks.load;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Loads a system until the compilers of its servers and of its client are quiet. */
final class WarmUp {
    /** The compilers are quiet when they take less than this share of the CPU time. */
    private static final double QUIET = 0.1;

    /** One round runs each load once. */
    private static final long ROUND_MILLIS = 6_000;

    private static final int ROUNDS_MAX = 50;

    private WarmUp() {}

    /**
     * @param loads the numbers of outstanding requests, because each runs through other code
     * @param secondsMin 0 for no warm-up
     */
    static void run(
            Servers servers,
            Supplier<CompletableFuture<?>> request,
            List<Integer> loads,
            int secondsMin)
            throws InterruptedException {
        if (secondsMin == 0) return;
        Measurement.say(
                "warming up for at least " + secondsMin + " s, until the compilers are quiet");
        double share = 1;
        int rounds = 0;
        while (rounds * ROUND_MILLIS < secondsMin * 1_000L
                || (share >= QUIET && rounds < ROUNDS_MAX)) {
            share = round(servers, request, loads);
            rounds++;
        }
        Measurement.say(
                "after %d s the compilers take %.0f %% of the CPU time"
                        .formatted(rounds * ROUND_MILLIS / 1_000, 100 * share));
    }

    /** Returns the compilers' share of the CPU time. */
    private static double round(
            Servers servers, Supplier<CompletableFuture<?>> request, List<Integer> loads)
            throws InterruptedException {
        Duration compiled = compilers(servers);
        Duration used = all(servers);
        for (int outstanding : loads) {
            ClosedLoop loop = ClosedLoop.start(request, outstanding);
            TimeUnit.MILLISECONDS.sleep(ROUND_MILLIS / loads.size());
            loop.stop();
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
