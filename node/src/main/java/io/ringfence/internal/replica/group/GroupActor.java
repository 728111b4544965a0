package io.ringfence.internal.replica.group;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.cluster.ClusterEvent;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.ClusterStateSubscription;
import akka.cluster.typed.Subscribe;
import akka.event.EventStream;
import io.ringfence.api.internal.client.Backlogs;
import io.ringfence.api.internal.wire.ClientWire;
import io.ringfence.internal.replica.config.Roles;
import io.ringfence.internal.replica.context.DataOwnership;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.HostedGroups;
import io.ringfence.internal.replica.context.PermanentFailure;
import io.ringfence.internal.replica.core.Machine;
import io.ringfence.internal.replica.core.OwnedReplica;
import io.ringfence.internal.replica.core.ReplicaActor;
import io.ringfence.internal.replica.core.Storage;
import io.ringfence.internal.replica.leader.LeaderManagerActor;
import io.ringfence.internal.replica.leader.LeaderWarmup;
import io.ringfence.internal.replica.message.GroupActorMessage;
import io.ringfence.internal.replica.message.GroupActorMessage.Duplicate;
import io.ringfence.internal.replica.message.GroupActorMessage.GetRefs;
import io.ringfence.internal.replica.message.GroupActorMessage.LeaderDiscovered;
import io.ringfence.internal.replica.message.GroupActorMessage.LeaderFailed;
import io.ringfence.internal.replica.message.GroupActorMessage.LeaderMoved;
import io.ringfence.internal.replica.message.GroupActorMessage.MemberArrived;
import io.ringfence.internal.replica.message.GroupActorMessage.MemberLost;
import io.ringfence.internal.replica.message.GroupActorMessage.MemberReturned;
import io.ringfence.internal.replica.message.GroupActorMessage.ReadOnlyReplicaIsVoter;
import io.ringfence.internal.replica.message.GroupActorMessage.RecoveryFailed;
import io.ringfence.internal.replica.message.GroupActorMessage.Refs;
import io.ringfence.internal.replica.message.GroupActorMessage.Removed;
import io.ringfence.internal.replica.message.LeaderManagerMessage;
import io.ringfence.internal.replica.message.ReaderMessage;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.internal.replica.message.StatusMessage;
import io.ringfence.internal.replica.message.WatchersMessage;
import io.ringfence.internal.replica.peers.DuplicateReplicaActor;
import io.ringfence.internal.replica.peers.GroupNodes;
import io.ringfence.internal.replica.peers.ProcessProbes;
import io.ringfence.internal.replica.peers.SoleOwnership;
import io.ringfence.internal.replica.request.ClientGatewayActor;
import io.ringfence.internal.replica.request.KeyCheck;
import io.ringfence.internal.replica.request.ReaderActor;
import io.ringfence.internal.replica.request.RouterActor;
import io.ringfence.internal.replica.request.StatusActor;
import io.ringfence.internal.replica.request.WatchersActor;
import io.ringfence.persistence.Ownership;
import io.ringfence.protocol.ReplicaId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/** The parent of one group's actors on one node. */
public final class GroupActor extends AbstractBehavior<GroupActorMessage> {
    private static final String WATCHERS = "watchers";

    private final GroupContext shared;
    private final HostedGroups hosted;
    private boolean stopped;
    private final Refs refs;
    private final GroupShutdown shutdown;

    /** State that all groups of a node share. */
    public record Node(DataOwnership data, HostedGroups hosted) {}

    /**
     * @param storage called each time that this process acquires ownership of the data
     * @param sole withholds responses while another node may run the same replica
     */
    public static Behavior<GroupActorMessage> create(
            GroupContext shared,
            Machine<?, ?, ?> machine,
            Function<Ownership, Storage> storage,
            SoleOwnership sole,
            Node node) {
        // Akka's caches of actor references keep the first behavior of a stopped top-level actor.
        // That behavior must not keep the log and the state of a partition that has moved away.
        AtomicReference<Function<ActorContext<GroupActorMessage>, GroupActor>> once =
                new AtomicReference<>(
                        context -> new GroupActor(context, shared, machine, storage, sole, node));
        return Behaviors.setup(context -> once.getAndSet(null).apply(context));
    }

    private GroupActor(
            ActorContext<GroupActorMessage> context,
            GroupContext shared,
            Machine<?, ?, ?> machine,
            Function<Ownership, Storage> storage,
            SoleOwnership sole,
            Node node) {
        super(context);
        context.setLoggerName(GroupActor.class);
        this.shared = shared;
        this.hosted = node.hosted();
        Props sameDispatcher = DispatcherSelector.sameAsParent();
        ActorRef<RouterMessage> router =
                context.spawn(
                        RouterActor.create(shared, Backlogs.of(context.getSystem())),
                        GroupNodes.ROUTER,
                        sameDispatcher);
        ReplicaActor.Siblings siblings = new ReplicaActor.Siblings(router, context.getSelf());
        ActorRef<ReplicaMessage> replica =
                context.spawn(
                        OwnedReplica.create(
                                node.data()::held,
                                held ->
                                        ReplicaActor.create(
                                                shared,
                                                machine,
                                                storage.apply(held.ownership()),
                                                siblings),
                                siblings),
                        GroupNodes.REPLICA,
                        sameDispatcher);
        ActorRef<ReaderMessage> reader =
                context.spawn(
                        ReaderActor.create(shared, replica, router), "reader", sameDispatcher);
        ActorRef<StatusMessage> status =
                context.spawn(
                        StatusActor.create(shared, replica), GroupNodes.STATUS, sameDispatcher);
        ActorRef<LeaderManagerMessage> leadership =
                context.spawn(
                        LeaderManagerActor.create(shared, replica, context.getSelf()),
                        GroupNodes.SUCCESSION,
                        sameDispatcher);
        ActorRef<WatchersMessage> watchers =
                context.spawn(
                        WatchersActor.create(shared, machine, router), WATCHERS, sameDispatcher);
        this.refs = new Refs(replica, router, reader, status, leadership, watchers);
        KeyCheck keys = new KeyCheck(machine.stateMachine());
        context.spawn(
                ClientGatewayActor.create(
                        all -> refs.takeAll(keys.admit(all)),
                        router,
                        gateway -> greeting(shared, gateway)),
                GroupNodes.GATEWAY,
                sameDispatcher);
        this.shutdown = new GroupShutdown(context.getSystem(), shared, router);
        shutdown.endWatches(watchers);
        shutdown.transferLeadership(leadership);
        shutdown.awaitOutcomes();
        ActorRef<DuplicateReplicaActor.Command> duplicates =
                context.spawn(
                        DuplicateReplicaActor.create(shared, sole, context.getSelf()),
                        "duplicate",
                        sameDispatcher);
        context.watch(replica);
        ActorRef<GroupActorMessage> self = context.getSelf();
        shared.identity()
                .onVerdict(
                        () -> {
                            DuplicateReplicaActor.recheck(duplicates);
                            leadership.tell(new LeaderManagerMessage.NodeJoined());
                            shared.identity()
                                    .verdict()
                                    .whyStopped()
                                    .map(Duplicate::new)
                                    .ifPresent(self::tell);
                        });
        shared.types()
                .refusal()
                .thenAccept(
                        why ->
                                self.tell(
                                        new GroupActorMessage.BootstrapRejected(
                                                shared.group() + ": " + why)));
        subscribe(context);
    }

    /** Empty while this node must not serve services. */
    private static Optional<ClientWire.Connected> greeting(
            GroupContext shared, ActorRef<ClientWire.ToNode> gateway) {
        boolean leads = shared.published().fence().isPresent();
        return shared.identity()
                .claims(shared.group())
                .map(claims -> new ClientWire.Connected(gateway, leads, claims));
    }

    private static void subscribe(ActorContext<GroupActorMessage> context) {
        ActorRef<ProcessProbes.Ended> ended =
                context.messageAdapter(
                        ProcessProbes.Ended.class, event -> new MemberLost(event.member(), true));
        ActorRef<ProcessProbes.Returned> returned =
                context.messageAdapter(
                        ProcessProbes.Returned.class, event -> new MemberReturned(event.member()));
        EventStream events = Adapter.toClassic(context.getSystem()).eventStream();
        events.subscribe(Adapter.toClassic(ended), ProcessProbes.Ended.class);
        events.subscribe(Adapter.toClassic(returned), ProcessProbes.Returned.class);
        ActorRef<ClusterStateSubscription> subscriptions =
                Cluster.get(context.getSystem()).subscriptions();
        ActorRef<ClusterEvent.MemberEvent> members =
                context.messageAdapter(ClusterEvent.MemberEvent.class, GroupActor::toMessage);
        subscriptions.tell(Subscribe.create(members.narrow(), ClusterEvent.MemberDowned.class));
        subscriptions.tell(Subscribe.create(members.narrow(), ClusterEvent.MemberRemoved.class));
        // No member becomes Up while another member is unreachable.
        subscriptions.tell(Subscribe.create(members.narrow(), ClusterEvent.MemberJoined.class));
        subscriptions.tell(Subscribe.create(members.narrow(), ClusterEvent.MemberWeaklyUp.class));
        subscriptions.tell(Subscribe.create(members.narrow(), ClusterEvent.MemberUp.class));
    }

    private static GroupActorMessage toMessage(ClusterEvent.MemberEvent event) {
        boolean lost =
                event instanceof ClusterEvent.MemberDowned
                        || event instanceof ClusterEvent.MemberRemoved;
        return lost ? new MemberLost(event.member(), false) : new MemberArrived(event.member());
    }

    @Override
    public Receive<GroupActorMessage> createReceive() {
        return newReceiveBuilder()
                .onMessage(GetRefs.class, this::onGetRefs)
                .onMessage(RecoveryFailed.class, this::onRecoveryFailed)
                .onMessage(LeaderFailed.class, m -> stopFailed(m.cause()))
                .onMessage(Duplicate.class, m -> stopMisconfigured(m.cause()))
                .onMessage(ReadOnlyReplicaIsVoter.class, m -> stopMisconfigured(m.cause()))
                .onMessage(
                        GroupActorMessage.BootstrapRejected.class,
                        m -> stopMisconfigured(m.cause()))
                .onMessage(Removed.class, this::onRemoved)
                .onMessage(MemberLost.class, this::onMemberLost)
                .onMessage(MemberReturned.class, this::onMemberReturned)
                .onMessage(MemberArrived.class, this::onMemberArrived)
                .onMessage(LeaderDiscovered.class, this::onLeaderHeard)
                .onMessage(LeaderMoved.class, this::onLeaderMoved)
                .onMessage(GroupActorMessage.Stop.class, m -> onStop())
                .onSignal(ChildFailed.class, failed -> stopFailed(failed.getCause()))
                .onSignal(PostStop.class, signal -> onStopped())
                .build();
    }

    private Behavior<GroupActorMessage> onStop() {
        shutdown.cancel();
        return Behaviors.stopped();
    }

    private Behavior<GroupActorMessage> onStopped() {
        shared.storage().close();
        return this;
    }

    private Behavior<GroupActorMessage> onGetRefs(GetRefs m) {
        m.replyTo().tell(refs);
        return this;
    }

    /** Spares the local actors the wait for a leader on the lost node to time out. */
    private Behavior<GroupActorMessage> onMemberLost(MemberLost m) {
        // A stranger may have the replica id of the leader's node.
        Roles.replicaOf(m.member().getRoles())
                .filter(replica -> !shared.identity().verdict().isStranger(m.member()))
                .map(LeaderManagerMessage.NodeLost::new)
                .ifPresent(refs.leadership()::tell);
        if (m.exited()) {
            String address = m.member().address().toString();
            refs.router().tell(new RouterMessage.ProcessEnded(address));
        }
        return this;
    }

    private Behavior<GroupActorMessage> onMemberReturned(MemberReturned m) {
        String address = m.member().address().toString();
        refs.router().tell(new RouterMessage.ProcessReturned(address));
        return this;
    }

    private Behavior<GroupActorMessage> onLeaderHeard(LeaderDiscovered m) {
        refs.leadership()
                .tell(new LeaderManagerMessage.LeaderDiscovered(m.id(), m.term(), m.leader()));
        // The node has finished starting, and the first failover may come at any time.
        LeaderWarmup.startOnce(getContext(), shared);
        return this;
    }

    private Behavior<GroupActorMessage> onMemberArrived(MemberArrived m) {
        Optional<ReplicaId> replica = Roles.replicaOf(m.member().getRoles());
        if (replica.isPresent()) refs.leadership().tell(new LeaderManagerMessage.NodeJoined());
        return this;
    }

    /** A transient failure, such as a database outage, is retried. Corrupt data is fatal. */
    private Behavior<GroupActorMessage> onRecoveryFailed(RecoveryFailed m) {
        shared.identity().unreadable();
        return PermanentFailure.is(m.cause()) ? stopFailed(m.cause()) : this;
    }

    /** Stops the replica for a misconfiguration that only an operator can fix. */
    private Behavior<GroupActorMessage> stopMisconfigured(String cause) {
        if (isStopping()) return this;
        getContext().getLog().error("{}", cause);
        return stopReplica(new Poisoned(shared.group(), cause), cause);
    }

    private Behavior<GroupActorMessage> onRemoved(Removed m) {
        // The node stops the replica of a partition itself, once the placement table agrees.
        if (isStopping() || shared.isPartition()) return this;
        getContext().getLog().warn("this replica stops: {}", m.cause());
        return stopReplica(
                new io.ringfence.internal.replica.group.Removed(shared.group(), m.cause()),
                m.cause());
    }

    private boolean isStopping() {
        return stopped
                || CoordinatedShutdown.get(getContext().getSystem())
                        .getShutdownReason()
                        .isPresent();
    }

    /** Stops the replica after a permanent error, so that another node can lead. */
    private Behavior<GroupActorMessage> stopFailed(Throwable cause) {
        getContext()
                .getLog()
                .error(
                        "{} of group {} failed permanently",
                        shared.replica(),
                        shared.group(),
                        cause);
        return stopReplica(new Poisoned(shared.group(), cause.toString()), cause.toString());
    }

    /**
     * Stops serving from this replica. If the actor system keeps running, clients on this node can
     * still reach a leader on another node.
     */
    private Behavior<GroupActorMessage> stopReplica(
            CoordinatedShutdown.Reason reason, String cause) {
        if (stopped) return this;
        stopped = true;
        shared.types().stopped();
        shared.identity().stop();
        boolean keepsRunning = shared.isPartition() || hosted.ended(shared.group(), reason);
        // A removed replica has not failed, so it is not reported if its node is about to stop.
        if (keepsRunning || reason instanceof Poisoned) {
            refs.router().tell(new RouterMessage.Poison(cause));
        }
        if (keepsRunning) {
            getContext()
                    .getLog()
                    .warn(
                            "this node continues without {} of group {}",
                            shared.replica(),
                            shared.group());
            leave(false);
        }
        return this;
    }

    private void leave(boolean last) {
        CompletableFuture<Done> done = new CompletableFuture<>();
        refs.leadership().tell(new LeaderManagerMessage.Leave(last, done));
        getContext().pipeToSelf(done, (moved, failure) -> new LeaderMoved(last));
    }

    /** Stops a leader that could not hand over, and then the replica. */
    private Behavior<GroupActorMessage> onLeaderMoved(LeaderMoved m) {
        if (!m.forced()) {
            leave(true);
            return this;
        }
        getContext().unwatch(refs.replica());
        getContext().stop(refs.replica());
        return this;
    }
}
