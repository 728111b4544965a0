package io.ringfence.internal.config;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Settings;
import io.ringfence.api.internal.FactoryId;
import io.ringfence.protocol.LeaderSettings;
import io.ringfence.protocol.SnapshotSettings;
import io.ringfence.protocol.leader.Candidacy;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * The settings that a running node and its groups use. An actor system reads them once.
 *
 * <p>Add a new setting as a plain component, so that {@code RingfenceConfig.check} rejects a wrong
 * value. A branch in a {@link Supplier} throws for a wrong value only when the node uses it.
 *
 * @param view the settings that applications see. That record is public, and so cannot grow
 * @param manual whether only an operator activates a release
 * @param heapFullPercent 0 if the node is never full
 * @param budgetBytes the memory for all buffers of the node
 * @param lockWait how long the database session of a killed process may linger
 */
public record SettingsTree(
        Settings view,
        boolean guest,
        boolean reader,
        boolean mayJoin,
        boolean manual,
        boolean skipsSnapshots,
        int heapFullPercent,
        long budgetBytes,
        long frameBytes,
        Supplier<Candidacy.Times> election,
        Supplier<Groups> groups,
        Supplier<SizeSetting> outboxSize,
        Supplier<Boolean> checksKeys,
        Supplier<String> zone,
        Supplier<Duration> lockWait)
        implements Extension {
    public static final String BUDGET = "ringfence.heap.budget";

    private static final FactoryId<SettingsTree> ID =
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

    public static SettingsTree of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** Throws {@link ConfigException} or {@link IllegalArgumentException} for a wrong value. */
    public static SettingsTree of(Config config) {
        Settings view = Settings.of(config);
        return new SettingsTree(
                view,
                GuestConfig.isGuest(config),
                Rosters.isReader(config),
                Rosters.mayJoin(config),
                config.getString("ringfence.activation").equals("manual"),
                skipsSnapshots(config, view.snapshots()),
                heapFullPercent(config),
                budgetBytes(config, Runtime.getRuntime().maxMemory()),
                config.getBytes(GuestConfig.FRAME),
                branch(() -> election(config, view.leader())),
                branch(() -> new Groups(config)),
                branch(() -> SizeSetting.of(config, "ringfence.outbox.size")),
                branch(() -> config.getBoolean("ringfence.check-keys")),
                branch(() -> config.getString("ringfence.zone")),
                branch(() -> config.getDuration("ringfence.session-lock.wait")));
    }

    private static <T> Supplier<T> branch(Supplier<T> reader) {
        try {
            T value = reader.get();
            return () -> value;
        } catch (ConfigException | IllegalArgumentException e) {
            return reader; // It throws again for the part that uses the branch.
        }
    }

    /**
     * The staggered election timeouts. The silence is at least the election timeout: for that long,
     * replicas say in pre-vote responses that the leader is alive, so a campaign would fail.
     */
    public static Candidacy.Times election(Config config, LeaderSettings leader) {
        long silence = config.getDuration("ringfence.leader.silence").toMillis();
        long election = leader.electionTimeoutMillis();
        return new Candidacy.Times(
                Math.max(silence, election), TURN_MILLIS, election, leader.backoffMillis());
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
