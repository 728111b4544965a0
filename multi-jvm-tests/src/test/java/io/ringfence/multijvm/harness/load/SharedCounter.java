package io.ringfence.multijvm.harness.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Condition;
import io.ringfence.multijvm.harness.Node;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.Registry.Value;
import io.ringfence.multijvm.harness.Registry.Written;
import io.ringfence.multijvm.harness.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A counter in one key, whose value lists each client's share. An increment is a compare-and-set.
 * After an unknown outcome the client's own share shows whether it was applied, so the count stays
 * exact.
 */
public final class SharedCounter {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The deadline of one increment or read, whatever faults occur meanwhile. */
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final TestCluster cluster;
    private final String key;
    private final int clients;

    public SharedCounter(TestCluster cluster, String key, int clients) {
        this.cluster = cluster;
        this.key = key;
        this.clients = clients;
    }

    /** The shares, in a version of the key. */
    private record Shares(List<Long> counts, Condition ifUnchanged) {
        long total() {
            return counts.stream().mapToLong(Long::longValue).sum();
        }

        String withOneMore(int client) {
            List<Long> more = new ArrayList<>(counts);
            more.set(client, more.get(client) + 1);
            return String.join(" ", more.stream().map(String::valueOf).toList());
        }
    }

    /** Increments from all clients concurrently, until the counter has exactly that total. */
    public void incrementTo(long total) {
        long missing = total - total();
        assertThat(missing).isPositive();
        Workers.runOnce(
                clients,
                client -> {
                    for (long i = client; i < missing; i += clients) increment(client);
                });
    }

    private void increment(int client) {
        Shares before = read(client);
        long wanted = before.counts().get(client) + 1;
        long end = System.nanoTime() + LIMIT.toNanos();
        for (int tried = 0; System.nanoTime() < end; tried++) {
            Answer<Written> answer =
                    client(client + tried)
                            .put(key, before.withOneMore(client), before.ifUnchanged());
            if (answer.isDone()) return;
            before = read(client + tried);
            if (before.counts().get(client) == wanted) return;
        }
        throw new AssertionError("no increment in " + LIMIT + "\n" + cluster.describe());
    }

    /** The sum of all shares, read at any node. */
    public long total() {
        return read(0).total();
    }

    private Shares read(int at) {
        long end = System.nanoTime() + LIMIT.toNanos();
        for (int tried = 0; System.nanoTime() < end; tried++) {
            Answer<Value> answer = client(at + tried).get(key);
            if (answer instanceof Answer.Done<Value> done) return shares(done.value());
            if (answer.isRejected(404)) return none();
        }
        throw new AssertionError("no read in " + LIMIT + "\n" + cluster.describe());
    }

    private Shares none() {
        return new Shares(Collections.nCopies(clients, 0L), Condition.ABSENT);
    }

    private static Shares shares(Value value) {
        List<Long> counts = List.of(value.text().split(" ")).stream().map(Long::valueOf).toList();
        return new Shares(counts, Condition.version(value.version()));
    }

    private NodeClient client(int number) {
        List<Node> nodes = cluster.forClients();
        return nodes.get(number % nodes.size()).client().within(TIMEOUT);
    }
}
