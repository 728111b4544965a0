package io.ringfence;

import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.ringfence.api.EventSourced;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.Facade;
import io.ringfence.api.internal.Internals;
import io.ringfence.internal.node.runtime.HostPort;
import io.ringfence.internal.node.runtime.StandaloneServer;
import io.ringfence.internal.replica.context.Groups;
import io.ringfence.internal.replica.delivery.EntityOutboxes;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.outbox.EntityOutbox;
import io.ringfence.outbox.Outbox;
import io.ringfence.persistence.Database;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.table.StateTable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** The options with which a {@link ReplicaHost} starts. Immutable. */
public final class ReplicaSetup<C, R> extends Facade<StandaloneServer<ReplicaHost<C, R>>> {
    private final Group<?, C, R> group;
    private final Path directory;
    private final Options options;

    /** Changed only before a setup is created with it. */
    static final class Options {
        Config overrides = ConfigFactory.empty();
        Optional<Database> database = Optional.empty();
        Optional<Function<ActorSystemSetup, ActorSystem<?>>> systems = Optional.empty();
        Optional<MeterRegistry> metrics = Optional.empty();
        ObservationRegistry observations = ObservationRegistry.NOOP;
        final List<Group<?, ?, ?>> further = new ArrayList<>();
        final List<Delivery<?, ?, ?>> outboxes = new ArrayList<>();

        /** Each with the name of its group. */
        final Map<StateTable<?>, String> tables = new LinkedHashMap<>();

        private Options copy() {
            Options copy = new Options();
            copy.overrides = overrides;
            copy.database = database;
            copy.systems = systems;
            copy.metrics = metrics;
            copy.observations = observations;
            copy.further.addAll(further);
            copy.outboxes.addAll(outboxes);
            copy.tables.putAll(tables);
            return copy;
        }
    }

    /** The handler of an outbox, for the group with that state machine. */
    record Delivery<D, E, A>(EventSourced<?, D, E, A> machine, Outbox<E, D> outbox) {
        boolean isFor(Group<?, ?, ?> group) {
            return EventSourcedMachine.of(Groups.machine(group), machine).isPresent();
        }

        @SuppressWarnings("unchecked") // the machine is the same, and with it the types
        void addTo(HostedGroup<?, ?> group) {
            if (isFor(group.description())) ((HostedGroup<D, A>) group).deliver(machine, outbox);
            group.partitions()
                    .filter(all -> isFor(all.description()))
                    .ifPresent(all -> ((HostedPartitions<D, A>) all).deliver(machine, outbox));
        }
    }

    private ReplicaSetup(Group<?, C, R> group, Path directory, Options options) {
        this.group = group;
        this.directory = directory;
        this.options = options;
    }

    /**
     * Creates a setup with the embedded database and default settings.
     *
     * @param group the same on every node
     * @param directory the data directory, which belongs to this replica only; created if it is
     *     missing
     */
    public static <C, R> ReplicaSetup<C, R> of(Group<?, C, R> group, Path directory) {
        return new ReplicaSetup<>(group, directory, new Options());
    }

    /**
     * Sets the id of the replica, and the address of its node.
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
     * Sets the seed nodes, which must be the same on every node. The first seed node bootstraps the
     * cluster.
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
     * Disables the JVM shutdown hook. Use this if your application or its container, such as
     * Spring, calls {@link ReplicaHost#close} after the requests in flight have completed. A hook
     * cannot wait for those, because all hooks run concurrently.
     */
    public ReplicaSetup<C, R> withoutShutdownHook() {
        return with(Map.of("ringfence.shutdown-hook", false));
    }

    private ReplicaSetup<C, R> with(Map<String, ?> settings) {
        return withOverrides(ConfigFactory.parseMap(settings));
    }

    /** Adds settings, which take precedence over those of earlier calls. */
    public ReplicaSetup<C, R> withOverrides(Config settings) {
        return changed(copy -> copy.overrides = settings.withFallback(overrides()));
    }

    /**
     * Uses an external PostgreSQL. A lock in that database prevents a second process from running
     * the replica.
     */
    public ReplicaSetup<C, R> withDatabase(Database given) {
        return changed(copy -> copy.database = Optional.of(given));
    }

    /**
     * Uses the application's own actor system, for example {@code setup ->
     * ActorSystem.create(Shop.create(), "shop", setup)}. The host calls this at the start, and
     * again each time that the node has to rejoin its cluster. The seed nodes name the same actor
     * system. {@code docs/use/existing-cluster.md} lists what Ringfence changes there.
     *
     * @param creating called by the host's thread, one call at a time. Do not interrupt {@link
     *     #start} meanwhile: Akka does not terminate an actor system whose creation is interrupted
     */
    public ReplicaSetup<C, R> withSystem(Function<ActorSystemSetup, ActorSystem<?>> creating) {
        return changed(copy -> copy.systems = Optional.of(creating));
    }

    /**
     * Adds a group. It has the same voters, a log and a leader of its own, and shares the database,
     * its connections and the actor system. {@link ReplicaHost#group(Group)} gives access to it.
     * After a start, and when nodes join or leave, the leaders are rebalanced evenly, even those
     * that an operator has moved.
     */
    public ReplicaSetup<C, R> withGroup(Group<?, ?, ?> another) {
        for (String name : another.names()) {
            if (all().stream().noneMatch(group -> group.names().contains(name))) continue;
            throw new IllegalArgumentException(
                    "there is a group " + name + " already: each needs another name");
        }
        return changed(copy -> copy.further.add(another));
    }

    /**
     * Records metrics in the given registry, also after the host has replaced its actor system: see
     * {@link Ringfence#metrics}.
     */
    public ReplicaSetup<C, R> withMetrics(MeterRegistry registry) {
        return changed(copy -> copy.metrics = Optional.of(registry));
    }

    /** Traces commands from {@code submit} to the outboxes: see {@link Ringfence#observations}. */
    public ReplicaSetup<C, R> withObservations(ObservationRegistry registry) {
        return changed(copy -> copy.observations = registry);
    }

    /**
     * Adds the handler of an outbox, which runs whenever this node leads. Every node needs it.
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
        if (options.outboxes.stream()
                .anyMatch(
                        each ->
                                each.machine().equals(machine)
                                        && each.outbox().name().equals(outbox.name()))) {
            throw new IllegalArgumentException(
                    "the outbox " + outbox.name() + " already has a handler");
        }
        return changed(copy -> copy.outboxes.add(delivery));
    }

    /**
     * Adds the handler of an outbox to a group of entities. Every node needs it.
     *
     * @param entities a group of this setup. The handler also delivers the outbox of any other
     *     group that has the same instances as its kinds
     * @throws IllegalArgumentException when none of its kinds has the handler's type of event, or
     *     the outbox already has a handler
     */
    public ReplicaSetup<C, R> withOutbox(Group<?, ?, ?> entities, EntityOutbox<?> outbox) {
        EntityMachine machine = machineOf(entities);
        return withOutbox(machine, EntityOutboxes.of(outbox, machine));
    }

    /**
     * Adds a table with the states of one kind to a group of entities. Every node needs it.
     *
     * @throws IllegalArgumentException when the group lacks that kind, or this setup already has a
     *     table of that name
     */
    public ReplicaSetup<C, R> withTable(Group<?, ?, ?> entities, StateTable<?> table) {
        Internals.of(table).kindOf(entities.name(), Optional.of(machineOf(entities)));
        if (options.tables.keySet().stream().anyMatch(each -> each.name().equals(table.name()))) {
            throw new IllegalArgumentException(
                    "there is a table " + table.name() + " already: each needs another name");
        }
        return changed(copy -> copy.tables.put(table, entities.name()));
    }

    private EntityMachine machineOf(Group<?, ?, ?> entities) {
        Optional<EntityMachine> machine =
                all().stream()
                        .filter(each -> each.name().equals(entities.name()))
                        .findFirst()
                        .flatMap(each -> EntityMachine.in(Groups.machine(each)));
        if (machine.isEmpty()) {
            throw new IllegalArgumentException(
                    "this setup has no group of entities named %s: call withGroup first"
                            .formatted(entities.name()));
        }
        return machine.get();
    }

    /** Returns all groups that this node hosts. */
    public List<Group<?, ?, ?>> all() {
        List<Group<?, ?, ?>> all = new ArrayList<>();
        all.add(group);
        all.addAll(options.further);
        return all;
    }

    /** Starts the host: see {@link ReplicaHost#start(ReplicaSetup)}. */
    public ReplicaHost<C, R> start() throws InterruptedException {
        return ReplicaHost.start(this);
    }

    /** The first group. */
    public Group<?, C, R> group() {
        return group;
    }

    public Path directory() {
        return directory;
    }

    /** The settings that take precedence over {@code application.conf}. */
    public Config overrides() {
        return options.overrides;
    }

    /** Empty for the embedded PostgreSQL. */
    public Optional<Database> database() {
        return options.database;
    }

    Options options() {
        return options;
    }

    @Override
    protected StandaloneServer<ReplicaHost<C, R>> internals() {
        return program -> ReplicaHost.serve(this, program);
    }

    private ReplicaSetup<C, R> changed(Consumer<Options> change) {
        Options copy = options.copy();
        change.accept(copy);
        return new ReplicaSetup<>(group, directory, copy);
    }
}
