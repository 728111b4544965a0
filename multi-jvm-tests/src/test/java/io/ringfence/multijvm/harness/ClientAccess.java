package io.ringfence.multijvm.harness;

import io.ringfence.http.internal.tls.Tls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * How clients reach nodes.
 *
 * @param token the bearer token that they send
 */
public record ClientAccess(HttpTransport http, String scheme, Optional<String> token) {
    private static final Duration CONNECT = Duration.ofSeconds(2);

    /** Includes the TLS handshake, which needs CPU time. */
    private static final Duration CONNECT_TLS = Duration.ofSeconds(10);

    private static final ClientAccess PLAIN =
            new ClientAccess(
                    new HttpTransport(CONNECT, Optional.empty()), "http", Optional.empty());

    /** The access that nodes with those options require. */
    public static ClientAccess of(List<String> options) {
        Optional<Path> authority = file("--tls-ca", options);
        Optional<String> token = file("--http-token-file", options).map(ClientAccess::text);
        if (authority.isEmpty()) return new ClientAccess(PLAIN.http(), PLAIN.scheme(), token);
        HttpTransport http =
                new HttpTransport(
                        CONNECT_TLS, Optional.of(Tls.context(Optional.empty(), authority)));
        return new ClientAccess(http, "https", token);
    }

    public ClientAccess withToken(Optional<String> other) {
        return new ClientAccess(http, scheme, other);
    }

    private static Optional<Path> file(String option, List<String> options) {
        int at = options.indexOf(option);
        return at < 0 ? Optional.empty() : Optional.of(Path.of(options.get(at + 1)));
    }

    private static String text(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
