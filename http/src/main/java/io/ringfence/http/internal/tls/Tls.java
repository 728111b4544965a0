package io.ringfence.http.internal.tls;

import io.ringfence.http.internal.pem.Identity;
import io.ringfence.http.internal.pem.SslContexts;
import io.ringfence.http.internal.pem.TlsException;
import io.ringfence.http.tls.PemFiles;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/** TLS for a connection to a node. */
public final class Tls {
    private Tls() {}

    /**
     * Reads the files once.
     *
     * @param own the certificate and key to present, if any
     * @param authorities the trusted CA certificates; empty for the JVM's defaults
     * @throws TlsException if a file is unreadable or invalid
     */
    public static SSLContext context(Optional<PemFiles> own, Optional<Path> authorities) {
        return SslContexts.of(
                own.map(files -> Identity.read(files.certificate(), files.key())), authorities);
    }
}
