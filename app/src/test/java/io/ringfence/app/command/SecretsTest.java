package io.ringfence.app.command;

import static io.ringfence.TestMember.TIMEOUT;
import static io.ringfence.TestMember.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringfence.Group;
import io.ringfence.TestHosts;
import io.ringfence.TestSettings;
import io.ringfence.api.RingfenceClient;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.http.OperatorHttp;
import io.ringfence.http.internal.tls.PeerIdentity;
import io.ringfence.http.internal.tls.Tls;
import io.ringfence.http.tls.PemFiles;
import io.ringfence.machines.AtomicCounter;
import io.ringfence.machines.CounterCommand;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ringfence secrets}, and the nodes, services and commands that use its files. */
class SecretsTest {
    private final Terminal terminal = new Terminal();

    @TempDir private Path root;
    private Path node;

    private int secrets(String hosts) {
        return terminal.run(Map.of(), "secrets", root.toString(), "--hosts", hosts);
    }

    @BeforeEach
    void write() {
        assertThat(secrets("10.0.0.1,*.shop.internal")).as(terminal.err()).isZero();
        node = root.resolve("node");
    }

    @Test
    void theFilesArePrivateAndARenewalChangesOnlyWhatWasDeleted() throws IOException {
        for (String name : List.of("../ca.key", "ca.crt", "tls.crt", "tls.key", "token")) {
            assertThat(Files.getPosixFilePermissions(node.resolve(name)))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
        assertThat(terminal.out()).doesNotContain(Files.readString(node.resolve("token")).strip());
        assertThat(secrets("shop")).isEqualTo(Exit.REJECTED);

        Path oldCertificate = Files.move(node.resolve("tls.crt"), root.resolve("old.crt"));
        Path oldAuthority = Files.move(node.resolve("ca.crt"), root.resolve("old-ca.crt"));
        assertThat(secrets("shop:8081")).isEqualTo(Exit.USAGE);
        assertThat(node.resolve("ca.crt")).doesNotExist();
        assertThat(secrets("shop")).as(terminal.err()).isZero();

        assertThat(terminal.out().lines().filter(line -> line.startsWith("wrote"))).hasSize(2);
        Path key = node.resolve("tls.key");
        PeerIdentity.check(new PemFiles(node.resolve("tls.crt"), key), oldAuthority);
        PeerIdentity.check(new PemFiles(oldCertificate, key), node.resolve("ca.crt"));
    }

    @Test
    void aRenewalWithoutTheKeyOfTheCaWritesNothing() throws IOException {
        Files.delete(root.resolve("ca.key"));
        Files.delete(node.resolve("tls.crt"));

        assertThat(secrets("shop")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).contains("ca.key is missing");
        assertThat(root.resolve("ca.key")).doesNotExist();
    }

    @Test
    void oneSettingProtectsBothPortsOfAnEmbeddedNode() throws Exception {
        Config secrets = ConfigFactory.parseMap(Map.of("ringfence.secrets-dir", node.toString()));
        TestHosts hosts =
                new TestHosts(root, secrets.withFallback(TestSettings.REPLICA), List.of("r1"));
        Config seeds = ConfigFactory.parseMap(Map.of("akka.cluster.seed-nodes", hosts.seeds()));
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        var group = Group.of("counter", AtomicCounter.machine()).withVoters("r1");
        var setup =
                hosts.setup("r1", group, root.resolve("data"))
                        .withMetrics(meters)
                        .withoutShutdownHook();
        Config ofService = secrets.withFallback(seeds).withFallback(TestSettings.service("till"));
        try (var host = setup.start();
                var http = OperatorHttp.start(host, "127.0.0.1", 0);
                var service = new Service(ofService)) {
            var counter =
                    RingfenceClient.get(service.system).group("counter", AtomicCounter.codec());
            done(counter.session().submit(new CounterCommand.Add(1), TIMEOUT));
            assertThatThrownBy(() -> readWithoutACertificate(hosts.port("r1")))
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(SocketTimeoutException.class);

            Map<String, String> url = Map.of("RINGFENCE_URL", "https://localhost:" + http.port());
            assertThat(terminal.run(url, "members", "--secrets-dir", node.toString()))
                    .as(terminal.err())
                    .isZero();
            assertThat(terminal.run(url, "members", "--tls-ca", node + "/ca.crt")).isNotZero();
            assertThat(terminal.err()).contains("token");
            assertThat(meters.get("ringfence.certificate.remaining").gauge().value())
                    .isBetween(seconds(1_824), seconds(1_825));
        }
    }

    private static final class Service implements AutoCloseable {
        final ActorSystem<Void> system;

        Service(Config config) {
            system =
                    ActorSystem.create(
                            Behaviors.empty(), "ringfence", RingfenceClient.withSecrets(config));
        }

        @Override
        public void close() {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }

    private static double seconds(int days) {
        return Duration.ofDays(days).toSeconds();
    }

    /** In TLS 1.3 a client is rejected after its handshake. An accepted client would time out. */
    private void readWithoutACertificate(int port) throws IOException {
        var context = Tls.context(Optional.empty(), Optional.of(node.resolve("ca.crt")));
        try (var socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.startHandshake();
            if (socket.getInputStream().read() < 0) throw new EOFException("closed by the node");
        }
    }
}
