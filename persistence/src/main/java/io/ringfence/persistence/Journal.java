package io.ringfence.persistence;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.ringfence.persistence.jdbc.SessionSettings;
import io.ringfence.protocol.ReplicaId;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The names and settings under which replicas use Akka Persistence. Those of one node share a
 * journal plugin, {@link ReplicaJournal}. A replica can also have one of its own, for example of
 * another kind.
 */
public final class Journal {
    /** The snapshot store of all replicas: it writes snapshots one by one, so they can share it. */
    public static final String SNAPSHOT_PLUGIN_ID = "ringfence.snapshot-store";

    private static final String SHARED = "ringfence.journal";
    private static final String PLUGINS = "ringfence.journals";
    private static final String FILES = "ringfence.chunk-store.files";
    private static final String POOL = "akka-persistence-jdbc.shared-databases.ringfence.db";
    private static final String PROPERTIES = "properties";
    private static final String INIT_SQL = "connectionInitSql";

    /** Settings of the pool that only writes events. */
    private static final Config WRITER =
            ConfigFactory.parseString(
                    "poolName = ringfence-journal, numThreads = 1, maxConnections = 1,"
                            + " minConnections = 1");

    private Journal() {}

    /**
     * The persistence id of a replica's events and snapshots. It is the key of all its rows, and
     * never changes.
     */
    public static String persistenceId(String group, ReplicaId replica) {
        return "ringfence|" + group + "|" + replica;
    }

    /**
     * The journal plugin of a replica's own, for {@code EventSourcedBehavior.journalPluginId()}.
     * The actor system's configuration must have it: see {@link #configure(Config, Database,
     * String, ReplicaId)}. The rows do not know it.
     */
    public static String pluginId(String group, ReplicaId replica) {
        return PLUGINS + "." + group + "." + replica;
    }

    /**
     * The journal plugin that a replica uses on an actor system with that configuration: its own if
     * it has one, and else the one of all replicas there. Empty when there is none.
     */
    public static Optional<String> pluginIn(Config config, String group, ReplicaId replica) {
        String own = pluginId(group, replica);
        if (config.hasPath(own)) return Optional.of(own);
        return config.hasPath(POOL + ".url") ? Optional.of(SHARED) : Optional.empty();
    }

    /**
     * The given configuration, with a journal plugin in it that this replica has for itself. Akka
     * 2.8 takes a typed actor's plugin from the system's configuration only, so this is called
     * before the system is made. Connects to nothing.
     *
     * @param base with the reference configuration, as from {@code ConfigFactory.load()}
     */
    public static Config configure(
            Config base, Database database, String group, ReplicaId replica) {
        return configure(base, database).withValue(pluginId(group, replica), base.getValue(SHARED));
    }

    /**
     * The configuration of an actor system that hosts replicas, of whatever groups, in that
     * database. Called before the system is made. Connects to nothing.
     *
     * @param base with the reference configuration, as from {@code ConfigFactory.load()}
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
        return base.withValue(FILES, ConfigValueFactory.fromAnyRef(files))
                .withValue(POOL, login.withFallback(withSession(base.getConfig(POOL))).root());
    }

    /** The pool's own first statement runs before ours. A second call changes nothing. */
    private static Config withSession(Config pool) {
        String before = pool.hasPath(INIT_SQL) ? pool.getString(INIT_SQL) : "";
        SessionSettings session = SessionSettings.of(pool.getConfig(PROPERTIES));
        if (before.endsWith(session.statement())) return pool;
        String statements = before.isEmpty() ? "" : before + "\n;";
        return pool.withValue(PROPERTIES, session.properties().root())
                .withValue(
                        INIT_SQL, ConfigValueFactory.fromAnyRef(statements + session.statement()));
    }

    /** The connection over which events are written; otherwise as the others. */
    static Config writerPool(Config config) {
        return WRITER.withFallback(config.getConfig(POOL));
    }

    /** The database that {@link #configure} put into a configuration. */
    static Database database(Config config) {
        Config pool = config.getConfig(POOL);
        String files = config.getString(FILES);
        return new Database(
                pool.getString("url"),
                pool.getString("user"),
                pool.getString("password"),
                files.isEmpty() ? Optional.empty() : Optional.of(Path.of(files)));
    }
}
