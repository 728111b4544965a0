package io.ringfence.internal.replica.leader;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.internal.replica.message.RouterMessage;
import io.ringfence.internal.replica.message.WireSerializer;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.message.Message;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs a failover in memory, once per JVM. A takeover needs some hundred classes that a follower
 * has not loaded, and loading them takes longer than the election itself.
 *
 * <p>After {@link RulesWarmup}, this actor starts a {@link LeaderActor} of a group of one, and
 * plays its replica, its manager and a router. Nothing is written, logged, or sent to another node.
 */
public final class LeaderWarmup extends AbstractBehavior<Object> {
    private static final AtomicBoolean STARTED = new AtomicBoolean();

    private final MemoryReplica replica;
    private final WireSerializer serializer;
    private final ActorRef<LeaderMessage> leader;
    private final ActorRef<RouterMessage> outcomes;

    /** Starts the warm-up once, as a child on another thread. A sole voter needs none. */
    public static void startOnce(ActorContext<?> parent, GroupContext group) {
        boolean alone = group.members().voters().equals(Set.of(group.replica()));
        if (alone || STARTED.getAndSet(true)) return;
        parent.spawnAnonymous(
                create(group.settings(), parent.getSystem().ignoreRef()),
                DispatcherSelector.blocking());
    }

    /** Sends the outcomes of the warm-up commands to {@code outcomes}. */
    static Behavior<Object> create(Settings settings, ActorRef<RouterMessage> outcomes) {
        return Behaviors.setup(
                context -> {
                    RulesWarmup.run(settings.leader());
                    return new LeaderWarmup(context, GroupContext.forWarmup(settings), outcomes);
                });
    }

    private LeaderWarmup(
            ActorContext<Object> context, GroupContext shared, ActorRef<RouterMessage> outcomes) {
        super(context);
        this.outcomes = outcomes;
        long timeoutMillis = shared.settings().leader().electionTimeoutMillis();
        this.replica = new MemoryReplica(shared.roster(), shared.replica(), timeoutMillis);
        this.serializer =
                new WireSerializer((ExtendedActorSystem) Adapter.toClassic(context.getSystem()));
        ActorRef<Object> self = context.getSelf();
        LeaderActor.Siblings siblings =
                new LeaderActor.Siblings(self.narrow(), self.narrow(), self.narrow());
        FailoverTimeline.Loss loss = new FailoverTimeline.Loss(shared.replica().name(), 0);
        FailoverTimeline timeline = FailoverTimeline.startingNow(shared, Optional.of(loss));
        this.leader =
                context.spawnAnonymous(
                        LeaderActor.create(shared, siblings, timeline, Optional.empty()),
                        DispatcherSelector.sameAsParent());
        context.watch(leader);
    }

    @Override
    public Receive<Object> createReceive() {
        return newReceiveBuilder()
                .onMessage(ReplicaMessage.Deliver.class, m -> onDeliver(m.message()))
                .onMessage(ReplicaMessage.ReportResults.class, m -> onServing())
                .onMessage(RouterMessage.SettledAll.class, this::onSettled)
                // Messages to the manager need no reaction.
                .onAnyMessage(m -> this)
                .onSignal(Terminated.class, m -> Behaviors.stopped())
                .build();
    }

    private Behavior<Object> onDeliver(Message message) {
        replica.deliver(message).forEach(answer -> leader.tell(new LeaderMessage.Answered(answer)));
        if (message instanceof Message.Append m) {
            List<EntryId> entries = m.entries().stream().map(Entry::id).toList();
            leader.tell(
                    new LeaderMessage.Results(entries.stream().map(LeaderWarmup::done).toList()));
        }
        return this;
    }

    private static LeaderMessage.Result done(EntryId entry) {
        return new LeaderMessage.Result(entry, new Outcome.Done<>(Payload.EMPTY, entry), false);
    }

    /** Requests wait during a failover, so they arrive and are answered in batches. */
    private Behavior<Object> onServing() {
        leader.tell((LeaderMessage) copy(new LeaderMessage.Batch(List.of(submit(1), submit(2)))));
        return this;
    }

    private LeaderMessage.Request submit(long id) {
        ActorRef<RouterMessage> router = getContext().getSelf().narrow();
        return new LeaderMessage.Request(
                id, router, new Operation.Command(Payload.utf8("command")));
    }

    private Behavior<Object> onSettled(RouterMessage.SettledAll m) {
        outcomes.tell((RouterMessage) copy(m));
        leader.tell(new LeaderMessage.Stop());
        return this;
    }

    private Object copy(Object message) {
        return serializer.fromBinary(serializer.toBinary(message), serializer.manifest(message));
    }
}
