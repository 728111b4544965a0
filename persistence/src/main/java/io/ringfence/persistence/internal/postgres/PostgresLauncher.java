package io.ringfence.persistence.internal.postgres;

import io.ringfence.persistence.StartupException;
import io.ringfence.persistence.internal.jdbc.Deadline;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the server of a data directory, in whatever state it was left. */
public final class PostgresLauncher {
    private static final Logger LOG = LoggerFactory.getLogger(PostgresLauncher.class);
    private static final String ADDRESS = "127.0.0.1";
    private static final int PORTS_TRIED_MAX = 5;
    private static final int PORTS_PROBED_MAX = 100;

    /** Below the ephemeral range, where an outgoing connection could block a server restart. */
    private static final int PORT_MIN = 26_000;

    private static final int PORT_MAX = 32_000;

    private final PostgresDataDirectory dataDirectory;
    private final PostgresSettings settings;
    private final PostgresBinaries binaries;
    private final ServerSettings serverSettings;

    public PostgresLauncher(
            PostgresDataDirectory dataDirectory,
            PostgresSettings settings,
            PostgresBinaries binaries) {
        this.dataDirectory = dataDirectory;
        this.settings = settings;
        this.binaries = binaries;
        this.serverSettings = ServerSettings.of(settings.server(), dataDirectory);
    }

    /** Returns the port. */
    public int launch() throws InterruptedException {
        Deadline deadline = Deadline.after(settings.startLimit());
        if (dataDirectory.repairModes()) {
            LOG.info("took other users' permissions from {}", dataDirectory.directory());
        }
        stopLeftover();
        int port = startServer();
        ServerQueries.createDatabase(dataDirectory, port);
        LOG.info(
                "PostgreSQL in {} started in {} ms, on port {}",
                dataDirectory.directory(),
                deadline.elapsed().toMillis(),
                port);
        return port;
    }

    /** Stops a server that a killed process has left running, and with it the old sessions. */
    private void stopLeftover() throws InterruptedException {
        if (dataDirectory.processes().none()) return;
        LOG.info("an earlier process left PostgreSQL running in {}", dataDirectory.directory());
        // A server that is being started may not be visible yet.
        Deadline.after(settings.startLimit())
                .await(() -> dataDirectory.processes().starters().isEmpty());
        PostgresStopper.stop(dataDirectory, settings.stopLimit());
    }

    private int startServer() throws InterruptedException {
        try {
            if (!dataDirectory.exists()) {
                dataDirectory.create(
                        binaries,
                        settings.templateDirectory()
                                .map(place -> new PostgresTemplate(place, binaries)));
            }
            dataDirectory.check(binaries);
            dataDirectory.rotateLog();
            dataDirectory.configure(serverSettings, binaries);
            dataDirectory.removeMisleadingPidFile();
            return startOnAFreePort();
        } catch (IOException e) {
            throw new StartupException(
                    "PostgreSQL in " + dataDirectory.directory() + " cannot be started: " + e, e);
        }
    }

    /** Retries with another port if another process binds the chosen one first. */
    private int startOnAFreePort() throws IOException, InterruptedException {
        String output = "";
        for (int tried = 0; tried < PORTS_TRIED_MAX; tried++) {
            int port = freePort(tried == 0 ? dataDirectory.lastPort() : OptionalInt.empty());
            long logged = dataDirectory.logBytes();
            Command started = start(port);
            if (started.succeeded()) return port;
            output = dataDirectory.logFrom(logged);
            if (output.isEmpty()) output = started.output();
            if (!output.contains("could not bind")) break;
        }
        throw new StartupException(
                "PostgreSQL in "
                        + dataDirectory.directory()
                        + " did not start: "
                        + Command.lastLines(output)
                        + " (more in "
                        + dataDirectory.log()
                        + ")");
    }

    /**
     * {@code pg_ctl} starts the server in its own session, out of reach of a terminal's Ctrl-C, and
     * waits for it. It uses a shell with each path in double quotes, so paths are passed as
     * environment variables. The {@code -e} option has no effect here, and only shows the directory
     * to {@link ServerProcesses}.
     */
    private Command start(int port) throws InterruptedException {
        List<String> arguments =
                List.of(
                        "start",
                        "-w",
                        "-s",
                        "-t",
                        Long.toString(settings.startLimit().toSeconds()),
                        "-e",
                        dataDirectory.directory().toString(),
                        "-p",
                        "$RINGFENCE_SERVER",
                        "-l",
                        "$RINGFENCE_LOG",
                        "-o",
                        "-p " + port + " -D \"$PGDATA\"");
        Map<String, String> paths =
                Map.of(
                        "PGDATA", dataDirectory.directory().toString(),
                        "RINGFENCE_SERVER", binaries.program("postgres"),
                        "RINGFENCE_LOG", dataDirectory.log().toString());
        return binaries.run("pg_ctl", arguments, paths, settings.startLimit().multipliedBy(2));
    }

    /** Prefers the wanted port, so that a connection pool finds the restarted server. */
    private int freePort(OptionalInt wanted) throws IOException {
        int port = wanted.orElseGet(() -> ThreadLocalRandom.current().nextInt(PORT_MIN, PORT_MAX));
        for (int tried = 0; !isFree(port); tried++) {
            if (tried == PORTS_PROBED_MAX) {
                throw new IOException(
                        "no port between " + PORT_MIN + " and " + PORT_MAX + " is free");
            }
            port = ThreadLocalRandom.current().nextInt(PORT_MIN, PORT_MAX);
        }
        return port;
    }

    private boolean isFree(int port) {
        if (settings.foreignPorts().contains(port)) return false;
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getByName(ADDRESS))) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
