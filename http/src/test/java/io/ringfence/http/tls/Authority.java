package io.ringfence.http.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import javax.security.auth.x500.X500Principal;

/** A CA for tests. It encodes certificates itself (RFC 5280), because keytool takes seconds. */
public final class Authority {
    private static final byte[] ECDSA_WITH_SHA256 =
            Der.sequence(Der.identifier("2a8648ce3d040302"));
    private static final byte[] BASIC_CONSTRAINTS = Der.identifier("551d13");
    private static final byte[] ALTERNATIVE_NAMES = Der.identifier("551d11");
    private static final byte[] LOOPBACK = Der.value(0x87, new byte[] {127, 0, 0, 1});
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
        byte[] isCa = Der.sequence(BASIC_CONSTRAINTS, Der.TRUE, Der.octets(Der.sequence(Der.TRUE)));
        write(authority.certificate(), "CERTIFICATE", authority.sign(own, isCa));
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
        byte[] serverAuth = Der.identifier("2b06010505070301");
        byte[] usage = Der.sequence(Der.identifier("551d25"), Der.octets(Der.sequence(serverAuth)));
        return issue(file, Request.of("CN=ringfence"), usage);
    }

    public PemFiles issue(String file, Request request) {
        byte[] dns =
                request.dnsName()
                        .map(host -> Der.value(0x82, host.getBytes(US_ASCII)))
                        .orElse(new byte[0]);
        byte[] names = Der.sequence(ALTERNATIVE_NAMES, Der.octets(Der.sequence(dns, LOOPBACK)));
        return issue(file, request, names);
    }

    private PemFiles issue(String file, Request request, byte[] extension) {
        return new PemFiles(
                write(directory.resolve(file + ".pem"), "CERTIFICATE", sign(request, extension)),
                write(
                        directory.resolve(file + ".key"),
                        "PRIVATE KEY",
                        request.keys().getPrivate().getEncoded()));
    }

    private byte[] sign(Request request, byte[] extension) {
        byte[] version3 = Der.value(0xa0, Der.integer(2));
        byte[] contents =
                Der.sequence(
                        version3,
                        Der.integer(serial.incrementAndGet()),
                        ECDSA_WITH_SHA256,
                        new X500Principal("CN=" + name).getEncoded(),
                        Der.sequence(
                                Der.time(request.from()), Der.time(request.from().plus(VALIDITY))),
                        new X500Principal(request.subject()).getEncoded(),
                        request.keys().getPublic().getEncoded(),
                        Der.value(0xa3, Der.sequence(extension)));
        try {
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(keys.getPrivate());
            signature.update(contents);
            return Der.sequence(contents, ECDSA_WITH_SHA256, Der.bits(signature.sign()));
        } catch (GeneralSecurityException e) {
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
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
        try {
            return Files.writeString(
                    file,
                    "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
