package io.ringfence.persistence.internal.inspection;

import com.typesafe.config.Config;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.postgres.FileOwner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.Optional;

/**
 * The PostgreSQL server of an unused data directory, started by a tool. {@link #close} restores the
 * previous owner of the files, so that the node can start again.
 */
public final class BorrowedPostgres implements AutoCloseable {
    private final DataDirectory directory;
    private final Optional<FileOwner> owner;
    private final EmbeddedPostgres server;

    private BorrowedPostgres(
            DataDirectory directory, Optional<FileOwner> owner, EmbeddedPostgres server) {
        this.directory = directory;
        this.owner = owner;
        this.server = server;
    }

    /** Starts the server like {@link EmbeddedPostgres#start(DataDirectory, Config)}. */
    public static BorrowedPostgres start(DataDirectory directory, Config config)
            throws InterruptedException {
        Optional<FileOwner> owner = owner(directory);
        try {
            return new BorrowedPostgres(
                    directory, owner, EmbeddedPostgres.start(directory, config));
        } catch (StartupException e) {
            restoreOwner(directory, owner);
            throw e;
        }
    }

    private static Optional<FileOwner> owner(DataDirectory directory) {
        if (!Files.exists(directory.postgres())) return Optional.empty();
        return Optional.of(FileOwner.of(directory.postgres()));
    }

    private static void restoreOwner(DataDirectory directory, Optional<FileOwner> owner) {
        if (owner.equals(owner(directory)) || owner.isEmpty()) return;
        try {
            owner.get().chownRecursively(directory.postgres());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Database database() {
        return server.database();
    }

    /** Stops the server. */
    @Override
    public void close() {
        server.stop();
        restoreOwner(directory, owner);
    }
}
