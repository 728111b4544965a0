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
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ServingState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A group on a node that hosts a replica of it: what any {@link GroupClient} does, and what needs
 * the node, such as its status and an operator's requests.
 *
 * <p>This node's replica answers reads of {@link Consistency.Kind#LOCAL} and {@link
 * Consistency.Kind#AT_LEAST}, the former also while nobody leads. Changes are told as it applied
 * them, until the actor system ends; while the node leaves its cluster they are {@code
 * Rejected(NotServing)}.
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
     * Done} also when it had ended before. Never completes exceptionally.
     *
     * @param within at most a day
     */
    default CompletionStage<Outcome<EntryId>> closeSession(EntryId session, Duration within) {
        Rejection none = new Rejection.BadRequest("this handle cannot close sessions; they expire");
        return CompletableFuture.completedFuture(new Outcome.Rejected<>(none));
    }

    /**
     * Has a command of an opened session applied once: sent again with the same number, it gives
     * the answer that it gave the first time. It is sent again from here as well, until {@code
     * within} is over. What an earlier call came to that was {@code Unknown}, a rejection of this
     * one does not tell. Never completes exceptionally.
     *
     * @param within at most a day
     */
    CompletionStage<Outcome<R>> submit(C command, InSession session, Duration within);

    /**
     * Makes every replica take a snapshot at one entry, which {@code Done} names once it is
     * committed. Each replica takes the snapshot after it applied that entry, and shows it in its
     * status when it is complete, or in {@link ReplicaStatus#snapshotFailure} if it failed. One
     * that is behind may take a newer one instead. Waits like {@link #submit}. Never completes
     * exceptionally.
     *
     * @param within at most a day
     */
    CompletionStage<Outcome<EntryId>> snapshot(Duration within);

    /**
     * The whole state right after one entry, for a file. Makes every replica take a snapshot, and
     * waits until this node's replica has written it and read it back. If that fails, the outcome
     * is {@code Rejected(Failed)} with the cause. Never completes exceptionally.
     *
     * @param within at most a day; a large state is written for a while
     */
    default CompletionStage<Outcome<GroupBackup>> backup(Duration within) {
        Rejection none = new Rejection.BadRequest("this handle does not support backups");
        return CompletableFuture.completedFuture(new Outcome.Rejected<>(none));
    }

    /**
     * The same from the snapshot that this node's replica has at that index or behind it: see
     * {@link #snapshot}. Waits until there is one. Never completes exceptionally.
     *
     * @param within at most a day
     */
    default CompletionStage<Outcome<GroupBackup>> backup(Index from, Duration within) {
        return backup(within);
    }

    /**
     * Has the leader that serves begin a new epoch, on its own node: whatever a leader of an older
     * one still says is fenced from then on. {@code Done} names the entry that the epoch began
     * with: the epoch is durable on a quorum, and so is that entry. Commands under way get their
     * one outcome, as with every change of leader; after {@code Unknown} the new epoch may have
     * begun, or may yet. Waits like {@link #submit}. Never completes exceptionally.
     *
     * @param within at most a day
     */
    default CompletionStage<Outcome<EntryId>> newEpoch(Duration within) {
        return promote(within);
    }

    /**
     * The same as {@link #newEpoch}.
     *
     * @deprecated it promotes no replica: use {@link #newEpoch}
     */
    @Deprecated
    CompletionStage<Outcome<EntryId>> promote(Duration within);

    /**
     * Moves the leader to the voter that has most of its log. It first answers what it accepted;
     * its node stays in the cluster. {@code Done} means that this has begun, and names the first
     * entry of the epoch that ends. {@link #subscribeServing} and {@link #status} tell who leads
     * next. Rejected, as {@code Failed} with a sentence, when nobody else could lead. Waits like
     * {@link #submit}. Never completes exceptionally.
     *
     * @param within at most a day
     */
    CompletionStage<Outcome<EntryId>> stepDown(Duration within);

    /**
     * Moves the leader to the node of that replica. It first answers what it accepted; its node
     * stays in the cluster. {@code Done} names the first entry of the target's epoch, which is
     * durable on a majority. It comes at once if the target leads already. Rejected, as {@code
     * Failed} with a sentence, when the target is not a voter or has no vote, or when its node is
     * away. After {@code Unknown} the leader may still be on its way. Never completes
     * exceptionally.
     *
     * @param to the name of a replica
     * @param within at most a day; most often a fraction of a second is enough
     */
    CompletionStage<Outcome<EntryId>> transfer(String to, Duration within);

    /**
     * The members of the group. {@code Done} names the entry that changed them last, 0/0 when they
     * never changed. Waits like {@link #query}. Never completes exceptionally.
     *
     * @param within at most a day
     */
    default CompletionStage<Outcome<Members>> members(Duration within) {
        Rejection none = new Rejection.BadRequest("this handle cannot list the members");
        return CompletableFuture.completedFuture(new Outcome.Rejected<>(none));
    }

    /** {@link #change(MemberChange, Optional, Duration)} whoever the members are now. */
    default CompletionStage<Outcome<Members>> change(MemberChange change, Duration within) {
        return change(change, Optional.empty(), within);
    }

    /**
     * Changes the members of the group while it serves. {@code Done}, with the members after it,
     * means that the change is committed; asked for again, it is done at once. It waits until a
     * replica that is to vote has the whole log. Rejected, as {@code Failed} with a sentence, when
     * nothing was changed. After {@code Unknown} ask for the {@link #members}. Never completes
     * exceptionally.
     *
     * @param ifAt only if this entry changed the members last; empty for any
     * @param within at most a day
     */
    default CompletionStage<Outcome<Members>> change(
            MemberChange change, Optional<EntryId> ifAt, Duration within) {
        Rejection none = new Rejection.BadRequest("this handle cannot change the members");
        return CompletableFuture.completedFuture(new Outcome.Rejected<>(none));
    }

    /**
     * Runs a task whenever this node leads the group, until the registration is closed or the actor
     * system ends. Register it on every node that may lead.
     *
     * @param name for the task's thread, and for the log
     */
    default Registration whileLeading(String name, LeaderTask task) {
        throw new UnsupportedOperationException("this handle runs no tasks");
    }

    /**
     * Delivers an outbox whenever this node leads the group, until the registration is closed or
     * the actor system ends. Register it on every node that may lead.
     *
     * @param machine the group's state machine, which gives the type of the events
     * @throws IllegalArgumentException when the group has another state machine, or the outbox
     *     already has a handler on this node
     */
    default <E> Registration deliver(EventSourced<?, C, E, R> machine, Outbox<E, C> outbox) {
        throw new UnsupportedOperationException("this handle delivers no outboxes");
    }

    /**
     * The outboxes that contain events or have a handler, as the leader's node sees them. Waits
     * like {@link #query}. Never completes exceptionally.
     *
     * @param within at most a day
     */
    default CompletionStage<Outcome<List<OutboxStatus>>> outboxes(Duration within) {
        Rejection none = new Rejection.BadRequest("this handle has no outboxes");
        return CompletableFuture.completedFuture(new Outcome.Rejected<>(none));
    }

    /**
     * Removes events from an outbox without delivering them. A call of the handler that is in
     * flight may still succeed, but its command is dropped. Waits like {@link #submit}. Never
     * completes exceptionally.
     *
     * @param upTo the last entry whose events are removed, such as {@link OutboxStatus#oldest}
     * @param within at most a day
     */
    default CompletionStage<Outcome<EntryId>> skip(String outbox, EntryId upTo, Duration within) {
        Rejection none = new Rejection.BadRequest("this handle has no outboxes");
        return CompletableFuture.completedFuture(new Outcome.Rejected<>(none));
    }

    /**
     * What this node knows about its own replica and the leader. Completes exceptionally only when
     * the node ends.
     */
    CompletionStage<ReplicaStatus> status();

    /**
     * What this node knows about every replica; for unreachable ones, the last known state.
     * Completes exceptionally only when the node ends.
     */
    CompletionStage<List<ReplicaStatus>> cluster();

    /** The longest time without a leader that this node's settings allow. */
    FailoverBound failoverBound();

    /** Whether the group serves, as far as this node knows. */
    ServingState serving();
}
