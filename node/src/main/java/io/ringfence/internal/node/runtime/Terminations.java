package io.ringfence.internal.node.runtime;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import io.ringfence.Afterwards;
import io.ringfence.internal.replica.context.OwnershipLost;
import io.ringfence.internal.replica.group.Poisoned;

/** Decides by the reason of its shutdown what follows an actor system. */
public final class Terminations {
    private Terminations() {}

    public static Afterwards afterwards(ActorSystem<?> system) {
        return CoordinatedShutdown.get(system)
                .getShutdownReason()
                .map(Terminations::after)
                .orElse(Afterwards.END);
    }

    private static Afterwards after(CoordinatedShutdown.Reason reason) {
        if (reason instanceof OwnershipLost) return Afterwards.REJOIN;
        if (reason.equals(CoordinatedShutdown.clusterDowningReason())) return Afterwards.REJOIN;
        if (reason.equals(CoordinatedShutdown.clusterJoinUnsuccessfulReason())) {
            return Afterwards.REJOIN;
        }
        boolean incompatible =
                reason.equals(CoordinatedShutdown.incompatibleConfigurationDetectedReason());
        return incompatible || reason instanceof Poisoned ? Afterwards.FAIL : Afterwards.END;
    }
}
