package io.ringfence.internal.node.runtime;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.ringfence.api.internal.membership.Ports;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Decides when a node gives up joining, so that it may bootstrap the cluster itself. That helps
 * only while the first seed is down or paused. A first seed that runs is merely slow, as JVMs are
 * that start with little CPU time, and a new actor system would have to begin again.
 */
record JoinDeadline(Optional<HostPort> first, Optional<Duration> timeout) {
    static final JoinDeadline NONE = new JoinDeadline(Optional.empty(), Optional.empty());

    private static final String TIMEOUT =
            "akka.cluster.shutdown-after-unsuccessful-join-seed-nodes";

    /** Akka's timeout applies even while the first seed runs, and is this much longer. */
    private static final int AKKA_FACTOR = 3;

    /** The groups start while their node joins, and on a busy machine each one delays the join. */
    static JoinDeadline of(Config settings, List<HostPort> seeds, int groups) {
        if (settings.getString(TIMEOUT).equalsIgnoreCase("off")) return NONE;
        Duration timeout = settings.getDuration(TIMEOUT).plusSeconds(groups - 1L);
        return new JoinDeadline(seeds.stream().findFirst(), Optional.of(timeout));
    }

    /** The settings with Akka's timeout. Without seeds, that is the only one. */
    Config configure(Config settings) {
        return timeout.map(own -> own.multipliedBy(first.isPresent() ? AKKA_FACTOR : 1))
                .map(akka -> ConfigValueFactory.fromAnyRef(akka.toMillis() + " ms"))
                .map(value -> settings.withValue(TIMEOUT, value))
                .orElse(settings);
    }

    /** For a node that has not joined within that time. May block for a second. */
    boolean hasPassed(Duration waited) {
        if (timeout.isEmpty() || waited.compareTo(timeout.get()) < 0) return false;
        return first.filter(seed -> !isRunning(seed)).isPresent();
    }

    private static boolean isRunning(HostPort seed) {
        return SeedOrder.isListening(seed) && !Ports.isPaused(seed.host(), seed.port());
    }
}
