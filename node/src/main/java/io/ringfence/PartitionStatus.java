package io.ringfence;

import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.ServingState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * One partition, as its replicas have just reported it.
 *
 * <p>A later release may add fields, so the constructor is not API.
 *
 * @param name such as {@code accounts-17}
 * @param replicas by node, also those that are not {@linkplain ReplicaStatus#reachable reachable}
 */
public record PartitionStatus(int partition, String name, List<ReplicaStatus> replicas) {

    public PartitionStatus {
        replicas = List.copyOf(replicas);
    }

    /** Empty if no leader serves, or if it did not respond. */
    public Optional<ReplicaStatus> leader() {
        return replicas.stream()
                .filter(each -> each.reachable() && each.replicaRole() == ReplicaRole.LEADER)
                .filter(each -> each.serving() instanceof ServingState.Serving)
                .max(Comparator.comparingLong(ReplicaStatus::term));
    }

    /** As the {@link #leader} sees them; empty without one. */
    public List<OutboxStatus> outboxes() {
        return leader().flatMap(ReplicaStatus::effects)
                .map(EffectsStatus::outboxes)
                .orElse(List.of());
    }

    /** Why there is no {@link #leader}, as a human-readable phrase; empty if there is one. */
    public Optional<String> whyNoLeader() {
        if (leader().isPresent()) return Optional.empty();
        List<String> silent =
                replicas.stream().filter(r -> !r.reachable()).map(ReplicaStatus::replica).toList();
        return Optional.of(
                silent.isEmpty()
                        ? "it has no leader"
                        : "it has no leader, or that is on a node that does not respond: "
                                + String.join(", ", silent));
    }
}
