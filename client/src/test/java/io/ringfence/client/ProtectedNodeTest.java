package io.ringfence.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.client.Outcome.Rejected;
import io.ringfence.http.HttpListening;
import io.ringfence.http.Token;
import io.ringfence.http.tls.PemFiles;
import io.ringfence.http.tls.ServerTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that requires TLS and a token. */
class ProtectedNodeTest {
    private static final String TOKEN = "s3cret.token";

    @TempDir private static Path directory;

    private static Path certificate;
    private static GroupNode node;

    @BeforeAll
    static void serve() throws Exception {
        PemFiles own = SelfSigned.in(directory);
        certificate = own.certificate();
        node =
                new GroupNode(
                        HttpListening.at("127.0.0.1", 0)
                                .withToken(Token.of(TOKEN))
                                .withTls(
                                        ServerTls.read(
                                                own, Optional.empty(), Duration.ofMinutes(1))));
    }

    @AfterAll
    static void end() {
        node.close();
    }

    private static ClientSettings settings() {
        return ClientSettings.of(node.url()).withTimeout(Duration.ofSeconds(20));
    }

    private static Rejection rejection(ClientSettings settings) {
        try (RegistryClient client = RegistryClient.connect(settings)) {
            Outcome<EntryId> outcome = client.put("k", "v");
            assertThat(outcome).isInstanceOf(Rejected.class);
            return ((Rejected<EntryId>) outcome).rejection();
        }
    }

    @Test
    void aClientThatHasTheTokenAndTrustsTheNodeIsServed() {
        ClientSettings let = settings().withAuthority(certificate).withToken(TOKEN);
        try (RegistryClient client = RegistryClient.connect(let);
                Watch watch = client.watch("").orElseThrow()) {
            client.put("k", "v").orElseThrow();
            assertThat(client.get("k").orElseThrow().orElseThrow().text()).isEqualTo("v");
            assertThat(watch.next(Duration.ofSeconds(20)).orElseThrow()).hasSize(1);
        }
    }

    @Test
    void aClientWithoutATokenIsRejected() {
        ClientSettings trusting = settings().withAuthority(certificate);
        assertThat(rejection(trusting)).isInstanceOf(Rejection.NotLetIn.class);
        assertThat(rejection(trusting.withToken("another"))).isInstanceOf(Rejection.NotLetIn.class);
    }

    @Test
    void aNodeWithAnUntrustedCertificateIsNotUsed() {
        Rejection refused =
                rejection(settings().withToken(TOKEN).withTimeout(Duration.ofSeconds(1)));
        assertThat(refused).isInstanceOf(Rejection.NotServing.class);
        assertThat(refused.reason()).contains("no TLS with").doesNotContain(TOKEN);
    }

    @Test
    void invalidSettingsAreRejected() {
        assertThatThrownBy(() -> settings().withToken(null)).hasMessageContaining("lookup");
        assertThatThrownBy(() -> settings().withToken("null")).hasMessageContaining("lookup");
        assertThatThrownBy(() -> settings().withToken("two words"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageNotContaining("two words");
        assertThatThrownBy(() -> settings().withAuthority(directory.resolve("nowhere.pem")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("nowhere.pem");
    }
}
