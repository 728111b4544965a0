package io.ringfence.app.recorded;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import io.ringfence.TestPorts;
import io.ringfence.api.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Three nodes in this JVM, each with a replica of every sample. */
final class Nodes implements AutoCloseable {
    static final List<String> IDS = List.of("r1", "r2", "r3");
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** The time of every recording. The clocks are set back, because sessions and leases expire. */
    static final Instant RECORDED = Instant.parse("2020-01-01T00:00:00Z");

    /** Timeouts that a busy machine does not reach. */
    private static final String SETTINGS =
            """
            ringfence {
              inspector = on
              shutdown-hook = off
              status-timeout = 2 s
              leader { election-timeout = 4 s, silence = 10 s, check-quorum = 10 s }
              leader { heartbeat = 500 ms, drain = 500 ms }
            }
            akka.cluster {
              jmx.enabled = off
              gossip-interval = 200 ms
              leader-actions-interval = 100 ms
              shutdown-after-unsuccessful-join-seed-nodes = 2 minutes
              failure-detector.acceptable-heartbeat-pause = 20 s
            }
            akka.remote.artery.advanced.shutdown-flush-timeout = 100 ms
            """;

    private final Map<String, ReplicaSetup<?, ?>> setups = new TreeMap<>();
    private final Map<String, ReplicaHost<?, ?>> hosts =
            Collections.synchronizedMap(new TreeMap<>());

    /** The data directories are in {@code root}, and the clocks start at {@code now}. */
    Nodes(Path root, List<Sample> samples, Instant now, String moreSettings) {
        long offset = Duration.between(Instant.now(), now).toMillis();
        Config settings =
                ConfigFactory.parseString(
                        SETTINGS + "ringfence.clock-offset = " + offset + "\n" + moreSettings);
        // With one seed, a node that starts slowly cannot cause a second cluster.
        String[] addresses =
                IDS.stream().map(id -> "127.0.0.1:" + TestPorts.free()).toArray(String[]::new);
        for (String id : IDS) {
            ReplicaSetup<?, ?> setup = ReplicaSetup.of(samples.get(0).group(), root.resolve(id));
            for (Sample next : samples.subList(1, samples.size())) {
                setup = setup.withGroup(next.group());
            }
            for (Sample sample : samples) setup = sample.withHandlers(setup);
            setups.put(
                    id,
                    setup.withOverrides(settings)
                            .withNode(id, addresses[IDS.indexOf(id)])
                            .withSeeds(addresses[0]));
        }
    }

    void start() throws InterruptedException {
        for (String id : IDS) hosts.put(id, setups.get(id).start());
    }

    ReplicaHost<?, ?> host(String id) {
        return hosts.get(id);
    }

    void stop(String id) {
        hosts.remove(id).close();
    }

    @Override
    public void close() {
        List.copyOf(hosts.keySet()).stream()
                .map(
                        id ->
                                CompletableFuture.runAsync(
                                        () -> stop(id), task -> new Thread(task).start()))
                .toList()
                .forEach(Nodes::join);
    }

    static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    static <R> R done(CompletionStage<Outcome<R>> request) {
        return result(join(request));
    }

    static <R> R result(Outcome<R> outcome) {
        if (outcome instanceof Outcome.Done<R> done) return done.result();
        throw new AssertionError(outcome);
    }

    /** Polls until the condition holds for the value. The recorder runs without test libraries. */
    static <T> void await(String what, Supplier<T> value, Predicate<T> condition) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        for (T last = value.get(); !condition.test(last); last = value.get()) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("expected " + what + ": " + last);
            }
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
    }
}
