package io.ringfence.hosts;

import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.machines.AtomicCounter;
import java.nio.file.Path;

/** A program in which an error of the JVM reaches a thread of the actor system. */
public final class FatalErrorProgram {
    private FatalErrorProgram() {}

    /**
     * @param arguments the directory, and the settings
     */
    public static void main(String[] arguments) throws InterruptedException {
        var host =
                ReplicaHost.start(
                        Group.of("counter", AtomicCounter.machine()).withVoters("r1"),
                        Path.of(arguments[0]),
                        ConfigFactory.parseString(arguments[1]));
        host.group().toCompletableFuture().join();
        host.system()
                .executionContext()
                .execute(
                        () -> {
                            throw new StackOverflowError("in an actor of the application");
                        });
    }
}
