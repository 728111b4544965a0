package io.ringfence.multijvm.harness;

import java.time.Duration;

/** Samples the heap usage of a cluster's nodes, and keeps the maximum. */
public final class HeapWatch {
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private final TestCluster cluster;
    private long lookedNanos = System.nanoTime() - PAUSE.toNanos();
    private long largest;

    public HeapWatch(TestCluster cluster) {
        this.cluster = cluster;
    }

    /** May be called often: it samples only now and then. */
    public void sample() {
        if (System.nanoTime() - lookedNanos < PAUSE.toNanos()) return;
        for (Node node : cluster.responsive()) {
            largest = Math.max(largest, node.process().heapBytes());
        }
        lookedNanos = System.nanoTime();
    }

    public long largestMebibytes() {
        return largest >> 20;
    }
}
