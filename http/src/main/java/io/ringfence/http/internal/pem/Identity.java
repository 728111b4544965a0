package io.ringfence.http.internal.pem;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;

/** A certificate that is valid now, its chain, and its key. */
public record Identity(List<X509Certificate> chain, PrivateKey key) {
    private static final char[] NO_SECRET = new char[0];

    /**
     * @throws TlsException if the files are unreadable, do not match, or are not currently valid
     */
    public static Identity read(Path certificate, Path key) {
        Identity read = new Identity(Pem.certificates(certificate), Pem.privateKey(key));
        requireValid(certificate, read.certificate());
        if (!read.keyMatchesCertificate()) {
            throw new TlsException(
                    "the key in " + key + " is not that of the certificate in " + certificate);
        }
        return read;
    }

    public static void requireValid(Path file, X509Certificate certificate) {
        Instant now = Instant.now();
        Instant from = certificate.getNotBefore().toInstant();
        Instant until = certificate.getNotAfter().toInstant();
        if (now.isAfter(until)) {
            throw new TlsException("the certificate in " + file + " expired at " + until);
        }
        if (now.isBefore(from)) {
            throw new TlsException("the certificate in " + file + " is not valid before " + from);
        }
    }

    public X509Certificate certificate() {
        return chain.get(0);
    }

    private boolean keyMatchesCertificate() {
        try {
            byte[] words = {1, 2, 3};
            Signature signing = Signature.getInstance(signature());
            signing.initSign(key);
            signing.update(words);
            Signature verifying = Signature.getInstance(signature());
            verifying.initVerify(certificate().getPublicKey());
            verifying.update(words);
            return verifying.verify(signing.sign());
        } catch (GeneralSecurityException e) {
            // The key and the certificate differ in algorithm or key length.
            return false;
        }
    }

    private String signature() {
        return switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        };
    }

    KeyManager[] keyManagers() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, NO_SECRET);
        store.setKeyEntry("own", key, NO_SECRET, chain.toArray(X509Certificate[]::new));
        KeyManagerFactory factory =
                KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, NO_SECRET);
        return factory.getKeyManagers();
    }
}
