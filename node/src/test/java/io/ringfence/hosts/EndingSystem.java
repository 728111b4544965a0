package io.ringfence.hosts;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An extension that shuts down the first actor system that loads it, during its start, as if it had
 * found no cluster. Later actor systems are not affected.
 */
public final class EndingSystem extends ExtensionId<Extension> {
    private static final EndingSystem ONLY = new EndingSystem();

    private static final AtomicBoolean SPENT = new AtomicBoolean();

    /** The shutdown is held until this completes, or Akka's phase times out. */
    static final CompletableFuture<Done> OVER = new CompletableFuture<>();

    private EndingSystem() {}

    /** Called by Akka. */
    public static EndingSystem getInstance() {
        return ONLY;
    }

    @Override
    public Extension createExtension(ActorSystem<?> system) {
        if (!SPENT.getAndSet(true)) {
            CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
            CompletableFuture<Done> begun = new CompletableFuture<>();
            shutdown.addTask(
                    CoordinatedShutdown.PhaseServiceRequestsDone(),
                    "test-takes-its-time",
                    () -> {
                        begun.complete(Done.getInstance());
                        return OVER;
                    });
            shutdown.runAll(CoordinatedShutdown.clusterJoinUnsuccessfulReason());
            begun.join();
        }
        return new Extension() {};
    }
}
