package io.ringfence;

import io.ringfence.api.Consistency;
import io.ringfence.api.EventSourced;
import io.ringfence.api.GroupClient;
import io.ringfence.api.GroupSession;
import io.ringfence.api.OpenedSession;
import io.ringfence.api.Outcome;
import io.ringfence.outbox.Outbox;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.InSession;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.MemberChange;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ServingState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A {@link GroupClient} on a node that hosts a replica of the group. It adds the operations that
 * need such a node, such as the status, membership changes and backups. It is not a {@link
 * io.ringfence.api.Submitter}: to apply a command exactly once, use {@link HostedGroup#submit} or
 * {@link #session()}.
 *
 * <p>This node's replica serves reads of {@link Consistency.Kind#LOCAL} and {@link
 * Consistency.Kind#AT_LEAST}, the former also while there is no leader. Watches receive the changes
 * that this replica has applied, until the actor system terminates. While the node leaves its
 * cluster, watches are {@code Rejected(NotServing)}.
 *
 * @param <C> commands and queries
 * @param <R> replies
 */
public interface GroupHandle<C, R> extends GroupClient<C, R> {
    /**
     * Opens a session for a client that numbers its commands itself, for example behind a gateway.
     * Otherwise use {@link #session()}. Rejected as {@code SessionsFull} when there are too many.
     * Waits like {@link #submit}. Never completes exceptionally.
     */
    CompletionStage<Outcome<OpenedSession>> openSession(Duration within);

    /**
     * Closes a session whose client has no more commands: see {@link GroupSession#close}. {@code
     * Done} also if the session was already closed or had expired. Never completes exceptionally.
     *
     * @param within at most a day
     */
    CompletionStage<Outcome<EntryId>> closeSession(EntryId session, Duration within);

    /**
     * Submits a command in an opened session, which applies it once. A retry with the same number
     * returns the first reply. This method also retries by itself until {@code within} has passed.
     * If an earlier call resulted in {@code Unknown}, a rejection of this call does not prove that
     * the command was not applied. Never completes exceptionally.
     *
     * @param within at most a day
     */
    CompletionStage<Outcome<R>> submit(C command, InSession session, Duration within);

    /**
     * Makes every replica take a snapshot at one entry, which {@code Done} names once it is
     * committed. Each replica takes the snapshot after it applied that entry, and shows it in its
     * status when it is complete, or in {@link ReplicaStatus#snapshotFailure} if it failed. A
     * replica that lags may take a newer snapshot instead. Waits like {@link #submit}. Never
     * completes exceptionally.
     *
     * @param within at most a day
     */
    CompletionStage<Outcome<EntryId>> snapshot(Duration within);

    /**
     * Creates a backup of the state at one entry. Makes every replica take a snapshot, and waits
     * until this node's replica has written it and read it back. If that fails, the outcome is
     * {@code Rejected(Failed)} with the cause. Never completes exceptionally.
     *
     * @param within at most a day; writing a large state takes time
     */
    CompletionStage<Outcome<GroupBackup>> backup(Duration within);

    /**
     * Creates a backup from this replica's snapshot at or after the given index: see {@link
     * #snapshot}. Waits until that snapshot exists. Never completes exceptionally.
     *
     * @param within at most a day
     */
    CompletionStage<Outcome<GroupBackup>> backup(Index from, Duration within);

    /**
     * Makes the leader start a new epoch on the same node. Replicas reject the messages of all
     * earlier epochs from then on. {@code Done} names the first entry of the epoch; the epoch and
     * that entry are durable on a quorum. Commands in flight get one outcome each, as in every
     * leader change. After {@code Unknown}, the new epoch may have started, or may still start.
     * Waits like {@link #submit}. Never completes exceptionally.
     *
     * @param within at most a day
     */
    CompletionStage<Outcome<EntryId>> newEpoch(Duration within);

    /**
     * Transfers leadership to the most up-to-date voter. The leader first completes the requests
     * that it has accepted, and its node stays in the cluster. {@code Done} means that the transfer
     * has started, and names the first entry of the epoch that ends. {@link #subscribeServing} and
     * {@link #status} report the next leader. The outcome is {@code Rejected(Failed)} with the
     * reason if no other replica can lead. Waits like {@link #submit}. Never completes
     * exceptionally.
     *
     * @param within at most a day
     */
    CompletionStage<Outcome<EntryId>> stepDown(Duration within);

    /**
     * Transfers leadership to the given replica. The leader first completes the requests that it
     * has accepted, and its node stays in the cluster. {@code Done} names the first entry of the
     * target's epoch, which is durable on a majority. It is returned at once if the target is
     * already the leader. The outcome is {@code Rejected(Failed)} with the reason if the target
     * cannot vote, or if its node is unreachable. After {@code Unknown}, the transfer may still
     * complete. Never completes exceptionally.
     *
     * @param to the name of a replica
     * @param within at most a day; most often a fraction of a second is enough
     */
    CompletionStage<Outcome<EntryId>> transfer(String to, Duration within);

    /**
     * Activates the state machine version, the types and the data format of the release that all
     * members run. A group with {@code ringfence.activation = manual} waits for this. Afterwards
     * only a group of entities can be rolled back. {@code Done} names a committed entry at which
     * the release is active, also if it was active before, so the call can be repeated. The outcome
     * is {@code Rejected(Failed)} with their names if members are down or run another release.
     * Never completes exceptionally.
     *
     * @param within at most a day
     */
    CompletionStage<Outcome<EntryId>> activate(Duration within);

    /**
     * The members of the group. {@code Done} names the entry that changed them last, 0/0 when they
     * never changed. Waits like {@link #query}. Never completes exceptionally.
     *
     * @param within at most a day
     */
    CompletionStage<Outcome<Members>> members(Duration within);

    /**
     * Calls {@link #change(MemberChange, Optional, Duration)} without a condition on the current
     * members.
     */
    default CompletionStage<Outcome<Members>> change(MemberChange change, Duration within) {
        return change(change, Optional.empty(), within);
    }

    /**
     * Changes the members of the group while it serves. {@code Done}, with the members after it,
     * means that the change is committed; a repeated request completes at once. A new voter must
     * first catch up with the log. The outcome is {@code Rejected(Failed)} with the reason if
     * nothing was changed. After {@code Unknown}, check the {@link #members}. Never completes
     * exceptionally.
     *
     * @param ifAt only if this entry changed the members last; empty for any
     * @param within at most a day
     */
    CompletionStage<Outcome<Members>> change(
            MemberChange change, Optional<EntryId> ifAt, Duration within);

    /**
     * Runs a task whenever this node leads the group, until the registration is closed or the actor
     * system terminates. Register it on every node that may lead.
     *
     * @param name for the task's thread, and for the log
     */
    Registration whileLeading(String name, LeaderTask task);

    /**
     * Delivers an outbox whenever this node leads the group, until the registration is closed or
     * the actor system terminates. Register it on every node that may lead.
     *
     * @param machine the group's state machine, which gives the type of the events
     * @throws IllegalArgumentException when the group has another state machine, or the outbox
     *     already has a handler on this node
     */
    <E> Registration deliver(EventSourced<?, C, E, R> machine, Outbox<E, C> outbox);

    /**
     * The outboxes that contain events or have a handler, as the leader's node sees them. Waits
     * like {@link #query}. Never completes exceptionally.
     *
     * @param within at most a day
     */
    CompletionStage<Outcome<List<OutboxStatus>>> outboxes(Duration within);

    /**
     * Removes events from an outbox without delivering them. A call of the handler that is in
     * flight is abandoned: it may still succeed, but its command is dropped. Waits like {@link
     * #submit}. Never completes exceptionally.
     *
     * @param upTo the last entry whose events are removed, such as {@link OutboxStatus#oldest}
     * @param within at most a day
     */
    CompletionStage<Outcome<EntryId>> skip(String outbox, EntryId upTo, Duration within);

    /**
     * Like {@link #skip(String, EntryId, Duration)}, but keeps the later events of that entry. For
     * the event {@code 3/1207.1}, pass the entry {@code 3/1207} and the position 1.
     *
     * @param position of the last event that is removed, such as {@link
     *     OutboxStatus#oldestPosition}
     */
    CompletionStage<Outcome<EntryId>> skip(
            String outbox, EntryId upTo, int position, Duration within);

    /**
     * Resumes an outbox that has {@linkplain OutboxStatus#stopped stopped} at the position of its
     * read model, which then belongs to this group. Events that the read model has lost stay lost.
     * Rejected unless the outbox has stopped, and done once it has resumed. Never completes
     * exceptionally.
     *
     * @param within at most a day
     */
    CompletionStage<Outcome<EntryId>> acceptPosition(String outbox, Duration within);

    /**
     * Appends dead letters to their outbox again, with the keys that they had. Waits like {@link
     * #submit}. Never completes exceptionally.
     *
     * @param event the {@code Published.key} of one dead letter, or its id, such as {@code
     *     3/1207.0}; empty for all
     * @param within at most a day
     */
    CompletionStage<Outcome<EntryId>> retryDeadLetters(
            String outbox, Optional<String> event, Duration within);

    /** Like {@link #retryDeadLetters}, but removes the dead letters. This cannot be undone. */
    CompletionStage<Outcome<EntryId>> dropDeadLetters(
            String outbox, Optional<String> event, Duration within);

    /**
     * What this node knows about its own replica and the leader. Completes exceptionally only when
     * the node stops.
     */
    CompletionStage<ReplicaStatus> status();

    /**
     * What this node knows about every replica; for unreachable ones, the last known state.
     * Completes exceptionally only when the node stops.
     */
    CompletionStage<List<ReplicaStatus>> cluster();

    /** Whether the group serves, as far as this node knows. */
    ServingState serving();
}
