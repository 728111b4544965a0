package io.ringfence.protocol.internal.simulation;

/** Adds the statistics of the ledger to those of a run that has ended. */
final class SimResult {
    private SimResult() {}

    static void count(Simulation run) {
        Ledger ledger = run.world().ledger();
        run.world().times().counts().forEach(run::count);
        run.world().growth().counts().forEach(run::count);
        ledger.decisions().consumers().ledger().counts().forEach(run::count);
        run.count("rule steps", run.world().replicas().steps() + run.world().leaders().steps());
        run.count("entries committed", ledger.committedEntries());
        run.count("writes done", ledger.done());
        run.count("requests that awaited an upgrade", run.world().clients().awaitedUpgrades());
        run.count("reads of stored timers", ledger.decisions().storedTimers().completedReads());
        run.count("chunks of segments reused", run.world().snapshots().segments().reused());
        run.count("groups recovered", ledger.recoveries());
        run.count("membership changes", ledger.changes());
        run.count("timestamps from reservations", ledger.timestamps().byLeaders());
        count(
                run,
                ledger.snapshots().counts(),
                "snapshots taken",
                "snapshots installed",
                "replicas quarantined",
                "snapshots refused");
        count(run, ledger.divergence().counts(), "wrong states copied", "replicas that stayed out");
        count(
                run,
                ledger.sessions().counts(),
                "session commands answered",
                "session commands repeated",
                "sessions expired",
                "sessions closed");
        count(
                run,
                ledger.decisions().counts(),
                "decisions made",
                "decisions refused",
                "states taken over");
        count(
                run,
                ledger.decisions().effects().counts(),
                "timers fired",
                "timers postponed",
                "stored timers due",
                "events acknowledged",
                "events acknowledged again",
                "gaps in a read model");
        count(
                run,
                ledger.decisions().effects().deadLetters().counts(),
                "dead letters",
                "dead letters retried");
    }

    private static void count(Simulation run, long[] counts, String... events) {
        for (int i = 0; i < events.length; i++) run.count(events[i], counts[i]);
    }
}
