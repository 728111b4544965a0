package io.ringfence.http.internal.status;

import io.ringfence.ReplicaStatus;
import io.ringfence.VersionStatus;
import io.ringfence.internal.replica.context.UpgradeText;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** What the health summary says about nodes that were rolled back. */
final class RollbackHealth {
    private RollbackHealth() {}

    /** One text for all replicas, of which a node may have many. */
    static Optional<String> of(List<ReplicaStatus> replicas) {
        Set<String> nodes = new TreeSet<>();
        Set<String> names = new TreeSet<>();
        Set<String> entities = new TreeSet<>();
        for (ReplicaStatus each : replicas) {
            Optional<VersionStatus> release = each.versions().filter(VersionStatus::rolledBack);
            if (!each.reachable() || release.isEmpty()) continue;
            nodes.add(each.replica());
            names.addAll(release.get().laterNames());
            entities.addAll(release.get().refusedEntities());
        }
        if (nodes.isEmpty()) return Optional.empty();
        return Optional.of(UpgradeText.rollback(nodes, names, entities));
    }
}
