package io.ringfence.members;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.TestNode;
import java.util.concurrent.CompletableFuture;

/**
 * Pauses an actor system in this JVM as SIGSTOP pauses a process: its port accepts connections, its
 * clock advances, and none of its actors runs.
 */
final class Pause implements AutoCloseable {
    /** All actors of a system with these settings run on one thread, which a pause blocks. */
    static final Config POSSIBLE =
            ConfigFactory.parseString(
                    """
                    ringfence.dispatcher = akka.actor.default-dispatcher
                    akka {
                      actor.default-dispatcher {
                        executor = thread-pool-executor
                        thread-pool-executor.fixed-pool-size = 1
                      }
                      actor.internal-dispatcher = akka.actor.default-dispatcher
                      remote.artery.advanced {
                        use-dispatcher = akka.actor.default-dispatcher
                        use-control-stream-dispatcher = akka.actor.default-dispatcher
                      }
                    }
                    """);

    private final CompletableFuture<Void> resumed = new CompletableFuture<>();

    private Pause() {}

    static Pause of(ActorSystem<?> system) {
        Pause pause = new Pause();
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        system.executionContext()
                .execute(
                        () -> {
                            blocked.complete(null);
                            pause.resumed.join();
                        });
        assertThat(blocked).succeedsWithin(TestNode.TIMEOUT);
        return pause;
    }

    /** Resumes the actor system. */
    @Override
    public void close() {
        resumed.complete(null);
    }
}
