package io.ringfence.internal.membership;

import io.ringfence.persistence.Ownership;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Wraps the ownership of a replica's data, and also withholds the replica's responses while another
 * node may run the same replica from a copy ({@link DuplicateReplicaActor}). Thread-safe.
 */
public final class SoleOwnership implements Ownership {
    private volatile Ownership ofData;
    private final List<Runnable> waiting = new ArrayList<>();
    private volatile boolean sole;

    public SoleOwnership(Ownership ofData) {
        this.ofData = ofData;
    }

    /** Called when the replica restarts under a new ownership. Drops withheld responses. */
    public synchronized void begin(Ownership next) {
        waiting.clear();
        ofData = next;
    }

    /** Preserves the order of calls, including those that had to wait. */
    @Override
    public void prove(Runnable then) {
        if (!sole && hasToWait(then)) return;
        ofData.prove(then);
    }

    private synchronized boolean hasToWait(Runnable then) {
        if (!sole) waiting.add(then);
        return !sole;
    }

    /** No other node runs this replica. */
    synchronized void isSole() {
        waiting.forEach(ofData::prove);
        waiting.clear();
        sole = true;
    }

    /** Another node may run this replica, or this node has not joined a cluster yet. */
    synchronized void isUncertain() {
        sole = false;
    }

    /** Another node runs this replica, so nothing more is sent. */
    synchronized void isDouble() {
        sole = false;
        waiting.clear();
    }

    @Override
    public CompletionStage<String> lost() {
        return ofData.lost();
    }
}
