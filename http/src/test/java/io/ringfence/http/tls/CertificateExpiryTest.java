package io.ringfence.http.tls;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ringfence.CapturedLog;
import io.ringfence.http.tls.Authority.Request;
import io.ringfence.internal.node.validation.CertificateExpiry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateExpiryTest {
    @Test
    void theCertificateThatExpiresFirstIsReported(@TempDir Path directory) {
        Authority authority = Authority.in(directory, "ours");
        Instant issued = Instant.now().minus(Duration.ofDays(80));
        Path old = authority.issue("old", Request.of("CN=a").validFrom(issued)).certificate();
        CertificateExpiry expiry = new CertificateExpiry(List.of(old, authority.certificate()));

        CapturedLog log = new CapturedLog(CertificateExpiry.class.getName(), Level.WARN);
        try (log) {
            expiry.warnIfNear();
        }

        assertThat(expiry.remainingSeconds() / Duration.ofDays(1).toSeconds()).isBetween(9.0, 10.0);
        assertThat(log.lines())
                .filteredOn(line -> line.contains(directory.toString()))
                .singleElement()
                .asString()
                .contains("renew the certificate in " + old);
    }
}
