package io.ringfence.http.tls;

import io.ringfence.api.internal.Facade;
import io.ringfence.http.internal.pem.Identity;
import io.ringfence.http.internal.pem.SslContexts;
import io.ringfence.http.internal.pem.TlsException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509KeyManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server's TLS configuration. Its files may be replaced at runtime: new connections use them
 * after the reload interval. Invalid files are ignored. Thread-safe.
 */
public final class ServerTls extends Facade<PemFiles> {
    private static final Logger LOG = LoggerFactory.getLogger(ServerTls.class);

    private final PemFiles own;
    private final Optional<Path> clientAuthority;
    private final Duration reload;
    private SSLContext context;
    private long readNanos;

    private ServerTls(PemFiles own, Optional<Path> clientAuthority, Duration reload) {
        this.own = own;
        this.clientAuthority = clientAuthority;
        this.reload = reload;
        this.context = read();
        this.readNanos = System.nanoTime();
    }

    /**
     * Reads the files.
     *
     * @param clientAuthority if present, clients must present a certificate signed by this CA
     * @param reload how often the files are read again
     * @throws RuntimeException if a file is unreadable or invalid
     */
    public static ServerTls read(PemFiles own, Optional<Path> clientAuthority, Duration reload) {
        return new ServerTls(own, clientAuthority, reload);
    }

    private SSLContext read() {
        return SslContexts.of(Optional.of(identity()), clientAuthority);
    }

    private Identity identity() {
        return Identity.read(own.certificate(), own.key());
    }

    /** Creates the engine for one connection, and reloads the files when that is due. */
    public SSLEngine engine() {
        SSLEngine engine = current().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setNeedClientAuth(clientAuthority.isPresent());
        return engine;
    }

    @Override
    protected PemFiles internals() {
        return own;
    }

    /** A key manager for the current content of the files. */
    public X509KeyManager keyManager() {
        return SslContexts.keyManager(identity());
    }

    private synchronized SSLContext current() {
        long now = System.nanoTime();
        if (now - readNanos < reload.toNanos()) return context;
        readNanos = now;
        try {
            context = read();
        } catch (TlsException e) {
            LOG.warn("still using the earlier certificate and key: {}", e.getMessage());
        }
        return context;
    }
}
