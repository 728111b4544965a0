package io.ringfence.app.internal.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.app.internal.node.NodeSettings.HttpAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Map;
import java.util.Set;

/** The settings that a node reports to the status pages of other nodes. */
final class StatusSettings {
    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "::1", "[::1]");

    private StatusSettings() {}

    /** {@code httpPort} is the bound port, because the configured one may be 0. */
    static Config of(NodeSettings settings, int httpPort) {
        return ConfigFactory.parseMap(
                Map.of(
                        "ringfence.status.page", page(settings, httpPort),
                        "ringfence.status.directory", settings.dataDirectory().toString()),
                "the node's status");
    }

    /** Empty if HTTP listens only on loopback, where a remote browser cannot reach it. */
    private static String page(NodeSettings settings, int httpPort) {
        HttpAddress http = settings.http();
        String clusterHost = settings.cluster().host();
        if (LOOPBACK.contains(http.host()) && !LOOPBACK.contains(clusterHost)) return "";
        String host = Bootstrap.WILDCARD_HOSTS.contains(http.host()) ? clusterHost : http.host();
        String scheme = settings.protection().own().isPresent() ? "https" : "http";
        try {
            return new URI(scheme, null, host, httpPort, "/", null, null).toString();
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("invalid host for the status page: " + host, e);
        }
    }
}
