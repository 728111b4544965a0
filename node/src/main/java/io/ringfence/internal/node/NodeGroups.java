package io.ringfence.internal.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.AskPattern;
import akka.pattern.Patterns;
import com.typesafe.config.Config;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.ringfence.Group;
import io.ringfence.GroupHandle;
import io.ringfence.OwnershipSetup;
import io.ringfence.api.Outcome;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.api.internal.MachineOfKinds;
import io.ringfence.api.internal.Partition;
import io.ringfence.api.internal.SizeLimits;
import io.ringfence.api.internal.client.Backlogs;
import io.ringfence.internal.node.membership.ForcedDisconnect;
import io.ringfence.internal.node.membership.NamesakesActor;
import io.ringfence.internal.node.partition.NodePartitions;
import io.ringfence.internal.node.partition.PartitionHost;
import io.ringfence.internal.node.partition.PlacementMachine;
import io.ringfence.internal.node.validation.CertificateExpiry;
import io.ringfence.internal.node.validation.GroupValidator;
import io.ringfence.internal.node.validation.NodeAddress;
import io.ringfence.internal.replica.config.FailoverBound;
import io.ringfence.internal.replica.config.Rosters;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.internal.replica.config.Settings.SizeSetting;
import io.ringfence.internal.replica.context.DataOwnership;
import io.ringfence.internal.replica.context.GroupClock;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.GroupCreation;
import io.ringfence.internal.replica.context.GroupEffects;
import io.ringfence.internal.replica.context.GroupTypes;
import io.ringfence.internal.replica.context.Groups;
import io.ringfence.internal.replica.context.HostSetup;
import io.ringfence.internal.replica.context.HostedGroups;
import io.ringfence.internal.replica.context.LeaderDecisions;
import io.ringfence.internal.replica.context.MachineErrors;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.context.ReplicaIdentity;
import io.ringfence.internal.replica.context.TypeProblems;
import io.ringfence.internal.replica.core.ChangeHistory;
import io.ringfence.internal.replica.core.Machine;
import io.ringfence.internal.replica.core.Storage;
import io.ringfence.internal.replica.core.StoredState;
import io.ringfence.internal.replica.core.WaitingValues;
import io.ringfence.internal.replica.entity.DecodedStates;
import io.ringfence.internal.replica.entity.EntityMachine;
import io.ringfence.internal.replica.entity.EntityStorage;
import io.ringfence.internal.replica.entity.store.EntityDirectory;
import io.ringfence.internal.replica.group.GroupActor;
import io.ringfence.internal.replica.group.Initialization;
import io.ringfence.internal.replica.group.KeyExpiry;
import io.ringfence.internal.replica.group.LocalGroupHandle;
import io.ringfence.internal.replica.group.RunningReplica;
import io.ringfence.internal.replica.leader.BalanceActor;
import io.ringfence.internal.replica.memory.MemoryBudget;
import io.ringfence.internal.replica.memory.NodeDisk;
import io.ringfence.internal.replica.memory.NodeHeap;
import io.ringfence.internal.replica.message.GroupActorMessage;
import io.ringfence.internal.replica.metrics.FailoverGauges;
import io.ringfence.internal.replica.metrics.GroupMetrics;
import io.ringfence.internal.replica.metrics.HeapGauges;
import io.ringfence.internal.replica.metrics.MeterFactory;
import io.ringfence.internal.replica.metrics.Traces;
import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.internal.replica.peers.ProcessProbes;
import io.ringfence.internal.replica.peers.ReachabilityState;
import io.ringfence.internal.replica.peers.SoleOwnership;
import io.ringfence.internal.replica.state.HeapStorage;
import io.ringfence.internal.replica.state.StateStorage;
import io.ringfence.machines.Suite;
import io.ringfence.machines.SuiteCommand;
import io.ringfence.machines.SuiteReply;
import io.ringfence.persistence.Journal;
import io.ringfence.persistence.Ownership;
import io.ringfence.persistence.internal.snapshot.ChunkStores;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.message.Consent;
import io.ringfence.protocol.internal.message.Local.GroupRelease;
import io.ringfence.protocol.internal.partition.Placement;
import io.ringfence.protocol.internal.values.Roster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Starts the groups of one node, and holds what they share. */
public final class NodeGroups {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

    /** Nothing else may be done with a replica until its actors have stopped. */
    private static final Duration STOP_TIMEOUT = Duration.ofDays(1);

    /** The gossip about an exited node takes more CPU time than the elections of its partitions. */
    private static final Duration ELECTIONS = Duration.ofSeconds(2);

    /** The dispatcher of all actors on the write path. */
    private static final Props DISPATCHER = DispatcherSelector.fromConfig("ringfence.dispatcher");

    private final ActorSystem<?> system;

    private final Settings settings;
    private final ReachabilityState reachability;
    private final Map<String, Started<?, ?>> started = new HashMap<>();
    private final List<CompletionStage<Optional<String>>> verdicts = new ArrayList<>();
    private final MeterFactory meterFactory = new MeterFactory();
    private ObservationRegistry observations = ObservationRegistry.NOOP;
    private final HostedGroups hosted;
    private final MemoryBudget budget;
    private final DecodedStates decoded;
    private final DataOwnership data;
    private final ChunkStores chunkStores;
    private final ActorRef<BalanceActor.Command> balance;
    private final ActorRef<NamesakesActor.Command> namesakes;

    private record Started<C, R>(Group<?, C, R> group, LocalGroupHandle<C, R> handle) {}

    public NodeGroups(ActorSystem<?> system) {
        this.system = system;
        this.settings = Settings.of(system);
        this.reachability = ReachabilityState.of(system);
        ForcedDisconnect.prepare(system);
        ProcessProbes.start(Adapter.toClassic(system));
        this.hosted = new HostedGroups(system);
        this.budget = new MemoryBudget(settings.budgetBytes(), hosted::count);
        Backlogs.of(system).limit(budget.bytes(MemoryBudget.Buffer.BACKLOG));
        this.decoded = new DecodedStates(budget.totalBytes() / 16, budget.totalBytes());
        NodeHeap.of(system).lendTo(decoded);
        this.data = new DataOwnership(system);
        this.chunkStores = ChunkStores.of(system.settings().config());
        this.balance = system.systemActorOf(BalanceActor.create(), "ringfence-balance", DISPATCHER);
        this.namesakes = NamesakesActor.start(system, settings.replica(), DISPATCHER);
        if (!settings.clockOffset().isZero()) {
            system.log().warn("the clock is shifted by {}, for a test", settings.clockOffset());
        }
        // Runs before code that awaits the termination can create the next actor system.
        Adapter.toClassic(system).registerOnTermination(meterFactory::close);
    }

    /** See {@link io.ringfence.Ringfence#metrics}. */
    public void metrics(MeterRegistry registry) {
        meterFactory.addRegistry(registry);
    }

    /** See {@link io.ringfence.Ringfence#observations}. */
    public synchronized void observations(ObservationRegistry registry) {
        observations = registry;
    }

    /** See {@link io.ringfence.Ringfence#init}. */
    public synchronized <S, C, R> GroupHandle<C, R> init(Group<S, C, R> group) {
        if (EventSourcedMachine.isPartitioned(Groups.machine(group))) {
            throw new IllegalArgumentException(
                    "the state machine of "
                            + group.name()
                            + " is Partitioned: call Group.withPartitions, and start it with a"
                            + " ReplicaHost");
        }
        return local(
                asHosted(group),
                () -> checked(types(group), Groups.machine(group), List.of(group.name())),
                ReplicaIdentity.Role.PLAIN);
    }

    /** See {@link io.ringfence.Ringfence#initialize}. */
    public synchronized CompletionStage<Outcome<List<String>>> initialize(Duration within) {
        Map<String, GroupHandle<?, ?>> handles = new TreeMap<>();
        started.forEach((name, group) -> handles.put(name, group.handle()));
        return Initialization.ofAll(handles, within);
    }

    private <S, C, R> Group<S, C, R> asHosted(Group<S, C, R> group) {
        return HostSetup.isTrial(system) ? group.withVoters(settings.replica().name()) : group;
    }

    private <S, C, R> LocalGroupHandle<C, R> local(
            Group<S, C, R> group, Supplier<GroupTypes> types, ReplicaIdentity.Role role) {
        Started<?, ?> before = started.get(group.name());
        if (before != null) return existingHandle(before, group);
        Roster roster = roster(group);
        GroupTypes own = types.get();
        StateMachine<S, C, R> machine = own.withDefaults(Groups.machine(group));
        GroupContext shared =
                createContext(roster, machine, own, Optional.empty(), new HeapStorage());
        verdicts.add(
                shared.types()
                        .verdict()
                        .thenApply(why -> why.map(text -> group.name() + ": " + text)));
        hosted.started(group.name());
        NamesakesActor.add(system, namesakes, shared, role);
        LocalGroupHandle<C, R> handle = startHandle(machine, shared);
        reachability.addGroup(
                group.name(),
                () -> shared.members().voters(),
                () -> isFounding(shared),
                () -> isServed(shared));
        started.put(group.name(), new Started<>(group, handle));
        return handle;
    }

    /** Akka would drop the messages that carry a larger shape. */
    private GroupTypes types(Group<?, ?, ?> group) {
        GroupTypes types = GroupTypes.of(Groups.machine(group), settings.manual());
        long bytes = types.program(false).shape().sizeBytes();
        if (bytes <= settings.sizes().messageBytes()) return types;
        throw new IllegalArgumentException(
                "the types of the group %s need %d bytes in a message: raise %s on every member"
                        .formatted(
                                group.name(), bytes + SizeLimits.ENVELOPE_BYTES, SizeLimits.FRAME));
    }

    /** Refuses the release if it cannot read what waits in this node's replicas of those groups. */
    private GroupTypes checked(
            GroupTypes types, StateMachine<?, ?, ?> machine, List<String> groups) {
        Optional<Ownership> ownership = data.current().map(DataOwnership.Held::ownership);
        if (ownership.isPresent() && machine instanceof EventSourcedMachine<?, ?, ?, ?> sourced) {
            ReplicaId replica = settings.replica();
            new WaitingValues(
                            system,
                            replica,
                            types,
                            group -> chunkStores.open(group, replica, ownership.get()))
                    .check(sourced, groups);
        }
        return types;
    }

    /** For each group: why this release is refused, once its replica has read its journal. */
    public synchronized List<CompletionStage<Optional<String>>> verdicts() {
        return List.copyOf(verdicts);
    }

    /** The group that stores where the partitions of that group are. */
    public static Group<Placement, PlacementMachine.Request, PlacementMachine.Reply> tableOf(
            Group<?, ?, ?> partitioned) {
        return Group.of(partitioned.name(), new PlacementMachine())
                .withVoters(partitioned.voters());
    }

    /** Starts the placement table of a group with partitions, and then the partitions. */
    public synchronized <C, R> NodePartitions<C, R> partitions(
            Group<?, C, R> described, Path directory, Supplier<String> url) {
        Group<?, C, R> group = asHosted(described);
        GroupValidator.check(
                group,
                Rosters.of(group, settings.replica(), system.settings().config()),
                settings.replica(),
                system.settings().config());
        TypeProblems.log(group);
        GroupTypes types = types(group);
        List<String> names =
                IntStream.range(0, group.partitions())
                        .mapToObj(number -> Partition.name(group.name(), number))
                        .toList();
        var table =
                local(
                        tableOf(group),
                        () -> checked(types.forTable(), Groups.machine(group), names),
                        ReplicaIdentity.Role.TABLE);
        hosted.tableStarted();
        GroupTypes activated = table.running().shared().types();
        boolean history =
                EntityMachine.in(Groups.machine(group))
                        .filter(EntityMachine::expectsHistory)
                        .isPresent();
        AtomicBoolean explained = new AtomicBoolean(history);
        NodePartitions<C, R> partitions =
                new NodePartitions<>(
                        new PartitionHost<>(
                                system,
                                (EventSourcedMachine<?, C, ?, R>)
                                        activated.withDefaults(
                                                onThisNode(Groups.machine(group), explained)),
                                group.partitions(),
                                group.voters(),
                                table.running(),
                                new PartitionStarter(
                                        types, directory, table.running().shared(), explained),
                                () -> data.current().map(DataOwnership.Held::ownership),
                                meterFactory.with(
                                        "replica",
                                        settings.replica().name(),
                                        "group",
                                        group.name()),
                                directory,
                                url));
        table.markAsTable();
        table.guardMembers(partitions::whyNot);
        reachability.delayDowning(ELECTIONS);
        return partitions;
    }

    @SuppressWarnings("unchecked") // an equal state machine has the same types
    private <S, C, R> StateMachine<S, C, R> onThisNode(
            StateMachine<S, C, R> machine, AtomicBoolean explained) {
        Optional<EntityMachine> entities = EntityMachine.in(machine);
        if (entities.isEmpty()) return machine;
        boolean inspector = settings.groups().inspector();
        return (StateMachine<S, C, R>)
                new EventSourcedMachine<>(
                        entities.get()
                                .loggingAllEventsIf(() -> inspector || explained.get())
                                .decodingInto(decoded));
    }

    /** Partitions take no part in downing or in the balancing of other groups' leaders. */
    private final class PartitionStarter implements RunningReplica.Starter {
        private static final Rejection PLANNED =
                new Rejection.Failed(
                        "the placement table decides on the members of a partition: use ringfence"
                                + " drain");

        /** Each run of a replica needs actors with other paths. */
        private int runs;

        private final GroupTypes types;
        private final Path directory;
        private final GroupContext table;
        private final Set<GroupEffects> effects = ConcurrentHashMap.newKeySet();
        private final AtomicBoolean explained;

        PartitionStarter(
                GroupTypes types, Path directory, GroupContext table, AtomicBoolean explained) {
            this.explained = explained;
            this.table = table;
            NodeDisk.of(system)
                    .addBacklogs(() -> GroupEffects.backlogBytes(table.group(), effects));
            this.directory = directory;
            this.types = types;
        }

        @Override
        public <C, R> RunningReplica<C, R> start(
                StateMachine<?, C, R> machine,
                Roster roster,
                Supplier<Set<ReplicaId>> peers,
                Supplier<GroupRelease> activated) {
            GroupTypes own = types.forPartition(activated);
            StateMachine<?, C, R> bound = own.withDefaults(machine);
            StateStorage storage = storage(machine, roster);
            GroupContext shared;
            synchronized (NodeGroups.this) {
                shared = createContext(roster, bound, own, Optional.of(peers), storage);
            }
            effects.add(shared.effects());
            shared.effects().beside(effects, explained);
            EntityMachine.in(machine)
                    .ifPresent(kinds -> kinds.retentions().forEach(shared.effects()::declare));
            hosted.partitionStarted();
            NamesakesActor.add(system, namesakes, shared, ReplicaIdentity.Role.partitionOf(table));
            LocalGroupHandle<C, R> handle =
                    spawn(bound, shared, GroupNodes.nameOf(roster.group()) + "." + ++runs);
            handle.guardMembers(
                    (change, within) -> CompletableFuture.completedFuture(Optional.of(PLANNED)));
            return handle.running();
        }

        private StateStorage storage(StateMachine<?, ?, ?> machine, Roster roster) {
            if (EntityMachine.in(machine).isEmpty()) return new HeapStorage();
            return EntityStorage.of(
                    EntityDirectory.of(directory, roster.group()), budget::entityBytes);
        }

        @Override
        public CompletionStage<?> stop(RunningReplica<?, ?> replica) {
            effects.remove(replica.shared().effects());
            hosted.partitionStopped();
            namesakes.tell(new NamesakesActor.Stopped(replica.shared().group()));
            return Patterns.gracefulStop(
                            Adapter.toClassic(replica.actor()),
                            STOP_TIMEOUT,
                            new GroupActorMessage.Stop())
                    .thenRunAsync(
                            () -> meterFactory.removeAll("group", replica.shared().group()),
                            system.executionContext());
        }
    }

    private static boolean isFounding(GroupContext shared) {
        return !isServed(shared) && shared.members().latest().isEmpty();
    }

    private static boolean isServed(GroupContext shared) {
        return shared.published().serving() instanceof ServingState.Serving;
    }

    private Roster roster(Group<?, ?, ?> group) {
        Config config = system.settings().config();
        Roster roster = Rosters.of(group, settings.replica(), config);
        GroupValidator.check(group, roster, settings.replica(), config);
        // A host has checked all of its groups together, before it created the actor system.
        if (HostSetup.of(system).isEmpty()) {
            TypeProblems.rejectNew(
                    List.of(group),
                    config,
                    name -> StoredState.read(name, settings.replica(), config));
            if (!NodeAddress.isLoopback(config)) {
                String why = "%s has no data of the group %s in its database";
                GroupCreation.of(system, group.name())
                        .unasked(
                                Consent.objection(why.formatted(settings.replica(), group.name())));
            }
        }
        TypeProblems.log(group);
        return roster;
    }

    private GroupContext createContext(
            Roster roster,
            StateMachine<?, ?, ?> machine,
            GroupTypes types,
            Optional<Supplier<Set<ReplicaId>>> peers,
            StateStorage storage) {
        MeterFactory own = meterFactory.with("replica", settings.replica().name());
        if (started.isEmpty()) {
            FailoverGauges.register(meterFactory, FailoverBound.of(system.settings().config()));
            meterFactory
                    .with("port", "nodes")
                    .gauge(
                            CertificateExpiry.METRIC,
                            "seconds",
                            CertificateExpiry.DESCRIPTION,
                            CertificateExpiry.betweenNodes(system.settings().config())
                                    ::remainingSeconds);
            HeapGauges.register(own, NodeHeap.of(system)::reading, NodeDisk.of(system)::level);
        }
        PublishedState published = new PublishedState();
        MeterFactory meters = own.with("group", roster.group());
        StateGauges.register(meters, published);
        StateGauges.register(meters, storage);
        // A partition follows its group.
        if (peers.isEmpty()) ReleaseGauges.register(meters, published, types);
        GroupMetrics metrics = GroupMetrics.of(meters, roster.group());
        GroupClock clock = reachability.clock().withWallAhead(settings.clockOffset());
        LongSupplier timeMillis = () -> published.timeMillis(clock.moment());
        MachineErrors errors = new MachineErrors(roster.group());
        return new GroupContext(
                roster,
                settings,
                clock,
                published,
                metrics,
                types,
                effects(meters, machine, timeMillis),
                new Traces(observations, roster.group()),
                errors,
                LeaderDecisions.of(machine, types, errors, published),
                budget,
                false,
                peers,
                storage);
    }

    /** Only event-sourced groups have timers and outboxes, and metrics for them. */
    private GroupEffects effects(
            MeterFactory meters, StateMachine<?, ?, ?> machine, LongSupplier timeMillis) {
        if (!(machine instanceof EventSourcedMachine<?, ?, ?, ?> m)) return GroupEffects.none();
        SizeSetting outbox = settings.outboxSize();
        return new GroupEffects(meters, m.hasTimers(), timeMillis, () -> budget.effects(outbox));
    }

    @SuppressWarnings("unchecked") // the machine is the same, and with it the types
    private static <C, R> LocalGroupHandle<C, R> existingHandle(
            Started<?, ?> before, Group<?, C, R> group) {
        if (!before.group().equals(group)) {
            throw new IllegalArgumentException(
                    "the group "
                            + group.name()
                            + " was started with another description: pass the same Group again");
        }
        return ((Started<C, R>) before).handle();
    }

    /** The built-in state machine needs an entry when keys expire in a group without writes. */
    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // the same machine has the same types
    private <S, C, R> LocalGroupHandle<C, R> startHandle(
            StateMachine<S, C, R> machine, GroupContext shared) {
        if (machine != Suite.machine()) return start(machine, shared);
        KeyExpiry expiry = new KeyExpiry();
        LocalGroupHandle<SuiteCommand, SuiteReply> handle = start(expiry.machine(), shared);
        expiry.keep(system, handle);
        return (LocalGroupHandle<C, R>) handle;
    }

    private <S, C, R> LocalGroupHandle<C, R> start(
            StateMachine<S, C, R> stateMachine, GroupContext shared) {
        LocalGroupHandle<C, R> handle =
                spawn(stateMachine, shared, GroupNodes.nameOf(shared.group()));
        // A node that does not vote in a placement table can still lead other groups.
        if (EventSourcedMachine.of(stateMachine, new PlacementMachine()).isEmpty()) {
            balance.tell(new BalanceActor.Started(shared, handle.running().refs().leadership()));
        }
        return handle;
    }

    private <S, C, R> LocalGroupHandle<C, R> spawn(
            StateMachine<S, C, R> stateMachine, GroupContext shared, String actorName) {
        int replyBytesMax = settings.sizes().replyBytes();
        boolean ofEntities = MachineOfKinds.in(stateMachine).isPresent();
        SizeSetting kept = settings.groups().keptChanges();
        NodeHeap heap = NodeHeap.of(system);
        ChangeHistory<R> changes =
                new ChangeHistory<>(
                        stateMachine.codec(),
                        ofEntities ? settings.sizes().stateReplyBytes() : replyBytesMax,
                        () -> budget.changeBytes(kept, replyBytesMax, heap.isGivingBack()));
        Machine<S, C, R> machine = new Machine<>(stateMachine, replyBytesMax, changes, shared);
        SoleOwnership sole = new SoleOwnership(OwnershipSetup.of(system));
        ActorRef<GroupActorMessage> parent =
                system.systemActorOf(
                        GroupActor.create(
                                shared,
                                machine,
                                ownership -> storage(shared, ownership, sole),
                                sole,
                                new GroupActor.Node(data, hosted)),
                        actorName,
                        DISPATCHER);
        return new LocalGroupHandle<>(system, shared, stateMachine, parent, awaitRefs(parent));
    }

    private Storage storage(GroupContext shared, Ownership ownership, SoleOwnership sole) {
        sole.reset(ownership);
        String group = shared.group();
        ReplicaId replica = shared.replica();
        return new Storage(
                Journal.persistenceId(group, replica),
                Journal.pluginIn(system.settings().config(), group, replica).orElseThrow(),
                Journal.SNAPSHOT_PLUGIN_ID,
                () -> chunkStores.open(group, replica, ownership),
                sole);
    }

    private GroupActorMessage.Refs awaitRefs(ActorRef<GroupActorMessage> parent) {
        CompletableFuture<GroupActorMessage.Refs> refs =
                AskPattern.<GroupActorMessage, GroupActorMessage.Refs>ask(
                                parent,
                                GroupActorMessage.GetRefs::new,
                                START_TIMEOUT,
                                system.scheduler())
                        .toCompletableFuture();
        // The scheduler stops with the actor system, so the ask would never time out.
        system.getWhenTerminated()
                .thenAccept(
                        done ->
                                refs.completeExceptionally(
                                        new IllegalStateException("the actor system ended")));
        return refs.join();
    }
}
