package io.ringfence.internal.node.runtime;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.ringfence.internal.replica.config.Rosters;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the seed that is this node under another name. Akka drops connections that name a node
 * otherwise than it names itself, so the node takes the seed's name (ADR 0008). Lookups block.
 */
final class NodeName {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);
    private static final String HOST = "akka.remote.artery.canonical.hostname";
    private static final String BIND = "akka.remote.artery.bind.hostname";

    /** Longer than a failed lookup is cached by the JVM (10 s) and by Kubernetes (30 s). */
    private static final int RESOLVE_SECONDS = 45;

    private final NodePlace given;
    private final String host;
    private final boolean mayRename;

    /** The seeds with this node's port; none if the seeds list its address as it was given. */
    private final List<HostPort> candidates;

    /** An actor system that the application supplies keeps its address. */
    NodeName(NodePlace given, boolean mayRename) {
        this.mayRename = mayRename;
        this.given = given;
        this.host = given.own().substring(0, given.own().lastIndexOf(':'));
        this.candidates =
                given.seeds().stream()
                        .filter(seed -> !given.isSeed() && given.own().endsWith(":" + seed.port()))
                        .toList();
    }

    /** The place of the next actor system. */
    NodePlace place(Config settings) {
        Optional<HostPort> seed = seedByFullName().or(this::seedByAddress);
        if (seed.isEmpty()) return given;
        String own = seed.get().toString();
        if (!mayRename) {
            LOG.warn(
                    "no node can join through the seed {}, because this node calls itself {}: set"
                            + " {} to {}",
                    own,
                    given.own(),
                    HOST,
                    seed.get().host());
            return given;
        }
        LOG.info("this node, {}, takes the name {}, which it has in the seeds", given.own(), own);
        List<HostPort> seeds = given.seeds();
        if (Rosters.isReader(settings)) seeds = NodePlace.othersThan(own, seeds);
        return new NodePlace(given.groups(), given.roster(), given.replica(), own, seeds);
    }

    /** Whether a seed resolves to this node, and did not when the node took that place. */
    boolean hasResolvedSince(NodePlace place) {
        return mayRename && place.equals(given) && seedByAddress().isPresent();
    }

    private Optional<HostPort> seedByAddress() {
        if (candidates.isEmpty()) return Optional.empty();
        Optional<InetAddress> own = resolve(host);
        return candidates.stream()
                .filter(seed -> own.isPresent() && resolve(seed.host()).equals(own))
                .findFirst();
    }

    /** A new pod's hosts file has its full name, while DNS may still have its previous address. */
    private Optional<HostPort> seedByFullName() {
        if (candidates.stream().noneMatch(seed -> isName(seed.host()))) return Optional.empty();
        String full = resolve(host).map(InetAddress::getCanonicalHostName).orElse("") + ".";
        return candidates.stream().filter(seed -> full.startsWith(seed.host() + ".")).findFirst();
    }

    /** The node has the name of that place, and still listens at the address that it was given. */
    Config settingsAt(NodePlace place, Config settings) {
        if (place.equals(given)) return settings;
        String name = HostPort.parse(place.own()).host();
        return settings.withValue(BIND, ConfigValueFactory.fromAnyRef(listening(settings)))
                .withValue(HOST, ConfigValueFactory.fromAnyRef(name));
    }

    private String listening(Config settings) {
        return settings.getString(BIND).isEmpty() ? host : settings.getString(BIND);
    }

    /** Waits for the name at which the node listens. If it stays unknown, Akka fails to start. */
    void awaitAddress(Config settings, ShutdownSequence shutdown) throws InterruptedException {
        String name = listening(settings);
        if (resolve(name).isPresent()) return;
        LOG.warn("cannot listen at {} yet: unknown host; trying for {} s", name, RESOLVE_SECONDS);
        for (int i = 0; i < RESOLVE_SECONDS && resolve(name).isEmpty(); i++) {
            shutdown.pause(Duration.ofSeconds(1));
        }
    }

    /** The cache belongs to the whole JVM, so only the application may shorten it. */
    void warnOfDnsCache() {
        Stream<String> hosts = given.seeds().stream().map(HostPort::host);
        if (Security.getProperty("networkaddress.cache.ttl") == null
                && System.getProperty("sun.net.inetaddr.ttl") == null
                && Stream.concat(Stream.of(host), hosts)
                        .anyMatch(each -> isName(each) && !each.equals("localhost"))) {
            LOG.warn(
                    "the JVM caches DNS lookups for 30 s, so a node that returns with another"
                            + " address waits that long: start Java with -Dsun.net.inetaddr.ttl=3");
        }
    }

    private static boolean isName(String host) {
        return !host.matches("[\\d.]*|[\\[<].*");
    }

    /** Akka takes {@code <getHostAddress>}, its default, for the address of the machine. */
    private static Optional<InetAddress> resolve(String host) {
        try {
            boolean local = host.isEmpty() || host.startsWith("<");
            return Optional.of(local ? InetAddress.getLocalHost() : InetAddress.getByName(host));
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }
}
