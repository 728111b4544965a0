package io.ringfence.internal.replica.peers;

import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.internal.timeline.JournalGuard;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Wraps the ownership of a replica's data, and also withholds the replica's responses while another
 * node may run the same replica from a copy ({@link DuplicateReplicaActor}). Thread-safe.
 */
public final class SoleOwnership implements Ownership, JournalGuard.Source {
    private volatile Ownership dataOwnership;
    private final List<Runnable> waiting = new ArrayList<>();
    private volatile boolean sole;

    public SoleOwnership(Ownership dataOwnership) {
        this.dataOwnership = dataOwnership;
    }

    /** Called when the replica restarts under a new ownership. Drops withheld responses. */
    public synchronized void reset(Ownership next) {
        waiting.clear();
        dataOwnership = next;
    }

    /** Preserves the order of calls, including those that had to wait. */
    @Override
    public void prove(Runnable then) {
        if (!sole && hasToWait(then)) return;
        dataOwnership.prove(then);
    }

    private synchronized boolean hasToWait(Runnable then) {
        if (!sole) waiting.add(then);
        return !sole;
    }

    /** No other node runs this replica. */
    synchronized void markSole() {
        waiting.forEach(dataOwnership::prove);
        waiting.clear();
        sole = true;
    }

    /** Another node may run this replica, or this node does not know the other members yet. */
    synchronized void markUncertain() {
        sole = false;
    }

    /** Another node runs this replica, so nothing more is sent. */
    synchronized void markDuplicate() {
        sole = false;
        waiting.clear();
    }

    @Override
    public JournalGuard guard(String persistenceId) {
        return JournalGuard.of(dataOwnership, persistenceId);
    }

    @Override
    public CompletionStage<String> lost() {
        return dataOwnership.lost();
    }
}
