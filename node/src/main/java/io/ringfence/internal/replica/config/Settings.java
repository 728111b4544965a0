package io.ringfence.internal.replica.config;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.internal.FactoryId;
import io.ringfence.api.internal.SizeLimits;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.SessionLimits;
import io.ringfence.protocol.internal.format.Feature;
import io.ringfence.protocol.internal.leader.Candidacy;
import io.ringfence.protocol.internal.values.Follower;
import io.ringfence.protocol.internal.values.LeaderSettings;
import io.ringfence.protocol.internal.values.SnapshotSettings;
import java.time.Duration;

/**
 * The settings that a running node and its groups use. An actor system reads them once.
 *
 * @param snapshots when snapshots are taken, and how they are transferred
 * @param sessions the limits for newly opened sessions
 * @param readLease how long a leader may answer reads by itself after a quorum confirmed it; zero
 *     for a group without lease reads
 * @param tick the interval of the timer that drives leaders and replicas
 * @param clockOffset added to this machine's wall clock, for tests of clock skew
 * @param drain how long a leader that is asked to stop may take to complete the requests that it
 *     has accepted
 * @param sizes the limits of commands, replies and entities, in the newest data format
 * @param reserveAhead how far ahead a leader reserves values that it issues from memory, such as
 *     timestamps
 * @param statusTimeout how long a replica may take to report its status
 * @param requestsMax the limit for this node's requests in flight
 * @param stashCapacity messages that a replica keeps while a write is in flight
 * @param restartMin the shortest pause before a replica starts again after its journal failed
 * @param restartMax the longest such pause
 * @param manual whether only an operator activates a release
 * @param heapFullPercent 0 if the node is never full
 * @param budgetBytes the memory for all buffers of the node
 * @param lockWait how long the database session of a killed process may linger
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
        SizeLimits sizes,
        Duration reserveAhead,
        Duration statusTimeout,
        int requestsMax,
        int stashCapacity,
        Duration restartMin,
        Duration restartMax,
        boolean guest,
        boolean reader,
        boolean mayJoin,
        boolean manual,
        boolean skipsSnapshots,
        int heapFullPercent,
        long budgetBytes,
        Candidacy.Times election,
        Groups groups,
        SizeSetting outboxSize,
        boolean checksKeys,
        String zone,
        Duration lockWait)
        implements Extension {
    public static final String BUDGET = "ringfence.heap.budget";

    private static final FactoryId<Settings> ID =
            new FactoryId<>(system -> of(system.settings().config()));

    /** The stagger between nodes. A healthy candidate sends its first pre-vote within it. */
    private static final long TURN_MILLIS = 200;

    private static final int FULL_PERCENT_MIN = 10;
    private static final int FULL_PERCENT_MAX = 90;

    /** The settings that every group needs when it starts. */
    public record Groups(
            boolean inspector,
            SizeSetting keptChanges,
            Duration slowCall,
            Duration callTimeout,
            Duration statementTimeout,
            String statusDirectory,
            String statusPage) {
        private Groups(Config config) {
            this(
                    config.getBoolean("ringfence.inspector"),
                    SizeSetting.of(config, "ringfence.watches.kept-size"),
                    positive(config, "ringfence.outbox.slow-call"),
                    positive(config, "ringfence.outbox.call-timeout"),
                    positive(config, "ringfence.outbox.statement-timeout"),
                    config.getString("ringfence.status.directory"),
                    config.getString("ringfence.status.page"));
        }
    }

    /**
     * The setting for one buffer's size. At or below its default, it is only an upper limit.
     *
     * @param raised whether the operator asked for more than the default, and so gets it
     */
    public record SizeSetting(long bytes, boolean raised) {
        public static SizeSetting of(Config config, String path) {
            long bytes = config.getBytes(path);
            ClassLoader loader = SizeSetting.class.getClassLoader();
            // The cached reference includes the system properties.
            Config defaults =
                    ConfigFactory.systemProperties().hasPath(path)
                            ? ConfigFactory.defaultReferenceUnresolved(loader)
                            : ConfigFactory.defaultReference(loader);
            return new SizeSetting(bytes, bytes > defaults.getBytes(path));
        }
    }

    public static Settings of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** Throws {@link ConfigException} or {@link IllegalArgumentException} for a wrong value. */
    public static Settings of(Config config) {
        Config ringfence = config.getConfig("ringfence");
        LeaderSettings leader = leader(ringfence.getConfig("leader"));
        SnapshotSettings snapshots = snapshots(ringfence.getConfig("snapshots"));
        return new Settings(
                ReplicaId.of(ringfence.getString("replica")),
                leader,
                snapshots,
                sessions(ringfence.getConfig("sessions")),
                ringfence.getDuration("read-lease"),
                ringfence.getDuration("tick"),
                ringfence.getDuration("clock-offset"),
                ringfence.getDuration("leader.drain"),
                new SizeLimits(
                        leader.commandBytesMax(),
                        bytes(ringfence, "reply-size"),
                        SizeLimits.messageBytes(config),
                        Feature.HIGHEST_FORMAT),
                ringfence.getDuration("leader.reserve-ahead"),
                ringfence.getDuration("status-timeout"),
                ringfence.getInt("requests"),
                ringfence.getInt("stash-capacity"),
                ringfence.getDuration("replica-restart.min-backoff"),
                ringfence.getDuration("replica-restart.max-backoff"),
                GuestConfig.isGuest(config),
                Rosters.isReader(config),
                Rosters.mayJoin(config),
                config.getString("ringfence.activation").equals("manual"),
                skipsSnapshots(config, snapshots),
                heapFullPercent(config),
                budgetBytes(config, Runtime.getRuntime().maxMemory()),
                election(config, leader),
                new Groups(config),
                SizeSetting.of(config, "ringfence.outbox.size"),
                config.getBoolean("ringfence.check-keys"),
                config.getString("ringfence.zone"),
                config.getDuration("ringfence.session-lock.wait"));
    }

    /**
     * The staggered election timeouts. The silence is at least the election timeout: for that long,
     * replicas say in pre-vote responses that the leader is alive, so a campaign would fail.
     */
    private static Candidacy.Times election(Config config, LeaderSettings leader) {
        long silence = config.getDuration("ringfence.leader.silence").toMillis();
        long election = leader.electionTimeoutMillis();
        return new Candidacy.Times(
                Math.max(silence, election), TURN_MILLIS, election, leader.backoffMillis());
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

    private static boolean skipsSnapshots(Config config, SnapshotSettings snapshots) {
        String path = "ringfence.snapshots.skip";
        SnapshotSettings standard = SnapshotSettings.standard();
        return switch (config.getString(path)) {
            case "on", "true" -> true;
            case "off", "false" -> false;
            case "auto" ->
                    snapshots.everyEntries() >= standard.everyEntries()
                            && snapshots.everyBytes() >= standard.everyBytes();
            default -> throw badValue(config, path, "must be auto, on or off");
        };
    }

    private static int heapFullPercent(Config config) {
        String path = "ringfence.heap.full";
        String value = config.getString(path).strip();
        if (value.equals("off") || value.equals("false")) return 0;
        int percent = value.matches("[0-9]{2} ?%") ? Integer.parseInt(value.substring(0, 2)) : 0;
        if (percent >= FULL_PERCENT_MIN && percent <= FULL_PERCENT_MAX) return percent;
        String rule = "must be off, or a share of the heap from %d%% to %d%%, such as 70%%";
        throw badValue(config, path, rule.formatted(FULL_PERCENT_MIN, FULL_PERCENT_MAX));
    }

    public static long budgetBytes(Config config, long heapBytes) {
        String value = config.getString(BUDGET).strip();
        long bytes =
                value.matches("\\d{1,3} *%")
                        ? heapBytes / 100 * Integer.parseInt(value.replace("%", "").strip())
                        : config.getBytes(BUDGET);
        // A plain number is probably a percentage without its sign.
        if (bytes > 100 && bytes <= heapBytes) return bytes;
        throw badValue(config, BUDGET, "must be a part of the heap, such as 100 MiB or 20%");
    }

    private static Duration positive(Config config, String path) {
        Duration value = config.getDuration(path);
        if (value.toMillis() > 0) return value;
        throw new IllegalArgumentException(
                path + " is " + value.toMillis() + " ms, but must be at least 1 ms");
    }

    private static ConfigException badValue(Config config, String path, String rule) {
        return new ConfigException.BadValue(config.getValue(path).origin(), path, rule);
    }
}
