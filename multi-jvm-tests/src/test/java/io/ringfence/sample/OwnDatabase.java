package io.ringfence.sample;

import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.protocol.ReplicaId;
import java.nio.file.Path;

/** A PostgreSQL that belongs to an application, and to no replica. */
public final class OwnDatabase implements AutoCloseable {
    private final DataDirectory directory;
    private final EmbeddedPostgres postgres;

    public OwnDatabase(Path data) throws InterruptedException {
        directory = DataDirectory.open(data, "own", ReplicaId.of("own"));
        postgres = EmbeddedPostgres.start(directory);
    }

    public Database database() {
        return postgres.database();
    }

    @Override
    public void close() {
        postgres.stop();
        directory.close();
    }
}
