package io.ringfence.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ringfence.api.Outcome;
import io.ringfence.machines.RegistryCommand.ListKeys;
import io.ringfence.protocol.Index;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients that do not read, or do not finish their request. */
@Tag("ci")
class ClientMemoryHttpTest {
    private static final int KIB = 1024;
    private static final int LIMIT = 1024 * KIB;
    private static final int VALUES = 200;
    private static final int CLIENTS = 37;
    private static final String VALUE = "x".repeat(128 * KIB);
    private static final String LAST = "the-last-one";
    private static final String WATCH = "GET /v1/watch?from=1&timeout=30s HTTP/1.1\nHost: x\n\n";

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static HttpGroup group;

    private final List<RawClient> clients = new ArrayList<>();
    private final double evictedBefore = evicted();

    @BeforeAll
    static void fill() {
        String settings =
                """
                ringfence.http { client-memory = 1 MiB, watches = 100 }
                ringfence.registry.value-bytes-max = 128 KiB
                ringfence.watches.kept-size = 64 MiB
                """;
        group = HttpGroup.serving(settings);
        for (int i = 0; i < VALUES; i++) {
            assertThat(group.put("/v1/registry/k", VALUE).status()).isEqualTo(200);
        }
        assertThat(group.put("/v1/registry/last", LAST).status()).isEqualTo(200);
    }

    @AfterEach
    void everythingIsReleased() throws IOException {
        for (RawClient client : clients) client.close();
        group.eventually(() -> assertThat(held()).isZero());
    }

    @AfterAll
    static void end() {
        group.close();
    }

    @Test
    void watchersThatDoNotReadAreDisconnectedAndOthersAreServed() {
        for (int i = 0; i < CLIENTS; i++) watchUntil("\r\n", "HTTP/1.1 200");
        double stalled = CLIENTS - (double) LIMIT / VALUE.length();
        group.eventually(
                () -> assertThat(evicted() - evictedBefore).isGreaterThanOrEqualTo(stalled));
        assertThat(held()).isLessThanOrEqualTo(LIMIT);
        watchUntil(LAST, LAST);
    }

    @Test
    void unreadResponsesCountAsClientMemory() throws IOException {
        connect(CLIENTS, "GET /v1/registry/k HTTP/1.1\nHost: x\n\n".repeat(VALUES));
        awaitEvictions();
    }

    @Test
    void theOldestUnfinishedBodyIsRejectedAndAnotherWriteIsApplied() throws IOException {
        String half =
                "PUT /v1/registry/slow HTTP/1.1\nHost: x\nContent-Length: %d\n\n%s"
                        .formatted(VALUE.length(), VALUE.substring(1));
        RawClient oldest = connect(1, half);
        group.eventually(() -> assertThat(held()).isGreaterThan(VALUE.length()));
        // Just enough to evict one body, because further ones could evict its rejection too.
        connect(LIMIT / VALUE.length() - 1, half);
        assertThat(oldest.status()).isEqualTo(429);
        connect(CLIENTS, half);
        assertThat(held()).isLessThanOrEqualTo(LIMIT);
        group.eventually(
                () -> assertThat(group.put("/v1/registry/a", "1").status()).isEqualTo(200));
        assertThat(group.get("/v1/registry/slow").status()).isEqualTo(404);
    }

    /** Together, their copies of the change exceed what the node produces at once. */
    @Test
    void manyWatchersOfOneLargeChangeAllGetIt() {
        var handle = group.live.operated.handle();
        var keys = new ListKeys("wide", "", 1);
        var read = handle.query(keys, TIMEOUT).toCompletableFuture().join();
        Index next = ((Outcome.Done<?>) read).at().index().next();
        var watchers =
                Stream.generate(() -> handle.changes(keys, next, TIMEOUT)).limit(200).toList();
        assertThat(group.put("/v1/registry/wide", VALUE).status()).isEqualTo(200);
        for (var watcher : watchers) {
            var told = assertThat(watcher).succeedsWithin(TIMEOUT).actual();
            assertThat(told.orElseThrow().changes()).hasSize(1);
        }
    }

    /**
     * Connects again like a real client. A busy node responds to a new watch with 503, and watchers
     * whose sockets are not full yet can evict one that is being read.
     */
    private void watchUntil(String end, String expected) {
        ThrowingCallable watch =
                () -> assertThat(connect(1, WATCH).readUntil(end)).contains(expected);
        group.eventually(() -> assertThatCode(watch).doesNotThrowAnyException());
    }

    private void awaitEvictions() {
        group.eventually(() -> assertThat(evicted()).isGreaterThan(evictedBefore));
        assertThat(held()).isLessThanOrEqualTo(LIMIT);
    }

    private static double evicted() {
        return group.meters().get("ringfence.http.evictions").functionCounter().count();
    }

    private static double held() {
        return group.meters().get("ringfence.http.client.memory").gauge().value();
    }

    private RawClient connect(int count, String request) throws IOException {
        for (int i = 0; i < count; i++) clients.add(new RawClient(group.port(), request));
        return clients.get(clients.size() - 1);
    }
}
