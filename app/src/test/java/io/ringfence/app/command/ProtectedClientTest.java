package io.ringfence.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.internal.support.Exit;
import io.ringfence.http.HttpGroup;
import io.ringfence.http.HttpListening;
import io.ringfence.http.Token;
import io.ringfence.http.tls.Authority;
import io.ringfence.http.tls.PemFiles;
import io.ringfence.http.tls.ServerTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client commands against nodes that require a token, TLS, or a client certificate. */
class ProtectedClientTest {
    private static final String TOKEN = "s3cret.token";

    @TempDir private static Path directory;

    private static Authority authority;
    private static PemFiles own;
    private static Path tokenFile;

    /** A node that requires a token, over TLS. */
    private static HttpGroup group;

    private final Terminal terminal = new Terminal();

    @BeforeAll
    static void serve() throws IOException {
        authority = Authority.in(directory, "ours");
        own = authority.issue("node");
        tokenFile = Files.writeString(directory.resolve("token"), TOKEN + "\n");
        group = new HttpGroup(byTls(Optional.empty()).withToken(Token.of(TOKEN)));
        group.goesUp();
    }

    @AfterAll
    static void end() {
        group.close();
    }

    private static HttpListening byTls(Optional<Path> clients) {
        return HttpListening.at("127.0.0.1", 0)
                .withTls(ServerTls.read(own, clients, Duration.ofMinutes(1)));
    }

    private int run(Map<String, String> environment, int port, String... args) {
        String[] where = {"--url", "https://127.0.0.1:" + port, "--timeout", "20s"};
        String[] line = Stream.of(args, where).flatMap(Stream::of).toArray(String[]::new);
        return terminal.run(environment, line);
    }

    private int run(String... args) {
        return run(Map.of(), group.port(), args);
    }

    private String said() {
        String said = terminal.err();
        assertThat(said.lines()).as(said).hasSizeLessThanOrEqualTo(2);
        assertThat(said).startsWith("ringfence: ").doesNotContain(TOKEN);
        return said;
    }

    @Test
    void httpAtATlsPortIsNotAppliedAndNamesTheScheme() {
        assertThat(terminal.run(group.port(), "put", "k", "v")).isEqualTo(Exit.REJECTED);
        assertThat(said()).contains("use https://").doesNotContain("unknown");
    }

    @Test
    void aClientWithTheTokenAndTheCaIsServed() {
        String ca = authority.certificate().toString();
        String file = tokenFile.toString();
        assertThat(run("put", "k", "v", "--tls-ca", ca, "--http-token-file", file)).isZero();
        assertThat(run("get", "k", "--tls-ca", ca, "--http-token", TOKEN)).isZero();
        assertThat(terminal.out()).isEqualTo("v");
        Map<String, String> variables =
                Map.of("RINGFENCE_TLS_CA", ca, "RINGFENCE_HTTP_TOKEN_FILE", file);
        assertThat(run(variables, group.port(), "get", "k")).isZero();
    }

    @Test
    void accessDeniedNamesTheRemedy() {
        String ca = authority.certificate().toString();
        for (List<String> line : List.of(List.of("put", "k", "v"), List.of("status"))) {
            String[] asked =
                    Stream.concat(line.stream(), Stream.of("--tls-ca", ca)).toArray(String[]::new);
            assertThat(run(asked)).isEqualTo(1);
            assertThat(said())
                    .isEqualTo(
                            "ringfence: access denied: this node requires a bearer token:"
                                    + " Authorization: Bearer TOKEN (see --http-token-file)\n");
        }
        assertThat(run("get", "k", "--tls-ca", ca, "--http-token", "another")).isEqualTo(1);
        assertThat(said()).contains("access denied: the bearer token is not one");
    }

    @Test
    void aNodeWithAnUntrustedCertificateIsRejected() {
        assertThat(run("put", "k", "v", "--http-token", TOKEN)).isEqualTo(1);
        assertThat(said()).contains("no TLS with https://127.0.0.1:").contains("see --tls-ca");
        Path others = Authority.in(directory, "theirs").certificate();
        assertThat(run("put", "k", "v", "--tls-ca", others.toString())).isEqualTo(1);
        assertThat(said()).contains("no TLS with https://127.0.0.1:");
    }

    @Test
    void unusableFilesAreUsageErrors() {
        assertThat(run("get", "k", "--tls-ca", "nowhere.pem")).isEqualTo(2);
        assertThat(said()).isEqualTo("ringfence: there is no file nowhere.pem\n");
        assertThat(run("get", "k", "--tls-cert", own.certificate().toString())).isEqualTo(2);
        assertThat(said())
                .isEqualTo("ringfence: --tls-cert and --tls-key must be given together\n");
        assertThat(run("get", "k", "--http-token-file", "nowhere")).isEqualTo(2);
        assertThat(said()).isEqualTo("ringfence: there is no token file nowhere\n");
        Map<String, String> both =
                Map.of("RINGFENCE_HTTP_TOKEN", TOKEN, "RINGFENCE_HTTP_TOKEN_FILE", "x");
        assertThat(run(both, group.port(), "get", "k")).isEqualTo(2);
        assertThat(said()).contains("both --http-token and --http-token-file are given");
        assertThat(run("get", "k", "--http-token", TOKEN + "\n")).isEqualTo(2);
        assertThat(said()).contains("a token is one word");
    }

    @Test
    void aClientCertificateIsPresentedWhenRequired() {
        String ca = authority.certificate().toString();
        try (HttpGroup strict = new HttpGroup(byTls(Optional.of(authority.certificate())))) {
            strict.goesUp();
            String[] shown = {
                "put",
                "k",
                "v",
                "--tls-ca",
                ca,
                "--tls-cert",
                own.certificate().toString(),
                "--tls-key",
                own.key().toString()
            };
            assertThat(run(Map.of(), strict.port(), shown)).as(terminal.err()).isZero();
            int exit = run(Map.of(), strict.port(), "get", "k", "--tls-ca", ca);
            assertThat(exit).isEqualTo(1);
            assertThat(said()).contains("https://127.0.0.1:" + strict.port());
        }
    }
}
