package io.ringfence.sample;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.ClusterSingleton;
import akka.cluster.typed.ClusterSingletonSettings;
import akka.cluster.typed.SingletonActor;
import com.typesafe.config.ConfigFactory;
import io.ringfence.api.coordination.FencingTokens;
import io.ringfence.protocol.EntryId;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A service without a replica, whose Cluster Singleton runs under a lease from the group. The
 * singleton writes to the guarded resource with its fencing token, until the process exits.
 */
public final class SingletonService extends AbstractBehavior<SingletonService.Work> {
    /** The lease has its default TTL of 20 s. */
    private static final String SETTINGS =
            """
            akka.cluster.singleton {
              use-lease = "ringfence.coordination.lease"
              lease-retry-interval = 500 ms
            }
            """;

    private static final String NAME = "writer";
    private static final Duration PAUSE = Duration.ofMillis(25);

    /** The singleton's periodic message. */
    enum Work {
        WRITE,
        STOP
    }

    private final String holder;
    private final Socket resource;
    private final PrintStream out;
    private final BufferedReader in;

    private SingletonService(ActorContext<Work> context, int resourcePort) throws IOException {
        super(context);
        holder = Cluster.get(context.getSystem()).selfMember().address().port().get().toString();
        resource = new Socket(InetAddress.getLoopbackAddress(), resourcePort);
        out = new PrintStream(resource.getOutputStream(), true, StandardCharsets.UTF_8);
        in =
                new BufferedReader(
                        new InputStreamReader(resource.getInputStream(), StandardCharsets.UTF_8));
    }

    /**
     * @param arguments the resource's port, the service's port, then the seed nodes, {@code
     *     HOST:PORT} each
     */
    public static void main(String[] arguments) {
        int resourcePort = Integer.parseInt(arguments[0]);
        List<String> cluster = Arrays.asList(arguments).subList(1, arguments.length);
        ActorSystem<Void> system = SampleService.join(cluster, ConfigFactory.parseString(SETTINGS));
        ClusterSingleton.get(system)
                .init(
                        SingletonActor.of(create(resourcePort), NAME)
                                .withStopMessage(Work.STOP)
                                .withSettings(
                                        ClusterSingletonSettings.create(system)
                                                .withRole("service")));
    }

    private static Behavior<Work> create(int resourcePort) {
        Behavior<Work> writer =
                Behaviors.setup(
                        context ->
                                Behaviors.withTimers(
                                        timers -> {
                                            timers.startTimerWithFixedDelay(Work.WRITE, PAUSE);
                                            return new SingletonService(context, resourcePort);
                                        }));
        return Behaviors.supervise(writer).onFailure(SupervisorStrategy.restart());
    }

    @Override
    public Receive<Work> createReceive() {
        return newReceiveBuilder()
                .onMessageEquals(Work.WRITE, this::write)
                .onMessageEquals(Work.STOP, Behaviors::stopped)
                .onSignal(PostStop.class, stopped -> end())
                .build();
    }

    private Behavior<Work> write() {
        Optional<EntryId> token = FencingTokens.get(getContext().getSystem()).ofSingleton(NAME);
        token.ifPresent(held -> out.println(holder + " " + held.epoch() + " " + held.index()));
        if (token.isPresent()) heard();
        return this;
    }

    private void heard() {
        try {
            in.readLine();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Behavior<Work> end() {
        try {
            resource.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return this;
    }
}
