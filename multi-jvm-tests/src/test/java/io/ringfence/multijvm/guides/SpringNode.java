package io.ringfence.multijvm.guides;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.Ports;
import io.ringfence.multijvm.harness.Terminal;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/** A process of {@code examples/spring-boot}. Responses include their status lines. */
final class SpringNode implements AutoCloseable {
    private static final String ORDER =
            """
            POST /orders HTTP/1.1\r
            Host: localhost\r
            Content-Type: application/json\r
            Content-Length: 1\r
            Expect: 100-continue\r
            Connection: close\r
            \r
            """;

    private final int httpPort = Ports.free();
    private final Terminal terminal;

    SpringNode(Path project, String command, String replica, int port, int seed) {
        String options =
                " --server.port=%d --orders.replica=%s --orders.address=127.0.0.1:%d"
                        + " --orders.seeds=127.0.0.1:%d";
        terminal =
                Terminal.run(
                        command + options.formatted(httpPort, replica, port, seed),
                        project,
                        replica);
    }

    String awaitReadiness(int status) {
        AtomicReference<String> answer = new AtomicReference<>();
        Await.until(
                "the readiness is " + status,
                TestCluster.FORMING,
                () -> {
                    answer.set(get("/actuator/health/readiness"));
                    return answer.get().startsWith("HTTP/1.1 " + status);
                },
                () -> answer + "\n" + terminal.output());
        return answer.get();
    }

    String metrics() {
        return get("/actuator/prometheus");
    }

    private String get(String path) {
        try (Socket socket = send("GET " + path + " HTTP/1.0\r\n\r\n")) {
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        } catch (IOException e) {
            return "no answer: " + e;
        }
    }

    /**
     * @param meanwhile runs after the server has accepted the request, and before it calls the
     *     group
     */
    String order(Runnable meanwhile) throws IOException {
        try (Socket socket = send(ORDER)) {
            var answer = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            assertThat(answer.readLine()).startsWith("HTTP/1.1 100");
            meanwhile.run();
            socket.getOutputStream().write('1');
            return answer.lines().collect(Collectors.joining("\n"));
        }
    }

    private Socket send(String head) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), httpPort);
        socket.setSoTimeout((int) TestCluster.FAILOVER.toMillis());
        socket.getOutputStream().write(head.getBytes(UTF_8));
        return socket;
    }

    void beginShutdown() {
        terminal.terminate();
        Await.until(
                "Spring begins its shutdown",
                TestCluster.FAILOVER,
                () -> terminal.output().contains("Commencing graceful shutdown"),
                terminal::output);
    }

    void awaitEnd() {
        terminal.exitCode();
    }

    @Override
    public void close() {
        terminal.kill();
    }
}
