package io.ringfence.internal.replica.core;

import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.RuleLog;
import io.ringfence.internal.replica.metrics.ReplicaMetrics;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.replica.Action;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaLines;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.replica.VolatileState;
import io.ringfence.protocol.internal.values.SnapshotId;
import org.slf4j.Logger;

/** Logs and counts what a replica's rules report to its operator. */
final class OperatorReports {
    /** A write to a healthy database takes milliseconds. */
    private static final long SLOW_WRITE_MILLIS = 1_000;

    private final GroupContext shared;
    private final ReplicaId replica;
    private final ReplicaMetrics metrics;
    private final Logger log;

    OperatorReports(GroupContext shared, Logger log) {
        this.shared = shared;
        this.replica = shared.replica();
        this.metrics = shared.metrics().replica();
        this.log = log;
    }

    /** A replica that starts empty has nothing to report. */
    void recovered(ReplicaState state) {
        if (state.founding().isEmpty()) return;
        String found = ReplicaLines.replica(state, VolatileState.NONE);
        RuleLog.step(log, shared, "group {}: recovered: {}", shared.group(), found);
    }

    void restored(SnapshotId snapshot) {
        String format = "{} of group {}: restored the state from the snapshot at entry {}";
        RuleLog.step(log, shared, format, replica, shared.group(), snapshot.at());
    }

    /** A torn write may have recorded a commit index that the log does not reach. */
    void folded(Event event, ReplicaState after) {
        boolean past =
                event instanceof Event.EntriesAppended e
                        && e.commitIndex().isAfter(after.commitIndex());
        if (!past) return;
        log.warn(
                "{}: the recorded commit index {} is beyond the end of the log at "
                        + "{}; using {}",
                replica,
                ((Event.EntriesAppended) event).commitIndex(),
                after.log().lastId(),
                after.commitIndex());
    }

    /** Warns of a slow write, because it delays clients. */
    void wrote(long millis) {
        if (millis < SLOW_WRITE_MILLIS) return;
        log.warn(
                "{}: a write to the journal took {} ms: its database or its disk is slow, or this"
                        + " node is short of CPU time",
                replica,
                millis);
    }

    /** Logs a report; returns false for any other action. */
    boolean report(Action action) {
        if (action instanceof Action.ReportDiscarded a) {
            metrics.discarded(a.entries().count());
            log.warn(
                    "{}: {} entries are replaced by the leader's: {}",
                    replica,
                    a.entries().count(),
                    ReplicaLines.discarded(a.entries()));
        } else if (action instanceof Action.ReportCritical a) {
            metrics.critical();
            log.error("{}: CRITICAL: {}", replica, a.sentence());
        } else if (action instanceof Action.Report a) {
            log.warn("{}: {}", replica, a.sentence());
        } else {
            return false;
        }
        return true;
    }
}
