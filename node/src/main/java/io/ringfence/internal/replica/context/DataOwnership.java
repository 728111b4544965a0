package io.ringfence.internal.replica.context;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import io.ringfence.OwnershipSetup;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.internal.journal.ReplicaTaken;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reacquires ownership of a node's data after it was lost. Another process may have written in
 * between, so the node's replicas must then replay their journals. Thread-safe.
 */
public final class DataOwnership {
    private static final Logger LOG = LoggerFactory.getLogger(DataOwnership.class);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    /**
     * One period of ownership.
     *
     * @param lost completes with the cause of the loss, after {@link #held} has moved on to the
     *     next period
     */
    public record Held(Ownership ownership, CompletableFuture<String> lost) {}

    private final ActorSystem<?> system;
    private final Optional<HostSetup> host;
    private final Executor blocking;
    private volatile CompletableFuture<Held> current;
    private volatile String lastLogged = "";

    public DataOwnership(ActorSystem<?> system) {
        this.system = system;
        this.host = HostSetup.of(system);
        this.blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        this.current = new CompletableFuture<>();
        hold(current, OwnershipSetup.of(system));
    }

    /** Fails if another process owns the data and this node is a guest, which keeps running. */
    public CompletionStage<Held> held() {
        return current;
    }

    /** Empty while the ownership is lost. */
    public Optional<Held> current() {
        return Optional.ofNullable(current.exceptionally(taken -> null).getNow(null));
    }

    private void hold(CompletableFuture<Held> awaited, Ownership ownership) {
        Held held = new Held(ownership, new CompletableFuture<>());
        awaited.complete(held);
        ownership.lost().thenAccept(cause -> onLost(held, cause));
    }

    private void onLost(Held held, String cause) {
        if (isShuttingDown()) return;
        LOG.warn("{}; this node's replicas send nothing until it is taken again", cause);
        CompletableFuture<Held> next = new CompletableFuture<>();
        current = next;
        held.lost().complete(cause);
        long giveUpNanos = System.nanoTime() + Settings.of(system).lockWait().toNanos();
        if (host.isPresent()) blocking.execute(() -> reacquire(next, host.get(), giveUpNanos));
        else CoordinatedShutdown.get(system).runAll(new OwnershipLost(cause));
    }

    private boolean isShuttingDown() {
        return CoordinatedShutdown.get(system).getShutdownReason().isPresent();
    }

    private void reacquire(CompletableFuture<Held> next, HostSetup hostSetup, long giveUpNanos) {
        if (isShuttingDown()) return;
        try {
            hold(next, hostSetup.take());
            LOG.info("this node holds the database locks of its replicas again");
            return;
        } catch (ReplicaTaken e) {
            if (System.nanoTime() - giveUpNanos >= 0) {
                giveUp(next, e);
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        } catch (RuntimeException e) {
            logOnce(ExceptionText.message(e));
        }
        CompletableFuture.delayedExecutor(
                        RETRY_INTERVAL.toMillis(), TimeUnit.MILLISECONDS, blocking)
                .execute(() -> reacquire(next, hostSetup, giveUpNanos));
    }

    /** Logs only changes, because the same error may persist for hours. */
    private void logOnce(String problem) {
        if (problem.equals(lastLogged)) return;
        lastLogged = problem;
        LOG.warn("{}; trying every {} s", problem, RETRY_INTERVAL.toSeconds());
    }

    /** After the shutdown, the next start runs into the same conflict and reports it. */
    private void giveUp(CompletableFuture<Held> next, ReplicaTaken taken) {
        if (Settings.of(system).guest()) next.completeExceptionally(taken);
        else CoordinatedShutdown.get(system).runAll(new OwnershipLost(taken.getMessage()));
    }
}
