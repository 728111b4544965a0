package io.ringfence.internal.runtime;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.ringfence.internal.config.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * By which nodes a cluster is found, and which of them founds it when there is none.
 *
 * <p>In Akka only the first seed of a node's list may found a cluster, when no other seed tells it
 * of one. With one list for all, a group could not be started while its first node is away, though
 * the others are a quorum. So a node for which none of the seeds before it is there puts itself
 * first, after a while: the longer, the more seeds stand before it, lest two do so at once. A seed
 * that takes connections and answers nothing, since its process is paused, counts as there until a
 * join failed. One that stands behind it and listens has waited for longer: it is in a cluster,
 * which the node finds by asking all.
 */
final class SeedOrder {
    private static final Logger LOG = LoggerFactory.getLogger(SeedOrder.class);
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Duration LOOK = Duration.ofMillis(100);
    private static final int CONNECT_MILLIS = 300;
    private static final int CLOSE_MILLIS = 1_000;
    private static final String TIMEOUT = "akka.cluster.seed-node-timeout";
    private static final int TIMEOUTS = 3;

    private SeedOrder() {}

    /**
     * The seeds in the order in which the node is to try them. Waits.
     *
     * @param joinFailed whether the node has just tried in vain for long enough
     * @param alone whether the group needs no other node; asked when none is there
     */
    static List<HostPort> inOrder(
            NodePlace place, boolean joinFailed, ShutdownSequence shutdown, BooleanSupplier alone)
            throws InterruptedException {
        List<HostPort> seeds = place.seeds();
        List<HostPort> before = seeds.subList(0, Math.max(0, indexOfOwn(place)));
        if (before.isEmpty()) return seeds;
        if (joinFailed) {
            shutdown.pause(PATIENCE.multipliedBy(before.size() - 1L));
            LOG.info(
                    "no cluster responds: bootstrapping one here, unless {} have formed one by now",
                    seeds);
            return oursFirst(place);
        }
        List<HostPort> behind = seeds.subList(before.size() + 1, seeds.size());
        Duration patience = PATIENCE.multipliedBy(before.size());
        long begun = System.nanoTime();
        boolean asked = false;
        while (System.nanoTime() - begun < patience.toNanos()) {
            if (before.stream().anyMatch(SeedOrder::answers)) return seeds;
            if (behind.stream().anyMatch(SeedOrder::answers)) return oursFirst(place);
            if (!asked && alone.getAsBoolean()) {
                LOG.info("this node is the only voter of the group: bootstrapping the cluster");
                return oursFirst(place);
            }
            asked = true;
            shutdown.pause(LOOK);
        }
        LOG.info(
                "none of {} responds: bootstrapping the cluster here, unless there is one", before);
        return oursFirst(place);
    }

    /**
     * The settings for a node that tries these seeds. One that may found the cluster waits longer
     * for an answer while a majority of the seeds listens: they are likely to have a cluster, and
     * on a busy machine the first answer takes seconds. If they have none, they say so.
     */
    static Config withPatience(Config settings, NodePlace place, List<HostPort> inOrder) {
        if (inOrder.isEmpty() || !inOrder.get(0).toString().equals(place.own())) return settings;
        long listening = inOrder.stream().skip(1).filter(SeedOrder::answers).count();
        if (2 * listening <= inOrder.size()) return settings;
        Duration longer = settings.getDuration(TIMEOUT).multipliedBy(TIMEOUTS);
        return settings.withValue(
                TIMEOUT, ConfigValueFactory.fromAnyRef(longer.toMillis() + " ms"));
    }

    private static int indexOfOwn(NodePlace place) {
        return place.seeds().stream().map(HostPort::toString).toList().indexOf(place.own());
    }

    private static List<HostPort> oursFirst(NodePlace place) {
        List<HostPort> seeds = new ArrayList<>(place.seeds());
        seeds.add(0, seeds.remove(indexOfOwn(place)));
        return seeds;
    }

    /** Whether something listens there. */
    static boolean answers(HostPort seed) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(seed.host(), seed.port()), CONNECT_MILLIS);
            return true;
        } catch (SocketException e) {
            return isReset(e);
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Whether the process there is paused. The operating system accepts a connection for it, but
     * only a running process closes its side. A message could not tell: Akka drops the messages of
     * a node that it has removed.
     */
    static boolean isPaused(HostPort seed) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(seed.host(), seed.port()), CONNECT_MILLIS);
            socket.setSoTimeout(CLOSE_MILLIS);
            socket.shutdownOutput();
            socket.getInputStream().read();
            return false;
        } catch (IOException e) {
            return e instanceof SocketTimeoutException;
        }
    }

    /**
     * A process that resets a connection is listening. Java has no exception of its own for that,
     * nor for a network without a route, where nobody is known to listen.
     */
    static boolean isReset(SocketException e) {
        return String.valueOf(e.getMessage()).contains("reset");
    }
}
