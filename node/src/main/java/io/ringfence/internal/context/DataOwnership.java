package io.ringfence.internal.context;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import io.ringfence.OwnershipLost;
import io.ringfence.OwnershipSetup;
import io.ringfence.internal.config.GuestConfig;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.ReplicaTaken;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the ownership of a node's data again after it was lost. Each time another process may have
 * written meanwhile, so its replicas have to read their journals again. Thread-safe.
 */
public final class DataOwnership {
    private static final Logger LOG = LoggerFactory.getLogger(DataOwnership.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /**
     * The ownership from when it was taken to when it is lost.
     *
     * @param over completes with the reason then, when {@link #held} has the next one
     */
    public record Held(Ownership ownership, CompletableFuture<String> over) {}

    private final ActorSystem<?> system;
    private final Optional<HostSetup> host;
    private final Executor blocking;
    private volatile CompletableFuture<Held> current;
    private volatile String told = "";

    public DataOwnership(ActorSystem<?> system) {
        this.system = system;
        this.host = HostSetup.of(system);
        this.blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        this.current = new CompletableFuture<>();
        begin(current, OwnershipSetup.of(system));
    }

    /** Fails when another process has the data, and the application's actor system goes on. */
    public CompletionStage<Held> held() {
        return current;
    }

    private void begin(CompletableFuture<Held> awaited, Ownership ownership) {
        Held held = new Held(ownership, new CompletableFuture<>());
        awaited.complete(held);
        ownership.lost().thenAccept(cause -> onLost(held, cause));
    }

    private void onLost(Held held, String cause) {
        if (isEnding()) return;
        LOG.warn("{}; this node's replicas send nothing until it is taken again", cause);
        CompletableFuture<Held> next = new CompletableFuture<>();
        current = next;
        held.over().complete(cause);
        long giveUpNanos = System.nanoTime() + patience().toNanos();
        if (host.isPresent()) blocking.execute(() -> takeAgain(next, host.get(), giveUpNanos));
        else CoordinatedShutdown.get(system).runAll(new OwnershipLost(cause));
    }

    /** The session of a process that was killed lingers for a while. */
    private Duration patience() {
        return system.settings().config().getDuration("ringfence.session-lock.wait");
    }

    private boolean isEnding() {
        return CoordinatedShutdown.get(system).getShutdownReason().isPresent();
    }

    private void takeAgain(CompletableFuture<Held> next, HostSetup taking, long giveUpNanos) {
        if (isEnding()) return;
        try {
            begin(next, taking.take());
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
            tell(ExceptionText.plainly(e));
        }
        CompletableFuture.delayedExecutor(PAUSE.toMillis(), TimeUnit.MILLISECONDS, blocking)
                .execute(() -> takeAgain(next, taking, giveUpNanos));
    }

    /** It may be so for hours. */
    private void tell(String hindrance) {
        if (hindrance.equals(told)) return;
        told = hindrance;
        LOG.warn("{}; trying every {} s", hindrance, PAUSE.toSeconds());
    }

    /** The program finds the same when it begins anew, and says so to its operator. */
    private void giveUp(CompletableFuture<Held> next, ReplicaTaken taken) {
        boolean guest = GuestConfig.isGuest(system.settings().config());
        if (guest) next.completeExceptionally(taken);
        else CoordinatedShutdown.get(system).runAll(new OwnershipLost(taken.getMessage()));
    }
}
