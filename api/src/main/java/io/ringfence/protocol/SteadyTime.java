package io.ringfence.protocol;

/**
 * Steady time is the replicated time minus all steps of the replicated clock so far. It advances
 * only with elapsed time, so sessions and leases use it (ADR 0058).
 */
public final class SteadyTime {
    /** The first data format whose log records steps. Before it, a step counts as elapsed. */
    public static final int FORMAT = 3;

    private SteadyTime() {}
}
