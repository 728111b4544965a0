package io.ringfence.client;

import io.ringfence.internal.client.Nodes;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/** Where a client connects, and how. Immutable. */
public final class ClientSettings {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final List<URI> nodes;
    private final Optional<String> token;
    private final Optional<SSLContext> tls;
    private final Duration timeout;
    private final boolean discovery;

    private ClientSettings(
            List<URI> nodes,
            Optional<String> token,
            Optional<SSLContext> tls,
            Duration timeout,
            boolean discovery) {
        this.nodes = nodes;
        this.token = token;
        this.tls = tls;
        this.timeout = timeout;
        this.discovery = discovery;
    }

    /**
     * Creates settings with a timeout of 5 s.
     *
     * @param nodes addresses of one or more nodes of a group, such as {@code http://10.0.0.1:8081}
     * @throws IllegalArgumentException if there is no address, or an address is invalid
     */
    public static ClientSettings of(String... nodes) {
        if (nodes.length == 0) {
            throw new IllegalArgumentException("at least one node address is required");
        }
        List<URI> all = Stream.of(nodes).map(Nodes::address).toList();
        return new ClientSettings(all, Optional.empty(), Optional.empty(), TIMEOUT, true);
    }

    /**
     * Sets the bearer token that the nodes require.
     *
     * @throws IllegalArgumentException if the text cannot be sent, or is what a failed lookup of a
     *     secret returns: null, or a word such as "null"
     */
    public ClientSettings withToken(String bearerToken) {
        if (bearerToken == null || bearerToken.matches("(?i)null|nil|none|undefined")) {
            throw new IllegalArgumentException(
                    "null, nil, none and undefined are not tokens: check the lookup of the secret");
        }
        if (!bearerToken.matches("[\\x21-\\x7e]+")) {
            throw new IllegalArgumentException("a token is one word of visible ASCII characters");
        }
        return new ClientSettings(nodes, Optional.of(bearerToken), tls, timeout, discovery);
    }

    /**
     * For {@code https} addresses, trusts only the certificates that this CA signed.
     *
     * @param authority a file with one or more certificates (PEM)
     * @throws IllegalArgumentException if the file cannot be read or contains no certificate
     */
    public ClientSettings withAuthority(Path authority) {
        return withTls(CaCertificates.trusting(authority));
    }

    /** Sets the complete TLS configuration, for example with a client certificate. */
    public ClientSettings withTls(SSLContext context) {
        return new ClientSettings(nodes, token, Optional.of(context), timeout, discovery);
    }

    /** Sets how long a request may take: at least a millisecond. */
    public ClientSettings withTimeout(Duration within) {
        return new ClientSettings(nodes, token, tls, checked(within), discovery);
    }

    static Duration checked(Duration within) {
        if (within.toMillis() > 0) return within;
        throw new IllegalArgumentException("a timeout is at least 1 ms, not " + within);
    }

    /** Uses only the given addresses, for example when the nodes' own cannot be reached. */
    public ClientSettings withoutDiscovery() {
        return new ClientSettings(nodes, token, tls, timeout, false);
    }

    List<URI> nodes() {
        return nodes;
    }

    Optional<String> token() {
        return token;
    }

    Optional<SSLContext> tls() {
        return tls;
    }

    Duration timeout() {
        return timeout;
    }

    boolean discovery() {
        return discovery;
    }
}
