package io.ringfence.app.internal.registry;

import io.ringfence.app.internal.support.ClientCommand;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Durations;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.Table;
import io.ringfence.client.HeldLease;
import io.ringfence.client.Outcome;
import io.ringfence.client.RegistryClient;
import io.ringfence.client.Rejection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "lock",
        showEndOfOptionsDelimiterInUsageHelp = true,
        description = {
            "Holds a lease while a command runs, so that only one instance of the command runs at a"
                    + " time.",
            "It waits until the lease is free, and releases it when the command and all that it"
                    + " started have ended. If the lease is lost, it ends them.",
            "The command has the lease's token in the variable RINGFENCE_LOCK_TOKEN.",
            "",
            "If renewal fails, the processes get SIGTERM when a quarter of the TTL is left, and"
                    + " SIGKILL 10 s later, or sooner if the lease ends. SIGTERM to lock gives them"
                    + " 10 s too. In a systemd unit set KillMode=mixed, or a second SIGTERM may"
                    + " interrupt their cleanup.",
            "Use setsid to start a server that should outlive the command. Processes are"
                    + " recognized by the inherited variable RINGFENCE_LOCKS. Without it (env -i,"
                    + " sudo), and on macOS, a process is found only while its parent runs."
        },
        footerHeading = "%nExit codes: those of the command, and%n",
        footer = {
            "  1    the lease is not free, or no node answers; the command was not run",
            "  2    wrong usage",
            "  3    the lease was lost, and the command ended",
            "  127  there is no such command",
            "",
            "Example: ringfence lock backup --wait 0s -- ./backup.sh --full"
        })
public final class LockCommand extends ClientCommand {
    private static final Duration TTL_MIN = Duration.ofSeconds(1);

    /** The exit code of shells for a command that is not found. */
    private static final int NO_SUCH_COMMAND = 127;

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    /** How long shutdown waits for the command to exit and the lease to be released. */
    private static final long STOP_MILLIS = 20_000;

    @Parameters(index = "0", paramLabel = "NAME", description = "The lease.")
    private String name;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "What to run, with its arguments.")
    private List<String> command;

    @Option(
            names = "--ttl",
            paramLabel = "T",
            description =
                    "How long the lease lasts when this process or its machine dies, 1s at least"
                            + " (default: ${DEFAULT-VALUE}).")
    private String ttl;

    @Option(
            names = "--wait",
            paramLabel = "T",
            description = "How long to wait for the lease; 0s: not at all (default: no limit).")
    private String wait;

    @Option(
            names = "--holder",
            paramLabel = "H",
            description =
                    "The name of the holder (default: user@host). A unique suffix is added for each"
                            + " run.")
    private String holder;

    private final CompletableFuture<Void> stopRequested = new CompletableFuture<>();
    private final CompletableFuture<Void> lost = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    @Override
    public Integer call() throws InterruptedException {
        Duration leaseTtl = Duration.ofMillis(LeaseCommands.ttlMillis(ttl));
        if (leaseTtl.compareTo(TTL_MIN) < 0) {
            throw new CommandFailure(Exit.USAGE, "--ttl has to be 1s at least, but was " + ttl);
        }
        Optional<Duration> waitMax = Optional.ofNullable(wait).map(Durations::parse);
        // This request gives the best message for a connection error.
        sendForJson(client().request("/v1/status"));
        Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "lock-stop"));
        try {
            return runHeld(acquire(leaseTtl, waitMax), leaseTtl);
        } finally {
            ended.complete(null);
        }
    }

    /** The shutdown hook. Delays the exit of this process until the command has exited. */
    private void stop() {
        stopRequested.complete(null);
        ended.completeOnTimeout(null, STOP_MILLIS, TimeUnit.MILLISECONDS).join();
    }

    /** Waits for the lease for at most {@code waitMax}, or forever if that is empty. */
    private HeldLease acquire(Duration leaseTtl, Optional<Duration> waitMax)
            throws InterruptedException {
        RegistryClient group = RegistryClient.connect(options.settings());
        String own = uniqueHolder();
        long startNanos = System.nanoTime();
        boolean waiting = false;
        while (true) {
            Outcome<HeldLease> outcome = group.hold(name, own, leaseTtl, () -> lost.complete(null));
            if (outcome instanceof Outcome.Done<HeldLease> held) return held.result();
            Optional<Rejection.Held> heldByOther = heldRejection(outcome);
            // Once the wait has started, a temporary outage does not end it.
            if (!waiting && heldByOther.isEmpty()) throw failure(outcome);
            Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
            Duration left = waitMax.map(p -> p.minus(waited)).orElse(RETRY_INTERVAL);
            if (left.isNegative() || left.isZero()) throw failure(outcome);
            if (!waiting) {
                console.err().println("waiting: " + Table.plain(failure(outcome).getMessage()));
            }
            waiting = true;
            Duration free = heldByOther.map(Rejection.Held::expiresIn).orElse(RETRY_INTERVAL);
            Duration pause = shorter(shorter(free, left).plusMillis(1), RETRY_INTERVAL);
            if (RunningCommand.awaitDone(stopRequested, pause)) {
                throw new CommandFailure(Exit.REJECTED, "stopped while waiting");
            }
        }
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private static Optional<Rejection.Held> heldRejection(Outcome<?> outcome) {
        return outcome instanceof Outcome.Rejected<?> rejected
                        && rejected.rejection() instanceof Rejection.Held held
                ? Optional.of(held)
                : Optional.empty();
    }

    private static CommandFailure failure(Outcome<?> outcome) {
        return outcome instanceof Outcome.Rejected<?> rejected
                ? new CommandFailure(Exit.REJECTED, rejected.rejection().reason())
                : new CommandFailure(Exit.UNKNOWN, ((Outcome.Unknown<?>) outcome).reason());
    }

    private String uniqueHolder() {
        String readable = holder == null ? System.getProperty("user.name") + "@" + host() : holder;
        int random = ThreadLocalRandom.current().nextInt(0x1000000);
        // Processes in containers often have the same id.
        return String.format(
                Locale.ROOT, "%s #%d-%06x", readable, ProcessHandle.current().pid(), random);
    }

    private static String host() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }

    private int runHeld(HeldLease lease, Duration leaseTtl) throws InterruptedException {
        RunningCommand running = new RunningCommand(console, lease, leaseTtl, lost, stopRequested);
        List<ProcessHandle> left;
        try {
            left = running.run(command);
        } catch (IOException e) {
            lease.close();
            throw new CommandFailure(NO_SUCH_COMMAND, e.getMessage());
        }
        String ends =
                left.isEmpty()
                        ? "the command ended"
                        : "these processes do not exit, " + RunningCommand.describe(left);
        if (running.isLost()) {
            String reason = lease.failure().orElse("it was not renewed in time");
            throw ended("was lost, and " + ends + ": " + reason);
        }
        if (!left.isEmpty()) throw ended("could not be released, and will expire: " + ends);
        lease.close();
        return running.exitCode();
    }

    private CommandFailure ended(String how) {
        return new CommandFailure(Exit.UNKNOWN, "the lease " + name + " " + how);
    }
}
