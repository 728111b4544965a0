package io.ringfence.multijvm.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.internal.cli.Execution;
import io.ringfence.app.internal.support.Console;
import io.ringfence.client.ClientSettings;
import io.ringfence.client.PutOption;
import io.ringfence.client.RegistryClient;
import io.ringfence.client.Session;
import io.ringfence.multijvm.harness.Node;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Java clients and commands that start their calls when the leader hangs, at the leader and at a
 * follower. Each write is conditional, so it would be rejected if it were applied twice.
 */
final class HungLeaderClients implements AutoCloseable {
    private final Duration timeout;
    private final List<RegistryClient> clients = new ArrayList<>();
    private final List<Runnable> calls = new ArrayList<>();

    /** Connects the clients. Call it while the leader still responds. */
    HungLeaderClients(Node leader, List<Node> followers, Duration timeout) {
        this.timeout = timeout;
        prepare("at-leader/", urls(leader, followers.get(0), followers.get(1)));
        prepare("at-follower/", urls(followers.get(0), leader, followers.get(1)));
    }

    private static String[] urls(Node... nodes) {
        return Stream.of(nodes).map(n -> "http://127.0.0.1:" + n.httpPort()).toArray(String[]::new);
    }

    private void prepare(String prefix, String[] urls) {
        RegistryClient reader = connected(urls);
        Session open = connected(urls).session();
        Session unopened = connected(urls).session();
        open.put(prefix + "before", "v").orElseThrow();
        calls.add(() -> assertThat(reader.get(prefix + "before").orElseThrow()).isPresent());
        calls.add(() -> open.put(prefix + "open", "v", PutOption.ifAbsent()).orElseThrow());
        calls.add(() -> unopened.put(prefix + "new", "v", PutOption.ifAbsent()).orElseThrow());
        calls.add(() -> succeed(urls, "put", prefix + "command", "v", "--if-absent"));
        calls.add(() -> succeed(urls, "get", prefix + "before"));
    }

    /** Each call has a client of its own, with a pooled connection to the first node. */
    private RegistryClient connected(String[] urls) {
        RegistryClient client =
                RegistryClient.connect(ClientSettings.of(urls).withTimeout(timeout));
        clients.add(client);
        client.get("any").orElseThrow();
        return client;
    }

    private void succeed(String[] urls, String... line) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(output, true, StandardCharsets.UTF_8);
        Map<String, String> variables =
                Map.of(
                        "RINGFENCE_URL",
                        String.join(",", urls),
                        "RINGFENCE_TIMEOUT",
                        timeout.toMillis() + "ms");
        assertThat(Execution.run(new Console(stream, stream), variables, line))
                .as(() -> List.of(line) + ": " + output.toString(StandardCharsets.UTF_8))
                .isZero();
    }

    /** Starts all calls. The future fails unless each of them is done. */
    CompletableFuture<Void> call() {
        return CompletableFuture.allOf(
                calls.stream()
                        .map(call -> CompletableFuture.runAsync(call, r -> new Thread(r).start()))
                        .toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public void close() {
        clients.forEach(RegistryClient::close);
    }
}
