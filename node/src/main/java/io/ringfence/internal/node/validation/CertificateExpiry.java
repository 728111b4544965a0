package io.ringfence.internal.node.validation;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import com.typesafe.config.Config;
import io.ringfence.api.internal.tls.ArteryTls;
import io.ringfence.persistence.StartupException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports when the certificates of one port expire. Open connections outlive a certificate, so
 * nothing else shows its end. Each call reads the files, which may have been renewed.
 *
 * @param files in PEM form, of which the first certificate counts; empty for a port without TLS
 */
public record CertificateExpiry(List<Path> files) {
    public static final String METRIC = "ringfence.certificate.remaining";
    public static final String DESCRIPTION =
            "Time until the certificate of the port expires; infinite without one.";

    /** How often to call {@link #warnIfNear}. */
    public static final Duration INTERVAL = Duration.ofDays(1);

    private static final Logger LOG = LoggerFactory.getLogger(CertificateExpiry.class);
    private static final Duration NOTICE = Duration.ofDays(30);

    /** The node's certificate and that of its CA. */
    public static CertificateExpiry betweenNodes(Config config) {
        return new CertificateExpiry(
                ArteryTls.usesPemFiles(config)
                        ? List.of(
                                Path.of(config.getString(ArteryTls.CERTIFICATE)),
                                Path.of(config.getString(ArteryTls.AUTHORITY)))
                        : List.of());
    }

    /** Until the first expiry. A file that cannot be read counts as expired. */
    public double remainingSeconds() {
        double seconds = Double.POSITIVE_INFINITY;
        try {
            for (Path file : files) {
                seconds = Math.min(seconds, (double) remaining(read(file)).toSeconds());
            }
            return seconds;
        } catch (StartupException e) {
            return 0;
        }
    }

    /** Calls {@link #warnIfNear} until the actor system terminates. */
    public void watch(ActorSystem<?> system) {
        if (files.isEmpty()) return;
        var blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        system.scheduler().scheduleAtFixedRate(Duration.ZERO, INTERVAL, this::warnIfNear, blocking);
    }

    /** A short-lived certificate, which some agent renews, is near its end in its last quarter. */
    public void warnIfNear() {
        for (Path file : files) {
            try {
                X509Certificate certificate = read(file);
                Instant end = certificate.getNotAfter().toInstant();
                Duration life = Duration.between(certificate.getNotBefore().toInstant(), end);
                Duration left = remaining(certificate);
                if (left.compareTo(NOTICE) > 0 || left.compareTo(life.dividedBy(4)) > 0) continue;
                LOG.warn("renew the certificate in {}, which is valid only until {}", file, end);
            } catch (StartupException e) {
                LOG.warn("{}", e.getMessage());
            }
        }
    }

    void requireValid() {
        for (Path file : files) {
            X509Certificate certificate = read(file);
            if (!remaining(certificate).isNegative()) continue;
            throw new StartupException(
                    "the certificate in %s expired at %s"
                            .formatted(file, certificate.getNotAfter().toInstant()));
        }
    }

    private static Duration remaining(X509Certificate certificate) {
        return Duration.between(Instant.now(), certificate.getNotAfter().toInstant());
    }

    private static X509Certificate read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(in);
        } catch (IOException | CertificateException e) {
            throw new StartupException("no certificate can be read from " + file + ": " + e, e);
        }
    }
}
