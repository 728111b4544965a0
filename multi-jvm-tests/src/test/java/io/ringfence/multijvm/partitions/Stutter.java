package io.ringfence.multijvm.partitions;

import io.ringfence.multijvm.harness.Node;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Pauses and resumes a process repeatedly, as on an overloaded machine. */
record Stutter(Duration paused, Duration running) {
    /** Ends with the node running. */
    void inflict(Node node, Duration time) {
        long end = System.nanoTime() + time.toNanos();
        while (System.nanoTime() - end < 0) {
            node.pause();
            hold(paused);
            node.resume();
            hold(running);
        }
    }

    private static void hold(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        while (System.nanoTime() - end < 0) LockSupport.parkNanos(end - System.nanoTime());
    }
}
