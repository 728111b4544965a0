package io.ringfence.internal.replica.config;

import com.typesafe.config.Config;
import io.ringfence.Group;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.values.Roster;

/** Derives the initial voters of a replica's group from the node's configuration. */
public final class Rosters {
    private static final String JOIN = "ringfence.join";
    private static final String READER = "ringfence.reader";

    private Rosters() {}

    /** Whether the replica may join a group of which it is not an initial voter. */
    public static boolean mayJoin(Config config) {
        return isOn(config, JOIN) || isReader(config);
    }

    /** A group that started with one voter may have more members by now. */
    public static boolean mayHavePeers(Config config) {
        return mayJoin(config) || config.getStringList("akka.cluster.seed-nodes").size() > 1;
    }

    /** Whether the replica is read-only: it never votes, and its node never leads. */
    public static boolean isReader(Config config) {
        return isOn(config, READER);
    }

    private static boolean isOn(Config config, String path) {
        return config.hasPath(path) && config.getBoolean(path);
    }

    /**
     * Returns the roster. It has no voters if the replica joins the group instead of bootstrapping
     * it.
     *
     * @throws IllegalArgumentException when the group's definition is invalid
     */
    public static Roster of(Group<?, ?, ?> group, ReplicaId replica, Config config) {
        boolean founds = group.voters().contains(replica.name()) && !isReader(config);
        return founds || !mayJoin(config) ? ofVoters(group) : Roster.joining(group.name());
    }

    /**
     * @throws IllegalArgumentException when no voter is named, one is named twice, or a name is
     *     invalid
     */
    public static Roster ofVoters(Group<?, ?, ?> group) {
        if (group.voters().isEmpty()) {
            throw new IllegalArgumentException(
                    "the group " + group.name() + " has no voters: name them");
        }
        return Roster.of(group.name(), group.voters().toArray(String[]::new));
    }
}
