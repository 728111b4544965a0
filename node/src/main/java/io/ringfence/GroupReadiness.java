package io.ringfence;

import java.util.List;
import java.util.stream.Collectors;

/**
 * What one group contributes to the readiness of a node with several groups.
 *
 * @param isNew whether no known replica has bootstrapped the group
 */
record GroupReadiness(String name, Readiness readiness, boolean isNew) {
    /** Whether replicas with these roles are those of a group before its bootstrap. */
    static boolean isNew(List<ReplicaRole> roles) {
        List<ReplicaRole> known =
                roles.stream().filter(role -> role != ReplicaRole.UNKNOWN).distinct().toList();
        return known.equals(List.of(ReplicaRole.UNINITIALIZED));
    }

    /**
     * A new group does not count beside a ready one. Its bootstrap needs all voters, so the rollout
     * that adds it would otherwise wait for ever at the first node.
     */
    static Readiness combine(List<GroupReadiness> groups) {
        boolean anyReady = groups.stream().anyMatch(group -> group.readiness().ready());
        List<GroupReadiness> awaited =
                groups.stream()
                        .filter(group -> !group.readiness().ready() && !(anyReady && group.isNew()))
                        .toList();
        return new Readiness(awaited.isEmpty(), reasons(awaited.isEmpty() ? groups : awaited));
    }

    private static String reasons(List<GroupReadiness> groups) {
        return groups.stream()
                .map(group -> "group " + group.name() + ": " + group.readiness().reason())
                .collect(Collectors.joining("; "));
    }
}
