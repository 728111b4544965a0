package io.ringfence.multijvm.harness.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Answer;
import io.ringfence.multijvm.harness.Await;
import io.ringfence.multijvm.harness.NodeClient;
import io.ringfence.multijvm.harness.Registry.Item;
import io.ringfence.multijvm.harness.ReplicaView;
import io.ringfence.multijvm.harness.TestCluster;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The outcomes of one load's writes, and their verification against a cluster.
 *
 * @param prefix the prefix of all their keys
 */
public record Tally(String prefix, List<Attempt> attempts) {
    /** Each reader mostly waits. */
    private static final int READERS = 16;

    /** Only the attempts that were sent to these nodes. */
    public Tally at(Collection<String> nodes) {
        return new Tally(prefix, attempts.stream().filter(a -> nodes.contains(a.node())).toList());
    }

    public List<Attempt> acknowledged() {
        return attempts.stream().filter(a -> a.answer().isDone()).toList();
    }

    /** The attempts that a client would have to report as errors. */
    public List<Attempt> errors() {
        return attempts.stream().filter(a -> !a.answer().isDone()).toList();
    }

    /** The errors among the attempts sent since then. */
    public List<Attempt> errorsSince(long nanos) {
        return errors().stream().filter(a -> a.sentNanos() - nanos >= 0).toList();
    }

    /** The first attempt that was acknowledged in an epoch above the given one. */
    public Optional<Attempt> acknowledgedAbove(long epoch) {
        return acknowledged().stream()
                .filter(a -> a.written().epoch() > epoch)
                .min(Comparator.comparingLong(Attempt::answeredNanos));
    }

    /** From the last write acknowledged up to that epoch to the first one above it. */
    public Duration gapAfter(long epoch) {
        long last =
                acknowledged().stream()
                        .filter(a -> a.written().epoch() <= epoch)
                        .mapToLong(Attempt::answeredNanos)
                        .max()
                        .orElseThrow();
        long first = acknowledgedAbove(epoch).orElseThrow().answeredNanos();
        return Duration.ofNanos(first - last);
    }

    /** The time from {@code nanos} until each write in flight had an outcome. */
    public Duration outcomesSince(long nanos) {
        return Duration.ofNanos(
                attempts.stream()
                        .filter(a -> a.sentNanos() - nanos <= 0)
                        .mapToLong(a -> Math.max(0, a.answeredNanos() - nanos))
                        .max()
                        .orElseThrow());
    }

    /** The longest time in which nothing was acknowledged. */
    public Duration longestGap() {
        return longestGap(acknowledged());
    }

    /** The longest time without an acknowledgement since then. */
    public Duration longestGapSince(long nanos) {
        return longestGap(
                acknowledged().stream().filter(a -> a.answeredNanos() - nanos >= 0).toList());
    }

    private static Duration longestGap(List<Attempt> acknowledged) {
        long[] answers = acknowledged.stream().mapToLong(Attempt::answeredNanos).sorted().toArray();
        long longest = 0;
        for (int i = 1; i < answers.length; i++) {
            longest = Math.max(longest, answers[i] - answers[i - 1]);
        }
        return Duration.ofNanos(longest);
    }

    /** The sorted latencies of the acknowledged writes that were sent in that interval. */
    public List<Long> millisBetween(long fromNanos, long toNanos) {
        return acknowledged().stream()
                .filter(a -> a.sentNanos() - fromNanos >= 0 && toNanos - a.sentNanos() >= 0)
                .map(a -> (a.answeredNanos() - a.sentNanos()) / 1_000_000)
                .sorted()
                .toList();
    }

    /**
     * Waits until all replicas have caught up, and verifies the writes and their epochs.
     *
     * @return the leader
     */
    public ReplicaView verify(TestCluster cluster) {
        ReplicaView leader = cluster.awaitConverged(TestCluster.FORMING);
        NodeClient client = cluster.node(leader.replica()).client();
        // Each replica has applied all writes by now, so the reads need no round of replication.
        verify(
                client.listAll(prefix + "/"),
                key -> Await.done(key + " is read", () -> client.get(key, "local")).text());
        verifyEpochsDoNotOverlap();
        return leader;
    }

    /** Verifies the writes against the keys that the node returns. */
    public void verify(NodeClient client) {
        verify(
                client.listAll(prefix + "/"),
                key -> Await.done(key + " is read", () -> client.get(key)).text());
    }

    /**
     * Verifies that every acknowledged write was applied exactly once, that no rejected write was
     * applied, and that no other key exists.
     *
     * @param values must be thread-safe
     */
    public void verify(List<Item> items, Function<String, String> values) {
        Map<String, Item> found =
                items.stream().collect(Collectors.toMap(Item::key, Function.identity()));
        assertThat(lost(found)).as("acknowledged writes that are lost").isEmpty();
        assertThat(doubled(found)).as("writes that were applied twice").isEmpty();
        assertThat(wrong(values)).as("acknowledged writes with another value").isEmpty();
        assertThat(smuggled(found)).as("rejected writes that are there").isEmpty();
        assertThat(foreign(found)).as("keys that nobody wrote").isEmpty();
    }

    private List<Attempt> lost(Map<String, Item> found) {
        return acknowledged().stream().filter(a -> !found.containsKey(a.key())).toList();
    }

    /** A key's version is the index of its last write, which reveals a second application. */
    private List<Attempt> doubled(Map<String, Item> found) {
        return acknowledged().stream()
                .filter(a -> found.get(a.key()).version() != a.written().index())
                .toList();
    }

    private List<Attempt> wrong(Function<String, String> values) {
        ForkJoinPool readers = new ForkJoinPool(READERS);
        try {
            return readers.submit(() -> different(values)).join();
        } finally {
            readers.shutdown();
        }
    }

    private List<Attempt> different(Function<String, String> values) {
        return acknowledged().parallelStream()
                .filter(a -> !a.value().equals(values.apply(a.key())))
                .toList();
    }

    private List<Attempt> smuggled(Map<String, Item> found) {
        return attempts.stream()
                .filter(a -> a.answer() instanceof Answer.Rejected)
                .filter(a -> found.containsKey(a.key()))
                .toList();
    }

    private List<String> foreign(Map<String, Item> found) {
        List<String> written = attempts.stream().map(Attempt::key).sorted().toList();
        return found.keySet().stream()
                .filter(key -> Collections.binarySearch(written, key) < 0)
                .toList();
    }

    /**
     * Verifies that no index was acknowledged for two writes, and that a later epoch's indexes all
     * exceed an earlier epoch's. So two leaders never acknowledged concurrently.
     */
    public void verifyEpochsDoNotOverlap() {
        TreeMap<Long, Long> byIndex = new TreeMap<>();
        for (Attempt a : acknowledged()) {
            assertThat(byIndex.put(a.written().index(), a.written().epoch()))
                    .as("another write acknowledged at index %d", a.written().index())
                    .isNull();
        }
        assertThat(List.copyOf(byIndex.values())).as("epochs by index").isSorted();
    }

    @Override
    public String toString() {
        long unknown = attempts.stream().filter(a -> a.answer() instanceof Answer.Unknown).count();
        int done = acknowledged().size();
        return "%d writes: %d acknowledged, %d rejected, %d unknown"
                .formatted(attempts.size(), done, attempts.size() - done - unknown, unknown);
    }
}
