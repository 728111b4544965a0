package io.ringfence.benchmarks.ringfence;

import io.ringfence.benchmarks.load.Site;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Like {@link RingfenceClientPeer}, but with TLS between the client and the node. */
public final class RingfenceTlsClientPeer extends RingfenceClientPeer {
    private static final String CERTIFICATE = "node.pem";
    private static final String KEY = "node.key";

    @Override
    public List<String> server(int index, Site site) throws IOException {
        Path certificate = site.directory().resolve(CERTIFICATE);
        if (!Files.exists(certificate)) certify(site);
        List<String> words = new ArrayList<>(super.server(index, site));
        words.add("--tls-cert=" + certificate);
        words.add("--tls-key=" + site.directory().resolve(KEY));
        return words;
    }

    private static void certify(Site site) throws IOException {
        String command =
                "openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=node"
                        + " -addext subjectAltName=IP:%s -out %s -keyout %s";
        Path log = site.directory().resolve("openssl.log");
        Process openssl =
                new ProcessBuilder(command.formatted(Site.HOST, CERTIFICATE, KEY).split(" "))
                        .directory(site.directory().toFile())
                        .redirectError(log.toFile())
                        .start();
        if (openssl.onExit().join().exitValue() != 0) {
            throw new IOException("openssl made no certificate: " + Files.readString(log));
        }
    }

    @Override
    Optional<SSLContext> tls(Site site) throws IOException {
        try (InputStream in = Files.newInputStream(site.directory().resolve(CERTIFICATE))) {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            trusted.setCertificateEntry(
                    "node", CertificateFactory.getInstance("X.509").generateCertificate(in));
            TrustManagerFactory trust =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return Optional.of(context);
        } catch (GeneralSecurityException e) {
            throw new IOException("the nodes' certificate cannot be used", e);
        }
    }
}
