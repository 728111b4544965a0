package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.values.LeaderId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/**
 * The state of one node's leader manager. {@link ManagerRules} decides on it.
 *
 * @param candidacy empty until the replica has replayed its journal
 * @param lastLeader the leader that the replica follows, or followed last
 * @param lastContactMillis the last contact with a leader, which a restarted replica forgets
 * @param loss the loss that the next local leader makes up for, if a node was reported lost
 * @param running whether a leader runs on this node
 * @param followsLocal whether the last leader is the one that runs on this node
 * @param replicaUnhealthy whether the last leader started here stepped down because of its replica
 * @param unhealthyAtEntry the replica's last entry at that time. A later write shows that it is
 *     healthy again
 * @param leaving once set, this node starts no more leaders
 */
@RecordBuilder
@RecordBuilder.Options(
        builderClassModifiers = {},
        enableWither = false)
public record ManagerState(
        Optional<Candidacy> candidacy,
        Optional<LeaderId> lastLeader,
        LeaderStatus lastLeaderStatus,
        long lastContactMillis,
        Optional<Loss> loss,
        boolean running,
        boolean followsLocal,
        boolean replicaUnhealthy,
        EntryId unhealthyAtEntry,
        boolean leaving) {
    public static final ManagerState INITIAL =
            new ManagerState(
                    Optional.empty(),
                    Optional.empty(),
                    LeaderStatus.PRESUMED_ALIVE,
                    0,
                    Optional.empty(),
                    false,
                    false,
                    false,
                    EntryId.ZERO,
                    false);

    /** The replica whose node ran the lost leader, and when this node learned of the loss. */
    public record Loss(ReplicaId replica, long detectedAtMillis) {}

    /** What this node knows about the last leader that its replica followed. */
    public enum LeaderStatus {
        /** Only the silence timeout can tell that it is gone. Also the initial status. */
        PRESUMED_ALIVE,
        /** Its node was reported lost, or it ran on this node and has stopped. */
        LOST,
        /** Death watch reported that it stopped. Other replicas may still consider it alive. */
        STOPPED,
        /** It stopped, and a candidate on this node has since yielded to a rival. */
        REPLACED;

        /** Whether an election is needed without waiting for the silence timeout. */
        boolean isLost() {
            return this == LOST || this == STOPPED;
        }

        boolean hasStopped() {
            return this == STOPPED || this == REPLACED;
        }

        LeaderStatus afterLoss() {
            return hasStopped() ? STOPPED : LOST;
        }

        /** The rival may be the last leader itself, if the report of its loss was wrong. */
        LeaderStatus afterYielding() {
            return hasStopped() ? REPLACED : PRESUMED_ALIVE;
        }
    }

    /** The state after a leader was started on this node. */
    public ManagerState started() {
        return ManagerStateBuilder.builder(this)
                .running(true)
                .loss(Optional.empty())
                .replicaUnhealthy(false)
                .build();
    }

    /** The local replica of the leader on another node, unless that leader is known to be lost. */
    public Optional<ReplicaId> liveRemoteLeader() {
        return running || lastLeaderStatus.isLost()
                ? Optional.empty()
                : lastLeader.map(LeaderId::replica);
    }
}
