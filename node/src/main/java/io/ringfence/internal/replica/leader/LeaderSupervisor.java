package io.ringfence.internal.replica.leader;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.ringfence.internal.replica.context.PermanentFailure;
import io.ringfence.internal.replica.message.GroupActorMessage;
import io.ringfence.internal.replica.message.LeaderMessage;
import io.ringfence.protocol.internal.values.Failure;

/**
 * Handles exceptions of a leader's actor. After a permanent error the node leaves the cluster, so
 * that another node can lead. After any other error the actor restarts, beginning with a pre-vote.
 */
final class LeaderSupervisor extends BehaviorInterceptor<LeaderMessage, LeaderMessage> {
    private final ActorRef<GroupActorMessage> group;
    private boolean poisoned;

    private LeaderSupervisor(ActorRef<GroupActorMessage> group) {
        super(LeaderMessage.class);
        this.group = group;
    }

    static Behavior<LeaderMessage> of(
            Behavior<LeaderMessage> leader, ActorRef<GroupActorMessage> group) {
        return Behaviors.supervise(Behaviors.intercept(() -> new LeaderSupervisor(group), leader))
                .onFailure(Throwable.class, SupervisorStrategy.restart());
    }

    @Override
    public Behavior<LeaderMessage> aroundReceive(
            TypedActorContext<LeaderMessage> context,
            LeaderMessage message,
            ReceiveTarget<LeaderMessage> target) {
        try {
            return target.apply(context, message);
        } catch (RuntimeException | Error e) {
            // Akka itself handles fatal JVM errors.
            if (e instanceof VirtualMachineError || !PermanentFailure.is(e)) throw e;
            return poison(context.asJava().getSelf(), e);
        }
    }

    /** The leader's state is unchanged, because rules that throw have no side effects. */
    private Behavior<LeaderMessage> poison(ActorRef<LeaderMessage> leader, Throwable e) {
        // Handling the first failure failed too. The node still leaves.
        if (poisoned) return Behaviors.stopped();
        poisoned = true;
        leader.tell(new LeaderMessage.LocalReplicaFailed(new Failure.Permanent(e.toString())));
        group.tell(new GroupActorMessage.LeaderFailed(e));
        return Behaviors.same();
    }
}
