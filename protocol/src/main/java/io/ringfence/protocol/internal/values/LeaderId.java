package io.ringfence.protocol.internal.values;

import io.ringfence.protocol.ReplicaId;

/**
 * Identifies one campaign of one leader actor, so that a vote counts for that campaign only.
 *
 * @param replica the replica on the leader's own node
 * @param name unique among all campaigns of the group
 */
public record LeaderId(ReplicaId replica, String name) {
    /** The vote in a term that was learned from an entry: spent, on an unknown candidate. */
    public static final LeaderId SPENT = new LeaderId(new ReplicaId("nobody"), "-");

    @Override
    public String toString() {
        return name;
    }
}
