package io.ringfence;

import akka.actor.setup.Setup;
import akka.actor.typed.ActorSystem;
import io.ringfence.persistence.Ownership;

/**
 * Gives an actor system the proof that no other process runs its replica. Pass it to {@code
 * ActorSystem.create}, together with the {@code BootstrapSetup}. With a database that other
 * processes can connect to, use a {@link io.ringfence.persistence.SessionLock}. The default is
 * {@link Ownership#BY_DIRECTORY}, which makes no further check.
 */
public final class OwnershipSetup extends Setup {
    private final Ownership ownership;

    /** Wraps the ownership of the replica that the actor system hosts. */
    public OwnershipSetup(Ownership ownership) {
        this.ownership = ownership;
    }

    /** The ownership that the actor system was created with. */
    public static Ownership of(ActorSystem<?> system) {
        return system.settings()
                .setup()
                .get(OwnershipSetup.class)
                .map(setup -> setup.ownership)
                .orElse(Ownership.BY_DIRECTORY);
    }
}
