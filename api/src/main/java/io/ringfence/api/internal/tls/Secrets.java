package io.ringfence.api.internal.tls;

import com.typesafe.config.Config;
import java.io.File;
import java.util.Optional;

/**
 * The files that {@code ringfence secrets} writes for nodes. The three for TLS have the names that
 * Kubernetes and cert-manager give them.
 */
public record Secrets(File directory) {
    public static final String SETTING = "ringfence.secrets-dir";

    /** Empty unless the setting names a directory. */
    public static Optional<Secrets> of(Config config) {
        String directory = config.hasPath(SETTING) ? config.getString(SETTING) : "";
        if (directory.isEmpty()) return Optional.empty();
        return Optional.of(new Secrets(new File(directory)));
    }

    public File authority() {
        return new File(directory, "ca.crt");
    }

    public File certificate() {
        return new File(directory, "tls.crt");
    }

    public File key() {
        return new File(directory, "tls.key");
    }

    public File token() {
        return new File(directory, "token");
    }
}
