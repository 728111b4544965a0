package io.ringfence.internal.replica.core;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.ringfence.api.Outcome;
import io.ringfence.internal.replica.context.DataOwnership;
import io.ringfence.internal.replica.message.GroupActorMessage;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.protocol.Rejection;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs a replica while this process owns its data. After losing ownership, the replica waits to
 * regain it, and replays its journal, because another process may have written to it. The actor
 * reference stays valid.
 */
public final class OwnedReplica {
    /** This process owns the replica's data now. */
    private record Owned(DataOwnership.Held held) implements ReplicaMessage {}

    /** Another process owns the data; {@code by} is a message for the operator. */
    private record Taken(String by) implements ReplicaMessage {}

    /** This process no longer owns the data, or cannot be sure that it does. */
    record Lost(String cause) implements ReplicaMessage {}

    /** Thrown to restart the replica, which then replays its journal. */
    static final class DataLost extends RuntimeException {
        DataLost(String cause) {
            super(cause);
        }
    }

    private OwnedReplica() {}

    /**
     * @param data supplies the current ownership of the replica's data, or the next one
     * @param replica creates the replica's behavior for an ownership
     * @param siblings the group actor is notified if another process has taken the data permanently
     */
    public static Behavior<ReplicaMessage> create(
            Supplier<CompletionStage<DataOwnership.Held>> data,
            Function<DataOwnership.Held, Behavior<ReplicaMessage>> replica,
            ReplicaActor.Siblings siblings) {
        return Behaviors.supervise(
                        Behaviors.<ReplicaMessage>setup(
                                context -> awaitOwnership(context, data, replica, siblings)))
                .onFailure(DataLost.class, SupervisorStrategy.restart().withLoggingEnabled(false));
    }

    private static Behavior<ReplicaMessage> awaitOwnership(
            ActorContext<ReplicaMessage> context,
            Supplier<CompletionStage<DataOwnership.Held>> data,
            Function<DataOwnership.Held, Behavior<ReplicaMessage>> replica,
            ReplicaActor.Siblings siblings) {
        ActorRef<ReplicaMessage> self = context.getSelf();
        data.get()
                .whenComplete(
                        (held, failure) ->
                                self.tell(
                                        failure == null
                                                ? new Owned(held)
                                                : new Taken(failure.getMessage())));
        // Other messages are lost meanwhile, as for any replica that is down: leaders resend them.
        return Behaviors.receive(ReplicaMessage.class)
                .onMessage(
                        Owned.class,
                        m -> {
                            m.held().lost().thenAccept(cause -> self.tell(new Lost(cause)));
                            return replica.apply(m.held());
                        })
                .onMessage(
                        Taken.class,
                        m -> {
                            siblings.group().tell(new GroupActorMessage.Duplicate(m.by()));
                            return Behaviors.same();
                        })
                .onMessage(
                        ReplicaMessage.ToMachine.class,
                        m -> whileWaiting(m, siblings.leaderRequests()))
                .onAnyMessage(ignored())
                .build();
    }

    /** The leader on this node sends these messages only once. */
    private static Behavior<ReplicaMessage> whileWaiting(
            ReplicaMessage.ToMachine message, LocalLeaderRequests leaderRequests) {
        if (message instanceof ReplicaMessage.HandOverState m) {
            leaderRequests.state(Optional.of(m));
        } else if (message instanceof ReplicaMessage.ReportResults m) {
            leaderRequests.results(m);
        } else if (message instanceof ReplicaMessage.RunQuery m) {
            String reason = "the replica on this node waits for the lock on its data";
            LeaderReservations.respond(m, new Outcome.Rejected<>(new Rejection.NotServing(reason)));
        }
        return Behaviors.same();
    }

    /**
     * Accepts any type, because the journal and the snapshot store may still respond to the
     * previous behavior, and their responses are not replica messages.
     */
    private static <T> akka.japi.function.Function<T, Behavior<T>> ignored() {
        return message -> Behaviors.same();
    }
}
