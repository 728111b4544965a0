package io.ringfence.persistence.postgres;

import io.ringfence.persistence.jdbc.Deadline;
import java.sql.SQLException;
import java.util.OptionalInt;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles a server that a killed process left running in a data directory that this process has
 * locked.
 *
 * <p>The server is adopted if it responds, serves this directory, and has the same binaries and
 * settings. Otherwise it is stopped. Crash recovery is awaited first, because stopping the server
 * would only restart the recovery.
 */
final class ServerAdoption {
    private static final Logger LOG = LoggerFactory.getLogger(ServerAdoption.class);
    private static final Set<String> STARTING = Set.of("", "starting");

    private final PostgresDataDirectory dataDirectory;
    private final PostgresSettings settings;
    private final String fingerprint;

    ServerAdoption(
            PostgresDataDirectory dataDirectory, PostgresSettings settings, String fingerprint) {
        this.dataDirectory = dataDirectory;
        this.settings = settings;
        this.fingerprint = fingerprint;
    }

    /** Returns the adopted server's port. If empty, no server process is left. */
    OptionalInt takeOver() throws InterruptedException {
        if (dataDirectory.processes().none()) return OptionalInt.empty();
        LOG.info("an earlier process left PostgreSQL running in {}", dataDirectory.directory());
        Deadline.after(settings.startLimit()).await(() -> !starting());
        OptionalInt port = dataDirectory.status().equals("ready") ? adopt() : OptionalInt.empty();
        if (port.isEmpty()) PostgresStopper.stop(dataDirectory, settings.stopLimit());
        return port;
    }

    /** A server that was just started has no pid file yet. A removed one is never recreated. */
    private boolean starting() {
        ServerProcesses processes = dataDirectory.processes();
        boolean notReady = dataDirectory.hasPidFile() && STARTING.contains(dataDirectory.status());
        return processes.isStarting() || (processes.postmaster().isPresent() && notReady);
    }

    /** Retries while the server does not respond: it may be recovering from a backend crash. */
    private OptionalInt adopt() throws InterruptedException {
        Deadline limit = Deadline.after(settings.responseLimit());
        while (!limit.passed() && dataDirectory.processes().postmaster().isPresent()) {
            OptionalInt port = dataDirectory.port();
            try {
                if (port.isPresent()) {
                    return ServerQueries.claim(dataDirectory, port.getAsInt(), fingerprint)
                            ? port
                            : OptionalInt.empty();
                }
            } catch (SQLException e) {
                LOG.info(
                        "PostgreSQL in {} does not answer yet: {}",
                        dataDirectory.directory(),
                        e.getMessage());
            }
            limit.pause();
        }
        return OptionalInt.empty();
    }
}
