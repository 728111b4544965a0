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
 * Akka's coordination lease, held in a Ringfence group: for cluster singletons, sharding, and
 * whoever else asks Akka's {@code LeaseProvider}. Name {@code ringfence.coordination.lease} as the
 * path of its configuration:
 *
 * <pre>{@code
 * akka.cluster.singleton.use-lease = "ringfence.coordination.lease"
 * }</pre>
 *
 * <p>It keeps Akka's contract, and has a token beside: Akka's {@code true} may be old when it is
 * acted upon, and only the resource that the lease guards can refuse that, by the token ({@link
 * io.ringfence.protocol.TokenFence}). An actor that Akka took the lease for finds its token by
 * {@link FencingTokens}. Safe for use by any thread; nothing here blocks.
 */
public final class RingfenceLease extends Lease {
    private final LeaseSettings settings;
    private final KeptLease<?> kept;

    /**
     * Called by Akka's {@code LeaseProvider}.
     *
     * @throws IllegalArgumentException when the lease would wait for itself, or a setting makes no
     *     sense; the message says why
     */
    public RingfenceLease(LeaseSettings settings, ExtendedActorSystem system) {
        this.settings = settings;
        ActorSystem<?> typed = Adapter.toTyped(system);
        this.kept =
                typed.settings()
                        .setup()
                        .get(LeaseGroupSetup.class)
                        .orElseGet(() -> here(settings, typed))
                        .keep(settings, LeaseClock.of(system));
        FencingTokens.get(typed).add(this);
    }

    /** A group of the actor system's own cluster, whether it hosts a replica of it or not. */
    private static LeaseGroupSetup here(LeaseSettings settings, ActorSystem<?> system) {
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
     * Completes with {@code true} when the lease is held, which this process then keeps by itself;
     * with {@code false} when another owner has it; and fails when that is unknown after {@code
     * lease-operation-timeout}, or when the group has no room.
     */
    @Override
    public CompletionStage<Boolean> acquire() {
        return acquire(cause -> {});
    }

    /**
     * Also reports when the lease is lost: once, and after the stage has completed. Without a
     * reason when the lease expired or somebody else has it; with one when the group did not answer
     * in time. This comes {@code heartbeat-interval} before anybody else can have the lease.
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
