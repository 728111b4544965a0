package io.ringfence;

import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.MeterRegistry;
import io.ringfence.api.EventSourced;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.internal.runtime.HostPort;
import io.ringfence.outbox.Outbox;
import io.ringfence.persistence.Database;
import io.ringfence.protocol.ReplicaId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What a {@link ReplicaHost} starts with. Immutable.
 *
 * @param overrides what the program itself sets, over {@code application.conf}
 * @param database of this replica alone; empty for one that the host brings
 * @param systems creates the program's own actor systems; empty for one without other actors
 * @param further groups, each with a replica here too
 * @param metrics of all groups are recorded there
 * @param outboxes the handlers of outboxes
 */
public record ReplicaSetup<C, R>(
        Group<?, C, R> group,
        Path directory,
        Config overrides,
        Optional<Database> database,
        Optional<Function<ActorSystemSetup, ActorSystem<?>>> systems,
        List<Group<?, ?, ?>> further,
        Optional<MeterRegistry> metrics,
        List<Delivery<?, ?, ?>> outboxes) {
    /** The handler of an outbox, for the group with that state machine. */
    public record Delivery<D, E, A>(EventSourced<?, D, E, A> machine, Outbox<E, D> outbox) {
        boolean isFor(Group<?, ?, ?> group) {
            return EventSourcedMachine.of(group.machine(), machine).isPresent();
        }

        @SuppressWarnings("unchecked") // the machine is the same, and with it the types
        void addTo(HostedGroup<?, ?> group) {
            if (isFor(group.description())) ((HostedGroup<D, A>) group).deliver(machine, outbox);
        }
    }

    public ReplicaSetup {
        further = List.copyOf(further);
        outboxes = List.copyOf(outboxes);
    }

    /** Without outbox handlers. */
    public ReplicaSetup(
            Group<?, C, R> group,
            Path directory,
            Config overrides,
            Optional<Database> database,
            Optional<Function<ActorSystemSetup, ActorSystem<?>>> systems,
            List<Group<?, ?, ?>> further,
            Optional<MeterRegistry> metrics) {
        this(group, directory, overrides, database, systems, further, metrics, List.of());
    }

    /** With one group. */
    public ReplicaSetup(
            Group<?, C, R> group,
            Path directory,
            Config overrides,
            Optional<Database> database,
            Optional<Function<ActorSystemSetup, ActorSystem<?>>> systems) {
        this(group, directory, overrides, database, systems, List.of(), Optional.empty());
    }

    /**
     * @param group the same on every node
     * @param directory of this replica for ever, and of no other; made if there is none
     */
    public static <C, R> ReplicaSetup<C, R> of(Group<?, C, R> group, Path directory) {
        return new ReplicaSetup<>(
                group, directory, ConfigFactory.empty(), Optional.empty(), Optional.empty());
    }

    /**
     * As that replica, at that address.
     *
     * @param address where the other nodes reach this one, as {@code HOST:PORT}
     */
    public ReplicaSetup<C, R> withNode(String replica, String address) {
        HostPort own = HostPort.parse(address);
        return with(
                Map.of(
                        "ringfence.replica", ReplicaId.of(replica).name(),
                        "akka.remote.artery.canonical.hostname", own.host(),
                        "akka.remote.artery.canonical.port", own.port()));
    }

    /**
     * With the nodes at which this one looks for its cluster: the same on every node, and the first
     * one founds the cluster.
     *
     * @param addresses each as {@code HOST:PORT}, or as {@code akka://SYSTEM@HOST:PORT} if {@link
     *     #withSystem} gives the actor system another name than {@code ringfence}
     */
    public ReplicaSetup<C, R> withSeeds(String... addresses) {
        List<String> seeds =
                Stream.of(addresses)
                        .map(seed -> seed.contains("://") ? seed : seedOf(HostPort.parse(seed)))
                        .toList();
        return with(Map.of("akka.cluster.seed-nodes", seeds));
    }

    private static String seedOf(HostPort node) {
        return "akka://ringfence@" + node;
    }

    /**
     * For a program that calls {@link ReplicaHost#close} whatever ends it, such as one of Spring,
     * after the requests under way. All hooks of a process run at the same time.
     */
    public ReplicaSetup<C, R> withoutShutdownHook() {
        return with(Map.of("ringfence.shutdown-hook", false));
    }

    private ReplicaSetup<C, R> with(Map<String, ?> settings) {
        return withOverrides(ConfigFactory.parseMap(settings).withFallback(overrides));
    }

    /** With those settings instead of the overrides that it has. */
    public ReplicaSetup<C, R> withOverrides(Config settings) {
        return new ReplicaSetup<>(
                group, directory, settings, database, systems, further, metrics, outboxes);
    }

    /** With a PostgreSQL that somebody else runs. A lock there keeps other processes out. */
    public ReplicaSetup<C, R> withDatabase(Database given) {
        return new ReplicaSetup<>(
                group,
                directory,
                overrides,
                Optional.of(given),
                systems,
                further,
                metrics,
                outboxes);
    }

    /**
     * With an actor system of the program's own, for example {@code setup ->
     * ActorSystem.create(Shop.create(), "shop", setup)}. The host calls this at the start, and
     * again each time that the node has to join its cluster anew. The seed nodes name the same
     * actor system. {@code docs/use/actor-system.md} lists what Ringfence changes there.
     *
     * @param creating called by the host's thread, one call at a time
     */
    public ReplicaSetup<C, R> withSystem(Function<ActorSystemSetup, ActorSystem<?>> creating) {
        return new ReplicaSetup<>(
                group,
                directory,
                overrides,
                database,
                Optional.of(creating),
                further,
                metrics,
                outboxes);
    }

    /**
     * With another group beside those that there are. It has the same voters, a log and a leader of
     * its own, and shares the database, its connections and the actor system. {@link
     * ReplicaHost#group(Group)} gives access to it.
     */
    public ReplicaSetup<C, R> withGroup(Group<?, ?, ?> another) {
        if (all().stream().anyMatch(group -> group.name().equals(another.name()))) {
            throw new IllegalArgumentException(
                    "there is a group " + another.name() + " already: each needs another name");
        }
        List<Group<?, ?, ?>> more = new ArrayList<>(further);
        more.add(another);
        return new ReplicaSetup<>(
                group, directory, overrides, database, systems, more, metrics, outboxes);
    }

    /** With metrics in that registry, through all actor systems: see {@link Ringfence#metrics}. */
    public ReplicaSetup<C, R> withMetrics(MeterRegistry registry) {
        return new ReplicaSetup<>(
                group,
                directory,
                overrides,
                database,
                systems,
                further,
                Optional.of(registry),
                outboxes);
    }

    /**
     * With the handler of an outbox, which runs whenever this node leads. Every node needs it.
     *
     * @param machine of a group of this setup. If several groups share it, the handler delivers the
     *     outbox of each, on a thread for each
     * @throws IllegalArgumentException when no group has that state machine, or the outbox already
     *     has a handler
     */
    public <D, E, A> ReplicaSetup<C, R> withOutbox(
            EventSourced<?, D, E, A> machine, Outbox<E, D> outbox) {
        Delivery<D, E, A> delivery = new Delivery<>(machine, outbox);
        if (all().stream().noneMatch(delivery::isFor)) {
            throw new IllegalArgumentException(
                    "no group of this setup has the state machine of the outbox "
                            + outbox.name()
                            + ": pass the same instance as to Group.of, after withGroup");
        }
        if (outboxes.stream()
                .anyMatch(
                        each ->
                                each.machine().equals(machine)
                                        && each.outbox().name().equals(outbox.name()))) {
            throw new IllegalArgumentException(
                    "the outbox " + outbox.name() + " already has a handler");
        }
        List<Delivery<?, ?, ?>> more = new ArrayList<>(outboxes);
        more.add(delivery);
        return new ReplicaSetup<>(
                group, directory, overrides, database, systems, further, metrics, more);
    }

    /** Every group that is to have a replica here. */
    public List<Group<?, ?, ?>> all() {
        List<Group<?, ?, ?>> all = new ArrayList<>();
        all.add(group);
        all.addAll(further);
        return all;
    }

    /** Starts it: see {@link ReplicaHost#start(ReplicaSetup)}. */
    public ReplicaHost<C, R> start() throws InterruptedException {
        return ReplicaHost.start(this);
    }
}
