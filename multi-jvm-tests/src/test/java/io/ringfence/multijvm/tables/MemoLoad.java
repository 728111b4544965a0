package io.ringfence.multijvm.tables;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringfence.multijvm.harness.TestCluster;
import io.ringfence.multijvm.harness.load.Workers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** Writes and deletes entities, and knows what each must contain. A key has one writer. */
final class MemoLoad implements AutoCloseable {
    private static final int WORKERS = 4;
    private static final int KEYS_PER_WORKER = 6;
    private static final Duration INTERVAL = Duration.ofMillis(100);

    /**
     * An acknowledged command.
     *
     * @param number higher for each later command
     * @param before the entity's version, or 0 if it did not exist
     * @param after the number, or 0 for a deletion
     */
    record Write(
            long number,
            String key,
            long before,
            long after,
            long millis,
            int partition,
            int partitions) {}

    private final TestCluster cluster;
    private final MemoCluster nodes;
    private final Workers workers = new Workers();
    private final ReadWriteLock gate = new ReentrantReadWriteLock(true);
    private final AtomicLong numbers = new AtomicLong();
    private final Map<String, Long> versions = new ConcurrentHashMap<>();
    private final Queue<Write> writes = new ConcurrentLinkedQueue<>();

    MemoLoad(TestCluster cluster, MemoCluster nodes) {
        this.cluster = cluster;
        this.nodes = nodes;
    }

    void start(long seed) {
        workers.start(
                WORKERS,
                INTERVAL,
                (worker, turn) -> {
                    var random = new SplittableRandom(seed << 32 | (long) turn * WORKERS + worker);
                    String key = "busy" + worker + "-" + turn % KEYS_PER_WORKER;
                    with(gate.readLock(), () -> write(key, random.nextInt(4) == 0));
                });
    }

    void write(String key, boolean deletes) {
        long number = numbers.incrementAndGet();
        JsonNode reply = nodes.viaGateway(deletes ? "delete" : "put", key, number).done();
        Long before = deletes ? versions.remove(key) : versions.put(key, number);
        writes.add(
                new Write(
                        number,
                        key,
                        before == null ? 0 : before,
                        deletes ? 0 : number,
                        reply.required("millis").asLong(),
                        reply.required("partition").asInt(),
                        nodes.partitions()));
    }

    /** Waits until each partition has had a further write, and the load a few dozen. */
    void awaitMore() {
        int before = writes.size();
        workers.await(
                cluster,
                "all partitions have further writes",
                TestCluster.FORMING,
                () ->
                        writes.size() >= before + WORKERS * KEYS_PER_WORKER
                                && writes.stream()
                                                .skip(before)
                                                .map(Write::partition)
                                                .distinct()
                                                .count()
                                        == nodes.partitions());
    }

    /** Runs the work while no write of the workers is in flight. */
    void held(Runnable work) {
        with(
                gate.writeLock(),
                () -> {
                    workers.check();
                    work.run();
                });
    }

    private static void with(Lock lock, Runnable work) {
        lock.lock();
        try {
            work.run();
        } finally {
            lock.unlock();
        }
    }

    SortedMap<String, Long> versions() {
        return new TreeMap<>(versions);
    }

    /** Expects the entities of a backup. */
    void restore(Map<String, Long> saved) {
        versions.clear();
        versions.putAll(saved);
    }

    List<Write> writes() {
        return List.copyOf(writes);
    }

    @Override
    public void close() {
        workers.close();
    }
}
