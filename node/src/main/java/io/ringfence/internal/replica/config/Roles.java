package io.ringfence.internal.replica.config;

import com.typesafe.config.Config;
import io.ringfence.protocol.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The cluster roles by which nodes find the replicas of one another. */
public final class Roles {
    /** The cluster role of a node that hosts a replica, unless that replica is read-only. */
    public static final String ROLE = "ringfence";

    /** The cluster role of nodes whose replica joins a group that exists. */
    public static final String JOINS = ROLE + "-joins";

    /** The cluster role of every node with a replica, except in builds before {@code abdd78a3}. */
    public static final String IDENTIFIES = ROLE + "-identifies";

    /** Nodes of {@code abdd78a3} use a feature only with the nodes that have its role. */
    private static final List<String> FEATURES =
            List.of(
                    ROLE + "-ends-sessions",
                    ROLE + "-transacts",
                    ROLE + "-moves-leaders",
                    IDENTIFIES);

    private static final String REPLICA = ROLE + "-replica-";

    private static final String ROLES = "akka.cluster.roles";

    private Roles() {}

    /** The cluster role of the node that hosts a replica. */
    public static String roleOf(ReplicaId replica) {
        return REPLICA + replica;
    }

    /** The replica on a node that has these roles; empty when it hosts none. */
    public static Optional<ReplicaId> replicaOf(Set<String> roles) {
        return roles.stream()
                .filter(role -> role.startsWith(REPLICA))
                .map(role -> ReplicaId.of(role.substring(REPLICA.length())))
                .findFirst();
    }

    /** Adds the roles of this node to those of the application. */
    public static Config addedTo(Config config) {
        String replica = config.getString("ringfence.replica");
        if (replica.isEmpty()) {
            throw new IllegalArgumentException(
                    "ringfence.replica is not set: set it to the id of the replica on this node,"
                            + " for example with the JVM option -Dringfence.replica=r1");
        }
        List<String> roles = new ArrayList<>(config.getStringList(ROLES));
        List<String> ours = new ArrayList<>(FEATURES);
        ours.add(0, roleOf(ReplicaId.of(replica)));
        if (!Rosters.isReader(config)) ours.add(0, ROLE);
        if (Rosters.mayJoin(config)) ours.add(JOINS);
        for (String role : ours) {
            if (!roles.contains(role)) roles.add(role);
        }
        return ConfigLists.with(config, ROLES, roles);
    }
}
