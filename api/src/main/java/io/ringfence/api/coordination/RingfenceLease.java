package io.ringfence.api.coordination;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.coordination.lease.LeaseSettings;
import akka.coordination.lease.javadsl.Lease;
import io.ringfence.api.internal.MajorityLease;
import io.ringfence.protocol.EntryId;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * An Akka coordination lease that is stored in a Ringfence group, for Cluster Singleton, Cluster
 * Sharding and other users of {@code LeaseProvider}. Its configuration path is {@code
 * ringfence.coordination.lease}:
 *
 * <pre>{@code
 * akka.cluster.singleton.use-lease = "ringfence.coordination.lease"
 * }</pre>
 *
 * <p>It follows Akka's contract, and adds a fencing token: Akka's {@code true} may be stale by the
 * time it is acted upon, and only the protected resource can detect that, by checking the token
 * ({@link io.ringfence.protocol.TokenFence}). An actor for which Akka acquired the lease gets its
 * token from {@link FencingTokens}. Thread-safe and non-blocking.
 */
public final class RingfenceLease extends Lease {
    private final LeaseSettings settings;
    private final KeptLease<?> kept;

    /**
     * Called by Akka's {@code LeaseProvider}.
     *
     * @throws IllegalArgumentException if a setting is invalid, or if the Split Brain Resolver
     *     would depend on a group of its own cluster
     */
    public RingfenceLease(LeaseSettings settings, ExtendedActorSystem system) {
        this.settings = settings;
        ActorSystem<?> typed = Adapter.toTyped(system);
        this.kept =
                typed.settings()
                        .setup()
                        .get(LeaseGroupSetup.class)
                        .orElseGet(() -> inOwnCluster(settings, typed))
                        .keep(settings, LeaseClock.of(system));
        FencingTokens.get(typed).add(this);
    }

    /** A group in the actor system's own cluster. This node need not host a replica. */
    private static LeaseGroupSetup inOwnCluster(LeaseSettings settings, ActorSystem<?> system) {
        MajorityLease.danger(system.settings().config())
                .ifPresent(
                        reason -> {
                            throw new IllegalArgumentException(reason);
                        });
        return LeaseGroups.get(system).group(settings.leaseConfig());
    }

    @Override
    public LeaseSettings getSettings() {
        return settings;
    }

    /**
     * Completes with {@code true} when the lease is held, and then renews it automatically; with
     * {@code false} when another owner has it. Fails if the outcome is still unknown after {@code
     * lease-operation-timeout}, or if the group has reached its lease limit.
     */
    @Override
    public CompletionStage<Boolean> acquire() {
        return acquire(cause -> {});
    }

    /**
     * Also reports the loss of the lease: once, and after the stage has completed. The cause is
     * empty if the lease expired or has another owner. It is present if the group did not respond
     * in time, which is reported {@code heartbeat-interval} before another owner can acquire the
     * lease.
     */
    @Override
    public CompletionStage<Boolean> acquire(Consumer<Optional<Throwable>> leaseLostCallback) {
        return kept.acquire(leaseLostCallback);
    }

    /**
     * Completes with {@code true} when this owner certainly does not hold the lease any more, with
     * {@code false} when it certainly does, and fails when that is unknown.
     */
    @Override
    public CompletionStage<Boolean> release() {
        return kept.release();
    }

    /** Whether the lease is certainly held now, by this process's monotonic clock. */
    @Override
    public boolean checkLease() {
        return kept.token().isPresent();
    }

    /** The fencing token; empty exactly when {@link #checkLease} returns {@code false}. */
    public Optional<EntryId> token() {
        return kept.token();
    }
}
