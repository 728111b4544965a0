package io.ringfence.persistence.postgres;

import io.ringfence.persistence.jdbc.Deadline;
import java.sql.SQLException;
import java.util.OptionalInt;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server that a killed process left running on a data directory whose lock is ours now.
 *
 * <p>It is taken over when it answers, is this directory's, and runs these programs with these
 * settings; any other is stopped. While it recovers from a crash it is waited for, for stopping it
 * would only make it begin again.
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

    /** The port of the server taken over. If empty, no process of one is left. */
    OptionalInt takeOver() throws InterruptedException {
        if (dataDirectory.processes().none()) return OptionalInt.empty();
        LOG.info("an earlier process left PostgreSQL running in {}", dataDirectory.directory());
        Deadline.after(settings.startLimit()).await(() -> !starting());
        OptionalInt port = dataDirectory.status().equals("ready") ? adopt() : OptionalInt.empty();
        if (port.isEmpty()) PostgresStopper.stop(dataDirectory, settings.stopLimit());
        return port;
    }

    /**
     * A server that was just started has no file yet. One whose file was removed never gets one.
     */
    private boolean starting() {
        ServerProcesses processes = dataDirectory.processes();
        boolean silent = dataDirectory.hasPidFile() && STARTING.contains(dataDirectory.status());
        return processes.soon() || (processes.postmaster().isPresent() && silent);
    }

    /**
     * Asks the server, again while it does not answer: it may be busy recovering from the crash of
     * a session.
     */
    private OptionalInt adopt() throws InterruptedException {
        Deadline limit = Deadline.after(settings.answerLimit());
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
