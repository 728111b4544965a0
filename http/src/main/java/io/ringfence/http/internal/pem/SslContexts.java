package io.ringfence.http.internal.pem;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509KeyManager;

/** Creates the JDK's SSL contexts. */
public final class SslContexts {
    private SslContexts() {}

    /**
     * @param identity the certificate and key to present, if any
     * @param authorities the trusted CA certificates; empty for the JVM's defaults
     * @throws TlsException if a file is unreadable or invalid
     */
    public static SSLContext of(Optional<Identity> identity, Optional<Path> authorities) {
        Optional<List<X509Certificate>> trusted = authorities.map(Pem::certificates);
        try {
            KeyManager[] keys = identity.isPresent() ? identity.get().keyManagers() : null;
            TrustManager[] trust = trusted.isPresent() ? trusting(trusted.get()) : null;
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, trust, null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new TlsException("TLS cannot be set up: " + e.getMessage(), e);
        }
    }

    public static X509KeyManager keyManager(Identity own) {
        try {
            return (X509KeyManager) own.keyManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new TlsException("TLS cannot be set up: " + e.getMessage(), e);
        }
    }

    private static TrustManager[] trusting(List<X509Certificate> authorities)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (int i = 0; i < authorities.size(); i++) {
            store.setCertificateEntry("authority-" + i, authorities.get(i));
        }
        TrustManagerFactory factory =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }
}
