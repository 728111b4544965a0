package io.ringfence;

/** The role of a replica in its group: {@link ReplicaStatus#role()} as an enum. */
public enum ReplicaRole {
    /** The leader runs on this replica's node. */
    LEADER("leader"),
    /** A voter that follows the leader. */
    FOLLOWER("follower"),
    /** Receives the log, and does not vote. */
    LEARNER("learner"),
    /** Has lost its data, and does not vote until the leader has rebuilt it. */
    RECOVERING("amnesiac"),
    /** Has found its data damaged, and does not vote until the leader has rebuilt it. */
    QUARANTINED("quarantined"),
    /** Was removed from the group. */
    REMOVED("removed"),
    /** Has not bootstrapped or joined a group yet. */
    UNINITIALIZED("unfounded"),
    /** Has never responded, or reports a role of a later version. */
    UNKNOWN("unknown");

    private final String label;

    ReplicaRole(String label) {
        this.label = label;
    }

    /** The name of the role in {@link ReplicaStatus#role()}, in JSON and in metrics. */
    public String label() {
        return label;
    }

    static ReplicaRole of(String label) {
        for (ReplicaRole role : values()) {
            if (role.label.equals(label)) return role;
        }
        return UNKNOWN;
    }
}
