package io.ringfence.persistence;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.ringfence.persistence.internal.jdbc.SessionSettings;
import io.ringfence.persistence.internal.journal.ReplicaJournal;
import io.ringfence.protocol.ReplicaId;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The ids and settings with which replicas use Akka Persistence. The replicas of one node share a
 * journal plugin, {@link ReplicaJournal}. A replica can also have a dedicated plugin, for example
 * of another type.
 */
public final class Journal {
    /** The snapshot store of all replicas, which can share it because it does not batch writes. */
    public static final String SNAPSHOT_PLUGIN_ID = "ringfence.snapshot-store";

    private static final String SHARED = "ringfence.journal";
    private static final String PLUGINS = "ringfence.journals";
    private static final String FILES = "ringfence.chunk-store.files";
    private static final String POOL = "akka-persistence-jdbc.shared-databases.ringfence.db";
    private static final String PROPERTIES = "properties";
    private static final String INIT_SQL = "connectionInitSql";

    private static final String REPLAYED_ROWS = SHARED + ".replayBatchSize";

    /** A row of 512 KiB is in memory three times while it is read, which is an eighth of this. */
    private static final long HEAP_BYTES_PER_ROW = 12 << 20;

    /** Settings of the pool that only writes events. */
    private static final Config WRITER =
            ConfigFactory.parseString(
                    "poolName = ringfence-journal, numThreads = 1, maxConnections = 1,"
                            + " minConnections = 1");

    private Journal() {}

    /** The persistence id of a replica's events and snapshots. It never changes. */
    public static String persistenceId(String group, ReplicaId replica) {
        return "ringfence|" + group + "|" + replica;
    }

    /** The group in a persistence id of that replica; empty for any other persistence id. */
    public static Optional<String> groupOf(String persistenceId, ReplicaId replica) {
        return Stream.of(persistenceId.split("[|]"))
                .filter(group -> persistenceId(group, replica).equals(persistenceId))
                .findFirst();
    }

    /**
     * The id of a replica's dedicated journal plugin, for {@code
     * EventSourcedBehavior.journalPluginId()}. The actor system's configuration must define it: see
     * {@link #configure(Config, Database, String, ReplicaId)}. The id is not stored in the rows.
     */
    public static String pluginId(String group, ReplicaId replica) {
        return PLUGINS + "." + group + "." + replica;
    }

    /**
     * The journal plugin that a replica uses with that configuration: its dedicated plugin if there
     * is one, otherwise the shared plugin. Empty if neither is configured.
     */
    public static Optional<String> pluginIn(Config config, String group, ReplicaId replica) {
        String own = pluginId(group, replica);
        if (config.hasPath(own)) return Optional.of(own);
        return config.hasPath(POOL + ".url") ? Optional.of(SHARED) : Optional.empty();
    }

    /**
     * Adds a dedicated journal plugin for this replica to the configuration. Akka 2.8 reads a typed
     * actor's plugin only from the system's configuration, so call this before creating the system.
     * Does not connect.
     *
     * @param base must include the reference configuration, as {@code ConfigFactory.load()} does
     */
    public static Config configure(
            Config base, Database database, String group, ReplicaId replica) {
        Config shared = configure(base, database);
        return shared.withValue(pluginId(group, replica), shared.getValue(SHARED));
    }

    /**
     * Configures an actor system to host replicas of any group in that database. Call this before
     * creating the system. Does not connect.
     *
     * @param base must include the reference configuration, as {@code ConfigFactory.load()} does
     */
    public static Config configure(Config base, Database database) {
        Config login =
                ConfigFactory.parseMap(
                        Map.of(
                                "url",
                                database.jdbcUrl(),
                                "user",
                                database.user(),
                                "password",
                                database.password()));
        String files = database.files().map(Path::toString).orElse("");
        return withinHeap(base, Runtime.getRuntime().maxMemory())
                .withValue(FILES, ConfigValueFactory.fromAnyRef(files))
                .withValue(POOL, login.withFallback(withSession(base.getConfig(POOL))).root());
    }

    /** Reads fewer rows at a time in a small heap, because each may hold a full append. */
    static Config withinHeap(Config base, long heapBytes) {
        long rowsMax = Math.max(2, heapBytes / HEAP_BYTES_PER_ROW);
        if (base.getInt(REPLAYED_ROWS) <= rowsMax) return base;
        return base.withValue(REPLAYED_ROWS, ConfigValueFactory.fromAnyRef(rowsMax));
    }

    /** Appends the session settings to the pool's own init SQL. Idempotent. */
    private static Config withSession(Config pool) {
        String before = pool.hasPath(INIT_SQL) ? pool.getString(INIT_SQL) : "";
        SessionSettings session = SessionSettings.of(pool.getConfig(PROPERTIES));
        if (before.endsWith(session.statement())) return pool;
        String statements = before.isEmpty() ? "" : before + "\n;";
        return pool.withValue(PROPERTIES, session.properties().root())
                .withValue(
                        INIT_SQL, ConfigValueFactory.fromAnyRef(statements + session.statement()));
    }

    /** The shared pool's settings, reduced to the one connection that writes events. */
    public static Config writerPool(Config config) {
        return WRITER.withFallback(config.getConfig(POOL));
    }

    /** Whether {@link #configure} has put an embedded database into the configuration. */
    public static boolean isEmbedded(Config config) {
        return config.hasPath(FILES) && !config.getString(FILES).isEmpty();
    }

    /** The database that {@link #configure} put into a configuration. */
    public static Database database(Config config) {
        Config pool = config.getConfig(POOL);
        String files = config.getString(FILES);
        return new Database(
                pool.getString("url"),
                pool.getString("user"),
                pool.getString("password"),
                files.isEmpty() ? Optional.empty() : Optional.of(Path.of(files)));
    }
}
