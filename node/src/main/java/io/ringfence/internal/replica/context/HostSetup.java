package io.ringfence.internal.replica.context;

import akka.actor.setup.Setup;
import akka.actor.typed.ActorSystem;
import io.ringfence.persistence.Ownership;
import java.util.List;
import java.util.Optional;

/** What the host of a node passes to each of its actor systems, besides the configuration. */
public final class HostSetup extends Setup {
    /** Reacquires ownership of the data from the database, without waiting for another owner. */
    public interface Acquirer {
        /**
         * @throws io.ringfence.persistence.internal.journal.ReplicaTaken when another process owns
         *     the data
         * @throws io.ringfence.persistence.StartupException when ownership cannot be acquired now
         */
        Ownership take() throws InterruptedException;
    }

    private final List<String> groups;
    private final boolean trial;
    private final Ownership ownership;
    private final Acquirer acquirer;

    /** Takes the names of the groups that will be started, and the current ownership. */
    public HostSetup(List<String> groups, boolean trial, Ownership ownership, Acquirer acquirer) {
        this.groups = groups;
        this.trial = trial;
        this.ownership = ownership;
        this.acquirer = acquirer;
    }

    /** Empty when the application created the actor system itself. */
    public static Optional<HostSetup> of(ActorSystem<?> system) {
        return system.settings().setup().get(HostSetup.class);
    }

    /** Whether the node is the trial of a backup: the only voter of groups without handlers. */
    public static boolean isTrial(ActorSystem<?> system) {
        return of(system).filter(host -> host.trial).isPresent();
    }

    public List<String> groups() {
        return groups;
    }

    public Ownership ownership() {
        return ownership;
    }

    Ownership take() throws InterruptedException {
        return acquirer.take();
    }
}
