package io.ringfence;

import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.ringfence.api.Outcome;
import io.ringfence.api.Submitter;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.entity.Entity;
import io.ringfence.entity.EntityClient;
import io.ringfence.internal.node.partition.NodePartitions;
import io.ringfence.internal.node.runtime.EmptyGroups;
import io.ringfence.internal.node.runtime.HostPort;
import io.ringfence.internal.node.runtime.NodeDatabase;
import io.ringfence.internal.node.runtime.NodePlace;
import io.ringfence.internal.node.runtime.NodeProgram;
import io.ringfence.internal.node.runtime.NodeRuntime;
import io.ringfence.internal.node.runtime.ShutdownSequence;
import io.ringfence.internal.node.runtime.StandaloneServer;
import io.ringfence.internal.node.runtime.StoredGroups;
import io.ringfence.internal.node.runtime.Trial;
import io.ringfence.internal.node.runtime.UnsafeAccess;
import io.ringfence.internal.node.validation.ClusterPort;
import io.ringfence.internal.replica.config.ConfigLists;
import io.ringfence.internal.replica.config.GuestConfig;
import io.ringfence.internal.replica.config.Rosters;
import io.ringfence.internal.replica.context.TypeProblems;
import io.ringfence.internal.replica.core.StoredState;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.internal.replica.group.Initialization;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.StartupException;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import io.ringfence.table.StateTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a replica with its data directory, an embedded PostgreSQL, and an actor system, which it
 * replaces whenever the cluster has downed this node. With {@link ReplicaSetup}, an application can
 * supply its own database and actor system, and host more groups. Safe for use by any thread.
 *
 * <pre>{@code
 * var group = Group.of("counter", new Counter()).withVoters("r1", "r2", "r3");
 * try (var counter = ReplicaHost.start(group, Path.of("data", "r1"))) {
 *     counter.submit(new Add(1), Duration.ofSeconds(5));
 * }
 * }</pre>
 *
 * <p>Its settings are those of {@link RingfenceConfig#load}: {@code ringfence.replica}, the address
 * ({@code akka.remote.artery.canonical}) and {@code akka.cluster.seed-nodes} at least, as {@code
 * akka://ringfence@HOST:PORT}. The first seed node bootstraps the cluster. If that node is down,
 * another seed node does so after a delay, unless the application supplies the actor system.
 *
 * @param <C> commands and queries
 * @param <R> replies
 */
public final class ReplicaHost<C, R> implements Submitter<C, R>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaHost.class);

    private static final String STATUS_DIRECTORY = "ringfence.status.directory";
    private static final String ROLES = "akka.cluster.roles";
    private static final String SEEDS = "akka.cluster.seed-nodes";

    /** Artery's shutdown hook would close all connections at once, before {@link #close}. */
    private static final Config NO_AKKA_HOOKS =
            ConfigFactory.parseString("akka.jvm-shutdown-hooks = off");

    private static final Config ALONE = ConfigFactory.parseString("ringfence.actor-system = alone");

    private static final Duration VERDICT_WAIT = Duration.ofMinutes(1);

    private final Group<?, C, R> first;

    /** For a group with partitions, its placement table. */
    private final List<HostedGroup<?, ?>> all = new ArrayList<>();

    private final Optional<MeterRegistry> metrics;
    private final ObservationRegistry observations;
    private final Optional<Function<ActorSystemSetup, ActorSystem<?>>> systems;
    private final Optional<Trial> trial;
    private final Config settings;
    private final NodePlace place;
    private final DataDirectory directory;
    private final NodeDatabase database;
    private final StoredGroups stored;
    private final NodeRuntime runtime;
    private final NodeProgram program;
    private final Thread runner;
    private final ShutdownSequence shutdown;
    private final CompletableFuture<Afterwards> ended = new CompletableFuture<>();
    private volatile ActorSystem<?> system;
    private volatile List<CompletionStage<Optional<String>>> verdicts = List.of();

    /**
     * @param server creates the program of the standalone server; empty for an application
     */
    private ReplicaHost(
            ReplicaSetup<C, R> setup,
            Config given,
            Optional<Function<ReplicaHost<C, R>, NodeProgram>> server) {
        UnsafeAccess.require();
        this.trial = Trial.of(setup.directory());
        this.metrics = setup.options().metrics;
        this.observations = setup.options().observations;
        this.systems = setup.options().systems;
        this.settings = trial.map(alone -> alone.over(given)).orElse(given);
        this.first = setup.group();
        setup.all().forEach(group -> all.add(hosted(group, setup.directory())));
        setup.options().outboxes.forEach(delivery -> all.forEach(delivery::addTo));
        setup.options().tables.forEach(this::addTable);
        // These throw for an invalid setup, so they precede all that would have to be released.
        ClusterPort.check(settings);
        this.place = place(systems.isEmpty() && server.isEmpty());
        this.directory = DataDirectory.open(setup.directory(), place.groups(), place.replica());
        this.database =
                new NodeDatabase(directory, setup.database().filter(any -> !isTrial()), settings);
        this.stored =
                new StoredGroups(
                        setup.all().stream().<Group<?, ?, ?>>map(this::asHosted).toList(),
                        directory.path(),
                        settings);
        this.runner =
                server.isPresent()
                        ? Thread.currentThread()
                        : new Thread(this::run, "ringfence-host");
        boolean hook = server.isPresent() || settings.getBoolean("ringfence.shutdown-hook");
        this.shutdown =
                hook ? ShutdownSequence.withHook(runner) : ShutdownSequence.withoutHook(runner);
        NodeProgram own = server.map(of -> of.apply(this)).orElseGet(Program::new);
        this.program = trial.map(alone -> alone.isolate(own)).orElse(own);
        this.runtime =
                new NodeRuntime(
                        place, database, shutdown, program, this::startGroups, this::unavailable);
    }

    private HostedGroup<?, ?> hosted(Group<?, ?, ?> group, Path data) {
        return group.partitions() == 0
                ? new HostedGroup<>(group, this::isClosing, observations)
                : new HostedPartitions<>(group, data, this::isClosing, observations).table();
    }

    private Group<?, ?, ?> asHosted(Group<?, ?, ?> group) {
        return isTrial() ? group.withVoters(settings.getString("ringfence.replica")) : group;
    }

    /** {@code ownsSeeds} is false if the application or the server decides on the seeds. */
    private NodePlace place(boolean ownsSeeds) {
        Config address = settings.getConfig("akka.remote.artery.canonical");
        String own = address.getString("hostname") + ":" + address.getString("port");
        List<HostPort> seeds =
                settings.getStringList(SEEDS).stream().map(ReplicaHost::hostPort).toList();
        ReplicaId replica = ReplicaId.of(settings.getString("ringfence.replica"));
        return new NodePlace(
                all.stream().map(each -> each.description().name()).toList(),
                Rosters.of(asHosted(first), replica, settings),
                replica,
                own,
                Rosters.isReader(settings) && ownsSeeds ? NodePlace.othersThan(own, seeds) : seeds);
    }

    private void addTable(StateTable<?> table, String group) {
        all.stream()
                .filter(each -> each.description().name().equals(group))
                .forEach(each -> each.partitions().orElseThrow().addTable(table));
    }

    /** The actor system name in the seed addresses; empty without seeds. */
    private Optional<String> systemName() {
        return settings.getStringList(SEEDS).stream()
                .findFirst()
                .map(seed -> AddressFromURIString.parse(seed).system());
    }

    private static HostPort hostPort(String seed) {
        Address address = AddressFromURIString.parse(seed);
        return new HostPort(address.getHost().orElseThrow(), address.getPort().orElseThrow());
    }

    /** Like {@link #start(Group, Path, Config)}, with settings from the configuration only. */
    public static <C, R> ReplicaHost<C, R> start(Group<?, C, R> group, Path directory)
            throws InterruptedException {
        return start(group, directory, ConfigFactory.empty());
    }

    /**
     * Starts the replica on the calling thread, which takes some seconds. When this returns, the
     * database accepts writes, and the node is looking for its cluster. {@link #close} stops the
     * replica, and is also called when the JVM shuts down, unless {@code ringfence.shutdown-hook}
     * is off.
     *
     * @param group the same on every node
     * @param directory the data directory, which belongs to this replica only; created if it is
     *     missing
     * @param overrides settings that take precedence over {@code application.conf}
     * @throws StartupException when the directory or the database cannot be used, this release
     *     cannot read the types that the group has stored, or the data does not fit the groups or
     *     their number of partitions; says why
     * @throws com.typesafe.config.ConfigException when a setting is missing or wrong
     * @throws IllegalArgumentException when a setting is invalid, or the replica is not a voter, or
     *     a new group of one replica has types whose values cannot be stored. A new group of
     *     several replicas fails with that cause once all of them run
     */
    public static <C, R> ReplicaHost<C, R> start(
            Group<?, C, R> group, Path directory, Config overrides) throws InterruptedException {
        return start(ReplicaSetup.of(group, directory).withOverrides(overrides));
    }

    /**
     * Starts the replica with the options of the given setup.
     *
     * @throws StartupException as {@link #start(Group, Path, Config)}, and when the seed nodes are
     *     for an actor system with another name
     */
    public static <C, R> ReplicaHost<C, R> start(ReplicaSetup<C, R> setup)
            throws InterruptedException {
        Config settings = settings(setup);
        RingfenceConfig.check(settings);
        ReplicaId replica = ReplicaId.of(settings.getString("ringfence.replica"));
        boolean anyId = Rosters.mayJoin(settings) || DataDirectory.isTrial(setup.directory());
        for (Group<?, ?, ?> group : setup.all()) {
            if (anyId || group.voters().contains(replica.name())) continue;
            throw new IllegalArgumentException(
                    "replica "
                            + replica
                            + " is not one of the voters "
                            + group.voters()
                            + " of the group "
                            + group.name());
        }
        ReplicaHost<C, R> host = new ReplicaHost<>(setup, settings, Optional.empty());
        try {
            host.runtime.start();
            host.runner.start();
        } catch (Throwable e) {
            host.release(!(e instanceof RuntimeException));
            throw e;
        }
        try {
            host.requireAccepted();
        } catch (Throwable e) {
            host.close();
            throw e;
        }
        return host;
    }

    /** A replica that takes longer to read its journal is refused later, and stops this node. */
    private void requireAccepted() throws InterruptedException {
        Deadline end = Deadline.after(VERDICT_WAIT);
        CompletionStage<Optional<String>> terminated =
                system.getWhenTerminated().thenApply(done -> Optional.empty());
        for (CompletionStage<Optional<String>> each : verdicts) {
            BlockingQueue<Optional<String>> verdict = new ArrayBlockingQueue<>(1);
            each.acceptEither(terminated, verdict::add);
            Optional<String> refusal = verdict.poll(end.left().toNanos(), TimeUnit.NANOSECONDS);
            if (refusal != null && refusal.isPresent()) throw new StartupException(refusal.get());
        }
    }

    /** See {@link StandaloneServer#serve}. */
    static <C, R> boolean serve(
            ReplicaSetup<C, R> setup, Function<ReplicaHost<C, R>, NodeProgram> server)
            throws InterruptedException {
        ReplicaHost<C, R> host = new ReplicaHost<>(setup, settings(setup), Optional.of(server));
        boolean interrupted = false;
        try {
            host.program.open(host.directory.path());
            host.runtime.startInOrder();
            return host.runtime.run();
        } catch (InterruptedException e) {
            interrupted = true;
            if (!host.shutdown.requested()) throw e;
            return true;
        } finally {
            host.unavailable("the node is stopping");
            host.release(interrupted);
        }
    }

    /** Loads the settings, with the data directory, whose disk usage the status pages show. */
    static Config settings(ReplicaSetup<?, ?> setup) {
        Config loaded = withPartitionRoles(loaded(setup), setup);
        return loaded.getString(STATUS_DIRECTORY).isEmpty()
                ? loaded.withValue(
                        STATUS_DIRECTORY,
                        ConfigValueFactory.fromAnyRef(setup.directory().toString()))
                : loaded;
    }

    private static Config withPartitionRoles(Config config, ReplicaSetup<?, ?> setup) {
        List<String> added =
                setup.all().stream()
                        .filter(group -> group.partitions() > 0)
                        .map(group -> NodePartitions.roleOf(group.name()))
                        .toList();
        if (added.isEmpty()) return config;
        return ConfigLists.with(
                config,
                ROLES,
                Stream.concat(config.getStringList(ROLES).stream(), added.stream()).toList());
    }

    private static Config loaded(ReplicaSetup<?, ?> setup) {
        if (setup.options().systems.isEmpty()) {
            return RingfenceConfig.load(
                    NO_AKKA_HOOKS.withFallback(ALONE).withFallback(setup.overrides()));
        }
        Config settings = RingfenceConfig.load(setup.overrides());
        return GuestConfig.isGuest(settings)
                ? settings
                : RingfenceConfig.load(NO_AKKA_HOOKS.withFallback(setup.overrides()));
    }

    /** Calls {@link HostedGroup#submit} on the first group. */
    @Override
    public CompletionStage<Outcome<R>> submit(C command, Duration within) {
        return submit(command, Map.of(), within);
    }

    /** Calls {@link HostedGroup#submit(Object, Map, Duration)} on the first group. */
    public CompletionStage<Outcome<R>> submit(
            C command, Map<String, String> metadata, Duration within) {
        return first.partitions() > 0
                ? partitioned(first).submit(command, metadata, within)
                : main().submit(command, metadata, within);
    }

    /** Calls {@link HostedGroup#query} on the first group. */
    public CompletionStage<Outcome<R>> query(C query, Duration within) {
        return first.partitions() > 0
                ? partitioned(first).query(query, within)
                : main().query(query, within);
    }

    /** Calls {@link HostedGroup#whileLeading} on the first group, or on its placement table. */
    public Registration whileLeading(String name, LeaderTask task) {
        return all.get(0).whileLeading(name, task);
    }

    /**
     * Creates those of this node's groups that do not exist, as {@code ./ringfence init} does, and
     * returns their names. A new cluster needs this call once, on any one voter, unless its nodes
     * listen on loopback. <b>Never call it at each start</b>, because nodes whose disks are missing
     * look like a new cluster. The outcome is {@code Rejected} if all groups exist, and {@code
     * Unknown} if a voter does not respond in time. Never completes exceptionally.
     *
     * @param within how long to wait for all voters; at most a day
     */
    public CompletionStage<Outcome<List<String>>> initialize(Duration within) {
        Map<String, GroupHandle<?, ?>> handles = new LinkedHashMap<>();
        all.forEach(each -> each.current().ifPresent(handle -> handles.put(each.name(), handle)));
        return handles.size() == all.size()
                ? Initialization.ofAll(handles, within)
                : Requester.rejected(new Rejection.NotServing("the node is not in its cluster"));
    }

    /** Calls {@link HostedGroup#readinessOf} for all groups, as {@code /health/ready} does. */
    public CompletionStage<Readiness> readiness() {
        if (isTrial()) {
            return CompletableFuture.completedFuture(
                    Readiness.not("this node is a trial of a backup"));
        }
        return HostedGroup.readinessOf(all);
    }

    /**
     * Whether the data directory was restored with {@code --trial}. The node is then alone in its
     * cluster, runs no outbox handler and no leader task, and is never ready. Use this to turn off
     * any other work of your service.
     */
    public boolean isTrial() {
        return trial.isPresent();
    }

    /**
     * Calls {@link HostedGroup#handle} on the first group.
     *
     * @throws IllegalArgumentException if that group has partitions
     */
    public CompletionStage<GroupHandle<C, R>> group() {
        return main().handle();
    }

    @SuppressWarnings("unchecked") // the first group has these types
    private HostedGroup<C, R> main() {
        return first.partitions() > 0 ? group(first) : (HostedGroup<C, R>) all.get(0);
    }

    /**
     * One of the groups with partitions that this host was started with.
     *
     * @param group the group that was passed to the setup
     * @throws IllegalArgumentException when the host has no such group with partitions
     */
    @SuppressWarnings("unchecked") // the machine is the same, and with it the types
    public <D, S> HostedPartitions<D, S> partitioned(Group<?, D, S> group) {
        for (HostedGroup<?, ?> each : all) {
            HostedPartitions<?, ?> partitions = each.partitions().orElse(null);
            if (partitions != null && partitions.description().equals(group)) {
                return (HostedPartitions<D, S>) partitions;
            }
        }
        throw new IllegalArgumentException(
                "this host was not started with partitions of "
                        + group.name()
                        + ": pass the same Group as to its setup");
    }

    /**
     * One of the groups that this host was started with.
     *
     * @param group the group that was passed to the setup
     * @throws IllegalArgumentException when the host was not started with that group
     */
    @SuppressWarnings("unchecked") // the machine is the same, and with it the types
    public <D, S> HostedGroup<D, S> group(Group<?, D, S> group) {
        if (group.partitions() > 0) {
            throw new IllegalArgumentException(
                    "the group " + group.name() + " has partitions: use ReplicaHost.partitioned");
        }
        for (HostedGroup<?, ?> each : all) {
            if (each.description().equals(group)) return (HostedGroup<D, S>) each;
        }
        throw new IllegalArgumentException(
                "this host was not started with the group "
                        + group.name()
                        + ": pass the same Group as to ReplicaSetup.withGroup");
    }

    /**
     * The client of one kind of entity; the same instance for each call. It stays valid when the
     * host replaces its actor system.
     *
     * @throws IllegalArgumentException unless exactly one group of this host has that kind
     */
    public <S, D, E, A> EntityClient<S, D, A> entities(Class<? extends Entity<S, D, E, A>> kind) {
        return entities(withPartitions(), kind);
    }

    /** Like {@link #entities(Class)}, for a kind that several groups have. */
    public <S, D, E, A> EntityClient<S, D, A> entities(
            Group<?, ?, ?> group, Class<? extends Entity<S, D, E, A>> kind) {
        return entities(List.of(partitioned(group)), kind);
    }

    private <S, D, E, A> EntityClient<S, D, A> entities(
            List<HostedPartitions<?, ?>> groups, Class<? extends Entity<S, D, E, A>> kind) {
        List<EntityClient<S, D, A>> clients =
                groups.stream()
                        .flatMap(each -> each.entities(kind, this::system).stream())
                        .toList();
        if (clients.size() == 1) return clients.get(0);
        throw new IllegalArgumentException(
                clients.isEmpty()
                        ? "the kind " + kind.getName() + " is not hosted: pass it to Group.of"
                        : "several groups have the kind "
                                + kind.getName()
                                + ": pass the group too");
    }

    /**
     * Calls {@link HostedPartitions#purge} on the group of entities. Like {@link #erase} and {@link
     * #status}, it throws {@link IllegalStateException} unless this host has exactly one such
     * group.
     */
    public CompletionStage<Outcome<List<String>>> purge(Duration within) {
        return ofEntities().purge(within);
    }

    /** Calls {@link HostedPartitions#erase} on the group of entities. */
    public CompletionStage<Outcome<List<String>>> erase(
            Map<String, ? extends Collection<String>> keys, Duration within) {
        return ofEntities().erase(keys, within);
    }

    /** The status of the group of entities: see {@link HostedPartitions#cluster}. */
    public CompletionStage<List<PartitionStatus>> status() {
        return ofEntities().cluster();
    }

    private HostedPartitions<?, ?> ofEntities() {
        List<HostedPartitions<?, ?>> found =
                withPartitions().stream()
                        .filter(each -> EntityMachine.in(each.machine()).isPresent())
                        .toList();
        if (found.size() == 1) return found.get(0);
        throw new IllegalStateException(
                found.isEmpty()
                        ? "this host has no group of entities"
                        : "this host has several groups of entities: choose one with"
                                + " partitioned(group)");
    }

    private List<HostedPartitions<?, ?>> withPartitions() {
        return all.stream().flatMap(each -> each.partitions().stream()).toList();
    }

    /** All groups, in the order of the setup. For one with partitions, its placement table. */
    public List<HostedGroup<?, ?>> groups() {
        return List.copyOf(all);
    }

    /** See {@link ReplicaSetup#withMetrics}. */
    public Optional<MeterRegistry> metrics() {
        return metrics;
    }

    /**
     * The current actor system, for streams and codecs. Do not keep the result, because the host
     * replaces it after the cluster has downed this node.
     */
    public ActorSystem<?> system() {
        return system;
    }

    /**
     * Completes when the host has stopped by itself, so that the application can exit: with {@code
     * END} if its last replica was removed from its group, or its actor system was terminated, and
     * with {@code FAIL} if it needs an operator. The log says why. {@link #close} does not complete
     * it. With {@code ringfence.actor-system = guest}, a removed or failed replica does not
     * complete it either, because the actor system keeps running.
     */
    public CompletionStage<Afterwards> whenEnded() {
        return ended.copy();
    }

    /** The program of an application, whose nodes are its seeds. */
    private final class Program implements NodeProgram {
        @Override
        public Config settings(List<HostPort> seeds, String own) {
            if (suppliesSystem()) return settings;
            String start = "akka://ringfence@";
            List<String> names = seeds.stream().map(seed -> start + seed).toList();
            return ConfigLists.with(settings, SEEDS, names);
        }

        @Override
        public boolean suppliesSystem() {
            return systems.isPresent();
        }

        @Override
        public void check(Database running, Ownership ownership) {
            stored.check(running, ownership);
            TypeProblems.rejectNew(
                    all.stream().map(HostedGroup::description).toList(),
                    settings,
                    group -> StoredState.read(group, place.replica(), settings, running));
        }

        @Override
        public ActorSystem<?> create(ActorSystemSetup setup) {
            if (systems.isEmpty()) return NodeProgram.super.create(setup);
            ActorSystem<?> created = systems.get().apply(setup);
            Optional<String> awaited = trial.isPresent() ? Optional.empty() : systemName();
            if (awaited.isEmpty() || created.name().equals(awaited.get())) return created;
            created.terminate();
            throw new IllegalArgumentException(
                    "its name is %s, but in %s it is %s"
                            .formatted(created.name(), SEEDS, awaited.get()));
        }

        @Override
        public List<HostPort> nodes() {
            return place.seeds();
        }
    }

    private void startGroups(ActorSystem<?> next) {
        system = next;
        metrics.ifPresent(Ringfence.get(next)::metrics);
        Ringfence.get(next).observations(observations);
        EmptyGroups.decide(next, stored.groups(), stored.directory());
        all.forEach(each -> each.start(next));
        verdicts = Ringfence.get(next).verdicts();
    }

    private boolean isClosing() {
        return shutdown.requested();
    }

    /** Requests wait until there is a handle again. */
    private void unavailable(String reason) {
        all.forEach(each -> each.unavailable(new ServingState.NotServing(reason)));
    }

    private void run() {
        boolean interrupted = false;
        boolean clean = false;
        try {
            clean = runtime.run();
        } catch (InterruptedException e) {
            interrupted = true;
        } catch (StartupException e) {
            LOG.error("this node shuts down: {}", e.getMessage());
            all.forEach(each -> each.unavailable(new ServingState.Poisoned(e.getMessage())));
        } finally {
            try {
                release(interrupted);
            } finally {
                if (!isClosing()) ended.complete(clean ? Afterwards.END : Afterwards.FAIL);
            }
        }
    }

    private void release(boolean interrupted) {
        try {
            program.close();
            all.forEach(HostedGroup::end);
            database.close();
            directory.close();
            // A database that was being started would keep running.
            if (interrupted) EmbeddedPostgres.stopLeftover(directory.path());
        } finally {
            shutdown.end();
        }
    }

    /**
     * Leaves the cluster gracefully, transfers leadership if this node has it, and stops the
     * database. Blocks for some seconds. Does nothing when called again.
     */
    @Override
    public void close() {
        shutdown.stop();
    }
}
