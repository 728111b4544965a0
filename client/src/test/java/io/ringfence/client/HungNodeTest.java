package io.ringfence.client;

import static io.ringfence.client.ScriptedNode.PING;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.client.ScriptedNode.State;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the client sends, and where, when a node accepts requests and never responds. */
class HungNodeTest {
    private static final Duration WITHIN = Duration.ofSeconds(60);
    private static final Lease LEASE = new Lease("l", "me", new EntryId(1, 3), WITHIN);
    private static final String PUT = "PUT /v1/registry/k";

    private final List<RegistryClient> clients = new ArrayList<>();
    private final ScriptedNode first = new ScriptedNode(State.SERVING);
    private final ScriptedNode second = new ScriptedNode(State.SERVING);
    private final ScriptedNode third = new ScriptedNode(State.SERVING);

    @AfterEach
    void close() {
        List<ScriptedNode> nodes = List.of(first, second, third);
        nodes.forEach(node -> node.become(State.SERVING));
        clients.forEach(RegistryClient::close);
        nodes.forEach(ScriptedNode::close);
    }

    private RegistryClient connect(String... urls) {
        ClientSettings settings = ClientSettings.of(urls).withTimeout(WITHIN).withoutDiscovery();
        RegistryClient client = RegistryClient.connect(settings);
        clients.add(client);
        return client;
    }

    private RegistryClient connectToAll() {
        return connect(first.url(), second.url(), third.url());
    }

    /** The calls wait side by side, which saves time. */
    private static void assertAllDone(List<Supplier<Outcome<?>>> calls) {
        List<CompletableFuture<Outcome<?>>> outcomes =
                calls.stream().map(HungNodeTest::inThread).toList();
        assertThat(outcomes.stream().map(CompletableFuture::join))
                .hasOnlyElementsOfType(Outcome.Done.class);
    }

    private static <T> CompletableFuture<T> inThread(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, work -> new Thread(work).start());
    }

    private List<String> requestsAtAll() {
        return Stream.of(first, second, third).flatMap(node -> node.requests().stream()).toList();
    }

    @Test
    void aClientThatLeavesAFollowerOnlyPingsTheHungLeader() {
        first.become(State.LEADER_HUNG);
        second.become(State.HUNG);
        RegistryClient reader = connectToAll();
        RegistryClient writer = connectToAll();
        RegistryClient holder = connectToAll();
        Session session = connectToAll().session();
        assertAllDone(
                List.of(
                        () -> reader.get("k"),
                        () -> writer.put("k", "v"),
                        () -> holder.renew(LEASE),
                        () -> session.put("s", "v")));
        assertThat(second.requests()).containsOnly(PING);
        assertThat(third.requests()).containsOnlyOnce(PUT);
        assertThat(first.requests()).as("no write for the hung leader").doesNotContain(PUT);

        Stream.of(first, second, third).forEach(node -> node.requests().clear());
        reader.get("k").orElseThrow();
        writer.put("k", "v").orElseThrow();
        assertThat(requestsAtAll())
                .as("later calls need no check, and stay at the node that serves")
                .containsExactly("GET /v1/registry/k", PUT);
    }

    @Test
    void aWriteThatWaitsInVainForALeaderIsRejected() {
        first.become(State.LEADER_HUNG);
        Registry hasty = connect(first.url()).withTimeout(Duration.ofMillis(100));
        assertThat(hasty.put("k", "v")).isInstanceOf(Outcome.Rejected.class);
        assertThat(first.requests()).doesNotContain(PUT);
    }

    @Test
    void theRejectionOfAFullGroupIsFinal() {
        first.become(State.FULL);
        assertThat(connect(first.url()).put("k", "v"))
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class, o -> assertThat(o.rejection().full()).isTrue());
        assertThat(first.requests()).containsOnlyOnce(PUT);
    }

    /** Each client has a pooled connection to the node when that hangs. */
    @Test
    @Tag("ci")
    void onlyAWriteOutsideASessionIsLostWithItsNode() throws IOException {
        List<RegistryClient> all = Stream.generate(this::connectToAll).limit(5).toList();
        all.forEach(client -> client.get("k").orElseThrow());
        Session open = all.get(0).session();
        open.put("before", "v").orElseThrow();
        Session unopened = all.get(1).session();
        first.become(State.HUNG);
        var plain = inThread(() -> all.get(2).withTimeout(Duration.ofSeconds(2)).put("k", "v"));
        try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            RegistryClient tls = connect("https://127.0.0.1:" + silent.getLocalPort(), third.url());
            assertAllDone(
                    List.of(
                            () -> open.put("open", "v"),
                            () -> unopened.put("unopened", "v"),
                            () -> all.get(3).get("k"),
                            () -> all.get(4).renew(LEASE),
                            () -> tls.put("after-handshake", "v")));
        }
        assertThat(plain.join()).isInstanceOf(Outcome.Unknown.class);
        assertThat(requestsAtAll()).containsOnlyOnce(PUT);
        assertThat(requestsAtAll().stream().filter(request -> request.contains("/open")))
                .hasSizeGreaterThan(1)
                .containsOnly("PUT /v1/registry/open #2");
    }

    /** The timeout is shorter than the 40 s after which a stream without heartbeats ends. */
    @Test
    @Tag("ci")
    void aWatchLeavesAHungNode() {
        Watch watch = connectToAll().watch("", 1);
        assertThat(watch.next(WITHIN).orElseThrow()).hasSize(1);
        first.become(State.HUNG);
        assertThat(watch.next(Duration.ofSeconds(30)).orElseThrow())
                .extracting(change -> change.at().index())
                .containsExactly(8L);
    }
}
