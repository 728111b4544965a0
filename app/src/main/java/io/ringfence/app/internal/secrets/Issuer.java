package io.ringfence.app.internal.secrets;

import akka.pki.pem.DERPrivateKeyLoader;
import akka.pki.pem.PEMDecoder;
import akka.pki.pem.PEMLoadingException;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateFactory;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.RSAPublicKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/** The CA of one cluster. Keys and certificates are texts in PEM form. */
final class Issuer {
    private static final X500Principal AUTHORITY = new X500Principal("CN=Ringfence CA");

    /** Akka admits a peer whose certificate has a name in common with its own. */
    private static final X500Principal NODE = new X500Principal("CN=ringfence");

    private static final Duration AUTHORITY_VALIDITY = Duration.ofDays(3_650);
    private static final Duration NODE_VALIDITY = Duration.ofDays(1_825);

    /** For nodes whose clocks are behind. */
    private static final Duration BACKDATING = Duration.ofDays(1);

    private static final int KEY_BITS = 2_048;
    private static final int SERIAL_BITS = 128;
    private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");
    private static final SecureRandom RANDOM = new SecureRandom();

    private final KeyPair keys;

    Issuer(String key) throws GeneralSecurityException {
        this.keys = pair(key);
    }

    /** Akka's provider reads only RSA keys. */
    static String newKey() throws GeneralSecurityException, IOException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(KEY_BITS);
        return pem("PRIVATE KEY", generator.generateKeyPair().getPrivate().getEncoded());
    }

    private static KeyPair pair(String key) throws GeneralSecurityException {
        try {
            var secret = (RSAPrivateCrtKey) DERPrivateKeyLoader.load(PEMDecoder.decode(key));
            var open = new RSAPublicKeySpec(secret.getModulus(), secret.getPublicExponent());
            return new KeyPair(KeyFactory.getInstance("RSA").generatePublic(open), secret);
        } catch (PEMLoadingException e) {
            throw new InvalidKeySpecException("a key file holds no RSA key in PEM form", e);
        }
    }

    /** Whether the certificate in the file is for the key of this CA. */
    boolean hasKeyOf(Path ownCertificate) throws GeneralSecurityException, IOException {
        try (InputStream in = Files.newInputStream(ownCertificate)) {
            return CertificateFactory.getInstance("X.509")
                    .generateCertificate(in)
                    .getPublicKey()
                    .equals(keys.getPublic());
        }
    }

    String ownCertificate() throws GeneralSecurityException, IOException {
        return signed(
                builder(AUTHORITY, keys.getPublic(), AUTHORITY_VALIDITY)
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                        .addExtension(
                                Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign)));
    }

    /** Each node is a server and a client. */
    String nodeCertificate(String key, List<String> hosts)
            throws GeneralSecurityException, IOException {
        GeneralName[] names =
                Stream.concat(hosts.stream().map(String::strip), LOOPBACK.stream())
                        .distinct()
                        .map(Issuer::name)
                        .toArray(GeneralName[]::new);
        KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
        KeyUsage usage = new KeyUsage(KeyUsage.digitalSignature | KeyUsage.keyEncipherment);
        return signed(
                builder(NODE, pair(key).getPublic(), NODE_VALIDITY)
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                        .addExtension(Extension.keyUsage, true, usage)
                        .addExtension(
                                Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
                        .addExtension(
                                Extension.subjectAlternativeName, false, new GeneralNames(names)));
    }

    private static GeneralName name(String host) {
        if (IPAddress.isValid(host)) return new GeneralName(GeneralName.iPAddress, host);
        if (host.matches("(\\*\\.)?[A-Za-z0-9][A-Za-z0-9.-]*")) {
            return new GeneralName(GeneralName.dNSName, host);
        }
        throw new CommandFailure(
                Exit.USAGE,
                "--hosts takes names and addresses without a port, but has '" + host + "'");
    }

    private X509v3CertificateBuilder builder(
            X500Principal subject, PublicKey key, Duration validity)
            throws GeneralSecurityException, IOException {
        Instant now = Instant.now();
        JcaX509ExtensionUtils ids = new JcaX509ExtensionUtils();
        return new JcaX509v3CertificateBuilder(
                        AUTHORITY,
                        new BigInteger(SERIAL_BITS, RANDOM),
                        Date.from(now.minus(BACKDATING)),
                        Date.from(now.plus(validity)),
                        subject,
                        key)
                .addExtension(
                        Extension.subjectKeyIdentifier, false, ids.createSubjectKeyIdentifier(key))
                .addExtension(
                        Extension.authorityKeyIdentifier,
                        false,
                        ids.createAuthorityKeyIdentifier(keys.getPublic()));
    }

    private String signed(X509v3CertificateBuilder certificate)
            throws GeneralSecurityException, IOException {
        try {
            var signer = new JcaContentSignerBuilder("SHA256withRSA").build(keys.getPrivate());
            return pem("CERTIFICATE", certificate.build(signer).getEncoded());
        } catch (OperatorCreationException e) {
            throw new GeneralSecurityException(e);
        }
    }

    private static String pem(String label, byte[] bytes) throws IOException {
        StringWriter text = new StringWriter();
        try (PemWriter writer = new PemWriter(text)) {
            writer.writeObject(new PemObject(label, bytes));
        }
        return text.toString();
    }
}
