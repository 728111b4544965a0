package io.ringfence.http.internal.server;

import io.ringfence.http.internal.token.Tokens;
import io.ringfence.http.tls.ServerTls;
import java.util.Optional;

/**
 * Where the server listens, and what it requires of clients.
 *
 * @param port 0 for any free port
 */
public record Listening(String host, int port, Optional<Tokens> token, Optional<ServerTls> tls) {
    String scheme() {
        return tls.isPresent() ? "https" : "http";
    }
}
