package io.ringfence.app.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ActorSystem;
import akka.actor.BootstrapSetup;
import akka.actor.ExtendedActorSystem;
import akka.actor.setup.ActorSystemSetup;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.GuardedTls;
import io.ringfence.http.internal.tls.Tls;
import io.ringfence.http.tls.Authority;
import io.ringfence.http.tls.PemFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Malformed TLS records at the Artery port of an application's own actor system. */
class GuardedTlsTest {
    private static final int LIMIT_MILLIS = 20_000;
    private static final int SEEDS = Integer.getInteger("ringfence.tls.seeds", 100);
    private static final int HANDSHAKE = 22;
    private static final String SETTINGS =
            """
            akka.actor.provider = remote
            akka.loglevel = OFF
            akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
            """;

    private static Config config;
    private static SSLContext member;
    private static ActorSystem system;
    private static int port;

    @BeforeAll
    static void start(@TempDir Path directory) {
        Authority authority = Authority.in(directory, "ours");
        Optional<PemFiles> own = Optional.of(authority.issue("node"));
        Optional<Path> trusted = Optional.of(authority.certificate());
        member = Tls.context(own, trusted);
        config =
                new Protection(Optional.empty(), own, trusted, Optional.empty())
                        .overrides()
                        .withFallback(ConfigFactory.parseString(SETTINGS))
                        .withFallback(ConfigFactory.defaultReference());
        system = ActorSystem.create("service", config);
        port = (int) ((ExtendedActorSystem) system).provider().getDefaultAddress().port().get();
    }

    private static ActorSystem guarded(Config settings) {
        return ActorSystem.create(
                "guarded",
                ActorSystemSetup.create(BootstrapSetup.create(settings), GuardedTls.setup()));
    }

    @AfterAll
    static void stop() {
        TestKit.shutdownActorSystem(system);
    }

    /** Akka's buffer holds 18,713 bytes, and the JDK refuses more than 33,093, with the header. */
    @ParameterizedTest
    @ValueSource(ints = {18_709, 24_000, 33_088, 33_089, 65_535})
    void aRecordThatIsTooLongClosesItsConnection(int length) throws IOException {
        assertThat(closesAfter(record(HANDSHAKE, new byte[length]), false)).isTrue();
        aMemberConnects();
    }

    @Test
    void aLongSsl2HelloClosesItsConnection() throws IOException {
        byte[] hello = Arrays.copyOf(new byte[] {(byte) 0xe0, 0, 1, 3, 3}, 0x6002);
        assertThat(closesAfter(hello, false)).isTrue();
        aMemberConnects();
    }

    @Test
    void everyConnectionClosesAfterRandomInput() throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            assertThat(closesAfter(malformed(new Random(seed)), true)).as("seed " + seed).isTrue();
        }
        aMemberConnects();
    }

    @Test
    void aMissingProviderIsNamed() {
        String setting = "akka.remote.artery.ssl.ssl-engine-provider = com.example.Missing";
        assertThatThrownBy(() -> guarded(ConfigFactory.parseString(setting).withFallback(config)))
                .hasMessageContaining(setting);
    }

    /** An optional hello, then records of any type and length, some corrupted or truncated. */
    private static byte[] malformed(Random random) throws SSLException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        if (random.nextBoolean()) all.writeBytes(hello());
        for (int records = random.nextInt(4); records >= 0; records--) {
            byte[] body = new byte[random.nextInt(random.nextBoolean() ? 4 : 40_000)];
            if (random.nextBoolean()) random.nextBytes(body);
            all.writeBytes(record(20 + random.nextInt(5), body));
        }
        byte[] bytes = all.toByteArray();
        if (random.nextBoolean()) {
            bytes[random.nextInt(Math.min(bytes.length, 500))] = (byte) random.nextInt();
        }
        return random.nextInt(4) == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length)) : bytes;
    }

    private static byte[] record(int type, byte[] body) {
        return ByteBuffer.allocate(5 + body.length)
                .put(new byte[] {(byte) type, 3, 3})
                .putShort((short) body.length)
                .put(body)
                .array();
    }

    private static byte[] hello() throws SSLException {
        SSLEngine engine = member.createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        return Arrays.copyOf(hello.array(), hello.position());
    }

    /** With {@code last}, the sender then shuts down its output. */
    private static boolean closesAfter(byte[] bytes, boolean last) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(LIMIT_MILLIS);
            try {
                socket.getOutputStream().write(bytes);
                if (last) socket.shutdownOutput();
                socket.getInputStream().transferTo(OutputStream.nullOutputStream());
                return true;
            } catch (SocketTimeoutException stillOpen) {
                return false;
            } catch (SocketException reset) {
                return true;
            }
        }
    }

    private static void aMemberConnects() throws IOException {
        try (SSLSocket socket =
                (SSLSocket) member.getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.setSoTimeout(LIMIT_MILLIS);
            socket.startHandshake();
            assertThat(socket.getSession().getPeerPrincipal().getName()).isEqualTo("CN=ringfence");
        }
    }
}
