package io.ringfence.api.coordination;

import akka.actor.setup.Setup;
import akka.coordination.lease.LeaseSettings;
import io.ringfence.api.Outcome;
import io.ringfence.machines.LeaseCommand;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Tells an actor system which group has its leases, where that is one of another cluster: for
 * {@code ActorSystem.create}, beside the {@code BootstrapSetup} with the configuration. Without it
 * the group is one of the actor system's own cluster.
 *
 * <p>Akka's Split Brain Resolver wants it, with {@code lease-majority}: whoever decides which half
 * of a cluster lives must not ask a group that the same partition may have stopped.
 */
public final class LeaseGroupSetup extends Setup {
    private final BiFunction<LeaseSettings, LeaseClock, KeptLease<?>> keeper;

    private LeaseGroupSetup(BiFunction<LeaseSettings, LeaseClock, KeptLease<?>> keeper) {
        this.keeper = keeper;
    }

    /**
     * @param submit of a {@code GroupHandle} or a {@code GroupClient} of another actor system, of a
     *     group that has leases; called by any thread
     */
    public static <R> LeaseGroupSetup of(
            BiFunction<LeaseCommand, Duration, CompletionStage<Outcome<R>>> submit) {
        return new LeaseGroupSetup((settings, clock) -> new KeptLease<>(submit, settings, clock));
    }

    KeptLease<?> keep(LeaseSettings settings, LeaseClock clock) {
        return keeper.apply(settings, clock);
    }
}
