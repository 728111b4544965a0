package io.ringfence.http.tls;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNamesBuilder;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/** A CA for tests, which writes its certificates and keys to PEM files. */
public final class Authority {
    private static final GeneralName LOOPBACK = new GeneralName(GeneralName.iPAddress, "127.0.0.1");
    private static final Duration VALIDITY = Duration.ofDays(90);

    /** The contents of a certificate. It is valid for 90 days, and for 127.0.0.1. */
    public record Request(String subject, KeyPair keys, Instant from, Optional<String> dnsName) {
        /** Generating an RSA key takes up to a second, so certificates share this one. */
        private static final KeyPair SHARED = generate("RSA");

        public static Request of(String subject) {
            return new Request(subject, SHARED, anHourAgo(), Optional.empty());
        }

        Request withNewKey(String algorithm) {
            return new Request(subject, generate(algorithm), from, dnsName);
        }

        Request validFrom(Instant time) {
            return new Request(subject, keys, time, dnsName);
        }

        Request withDnsName(String name) {
            return new Request(subject, keys, from, Optional.of(name));
        }
    }

    private final Path directory;
    private final String name;
    private final KeyPair keys = generate("EC");
    private final AtomicLong serial = new AtomicLong();

    private Authority(Path directory, String name) {
        this.directory = directory;
        this.name = name;
    }

    /**
     * @param directory an existing directory for the CA's files
     */
    public static Authority in(Path directory, String name) {
        Authority authority = new Authority(directory, name);
        Request own = new Request("CN=" + name, authority.keys, anHourAgo(), Optional.empty());
        byte[] signed = authority.sign(own, Extension.basicConstraints, new BasicConstraints(true));
        write(authority.certificate(), "CERTIFICATE", signed);
        return authority;
    }

    /** The CA certificate that peers trust. */
    public Path certificate() {
        return directory.resolve(name + ".ca.pem");
    }

    /** Issues a certificate for a server on loopback, and for its clients. */
    public PemFiles issue(String file) {
        return issue(file, Request.of("CN=ringfence"));
    }

    /** Issues a certificate as public CAs do: for serverAuth only. */
    PemFiles issueForServer(String file) {
        var usage = new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth);
        return issue(file, Request.of("CN=ringfence"), Extension.extendedKeyUsage, usage);
    }

    public PemFiles issue(String file, Request request) {
        GeneralNamesBuilder names = new GeneralNamesBuilder().addName(LOOPBACK);
        request.dnsName()
                .ifPresent(host -> names.addName(new GeneralName(GeneralName.dNSName, host)));
        return issue(file, request, Extension.subjectAlternativeName, names.build());
    }

    private PemFiles issue(
            String file, Request request, ASN1ObjectIdentifier extension, ASN1Encodable value) {
        return new PemFiles(
                write(
                        directory.resolve(file + ".pem"),
                        "CERTIFICATE",
                        sign(request, extension, value)),
                write(
                        directory.resolve(file + ".key"),
                        "PRIVATE KEY",
                        request.keys().getPrivate().getEncoded()));
    }

    private byte[] sign(Request request, ASN1ObjectIdentifier extension, ASN1Encodable value) {
        try {
            return new JcaX509v3CertificateBuilder(
                            new X500Principal("CN=" + name),
                            BigInteger.valueOf(serial.incrementAndGet()),
                            Date.from(request.from()),
                            Date.from(request.from().plus(VALIDITY)),
                            new X500Principal(request.subject()),
                            request.keys().getPublic())
                    .addExtension(extension, false, value)
                    .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()))
                    .getEncoded();
        } catch (IOException | OperatorCreationException e) {
            throw new AssertionError(e);
        }
    }

    private static KeyPair generate(String algorithm) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            generator.initialize(algorithm.equals("RSA") ? 2048 : 256);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static Instant anHourAgo() {
        return Instant.now().minus(Duration.ofHours(1));
    }

    private static Path write(Path file, String label, byte[] bytes) {
        try (PemWriter writer = new PemWriter(Files.newBufferedWriter(file))) {
            writer.writeObject(new PemObject(label, bytes));
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
