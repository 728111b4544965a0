package io.ringfence.app.internal.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.internal.tls.ArteryTls;
import io.ringfence.http.internal.token.Tokens;
import io.ringfence.http.tls.PemFiles;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The token and the certificates that protect a node.
 *
 * @param token the bearer token that HTTP requires
 * @param own the node's certificate and key, which enable HTTPS
 * @param authority the CA of the nodes' certificates, which enables mutual TLS between nodes
 * @param clientAuthority the CA of the certificates that HTTP clients must present
 */
public record Protection(
        Optional<Tokens> token,
        Optional<PemFiles> own,
        Optional<Path> authority,
        Optional<Path> clientAuthority) {
    public static final Protection NONE =
            new Protection(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    public Protection {
        boolean needed = authority.isPresent() || clientAuthority.isPresent();
        if (needed && own.isEmpty()) {
            throw new IllegalArgumentException(
                    (authority.isPresent() ? "--tls-ca" : "--http-client-ca")
                            + " needs --tls-cert and --tls-key");
        }
    }

    /** The Akka settings for TLS between nodes. */
    Config overrides() {
        if (own.isEmpty() || authority.isEmpty()) return ConfigFactory.empty();
        return ArteryTls.settings(
                own.get().certificate().toFile(),
                own.get().key().toFile(),
                authority.get().toFile());
    }
}
