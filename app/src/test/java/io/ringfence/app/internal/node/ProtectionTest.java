package io.ringfence.app.internal.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.http.internal.token.Tokens;
import io.ringfence.http.tls.PemFiles;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ProtectionTest {
    private static final Optional<Tokens> TOKEN = Optional.of(Tokens.of("s3cret"));
    private static final Optional<Path> CA = Optional.of(Path.of("ca.pem"));

    private static Protection by(
            Optional<Tokens> token, Optional<PemFiles> own, Optional<Path> clients) {
        return new Protection(token, own, Optional.empty(), clients);
    }

    @Test
    void aCaWithoutACertificateIsRejected() {
        assertThatThrownBy(() -> new Protection(TOKEN, Optional.empty(), CA, Optional.empty()))
                .hasMessage("--tls-ca needs --tls-cert and --tls-key");
        assertThatThrownBy(() -> by(TOKEN, Optional.empty(), CA))
                .hasMessage("--http-client-ca needs --tls-cert and --tls-key");
    }
}
