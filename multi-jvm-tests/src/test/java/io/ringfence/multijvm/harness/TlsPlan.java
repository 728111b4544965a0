package io.ringfence.multijvm.harness;

import io.ringfence.http.tls.Authority;
import io.ringfence.http.tls.PemFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Three nodes that require a token, and use only TLS, with peers and with clients. */
public record TlsPlan(Authority authority, PemFiles own, Path tokenFile, ClusterPlan plan) {
    public static final String TOKEN = "s3cret.token";

    public static TlsPlan make(String name) {
        try {
            Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), name);
            Authority authority = Authority.in(directory, "ours");
            PemFiles own = authority.issue("node");
            Path tokenFile = Files.writeString(directory.resolve("token"), TOKEN + "\n");
            ClusterPlan plan =
                    // These tests do not measure speed, and the retries of rejected peers cost CPU
                    // time.
                    ClusterPlan.three(name)
                            .patient()
                            .withOptions("--tls-cert", own.certificate().toString())
                            .withOptions("--tls-key", own.key().toString())
                            .withOptions("--tls-ca", authority.certificate().toString())
                            .withOptions("--http-token-file", tokenFile.toString());
            return new TlsPlan(authority, own, tokenFile, plan);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Path directory() {
        return tokenFile.getParent();
    }
}
