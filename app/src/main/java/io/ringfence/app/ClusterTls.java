package io.ringfence.app;

import com.typesafe.config.Config;
import io.ringfence.http.tls.PeerIdentity;
import io.ringfence.http.tls.PemFiles;
import java.nio.file.Path;

/** Configures TLS between nodes: Artery over TLS, with certificates on both sides. */
final class ClusterTls {
    static final String PROVIDER = "akka.remote.artery.tcp.ssl.RotatingKeysSSLEngineProvider";

    private ClusterTls() {}

    /**
     * Whether the actor system of that configuration uses TLS.
     *
     * @throws io.ringfence.http.tls.TlsException if no node could connect with these certificates
     */
    static boolean validateAndIsEnabled(Config config) {
        Config artery = config.getConfig("akka.remote.artery");
        if (!artery.getString("transport").equals("tls-tcp")) return false;
        if (artery.getString("ssl.ssl-engine-provider").equals(PROVIDER)) {
            check(artery.getConfig("ssl.rotating-keys-engine"));
        }
        return true;
    }

    private static void check(Config files) {
        Path certificate = Path.of(files.getString("cert-file"));
        Path key = Path.of(files.getString("key-file"));
        PeerIdentity.check(
                new PemFiles(certificate, key), Path.of(files.getString("ca-cert-file")));
    }
}
