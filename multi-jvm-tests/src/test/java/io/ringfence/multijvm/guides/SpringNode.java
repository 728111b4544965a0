package io.ringfence.multijvm.guides;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.Ports;
import io.ringfence.multijvm.harness.Terminal;
import io.ringfence.multijvm.harness.TestCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A process of {@code examples/spring-boot}. */
final class SpringNode implements AutoCloseable {
    private static final String CLAIM =
            """
            POST /claims HTTP/1.1\r
            Host: localhost\r
            Content-Type: application/x-www-form-urlencoded\r
            Content-Length: 8\r
            Expect: 100-continue\r
            Connection: close\r
            \r
            """;

    /** The status is 0 if there was no response. */
    record Response(int status, String body) {
        JsonNode json() {
            try {
                return new ObjectMapper().readTree(body);
            } catch (IOException e) {
                throw new UncheckedIOException(body, e);
            }
        }
    }

    private final int httpPort = Ports.free();
    private final int pagePort = Ports.free();
    private final Terminal terminal;

    /** {@code port} is that for the other nodes. */
    SpringNode(Path project, String command, String name, int port) {
        String options =
                " --server.port=%d --ringfence.node.http-port=%d --ringfence.node.port=%d"
                        + " --spring.application.name=%s";
        terminal =
                Terminal.run(
                        command + options.formatted(httpPort, pagePort, port, name), project, name);
    }

    String page() {
        return "http://127.0.0.1:" + pagePort + "/";
    }

    void awaitOutput(String text) {
        Await.until(
                "the log has " + text,
                TestCluster.FORMING,
                () -> terminal.output().contains(text),
                terminal::output);
    }

    String awaitReadiness(int status) {
        AtomicReference<Response> last = new AtomicReference<>();
        Await.until(
                "the readiness is " + status,
                TestCluster.FORMING,
                () -> {
                    assertThat(terminal.isAlive()).as(terminal::output).isTrue();
                    last.set(request("GET /actuator/health/readiness"));
                    if (last.get().status() != status) {
                        return false;
                    }
                    // An election may change the readiness between the two requests.
                    last.set(request("GET /actuator/health/ringfence"));
                    return last.get().status() == status;
                },
                () -> last + "\n" + terminal.output());
        return last.get().body();
    }

    /**
     * @param line the method and the path
     */
    Response request(String line, String... headers) {
        String head =
                line
                        + " HTTP/1.0\r\n"
                        + Stream.of(headers)
                                .map(each -> each + "\r\n")
                                .collect(Collectors.joining());
        try (Socket socket = send(head + "\r\n")) {
            String[] parts =
                    new String(socket.getInputStream().readAllBytes(), UTF_8).split("\r\n\r\n", 2);
            // The body of a node that was killed may be cut off.
            boolean whole = parts.length == 2 && parts[1].matches("(?s)(.*[}\\]])?");
            return whole
                    ? new Response(Integer.parseInt(parts[0].substring(9, 12)), parts[1])
                    : new Response(0, parts[0]);
        } catch (IOException e) {
            return new Response(0, e.toString());
        }
    }

    /** Repeats a request until its status is 200. */
    JsonNode done(String line, String... headers) {
        AtomicReference<Response> last = new AtomicReference<>();
        Await.until(
                line + " is done",
                TestCluster.FAILOVER,
                () -> {
                    last.set(request(line, headers));
                    return last.get().status() == 200;
                },
                () -> last + "\n" + terminal.output());
        return last.get().json();
    }

    /**
     * Sends SIGTERM after the server has accepted a claim, and before it calls the group. Returns
     * the response.
     */
    String claimDuringShutdown() throws IOException {
        try (Socket socket = send(CLAIM)) {
            var answer = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            assertThat(answer.readLine()).startsWith("HTTP/1.1 100");
            terminal.terminate();
            awaitOutput("Commencing graceful shutdown");
            socket.getOutputStream().write("worker=w".getBytes(UTF_8));
            String response = answer.lines().collect(Collectors.joining("\n"));
            terminal.exitCode();
            return response;
        }
    }

    private Socket send(String head) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), httpPort);
        socket.setSoTimeout((int) TestCluster.FAILOVER.toMillis());
        socket.getOutputStream().write(head.getBytes(UTF_8));
        return socket;
    }

    /** Sends SIGKILL. */
    @Override
    public void close() {
        terminal.kill();
    }
}
