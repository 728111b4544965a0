package io.ringfence.testkit;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.simulation.SimulatedGroup.Apply;
import io.ringfence.protocol.internal.simulation.SimulatedGroup.Restore;
import io.ringfence.protocol.internal.simulation.SimulatedGroup.Step;
import io.ringfence.protocol.internal.simulation.SimulatedGroup.Take;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that the replicas of a simulated group agree. Each keeps its state machine instance across
 * restarts, as happens when a replica restarts within a running process.
 */
final class GroupCheck<S, C, R> {
    private final Subject<S, C, R> subject;
    private final Map<EntryId, List<LogEntry>> entries;
    private final Map<ReplicaId, MachineReplica<S, C, R>> replicas = new HashMap<>();
    private final Map<LogEntry, Result> results = new HashMap<>();
    private final Map<EntryId, MachineReplica<S, C, R>> snapshots = new HashMap<>();

    GroupCheck(Subject<S, C, R> subject, Map<EntryId, List<LogEntry>> entries) {
        this.subject = subject;
        this.entries = entries;
    }

    void check(Iterable<Step> steps) {
        for (Step step : steps) {
            MachineReplica<S, C, R> copy =
                    replicas.computeIfAbsent(step.replica(), replica -> subject.copy());
            if (step instanceof Apply) {
                apply(copy, step);
            } else if (step instanceof Take) {
                // A snapshot is written while the replica continues, and later entries must not
                // change it.
                snapshots.put(step.at(), new MachineReplica<>(copy.machine(), copy.state()));
            } else if (step instanceof Restore) {
                copy.setState(snapshots.get(step.at()).restored().state());
            }
        }
    }

    private void apply(MachineReplica<S, C, R> copy, Step step) {
        if (step.at().index().value() == 1) copy.setState(copy.machine().empty());
        for (LogEntry entry : entries.getOrDefault(step.at(), List.of())) {
            Result result = copy.apply(entry);
            Result first = results.putIfAbsent(entry, result);
            if (first == null) continue;
            first.requireSame(result, Property.REPLICAS_AGREE, entry, "by " + step.replica());
        }
    }
}
