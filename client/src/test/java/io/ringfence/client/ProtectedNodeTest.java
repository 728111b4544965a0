package io.ringfence.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.client.Outcome.Rejected;
import io.ringfence.http.HttpGroup;
import io.ringfence.http.HttpListening;
import io.ringfence.http.Token;
import io.ringfence.http.tls.Authority;
import io.ringfence.http.tls.ServerTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that requires TLS and a token. */
class ProtectedNodeTest {
    private static final String TOKEN = "s3cret.token";

    @TempDir private static Path directory;

    private static Path certificate;
    private static HttpGroup node;

    @BeforeAll
    static void serve() {
        Authority authority = Authority.in(directory, "ours");
        certificate = authority.certificate();
        ServerTls tls =
                ServerTls.read(authority.issue("node"), Optional.empty(), Duration.ofMinutes(1));
        node =
                HttpGroup.serving(
                        HttpListening.at("127.0.0.1", 0).withToken(Token.of(TOKEN)).withTls(tls),
                        "");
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
                rejection(settings().withToken(TOKEN).withTimeout(Duration.ofSeconds(5)));
        assertThat(refused).isInstanceOf(Rejection.NotServing.class);
        assertThat(refused.reason()).contains("no TLS with").doesNotContain(TOKEN);
    }

    /** The last attempt may also have too little time left for a handshake. */
    @Test
    @Tag("ci")
    void aLaterAttemptWithoutAnAnswerDoesNotHideAFailureOfTls() throws IOException {
        try (ServerSocket plain = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Rejection> refused =
                    CompletableFuture.supplyAsync(
                            () ->
                                    rejection(
                                            ClientSettings.of(
                                                            "https://127.0.0.1:"
                                                                    + plain.getLocalPort())
                                                    .withTimeout(Duration.ofSeconds(5))));
            try (Socket first = acceptOnce(plain)) {
                first.getOutputStream()
                        .write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.UTF_8));
                assertThat(refused.join().reason()).contains("no TLS with");
            }
        }
    }

    private static Socket acceptOnce(ServerSocket listener) throws IOException {
        try (listener) {
            return listener.accept();
        }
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
