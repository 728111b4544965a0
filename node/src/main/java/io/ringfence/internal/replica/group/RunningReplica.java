package io.ringfence.internal.replica.group;

import akka.actor.typed.ActorRef;
import io.ringfence.GroupHandle;
import io.ringfence.LeaderTask;
import io.ringfence.Registration;
import io.ringfence.api.Outcome;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.client.Requester;
import io.ringfence.api.internal.wire.Operation;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.delivery.LeaderTaskRunner;
import io.ringfence.internal.replica.message.GroupActorMessage;
import io.ringfence.internal.replica.message.LeaderManagerMessage;
import io.ringfence.internal.replica.message.MembersFormat;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.log.MemberHistory;
import io.ringfence.protocol.internal.message.Local.GroupRelease;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.values.Roster;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A replica that runs on this node.
 *
 * @param actor the parent of its actors
 * @param requester sends requests past the checks of the handle
 * @param machine reads by the defaults that the group has stored
 */
public record RunningReplica<C, R>(
        GroupContext shared,
        GroupHandle<C, R> handle,
        ActorRef<GroupActorMessage> actor,
        GroupActorMessage.Refs refs,
        Requester<C, R> requester,
        StateMachine<?, C, R> machine) {
    /** Starts and stops the replicas of partitions. */
    public interface Starter {
        /**
         * Blocks for a moment.
         *
         * @param peers the replicas that the placement table names now
         */
        <C, R> RunningReplica<C, R> start(
                StateMachine<?, C, R> machine,
                Roster roster,
                Supplier<Set<ReplicaId>> peers,
                Supplier<GroupRelease> activated);

        /** Completes when all actors have stopped, and the replica's metrics are removed. */
        CompletionStage<?> stop(RunningReplica<?, ?> replica);
    }

    /** The members as of the commit index of the leader on this node. */
    public record Led(
            Members committed,
            Members latest,
            Set<ReplicaId> promoted,
            long epoch,
            long commitIndex) {}

    /** Unlike the tasks of the application, this one also runs in the trial of a backup. */
    public Registration runWhileLeading(String name, LeaderTask task) {
        return LeaderTaskRunner.start(
                shared.group() + "-" + name,
                task,
                shared.published(),
                shared.settings().groups().slowCall());
    }

    public boolean leads() {
        return shared.published().fence().isPresent();
    }

    /** Empty unless this node's leader serves, and the replica knows that. */
    public Optional<Led> led() {
        Optional<EntryId> fence = shared.published().fence();
        Optional<PublishedState.View> view = shared.published().replica();
        if (fence.isEmpty() || view.isEmpty()) return Optional.empty();
        ReplicaState state = view.get().state();
        Index commit = view.get().applied().index();
        if (commit.isBefore(fence.get().index())) return Optional.empty();
        MemberHistory history = state.log().memberHistory();
        return state.founding()
                .map(
                        group ->
                                new Led(
                                        history.members(group, commit),
                                        history.members(group),
                                        history.promoted(group),
                                        fence.get().epoch().value(),
                                        commit.value()));
    }

    public boolean isRecoverySource() {
        return shared.published()
                .replica()
                .filter(view -> view.state().isRecoverySource())
                .isPresent();
    }

    /** Makes the leader on this node look for the nodes of its group again. */
    public void peersChanged() {
        refs.leadership().tell(new LeaderManagerMessage.NodeJoined());
    }

    public CompletionStage<Outcome<Payload>> change(
            MemberChange change, EntryId ifAt, Duration within) {
        Payload request = MembersFormat.encode(change, Optional.of(ifAt));
        return requester.send(new Operation.ChangeMembers(request), within);
    }
}
