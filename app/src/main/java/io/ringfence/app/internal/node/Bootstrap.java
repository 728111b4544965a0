package io.ringfence.app.internal.node;

import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.http.javadsl.ConnectionContext;
import akka.http.javadsl.Http;
import akka.http.javadsl.HttpsConnectionContext;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.server.Route;
import akka.management.cluster.bootstrap.ClusterBootstrap;
import akka.management.javadsl.AkkaManagement;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.app.internal.node.NodeSettings.HttpAddress;
import io.ringfence.http.internal.server.Peers;
import io.ringfence.http.internal.tls.Tls;
import io.ringfence.internal.node.runtime.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the cluster for a node without seeds, with Akka Management's Cluster Bootstrap. It polls
 * the HTTP address of every node (a contact point), and joins the cluster that one of them reports.
 * If there is none and a quorum of the nodes responds, the node with the lowest address bootstraps
 * the cluster.
 */
final class Bootstrap {
    private static final Logger LOG = LoggerFactory.getLogger(Bootstrap.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);
    static final Set<String> WILDCARD_HOSTS = Set.of("0.0.0.0", "::", "[::]");
    private static final String SERVICE = "ringfence";
    private static final String DISCOVERY =
            "akka.management.cluster.bootstrap.contact-point-discovery.";

    private final ActorSystem<?> system;
    private final NodeSettings settings;
    private final String scheme;

    private Bootstrap(ActorSystem<?> system, NodeSettings settings) {
        this.system = system;
        this.settings = settings;
        this.scheme = settings.protection().own().isPresent() ? "https" : "http";
    }

    /** Rejects contact points with which no cluster could form. */
    static void check(List<HostPort> contactPoints, HostPort own, int quorum) {
        if (!contactPoints.contains(own)) {
            throw new IllegalArgumentException(
                    "--contact-points must be the same list on every node, and must include this"
                            + " node's HTTP address: "
                            + own
                            + " (see --http-host)");
        }
        if (contactPoints.size() < quorum) {
            throw new IllegalArgumentException(
                    "--contact-points must include the HTTP addresses of a majority of the nodes, "
                            + quorum
                            + " at least");
        }
    }

    /** Rejects a read-only replica as a contact point: it never bootstraps a cluster. */
    static void checkReader(List<HostPort> contactPoints, HostPort own) {
        if (!contactPoints.contains(own)) return;
        throw new IllegalArgumentException(
                "a read-only replica cannot bootstrap a cluster: leave "
                        + own
                        + " out of --contact-points, on every node");
    }

    /** This node's HTTP address, with the cluster host in place of a wildcard address. */
    static HostPort ownContactPoint(HttpAddress http, HostPort cluster) {
        return new HostPort(
                WILDCARD_HOSTS.contains(http.host()) ? cluster.host() : http.host(), http.port());
    }

    /** The Akka settings for Cluster Bootstrap; empty for a node with seeds. */
    static Config overrides(NodeSettings settings) {
        if (settings.contactPoints().isEmpty()) return ConfigFactory.empty();
        HostPort own = ownContactPoint(settings.http(), settings.cluster());
        List<Map<String, ?>> endpoints =
                settings.contactPoints().stream()
                        .<Map<String, ?>>map(p -> Map.of("host", p.host(), "port", p.port()))
                        .toList();
        return ConfigFactory.parseMap(
                Map.of(
                        "akka.discovery.method",
                        "config",
                        "akka.discovery.config.services." + SERVICE + ".endpoints",
                        endpoints,
                        DISCOVERY + "service-name",
                        SERVICE,
                        DISCOVERY + "required-contact-point-nr",
                        settings.bootstrapQuorum(),
                        "akka.management.http.hostname",
                        own.host(),
                        "akka.management.http.port",
                        own.port(),
                        "akka.management.cluster.bootstrap.new-cluster-enabled",
                        settings.contactPoints().contains(own)),
                "--contact-points");
    }

    /** Empty for a node with seeds, which Akka joins automatically. */
    static Optional<Bootstrap> of(ActorSystem<?> system, NodeSettings settings) {
        if (settings.contactPoints().isEmpty()) return Optional.empty();
        return Optional.of(new Bootstrap(system, settings));
    }

    /** Starts discovery, and returns the handler for other nodes' probes. Called once. */
    Peers startDiscovery() {
        LOG.info(
                "looking for the cluster at {}; if there is none, {} of these nodes will bootstrap"
                        + " it",
                settings.contactPoints(),
                settings.bootstrapQuorum());
        HttpsConnectionContext tls = ConnectionContext.httpsClient(this::engine);
        Http.get(system).setDefaultClientHttpsContext(tls);
        Route routes =
                AkkaManagement.get(Adapter.toClassic(system))
                        .getRoutes(
                                s ->
                                        scheme.equals("https")
                                                ? s.withHttpsConnectionContext(tls)
                                                : s);
        ClusterBootstrap.get(Adapter.toClassic(system)).start();
        CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
        // A node that is leaving its cluster must not lead other nodes there.
        return () ->
                shutdown.getShutdownReason().isPresent()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : probeSelf(routes).thenCompose(this::json);
    }

    private CompletionStage<HttpResponse> probeSelf(Route routes) {
        try {
            return routes.handler(system).apply(HttpRequest.GET(Peers.PATH));
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletionStage<Optional<byte[]>> json(HttpResponse response) {
        boolean succeeded = response.status().isSuccess();
        return response.entity()
                .toStrict(RESPONSE_TIMEOUT.toMillis(), system)
                .thenApply(
                        entity ->
                                succeeded
                                        ? Optional.of(entity.getData().toArray())
                                        : Optional.<byte[]>empty());
    }

    /** Reads the files for each connection: connections are rare, and certificates rotate. */
    private SSLEngine engine(String host, int port) {
        SSLEngine engine =
                Tls.context(settings.protection().own(), settings.protection().authority())
                        .createSSLEngine(host, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** The Artery addresses of the nodes whose contact points respond. Blocks. */
    List<HostPort> nodes() {
        List<CompletableFuture<Optional<HostPort>>> probes =
                settings.contactPoints().stream().map(this::nodeAt).toList();
        return probes.stream().map(CompletableFuture::join).flatMap(Optional::stream).toList();
    }

    /** Empty if the contact point does not respond, or its response is invalid. */
    private CompletableFuture<Optional<HostPort>> nodeAt(HostPort contactPoint) {
        HttpRequest request = HttpRequest.create(scheme + "://" + contactPoint + Peers.PATH);
        return Http.get(system)
                .singleRequest(request)
                .thenCompose(r -> r.entity().toStrict(RESPONSE_TIMEOUT.toMillis(), system))
                .thenApply(entity -> node(entity.getData().utf8String()))
                .toCompletableFuture()
                .orTimeout(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> Optional.empty());
    }

    private static Optional<HostPort> node(String body) {
        try {
            Address node =
                    AddressFromURIString.parse(
                            JSON.readTree(body).required("selfNode").textValue());
            return Optional.of(
                    new HostPort(node.getHost().orElseThrow(), node.getPort().orElseThrow()));
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("invalid response from a contact point: " + body, e);
        }
    }
}
