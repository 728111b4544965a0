package io.ringfence.app.internal.registry;

import io.ringfence.app.internal.support.Console;
import io.ringfence.client.EntryId;
import io.ringfence.client.HeldLease;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/**
 * Runs a command under a lease, until the command and all its descendants have exited. Used by one
 * thread.
 */
final class RunningCommand {
    /** The wait for processes after SIGTERM. */
    private static final Duration TERM_TIMEOUT = Duration.ofSeconds(10);

    /** The wait for processes after SIGKILL, which a busy system may deliver late. */
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(5);

    /** The conventional exit code after Ctrl-C (SIGINT). */
    private static final int INTERRUPTED = 130;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration BACKGROUND_POLL_INTERVAL = Duration.ofMillis(250);

    private final Console console;
    private final HeldLease lease;

    /** The final part of the lease, which is reserved for terminating the command. */
    private final Duration reserve;

    private final CompletableFuture<Void> lost;
    private final CompletableFuture<Void> stopRequested;
    private volatile StartedProcesses started;
    private volatile boolean interrupted;
    private boolean wasLost;

    /**
     * @param ttl the TTL of the lease
     * @param lost completes when another client may hold the lease
     * @param stopRequested completes when this process has to exit
     */
    RunningCommand(
            Console console,
            HeldLease lease,
            Duration ttl,
            CompletableFuture<Void> lost,
            CompletableFuture<Void> stopRequested) {
        this.console = console;
        this.lease = lease;
        this.reserve = ttl.dividedBy(4);
        this.lost = lost;
        this.stopRequested = stopRequested;
    }

    /** Whether the lease was lost, or has too little time left to terminate the command. */
    boolean isLost() {
        wasLost |= spare().isNegative();
        return wasLost;
    }

    private Duration spare() {
        return lease.left().minus(reserve);
    }

    int exitCode() throws InterruptedException {
        return started.command().waitFor();
    }

    /**
     * Starts the command, and waits until all its processes have exited. Terminates them if the
     * lease is lost, or this process has to exit.
     *
     * @return the processes that could not be terminated
     */
    List<ProcessHandle> run(List<String> command) throws IOException, InterruptedException {
        Optional<EntryId> token = lease.token();
        if (token.isEmpty() || isLost()) return List.of();
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().put("RINGFENCE_LOCK_TOKEN", token.get().toString());
        TerminalInterrupt handler = TerminalInterrupt.handledBy(this::interrupt);
        try {
            started = StartedProcesses.start(builder);
            var over = CompletableFuture.anyOf(started.command().onExit(), stopRequested, lost);
            while (!isLost() && !over.isDone()) awaitDone(over, spare());
            return awaitBackground() ? List.of() : terminate();
        } finally {
            handler.close();
        }
    }

    /**
     * Handles Ctrl-C. The terminal sends it to the command too, which decides how to react, as with
     * {@code system} in C.
     */
    private void interrupt() {
        boolean runs = started == null || started.command().isAlive();
        boolean notified = runs && StartedProcesses.isThisInForeground();
        if (notified) interrupted = true;
        else Runtime.getRuntime().exit(INTERRUPTED);
    }

    /** Waits for the command's background processes, and returns whether they have exited. */
    private boolean awaitBackground() throws InterruptedException {
        boolean notified = false;
        while (!isLost() && !stopRequested.isDone()) {
            List<ProcessHandle> left = started.inThisSession();
            if (left.isEmpty()) return true;
            if (interrupted) return false;
            if (!notified) console.err().println("waiting: the command left " + describe(left));
            notified = true;
            awaitDone(stopRequested, BACKGROUND_POLL_INTERVAL);
        }
        return false;
    }

    /** Sends SIGTERM, and then SIGKILL after the grace period or before the lease expires. */
    private List<ProcessHandle> terminate() throws InterruptedException {
        List<ProcessHandle> running = started.running();
        running.forEach(ProcessHandle::destroy);
        long endNanos = System.nanoTime() + TERM_TIMEOUT.toNanos();
        while (!running.isEmpty()
                && isBefore(endNanos)
                && lease.left().compareTo(POLL_INTERVAL) > 0) {
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL.toMillis());
            running = started.running();
        }
        long giveUpNanos = System.nanoTime() + KILL_TIMEOUT.toNanos();
        while (!running.isEmpty() && isBefore(giveUpNanos)) {
            running.forEach(ProcessHandle::destroyForcibly);
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL.toMillis());
            running = started.running();
        }
        return running;
    }

    private static boolean isBefore(long nanos) {
        return nanos - System.nanoTime() > 0;
    }

    static String describe(List<ProcessHandle> processes) {
        return processes.stream()
                .map(each -> each.pid() + each.info().command().map(c -> " (" + c + ")").orElse(""))
                .collect(Collectors.joining(", "));
    }

    /** Waits for the future, and returns whether it completed in time. */
    static boolean awaitDone(CompletableFuture<?> future, Duration within)
            throws InterruptedException {
        try {
            future.get(Math.max(1, within.toMillis()), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }

    /**
     * Replaces the SIGINT handler. It uses reflection, because the JDK has no public API for
     * signals, and the compiler warns about {@code sun.misc.Signal}.
     */
    static final class TerminalInterrupt {
        private final Optional<Object> before;

        private TerminalInterrupt(Optional<Object> before) {
            this.before = before;
        }

        /** Runs {@code work} on SIGINT, until {@link #close}. */
        static TerminalInterrupt handledBy(Runnable work) {
            Class<?> type = type("sun.misc.SignalHandler");
            Object handler =
                    Proxy.newProxyInstance(
                            type.getClassLoader(),
                            new Class<?>[] {type},
                            (proxy, method, arguments) -> {
                                work.run();
                                return null;
                            });
            return new TerminalInterrupt(handle(handler));
        }

        /** Installs a handler, and returns the previous one; empty if the JVM runs with -Xrs. */
        private static Optional<Object> handle(Object handler) {
            Class<?> signal = type("sun.misc.Signal");
            try {
                Object interrupt = signal.getConstructor(String.class).newInstance("INT");
                return Optional.of(
                        signal.getMethod("handle", signal, type("sun.misc.SignalHandler"))
                                .invoke(null, interrupt, handler));
            } catch (InvocationTargetException e) {
                if (e.getCause() instanceof IllegalArgumentException) return Optional.empty();
                throw new IllegalStateException(e.getCause());
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }

        private static Class<?> type(String name) {
            try {
                return Class.forName(name);
            } catch (ClassNotFoundException e) {
                throw new IllegalStateException("this Java lacks the module jdk.unsupported", e);
            }
        }

        void close() {
            before.ifPresent(TerminalInterrupt::handle);
        }
    }
}
