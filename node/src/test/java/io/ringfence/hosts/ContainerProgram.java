package io.ringfence.hosts;

import akka.Done;
import com.typesafe.config.ConfigFactory;
import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.machines.AtomicCounter;
import io.ringfence.machines.CounterCommand;
import io.ringfence.machines.CounterCommand.Add;
import io.ringfence.machines.CounterReply;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * An application whose container has a shutdown hook, like Spring: it lets the request in flight
 * complete, and then closes what the application started.
 */
public final class ContainerProgram {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** How long the request in flight works before it needs the group. */
    private static final long WORK_SECONDS = 3;

    private ContainerProgram() {}

    /**
     * @param arguments the directory, and the settings
     */
    public static void main(String[] arguments) throws InterruptedException {
        var counter =
                ReplicaHost.start(
                        Group.of("counter", AtomicCounter.machine()).withVoters("r1"),
                        Path.of(arguments[0]),
                        ConfigFactory.parseString(arguments[1]));
        counter.submit(new Add(1), Duration.ofSeconds(60)).toCompletableFuture().join();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end(counter), "container"));
        System.out.println("serves");
    }

    private static void end(ReplicaHost<CounterCommand, CounterReply> counter) {
        counter.system()
                .getWhenTerminated()
                .toCompletableFuture()
                .copy()
                .completeOnTimeout(Done.getInstance(), WORK_SECONDS, TimeUnit.SECONDS)
                .join();
        System.out.println(counter.submit(new Add(1), TIMEOUT).toCompletableFuture().join());
        counter.close();
        System.out.println("closed");
    }
}
