package io.ringfence.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.ringfence.app.NodeSettings.HttpAddress;
import io.ringfence.http.Token;
import io.ringfence.http.tls.PemFiles;
import io.ringfence.internal.runtime.HostPort;
import io.ringfence.protocol.ReplicaId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A node warns about unprotected ports that other machines can reach. */
class SecurityWarningsTest {
    private static final Optional<Token> TOKEN = Optional.of(Token.of("s3cret"));
    private static final Optional<Path> CA = Optional.of(Path.of("ca.pem"));
    private static final Optional<PemFiles> OWN =
            Optional.of(new PemFiles(Path.of("node.pem"), Path.of("node.key")));

    private static Protection by(
            Optional<Token> token, Optional<PemFiles> own, Optional<Path> clients) {
        return new Protection(token, own, Optional.empty(), clients);
    }

    private static List<String> warnings(String host, String http, Protection protection) {
        NodeSettings settings =
                new NodeSettings(
                        ReplicaId.of("r1"),
                        List.of("r1"),
                        new HostPort(host, 25520),
                        Optional.empty(),
                        List.of(new HostPort(host, 25520)),
                        List.of(),
                        new HttpAddress(http, 8081),
                        protection,
                        Path.of("data"),
                        Optional.empty(),
                        Optional.empty(),
                        ConfigFactory.empty());
        return SecurityWarnings.warnings(settings, protection.authority().isPresent());
    }

    @Test
    void onLoopbackNothingIsExposed() {
        assertThat(warnings("127.0.0.1", "127.0.0.1", Protection.NONE)).isEmpty();
        assertThat(warnings("localhost", "::1", Protection.NONE)).isEmpty();
    }

    @Test
    void httpWithoutAuthenticationCausesAWarning() {
        assertThat(warnings("127.0.0.1", "0.0.0.0", Protection.NONE))
                .singleElement()
                .asString()
                .startsWith("HTTP at 0.0.0.0:8081 needs no token");
        Protection tls = by(Optional.empty(), OWN, Optional.empty());
        assertThat(warnings("127.0.0.1", "0.0.0.0", tls))
                .singleElement()
                .asString()
                .contains("needs no token");
        Protection certified = by(Optional.empty(), OWN, CA);
        assertThat(warnings("127.0.0.1", "0.0.0.0", certified)).isEmpty();
    }

    @Test
    void aTokenWithoutTlsCausesAWarning() {
        Protection plain = by(TOKEN, Optional.empty(), Optional.empty());
        assertThat(warnings("127.0.0.1", "0.0.0.0", plain))
                .singleElement()
                .asString()
                .contains("receives its token without TLS")
                .doesNotContain("s3cret");
        assertThat(warnings("127.0.0.1", "0.0.0.0", by(TOKEN, OWN, Optional.empty()))).isEmpty();
    }

    @Test
    void aClusterWithoutTlsCausesAWarning() {
        assertThat(warnings("0.0.0.0", "127.0.0.1", by(TOKEN, OWN, Optional.empty())))
                .singleElement()
                .asString()
                .startsWith("nodes talk to each other at 0.0.0.0:25520 without TLS");
        Protection mutual = new Protection(TOKEN, OWN, CA, Optional.empty());
        assertThat(warnings("0.0.0.0", "0.0.0.0", mutual)).isEmpty();
    }

    @Test
    void aCaWithoutACertificateIsRejected() {
        assertThatThrownBy(() -> new Protection(TOKEN, Optional.empty(), CA, Optional.empty()))
                .hasMessage("--tls-ca needs --tls-cert and --tls-key");
        assertThatThrownBy(() -> by(TOKEN, Optional.empty(), CA))
                .hasMessage("--http-client-ca needs --tls-cert and --tls-key");
    }
}
