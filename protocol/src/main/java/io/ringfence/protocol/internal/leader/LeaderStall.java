package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.internal.Quorum;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.LeaderPhase;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Detects a leader that commits nothing although a quorum responds, which check-quorum cannot see.
 * The next leader opens new streams and reads the logs again, so it may get further (ADR 0059).
 */
final class LeaderStall {

    private LeaderStall() {}

    /**
     * A replica has received entries or chunks. A leader that does not serve yet keeps waiting for
     * it, because another election would only interrupt the transfer.
     */
    static void onCatchingUp(LeaderStep step) {
        if (step.state().phase() != LeaderPhase.FENCING) return;
        step.become(step.replication().progressed(step.now()));
    }

    /** For how long the leader has waited for its replicas without progress. */
    static long stalledMillis(LeaderStep step) {
        Replication r = step.replication();
        boolean fences = step.state().phase() == LeaderPhase.FENCING;
        boolean lacksFence = r.progress().get(step.localReplica()).match().isBefore(r.fence());
        boolean waits = r.hasUncommitted() || (fences && lacksFence);
        return waits ? step.now() - r.progressAtMillis() : 0;
    }

    /**
     * For how long the leader has not served, if only a snapshot for its own replica is missing and
     * none can be offered. The snapshot markers that it commits meanwhile are no progress.
     */
    private static long unservedMillis(LeaderStep step) {
        Replication r = step.replication();
        if (step.state().phase() != LeaderPhase.FENCING || r.hasUncommitted()) return 0;
        Optional<SnapshotCatchUp> local = r.progress().get(step.localReplica()).catchUp();
        boolean noOffer = local.filter(catchUp -> catchUp.offer().isEmpty()).isPresent();
        return noOffer ? step.now() - step.state().sinceMillis() : 0;
    }

    /** The reason to step down, if the leader has stalled. */
    static Optional<String> reason(LeaderStep step, SafetyRules rules) {
        long limitMillis = intervalsMax(step) * step.settings().checkQuorumMillis();
        long waitedMillis = Math.max(stalledMillis(step), unservedMillis(step));
        if (!rules.isStalled(waitedMillis, limitMillis)) return Optional.empty();
        List<String> lagging = new ArrayList<>();
        for (Progress p : step.replication().progress().values()) {
            boolean behind = p.match().isBefore(step.replication().log().lastId().index());
            if (behind && step.members().voter(p.replica()).isPresent()) {
                lagging.add(p.replica() + " " + obstacle(step, p));
            }
        }
        return Optional.of(
                "committed nothing for " + limitMillis + " ms: " + String.join(", ", lagging));
    }

    /**
     * In check-quorum intervals. A serving leader has time to replace one source of a snapshot. A
     * leader that does not serve yet has time to try every source, if a replica needs one.
     */
    private static int intervalsMax(LeaderStep step) {
        boolean serves = step.state().phase() == LeaderPhase.SERVING;
        boolean fetches =
                step.replication().progress().values().stream()
                        .anyMatch(p -> p.catchUp().isPresent());
        int sources =
                serves || !fetches ? 1 : Math.max(1, Quorum.of(step.members()).all().size() - 1);
        return sources * LeaderSnapshots.WAIT_INTERVALS + 1;
    }

    private static String obstacle(LeaderStep step, Progress p) {
        if (!LeaderQuorum.isResponsive(step, p)) return "does not respond";
        if (p.catchUp().isEmpty()) return "has not stored the entries after " + p.match();
        return p.catchUp()
                .flatMap(SnapshotCatchUp::offer)
                .map(offer -> "is fetching a snapshot from " + offer.source())
                .orElse("needs a snapshot, and none can be offered");
    }
}
