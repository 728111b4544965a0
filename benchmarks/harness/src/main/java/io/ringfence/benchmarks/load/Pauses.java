package io.ringfence.benchmarks.load;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Kills each server in turn, and measures the time until 100 keys have taken a write again.
 *
 * @param write writes the key with that number
 */
record Pauses(Servers servers, IntFunction<CompletableFuture<?>> write) {
    private static final int KEYS = 100;
    private static final int RETRY_MILLIS = 500;
    private static final int ATTEMPTS_MAX = 240;

    /** For a restarted server to join, and to get its share of the keys. */
    private static final int REJOIN_SECONDS = 25;

    void run() throws IOException, InterruptedException {
        double longest = 0;
        for (int server = 0; server < Site.SERVERS; server++) {
            long begun = System.nanoTime();
            servers.kill(server);
            writeAll();
            double seconds = (System.nanoTime() - begun) / 1e9;
            Measurement.say("all keys took writes %.2f s after a kill".formatted(seconds));
            longest = Math.max(longest, seconds);
            servers.restart(server);
            TimeUnit.SECONDS.sleep(REJOIN_SECONDS);
        }
        Measurement.result("longest pause after kill -9, s", longest);
    }

    /** Repeats the writes, because a system may drop those that it has sent to the dead server. */
    private void writeAll() {
        Set<Integer> left = ConcurrentHashMap.newKeySet();
        IntStream.range(0, KEYS).forEach(left::add);
        CompletableFuture<Boolean> all = new CompletableFuture<>();
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            for (int key : left) {
                var unused =
                        write.apply(key)
                                .thenRun(
                                        () -> {
                                            if (left.remove(key) && left.isEmpty()) {
                                                all.complete(true);
                                            }
                                        });
            }
            if (all.copy().completeOnTimeout(false, RETRY_MILLIS, TimeUnit.MILLISECONDS).join()) {
                return;
            }
        }
        throw new IllegalStateException(left.size() + " keys take no writes after a kill");
    }
}
