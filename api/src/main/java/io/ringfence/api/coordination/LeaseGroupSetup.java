package io.ringfence.api.coordination;

import akka.actor.setup.Setup;
import akka.coordination.lease.LeaseSettings;
import io.ringfence.api.Outcome;
import io.ringfence.machines.LeaseCommand;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Makes an actor system keep its leases in a group of another cluster. Pass it to {@code
 * ActorSystem.create}, together with the {@code BootstrapSetup} that holds the configuration.
 * Without it, the leases are kept in a group of the actor system's own cluster.
 *
 * <p>Akka's Split Brain Resolver needs this for {@code lease-majority}: it must not depend on a
 * group that the same partition may have made unavailable.
 */
public final class LeaseGroupSetup extends Setup {
    private final BiFunction<LeaseSettings, LeaseClock, KeptLease<?>> keeper;

    private LeaseGroupSetup(BiFunction<LeaseSettings, LeaseClock, KeptLease<?>> keeper) {
        this.keeper = keeper;
    }

    /**
     * @param submit the {@code submit} method of another actor system's {@code GroupHandle} or
     *     {@code GroupClient}, for a group that supports leases; called from any thread
     */
    public static <R> LeaseGroupSetup of(
            BiFunction<LeaseCommand, Duration, CompletionStage<Outcome<R>>> submit) {
        return new LeaseGroupSetup((settings, clock) -> new KeptLease<>(submit, settings, clock));
    }

    KeptLease<?> keep(LeaseSettings settings, LeaseClock clock) {
        return keeper.apply(settings, clock);
    }
}
