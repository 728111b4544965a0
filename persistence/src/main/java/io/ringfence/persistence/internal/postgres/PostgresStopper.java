package io.ringfence.persistence.internal.postgres;

import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.jdbc.Deadline;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops a server in any state: by fast shutdown, then immediate shutdown, then SIGKILL. */
public final class PostgresStopper {
    private static final Logger LOG = LoggerFactory.getLogger(PostgresStopper.class);
    private static final Duration IMMEDIATE_LIMIT = Duration.ofSeconds(2);
    private static final Duration KILL_LIMIT = Duration.ofSeconds(10);

    private PostgresStopper() {}

    /** Waits, deferring interrupts, until all its processes have exited. Returns the time taken. */
    public static Duration stop(PostgresDataDirectory dataDirectory, Duration limit) {
        Deadline deadline = Deadline.after(limit);
        if (!signalAndAwait(dataDirectory, "INT", limit)) {
            LOG.warn(
                    "PostgreSQL in {} did not stop within {} ms: stopping it at once",
                    dataDirectory.directory(),
                    limit.toMillis());
            if (!signalAndAwait(dataDirectory, "QUIT", IMMEDIATE_LIMIT)) kill(dataDirectory);
        }
        return deadline.elapsed();
    }

    private static boolean signalAndAwait(
            PostgresDataDirectory dataDirectory, String signal, Duration limit) {
        ServerProcesses processes = dataDirectory.processes();
        if (processes.postmaster().isEmpty()) return killOrphans(dataDirectory, processes);
        OsProcess.signal(signal, List.of(processes.postmaster().getAsLong()));
        return Deadline.after(limit).awaitUninterruptibly(() -> dataDirectory.processes().none());
    }

    /**
     * Children of a dead postmaster would exit on their own, and their unfinished work may be lost.
     */
    private static boolean killOrphans(
            PostgresDataDirectory dataDirectory, ServerProcesses orphans) {
        if (!orphans.none()) kill(dataDirectory);
        return true;
    }

    /** Safe for the data: PostgreSQL recovers what was committed from its write-ahead log. */
    static void kill(PostgresDataDirectory dataDirectory) {
        LOG.warn("PostgreSQL in {} is killed", dataDirectory.directory());
        boolean exited =
                Deadline.after(KILL_LIMIT)
                        .awaitUninterruptibly(
                                () -> {
                                    ServerProcesses processes = dataDirectory.processes();
                                    if (!processes.none()) {
                                        OsProcess.signal("KILL", processes.all());
                                    }
                                    return processes.none();
                                });
        if (!exited) {
            throw new StartupException(
                    "processes of PostgreSQL in "
                            + dataDirectory.directory()
                            + " cannot be killed: "
                            + dataDirectory.processes());
        }
    }
}
