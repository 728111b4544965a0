package io.ringfence.http.internal.status;

import io.ringfence.ReplicaStatus;
import io.ringfence.VersionStatus;
import io.ringfence.protocol.ServingState;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** What can be wrong with one replica, in a group or in a partition. */
enum Fault {
    FAILED("The replica on %s has failed", Fault.CAUSE + "restart %s"),
    /** The replica stores entries and votes, but cannot apply the entries. */
    HALTED("The replica on %s has halted", Fault.CAUSE + "restart %s"),
    QUARANTINED("The replica on %s is quarantined", "ringfence status shows why"),
    SNAPSHOTS_FAIL("Snapshots fail on %s", Fault.CAUSE + "run ringfence snapshot"),
    TASK_OVERDUE("A task has not returned on %s", "see ringfence status");

    private static final String CAUSE = "correct the cause that ringfence status shows, and ";

    private final String what;
    private final String remedy;

    Fault(String what, String remedy) {
        this.what = what;
        this.remedy = remedy;
    }

    String what(String node) {
        return what.formatted(node);
    }

    String remedy(String node) {
        return remedy.formatted(node);
    }

    /** Each occurrence in those replicas, as the name of the replica or of its task. */
    List<String> in(List<ReplicaStatus> replicas) {
        return replicas.stream().flatMap(this::in).toList();
    }

    private Stream<String> in(ReplicaStatus each) {
        String node = each.replica();
        return switch (this) {
            case FAILED ->
                    each.serving() instanceof ServingState.Poisoned
                            ? Stream.of(node)
                            : Stream.empty();
            case HALTED -> each.versions().flatMap(VersionStatus::halted).map(why -> node).stream();
            case QUARANTINED ->
                    each
                            .quarantine()
                            .filter(why -> each.reachable())
                            .map(why -> node + " (" + why + ")")
                            .stream();
            case SNAPSHOTS_FAIL -> each.snapshotFailure().map(why -> node).stream();
            case TASK_OVERDUE -> DeliveryHealth.overdueTasks(List.of(each)).stream();
        };
    }

    /** The faults of a replica that responds. A failure explains a halt. */
    static Set<Fault> of(ReplicaStatus replica) {
        Set<Fault> faults = EnumSet.allOf(Fault.class);
        faults.removeIf(fault -> !replica.reachable() || fault.in(replica).findAny().isEmpty());
        if (faults.contains(FAILED)) faults.remove(HALTED);
        return faults;
    }
}
