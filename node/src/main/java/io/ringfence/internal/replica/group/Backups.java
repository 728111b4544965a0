package io.ringfence.internal.replica.group;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.ringfence.GroupBackup;
import io.ringfence.SnapshotFailure;
import io.ringfence.api.Outcome;
import io.ringfence.api.internal.client.Callbacks;
import io.ringfence.api.internal.client.Deadline;
import io.ringfence.internal.replica.context.GroupContext;
import io.ringfence.internal.replica.context.PublishedState;
import io.ringfence.internal.replica.message.ReplicaMessage;
import io.ringfence.persistence.internal.snapshot.BackupHeader;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.internal.log.Snapshot;
import io.ringfence.protocol.internal.replica.ReplicaState;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Waits until this node's replica has a recent enough snapshot, and opens it as a backup. */
record Backups(
        ActorSystem<?> system,
        GroupContext shared,
        ActorRef<ReplicaMessage> replica,
        Callbacks callbacks) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    CompletableFuture<Outcome<GroupBackup>> from(Index index, Deadline deadline) {
        CompletableFuture<Outcome<GroupBackup>> outcome = new CompletableFuture<>();
        poll(index, deadline, outcome);
        return outcome;
    }

    private void poll(
            Index index, Deadline deadline, CompletableFuture<Outcome<GroupBackup>> outcome) {
        Optional<GroupBackup> backup = backup(index);
        Optional<SnapshotFailure> failure =
                shared.published().snapshotFailure().filter(f -> !f.at().index().isBefore(index));
        if (backup.isPresent()) {
            outcome.complete(new Outcome.Done<>(backup.get(), backup.get().at()));
        } else if (failure.isPresent()) {
            String reason = shared.replica() + ": " + failure.get().reason();
            outcome.complete(new Outcome.Rejected<>(new Rejection.Failed(reason)));
        } else if (deadline.isOver()) {
            outcome.complete(new Outcome.Rejected<>(new Rejection.NotServing(reason(index))));
        } else {
            system.scheduler()
                    .scheduleOnce(
                            POLL_INTERVAL,
                            () -> poll(index, deadline, outcome),
                            system.executionContext());
        }
    }

    private String reason(Index index) {
        return healthyState().isPresent()
                ? "%s has not yet written the state at index %s: try again soon"
                        .formatted(shared.replica(), index)
                : shared.replica() + " does not have the state of the group: ask another node";
    }

    /** Empty while the replica is recovering or uninitialized. */
    private Optional<ReplicaState> healthyState() {
        return shared.published()
                .replica()
                .map(PublishedState.View::state)
                .filter(s -> s.standing().isVoter());
    }

    /** The state machine has reached a snapshot only if it decoded it, or wrote and verified it. */
    private boolean isVerified(Snapshot snapshot) {
        return shared.published()
                .replica()
                .filter(view -> !view.applied().index().isBefore(snapshot.index()))
                .isPresent();
    }

    private Optional<GroupBackup> backup(Index index) {
        Optional<ReplicaState> state = healthyState();
        Optional<Snapshot> newest =
                state.flatMap(ReplicaState::snapshot)
                        .filter(s -> !s.index().isBefore(index))
                        .filter(this::isVerified);
        return newest.map(
                snapshot ->
                        new LocalBackup(
                                replica,
                                callbacks,
                                new BackupHeader(
                                        shared.group(),
                                        state.get().founding().orElseThrow(),
                                        snapshot)));
    }
}
