package io.ringfence.internal.node.runtime;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.ringfence.api.internal.membership.Ports;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Orders the seed nodes, and so decides which node bootstraps the cluster if there is none.
 *
 * <p>In Akka, only the first seed in a node's list may bootstrap a cluster, and only if no other
 * seed reports one. With the same list everywhere, a group could not start while its first node is
 * down, even if the others are a quorum. So a node puts itself first if all earlier seeds stay down
 * for a while. The wait grows with its position, so that two nodes do not bootstrap at once. A
 * paused seed, which accepts connections but does not respond, counts as up until a join has
 * failed. A later seed that is listening has already waited longer, so it is in a cluster, which
 * the node finds by contacting all seeds.
 */
final class SeedOrder {
    private static final Logger LOG = LoggerFactory.getLogger(SeedOrder.class);
    private static final Duration WAIT_PER_SEED = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final String TIMEOUT = "akka.cluster.seed-node-timeout";
    private static final int TIMEOUT_FACTOR = 3;

    private SeedOrder() {}

    /**
     * Returns the seeds in the order in which the node should try them. Blocks.
     *
     * @param joinFailed whether the previous attempt to join timed out
     * @param alone whether the groups need no other node; evaluated only if no seed is listening
     */
    static List<HostPort> inOrder(
            NodePlace place, boolean joinFailed, ShutdownSequence shutdown, BooleanSupplier alone)
            throws InterruptedException {
        List<HostPort> seeds = place.seeds();
        List<HostPort> before = seeds.subList(0, Math.max(0, indexOfOwn(place)));
        if (before.isEmpty()) return seeds;
        if (joinFailed) {
            shutdown.pause(WAIT_PER_SEED.multipliedBy(before.size() - 1L));
            LOG.info(
                    "no cluster responds: bootstrapping one here, unless {} have formed one by now",
                    seeds);
            return selfFirst(place);
        }
        List<HostPort> behind = seeds.subList(before.size() + 1, seeds.size());
        Duration timeout = WAIT_PER_SEED.multipliedBy(before.size());
        long startNanos = System.nanoTime();
        boolean checkedAlone = false;
        while (System.nanoTime() - startNanos < timeout.toNanos()) {
            if (before.stream().anyMatch(SeedOrder::isListening)) return seeds;
            if (behind.stream().anyMatch(SeedOrder::isListening)) return selfFirst(place);
            if (!checkedAlone && alone.getAsBoolean()) {
                LOG.info("this node is the only voter of the group: bootstrapping the cluster");
                return selfFirst(place);
            }
            checkedAlone = true;
            shutdown.pause(POLL_INTERVAL);
        }
        LOG.info(
                "none of {} responds: bootstrapping the cluster here, unless there is one", before);
        return selfFirst(place);
    }

    /**
     * Raises the seed node timeout of a node that may bootstrap the cluster, if a majority of the
     * seeds is listening. They probably have a cluster, and on a busy machine their first response
     * takes seconds. If they have none, they say so.
     */
    static Config withSeedTimeout(Config settings, NodePlace place, List<HostPort> inOrder) {
        if (inOrder.isEmpty() || !inOrder.get(0).toString().equals(place.own())) return settings;
        long listening = inOrder.stream().skip(1).filter(SeedOrder::isListening).count();
        if (2 * listening <= inOrder.size()) return settings;
        Duration longer = settings.getDuration(TIMEOUT).multipliedBy(TIMEOUT_FACTOR);
        return settings.withValue(
                TIMEOUT, ConfigValueFactory.fromAnyRef(longer.toMillis() + " ms"));
    }

    private static int indexOfOwn(NodePlace place) {
        return place.seeds().stream().map(HostPort::toString).toList().indexOf(place.own());
    }

    private static List<HostPort> selfFirst(NodePlace place) {
        List<HostPort> seeds = new ArrayList<>(place.seeds());
        seeds.add(0, seeds.remove(indexOfOwn(place)));
        return seeds;
    }

    static boolean isListening(HostPort seed) {
        return Ports.isListening(seed.host(), seed.port());
    }
}
