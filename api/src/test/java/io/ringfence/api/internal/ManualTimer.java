package io.ringfence.api.internal;

import io.ringfence.api.internal.client.CallMonitor;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A timer that the test advances. */
public final class ManualTimer implements CallMonitor.Timer {
    private final Queue<Runnable> checks = new ConcurrentLinkedQueue<>();

    @Override
    public void schedule(Runnable check, long afterMillis) {
        checks.add(check);
    }

    /** Runs all checks that are scheduled, that many times. */
    public void advance(int rounds) {
        for (int round = 0; round < rounds; round++) {
            for (int due = checks.size(); due > 0; due--) checks.remove().run();
        }
    }

    public int scheduled() {
        return checks.size();
    }
}
