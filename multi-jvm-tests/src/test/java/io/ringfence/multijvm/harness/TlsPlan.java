package io.ringfence.multijvm.harness;

import io.ringfence.http.tls.Authority;
import io.ringfence.http.tls.PemFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Three nodes that ask for a token, and talk by TLS only, to each other and to clients. */
public record TlsPlan(Authority authority, PemFiles own, Path tokenFile, ClusterPlan plan) {
    public static final String TOKEN = "s3cret.token";

    public static TlsPlan make(String name) {
        try {
            Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), name);
            Authority authority = Authority.in(directory, "ours");
            PemFiles own = authority.issue("node");
            Path tokenFile = Files.writeString(directory.resolve("token"), TOKEN + "\n");
            ClusterPlan plan =
                    // Nothing here is about speed, and strangers that try again and again are work.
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
