package io.ringfence.http.internal.pem;

import akka.pki.pem.DERPrivateKeyLoader;
import akka.pki.pem.PEMDecoder;
import akka.pki.pem.PEMDecoder.DERData;
import akka.pki.pem.PEMLoadingException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Collection;
import java.util.List;

/** Reads PEM files. An error names the file, and never shows its content. */
public final class Pem {
    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA");

    private Pem() {}

    /** Returns at least one certificate. */
    public static List<X509Certificate> certificates(Path file) {
        Collection<? extends Certificate> all;
        try {
            all =
                    CertificateFactory.getInstance("X.509")
                            .generateCertificates(new ByteArrayInputStream(bytes(file)));
        } catch (CertificateException e) {
            throw new TlsException(file + " holds no certificate in PEM form", e);
        }
        if (all.isEmpty()) throw new TlsException(file + " holds no certificate in PEM form");
        return all.stream().map(X509Certificate.class::cast).toList();
    }

    public static PrivateKey privateKey(Path file) {
        String text = new String(bytes(file), StandardCharsets.US_ASCII);
        try {
            DERData key = PEMDecoder.decode(text);
            return key.label().equals("PRIVATE KEY")
                    ? pkcs8(file, key.bytes())
                    : DERPrivateKeyLoader.load(key);
        } catch (PEMLoadingException | IllegalArgumentException e) {
            throw notAKey(file, e);
        }
    }

    private static PrivateKey pkcs8(Path file, byte[] bytes) {
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm)
                        .generatePrivate(new PKCS8EncodedKeySpec(bytes));
            } catch (InvalidKeySpecException e) {
                // Try the next algorithm.

            } catch (GeneralSecurityException e) {
                throw new TlsException("this JVM knows no keys of " + algorithm, e);
            }
        }
        throw notAKey(file, null);
    }

    private static TlsException notAKey(Path file, Exception cause) {
        return new TlsException(
                file + " holds no private key in PEM form, unencrypted, as PKCS#8 or PKCS#1",
                cause);
    }

    private static byte[] bytes(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            throw new TlsException("there is no file " + file, e);
        } catch (IOException e) {
            throw new TlsException(file + " cannot be read: " + e.getMessage(), e);
        }
    }
}
