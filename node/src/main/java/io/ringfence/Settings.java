package io.ringfence;

import com.typesafe.config.Config;
import io.ringfence.protocol.Follower;
import io.ringfence.protocol.LeaderSettings;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.SessionLimits;
import io.ringfence.protocol.SnapshotSettings;
import java.time.Duration;

/**
 * The settings of a node, from the section {@code ringfence} of its configuration.
 *
 * @param snapshots when snapshots are taken, and how they are transferred
 * @param sessions the limits for newly opened sessions
 * @param readLease how long a leader may answer reads by itself after a quorum confirmed it; zero
 *     for a group without lease reads
 * @param tick the interval of the timer that drives leaders and replicas
 * @param clockOffset added to this machine's wall clock, for tests of clock skew
 * @param drain how long a leader that is asked to stop may take to complete the requests that it
 *     has accepted
 * @param replyBytesMax the size limit for the reply to a command or query
 * @param reserveAhead how far ahead a leader reserves values that it issues from memory, such as
 *     timestamps
 * @param statusTimeout how long a replica may take to report its status
 * @param requestsMax the limit for this node's requests in flight
 * @param stashCapacity messages that a replica keeps while a write is in flight
 * @param restartMin the shortest pause before a replica starts again after its journal failed
 * @param restartMax the longest such pause
 */
public record Settings(
        ReplicaId replica,
        LeaderSettings leader,
        SnapshotSettings snapshots,
        SessionLimits sessions,
        Duration readLease,
        Duration tick,
        Duration clockOffset,
        Duration drain,
        int replyBytesMax,
        Duration reserveAhead,
        Duration statusTimeout,
        int requestsMax,
        int stashCapacity,
        Duration restartMin,
        Duration restartMax) {
    /**
     * Reads the settings from the result of {@link RingfenceConfig#load}.
     *
     * @throws com.typesafe.config.ConfigException when a setting is missing or invalid
     * @throws IllegalArgumentException when two settings are inconsistent
     */
    public static Settings of(Config config) {
        Config ringfence = config.getConfig("ringfence");
        return new Settings(
                ReplicaId.of(ringfence.getString("replica")),
                leader(ringfence.getConfig("leader")),
                snapshots(ringfence.getConfig("snapshots")),
                sessions(ringfence.getConfig("sessions")),
                ringfence.getDuration("read-lease"),
                ringfence.getDuration("tick"),
                ringfence.getDuration("clock-offset"),
                ringfence.getDuration("leader.drain"),
                bytes(ringfence, "reply-size"),
                ringfence.getDuration("leader.reserve-ahead"),
                ringfence.getDuration("status-timeout"),
                ringfence.getInt("requests"),
                ringfence.getInt("stash-capacity"),
                ringfence.getDuration("replica-restart.min-backoff"),
                ringfence.getDuration("replica-restart.max-backoff"));
    }

    /** How long a replica counts its leader as alive. */
    public Follower.Times times() {
        return new Follower.Times(leader.electionTimeoutMillis(), readLease.toMillis());
    }

    private static LeaderSettings leader(Config leader) {
        return new LeaderSettings(
                leader.getDuration("election-timeout").toMillis(),
                leader.getDuration("check-quorum").toMillis(),
                leader.getDuration("heartbeat").toMillis(),
                leader.getDuration("retransmit").toMillis(),
                leader.getDuration("backoff").toMillis(),
                leader.getInt("batch-entries"),
                bytes(leader, "batch-size"),
                leader.getInt("window"),
                leader.getInt("pending-entries"),
                bytes(leader, "pending-size"),
                bytes(leader, "command-size"));
    }

    private static SnapshotSettings snapshots(Config snapshots) {
        return new SnapshotSettings(
                snapshots.getLong("every-entries"),
                snapshots.getBytes("every-size"),
                snapshots.getLong("fingerprint-every-entries"),
                snapshots.getInt("tail-entries"),
                bytes(snapshots, "tail-size"),
                snapshots.getBytes("held-size"),
                snapshots.getInt("pieces-in-flight"),
                snapshots.getDuration("retransmit").toMillis());
    }

    private static SessionLimits sessions(Config sessions) {
        return new SessionLimits(
                sessions.getDuration("time-to-live").toMillis(),
                sessions.getInt("open"),
                sessions.getInt("replies"),
                sessions.getBytes("replies-size"));
    }

    private static int bytes(Config config, String path) {
        return Math.toIntExact(config.getBytes(path));
    }
}
