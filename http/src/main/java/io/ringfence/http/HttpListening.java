package io.ringfence.http;

import io.ringfence.http.internal.server.Listening;
import io.ringfence.http.tls.ServerTls;
import java.util.Optional;

/**
 * The address of an HTTP server, and how it is secured.
 *
 * @param port 0 for any free port
 * @param token the bearer token that clients must send, if any
 * @param tls empty for plain HTTP
 */
public record HttpListening(String host, int port, Optional<Token> token, Optional<ServerTls> tls) {
    /** Listens with plain HTTP, without a token. */
    public static HttpListening at(String host, int port) {
        return new HttpListening(host, port, Optional.empty(), Optional.empty());
    }

    public HttpListening withToken(Token asked) {
        return new HttpListening(host, port, Optional.of(asked), tls);
    }

    public HttpListening withTls(ServerTls secured) {
        return new HttpListening(host, port, token, Optional.of(secured));
    }

    Listening forServer() {
        return new Listening(host, port, token.map(Token::tokens), tls);
    }
}
