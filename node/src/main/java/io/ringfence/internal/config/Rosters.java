package io.ringfence.internal.config;

import com.typesafe.config.Config;
import io.ringfence.Group;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.Roster;

/** With whom a replica founds its group, as its node is configured. */
public final class Rosters {
    /** See {@code RingfenceConfig.ROLE}. */
    public static final String ROLE = "ringfence";

    private static final String JOIN = "ringfence.join";
    private static final String READER = "ringfence.reader";

    private Rosters() {}

    /** Whether the replica may join a group whose voters are others. */
    public static boolean mayJoin(Config config) {
        return isOn(config, JOIN) || isReader(config);
    }

    /** Whether the replica is only read from: it never votes, and no leader is placed there. */
    public static boolean isReader(Config config) {
        return isOn(config, READER);
    }

    private static boolean isOn(Config config, String path) {
        return config.hasPath(path) && config.getBoolean(path);
    }

    /**
     * Without voters for a replica that is not one of them: it founds nothing.
     *
     * @throws IllegalArgumentException when the group's description is none
     */
    public static Roster of(Group<?, ?, ?> group, ReplicaId replica, Config config) {
        boolean founds = group.voters().contains(replica.name()) && !isReader(config);
        return founds || !mayJoin(config) ? group.roster() : Roster.joining(group.name());
    }
}
