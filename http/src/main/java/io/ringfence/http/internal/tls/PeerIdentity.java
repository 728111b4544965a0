package io.ringfence.http.internal.tls;

import com.typesafe.config.Config;
import io.ringfence.api.internal.tls.ArteryTls;
import io.ringfence.http.internal.pem.Identity;
import io.ringfence.http.internal.pem.Pem;
import io.ringfence.http.internal.pem.TlsException;
import io.ringfence.http.tls.PemFiles;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Checks a node's certificate for what Akka's {@code RotatingKeysSSLEngineProvider} requires. Akka
 * itself would report it only with each failed connection.
 */
public final class PeerIdentity {
    private static final int DNS_NAME = 2;
    private static final String ANY_USAGE = "2.5.29.37.0";

    /** serverAuth and clientAuth (RFC 5280). */
    private static final List<String> BOTH_SIDES =
            List.of("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");

    private PeerIdentity() {}

    /** Checks the PEM files of an actor system, if it has any. */
    public static void check(Config config) {
        if (!ArteryTls.usesPemFiles(config)) return;
        Path certificate = Path.of(config.getString(ArteryTls.CERTIFICATE));
        Path key = Path.of(config.getString(ArteryTls.KEY));
        check(new PemFiles(certificate, key), Path.of(config.getString(ArteryTls.AUTHORITY)));
    }

    /**
     * @throws TlsException if nodes could not connect to one another with these files
     */
    public static void check(PemFiles own, Path authority) {
        Identity identity = Identity.read(own.certificate(), own.key());
        X509Certificate issuer = Pem.certificates(authority).get(0);
        Identity.requireValid(authority, issuer);
        String file = own.certificate().toString();
        if (!identity.key().getAlgorithm().equals("RSA")) {
            throw new TlsException(
                    "TLS between nodes requires an RSA key, but the key in "
                            + own.key()
                            + " is "
                            + identity.key().getAlgorithm());
        }
        if (!isSignedBy(identity.certificate(), issuer)) {
            throw new TlsException(
                    "the certificate in " + file + " is not signed by the one in " + authority);
        }
        if (!isForBothSides(identity.certificate())) {
            throw new TlsException(
                    "TLS between nodes needs a certificate for both serverAuth and clientAuth, but"
                            + " the extended key usage in "
                            + file
                            + " lacks one of them");
        }
        if (!isNamed(identity.certificate())) {
            throw new TlsException(
                    "the certificate in "
                            + file
                            + " has neither a common name nor a DNS name; the certificates of all"
                            + " nodes must share one such name");
        }
    }

    private static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Each node is a server and a client. Without the extension, every use is allowed. */
    private static boolean isForBothSides(X509Certificate certificate) {
        try {
            List<String> usages = certificate.getExtendedKeyUsage();
            return usages == null || usages.contains(ANY_USAGE) || usages.containsAll(BOTH_SIDES);
        } catch (CertificateParsingException e) {
            throw new TlsException(
                    "a certificate's key usage cannot be read: " + e.getMessage(), e);
        }
    }

    private static boolean isNamed(X509Certificate certificate) {
        if (certificate.getSubjectX500Principal().getName().matches("(?i)(.*,)?CN=.+")) return true;
        try {
            Collection<List<?>> names =
                    Optional.ofNullable(certificate.getSubjectAlternativeNames()).orElse(List.of());
            return names.stream().anyMatch(name -> name.get(0).equals(DNS_NAME));
        } catch (CertificateParsingException e) {
            throw new TlsException("a certificate's names cannot be read: " + e.getMessage(), e);
        }
    }
}
