package io.ringfence.benchmarks.sharding;

import io.ringfence.benchmarks.load.Client;
import io.ringfence.benchmarks.load.Tethered;
import io.ringfence.persistence.Database;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Sharding in heaps of 256 MiB, which passivates the entities that were used least recently. */
public final class ShardingPassivationPeer extends ShardingPeer {
    private static final int HEAP_MEBIBYTES = 256;
    private static final int ACTIVE_ENTITIES_PER_NODE = 10_000;
    private static final String PASSIVATION = "-Dakka.cluster.sharding.passivation.";

    /** In the order of the primary key, whose index then grows at its end. */
    private static final String COPY =
            """
            INSERT INTO event_journal (persistence_id, sequence_number, writer, write_timestamp,
                adapter_manifest, event_ser_id, event_ser_manifest, event_payload)
            SELECT 'value|k' || n, 1, writer, write_timestamp,
                adapter_manifest, event_ser_id, event_ser_manifest, event_payload
            FROM (SELECT n::text FROM generate_series(0, %d) n ORDER BY 1) keys,
                (SELECT * FROM event_journal WHERE persistence_id = 'value|template') template
            """;

    @Override
    List<String> command(String... arguments) {
        List<String> options = new ArrayList<>(Tethered.quickOptions(HEAP_MEBIBYTES));
        options.addAll(passivation(ACTIVE_ENTITIES_PER_NODE));
        return Tethered.javaWithOnly(options, ShardingNode.class, arguments);
    }

    /** The JVM options with which a node keeps that many entities active. */
    static List<String> passivation(int active) {
        return List.of(
                PASSIVATION + "strategy=limited",
                PASSIVATION + "limited.active-entity-limit=" + active,
                PASSIVATION + "limited.replacement.policy=least-recently-used");
    }

    /** Copies the event of one entity to all others. */
    @Override
    public boolean preload(Client client, int keys, byte[] value) throws SQLException {
        client.put("template", value).join();
        Database database = database();
        try (Connection connection =
                        DriverManager.getConnection(
                                database.jdbcUrl(), database.user(), database.password());
                Statement sql = connection.createStatement()) {
            sql.execute("SET statement_timeout = 0");
            sql.execute("SET work_mem = '512MB'");
            sql.execute(COPY.formatted(keys - 1));
            sql.execute("VACUUM ANALYZE event_journal");
            sql.execute("CHECKPOINT");
        }
        Object last = client.get("k" + (keys - 1)).join();
        if (!last.equals(new ValueEntity.Value(new String(value, StandardCharsets.ISO_8859_1)))) {
            throw new IllegalStateException("the last entity has recovered " + last);
        }
        return true;
    }
}
