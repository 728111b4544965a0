package io.ringfence.app.internal.registry;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ringfence.app.command.Terminal;
import io.ringfence.app.internal.support.Exit;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** {@code watch} against a fake node with scripted responses. */
@Timeout(60)
@Execution(ExecutionMode.CONCURRENT)
class WatchCommandTest {
    private static final String FIRST =
            """
            : alive

            id: 4
            data: {"change":"put","key":"a/1","epoch":1,"index":4,"version":4,"value":"x"}

            id: 6
            data: {"change":"delete","key":"a/1","epoch":1,"index":6}

            : alive

            id: 9

            id: 12
            data: {"change":"put","key":"a/1","epoch":1,"index":12,"ver\
            """;
    private static final String SECOND =
            """
            id: 12
            data: {"change":"put","key":"a/\\u0007","epoch":2,"index":12,"version":12,"value":"%s"}

            id: 13
            data: {"change":"put","key":"b","epoch":2,"index":13,"version":13,"valueBase64":"AP8="}

            event: end
            data: {"status":503,"outcome":"rejected","detail":"this node leaves the cluster"}

            """
                    .formatted("y".repeat(100));
    private static final String GONE =
            "{\"status\":410,\"outcome\":\"rejected\",\"detail\":\"kept from index 20 on\"}";

    private record Answer(int status, String body) {}

    private final Terminal terminal = new Terminal();
    private final Deque<Answer> answers = new ArrayDeque<>();
    private final List<String> asked = Collections.synchronizedList(new ArrayList<>());
    private HttpServer node;

    @BeforeEach
    void serve() throws IOException {
        node = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        node.createContext("/v1/watch", this::answer);
        node.start();
    }

    @AfterEach
    void end() {
        node.stop(0);
    }

    private void answer(HttpExchange exchange) throws IOException {
        asked.add(exchange.getRequestURI().getQuery().replaceFirst("&timeout=[^&]*", ""));
        exchange.getResponseHeaders().set("Ringfence-Api", "1");
        Answer answer = answers.remove();
        exchange.sendResponseHeaders(answer.status(), 0);
        exchange.getResponseBody().write(answer.body().getBytes(StandardCharsets.UTF_8));
        exchange.close();
    }

    private int run(String... line) {
        return terminal.run(Map.of("RINGFENCE_URL", url()), line);
    }

    private String url() {
        return "http://127.0.0.1:" + node.getAddress().getPort();
    }

    @Test
    @DisplayName("C7 the command resumes after its last change, and exits when changes are gone")
    void aWatchResumesAfterItsLastChange() {
        answers.add(new Answer(200, FIRST));
        answers.add(new Answer(503, "{\"detail\":\"the node is starting\"}"));
        answers.add(new Answer(200, SECOND));
        answers.add(new Answer(410, GONE));
        assertThat(run("watch", "a/", "--from", "3")).isEqualTo(Exit.REJECTED);
        assertThat(asked)
                .containsExactly(
                        "prefix=a/&from=3",
                        "prefix=a/&from=10",
                        "prefix=a/&from=10",
                        "prefix=a/&from=14");
        List<String> lines = terminal.out().lines().toList();
        assertThat(lines)
                .hasSize(4)
                .startsWith("       4  put     a/1  x", "       6  delete  a/1")
                .endsWith("      13  put     b  (2 bytes)");
        assertThat(lines.get(2))
                .startsWith("      12  put     a/?  yyy")
                .endsWith("…")
                .hasSize(100);
        assertThat(terminal.err().lines())
                .containsExactly(
                        "the connection to " + url() + " ended; retrying at another node",
                        "the node is starting; retrying at another node",
                        "this node leaves the cluster; retrying at another node",
                        "ringfence: kept from index 20 on");
    }

    @Test
    @DisplayName("C7 an entry that changes several keys prints a line for each key, or none")
    void aTransactionPrintsALineForEachKey() {
        String begun =
                """
                id: 7
                data: {"change":"delete","key":"a/1","epoch":1,"index":7}
                """;
        String whole =
                begun
                        + """
                        data: {"change":"delete","key":"a/2","epoch":1,"index":7}

                        """;
        answers.add(new Answer(200, begun));
        answers.add(new Answer(200, whole));
        answers.add(new Answer(410, GONE));
        run("watch", "a/");
        assertThat(terminal.out().lines())
                .containsExactly("       7  delete  a/1", "       7  delete  a/2");
        assertThat(asked).containsExactly("prefix=a/", "prefix=a/", "prefix=a/&from=8");
    }

    @Test
    void jsonOutputIsTheNodesChangeEvent() {
        answers.add(new Answer(200, FIRST));
        answers.add(new Answer(410, GONE));
        run("watch", "--json", "--also", "http://127.0.0.1:1");
        assertThat(terminal.out().lines())
                .hasSize(2)
                .allMatch(line -> line.startsWith("{\"change\":"));
        assertThat(asked).containsExactly("prefix=", "prefix=&from=10");
        assertThat(terminal.err())
                .contains("no node answers at http://127.0.0.1:1; retrying at another node");
    }

    @Test
    void anInitialRejectionEndsTheWatch() {
        answers.add(new Answer(401, "{\"detail\":\"no token\"}"));
        assertThat(run("watch")).isEqualTo(Exit.REJECTED);
        assertThat(terminal.err()).isEqualTo("ringfence: no token\n");
    }
}
