package io.ringfence.http.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.http.internal.pem.Pem;
import io.ringfence.http.internal.pem.TlsException;
import io.ringfence.http.internal.tls.PeerIdentity;
import io.ringfence.http.internal.tls.Tls;
import io.ringfence.http.tls.Authority.Request;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An invalid certificate or key is reported in one sentence that names the file. */
class TlsFilesTest {
    @TempDir private static Path directory;

    private static Authority authority;
    private static Authority other;
    private static PemFiles node;

    @BeforeAll
    static void make() {
        authority = Authority.in(directory, "ours");
        other = Authority.in(directory, "theirs");
        node = authority.issue("node");
    }

    private static void assertRefused(ThrowingCallable reading, String sentence) {
        assertThatThrownBy(reading).isInstanceOf(TlsException.class).hasMessageContaining(sentence);
    }

    private static void assertRefused(PemFiles files, String sentence) {
        assertRefused(() -> Tls.context(Optional.of(files), Optional.empty()), sentence);
    }

    private static Path written(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    @Test
    void validFilesAreAccepted() {
        PeerIdentity.check(node, authority.certificate());
        SSLEngine engine = engines(node, Optional.empty()).engine();
        assertThat(engine.getUseClientMode()).isFalse();
        assertThat(engine.getNeedClientAuth()).isFalse();
        assertThat(engines(node, Optional.of(authority.certificate())).engine().getNeedClientAuth())
                .isTrue();
    }

    @Test
    void aMissingOrInvalidFileIsNamed() throws IOException {
        Path nowhere = directory.resolve("nowhere.pem");
        Path text = written("text.pem", "Nothing to see.\n");
        Path empty = written("empty.pem", "");
        assertRefused(new PemFiles(nowhere, node.key()), "there is no file " + nowhere);
        assertRefused(new PemFiles(node.certificate(), nowhere), "there is no file " + nowhere);
        assertRefused(new PemFiles(directory, node.key()), directory + " cannot be read");
        assertRefused(new PemFiles(text, node.key()), text + " holds no certificate");
        assertRefused(new PemFiles(empty, node.key()), empty + " holds no certificate");
        assertRefused(new PemFiles(node.certificate(), text), text + " holds no private key");
        Path certificate = node.certificate();
        assertRefused(
                new PemFiles(certificate, certificate), certificate + " holds no private key");
    }

    @Test
    void aCutFileIsRefusedOrHasFewerCertificates() throws IOException {
        String both =
                Files.readString(authority.certificate()) + Files.readString(other.certificate());
        List<X509Certificate> whole = Pem.certificates(written("both.pem", both));
        for (int length = 0; length < both.length(); length += 7) {
            try {
                Path cut = written("cut.pem", both.substring(0, length));
                assertThat(Pem.certificates(cut)).isSubsetOf(whole);
            } catch (TlsException e) {
                assertThat(e).hasMessageContaining("cut.pem holds no certificate");
            }
        }
        String key = Files.readString(node.key()).strip();
        for (int length = 0; length < key.length(); length += 7) {
            Path cut = written("cut.key", key.substring(0, length));
            assertRefused(() -> Pem.privateKey(cut), "cut.key holds no private key");
        }
    }

    @Test
    void noMessageQuotesAKey() throws IOException {
        Path damaged =
                written("damaged.key", Files.readString(node.key()).replace("BEGIN", "BEGAN"));
        assertThatThrownBy(() -> Pem.privateKey(damaged))
                .hasMessageNotContaining(Files.readAllLines(node.key()).get(1));
    }

    @Test
    void aKeyOfAnotherCertificateIsRejected() {
        PemFiles second = authority.issue("second", usual().withNewKey("RSA"));
        PemFiles curved = authority.issue("curved", usual().withNewKey("EC"));
        assertRefused(new PemFiles(node.certificate(), second.key()), "is not that of");
        assertRefused(new PemFiles(node.certificate(), curved.key()), "is not that of");
        Tls.context(Optional.of(curved), Optional.empty());
        assertRefused(() -> PeerIdentity.check(curved, authority.certificate()), "is EC");
    }

    @Test
    void aCertificateOutsideItsValidityIsRejected() {
        PemFiles past = issued("past", Duration.ofDays(-100));
        PemFiles future = issued("future", Duration.ofDays(1));
        assertRefused(past, past.certificate() + " expired at ");
        assertRefused(future, future.certificate() + " is not valid before ");
    }

    private static PemFiles issued(String name, Duration fromNow) {
        return authority.issue(name, usual().validFrom(Instant.now().plus(fromNow)));
    }

    private static Request usual() {
        return Request.of("CN=ringfence");
    }

    @Test
    void aCertificateThatPeersWouldRejectIsReportedUpFront() {
        assertRefused(
                () -> PeerIdentity.check(node, other.certificate()),
                "is not signed by the one in " + other.certificate());
        assertRefused(
                () -> PeerIdentity.check(authority.issueForServer("web"), authority.certificate()),
                "both serverAuth and clientAuth");
        PemFiles nameless = authority.issue("nameless", Request.of("O=x"));
        assertRefused(
                () -> PeerIdentity.check(nameless, authority.certificate()),
                "has neither a common name nor a DNS name");
        PemFiles named = authority.issue("named", Request.of("O=x").withDnsName("ringfence"));
        PeerIdentity.check(named, authority.certificate());
    }

    @Test
    void replacedFilesApplyToNewConnectionsUnlessInvalid() throws Exception {
        PemFiles first = authority.issue("first");
        X509Certificate before = Pem.certificates(first.certificate()).get(0);
        ServerTls tls = engines(first, Optional.empty());
        assertThat(Handshake.certificate(tls, authority.certificate())).isEqualTo(before);
        Files.writeString(first.key(), "half of a");
        assertThat(Handshake.certificate(tls, authority.certificate())).isEqualTo(before);
        PemFiles next = authority.issue("next", usual().withNewKey("EC"));
        Files.copy(next.key(), first.key(), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(next.certificate(), first.certificate(), StandardCopyOption.REPLACE_EXISTING);
        assertThat(Handshake.certificate(tls, authority.certificate()))
                .isEqualTo(Pem.certificates(next.certificate()).get(0))
                .isNotEqualTo(before);
    }

    private static ServerTls engines(PemFiles files, Optional<Path> clients) {
        return ServerTls.read(files, clients, Duration.ZERO);
    }
}
