package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.Members;
import io.ringfence.protocol.Rejection;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.values.LeaderId;
import io.ringfence.protocol.internal.values.LeaderSettings;
import io.ringfence.protocol.internal.values.Roster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/** The state and the actions while the leader's rules handle one message. */
final class LeaderStep {
    private LeaderState state;
    private final List<LeaderAction> actions = new ArrayList<>();
    private boolean appended;

    LeaderStep(LeaderState state) {
        this.state = state;
    }

    LeaderState state() {
        return state;
    }

    void become(LeaderState next) {
        state = next;
    }

    Replication replication() {
        return state.replication().orElseThrow();
    }

    void become(Replication next) {
        state = state.with(next);
    }

    void become(Membership next) {
        become(replication().with(next));
    }

    void become(Election next) {
        state = state.with(next);
    }

    Election election() {
        return state.election();
    }

    Roster roster() {
        return state.seat().roster();
    }

    ReplicaId localReplica() {
        return state.seat().localReplica();
    }

    LeaderSettings settings() {
        return state.seat().settings();
    }

    long now() {
        return state.clock().nowMillis();
    }

    /** Notes that an entry was appended, to be sent at the end of this step. */
    void appended() {
        appended = true;
    }

    boolean hasAppended() {
        return appended;
    }

    void act(LeaderAction action) {
        actions.add(action);
    }

    void send(ReplicaId to, Message message) {
        actions.add(new LeaderAction.Send(to, message));
    }

    /** Publishes each change once. */
    void publish(ServingState serving, RetryState retryState) {
        boolean changed = !serving.equals(state.serving());
        state = state.with(serving, retryState);
        if (changed) actions.add(new LeaderAction.Publish(serving));
    }

    /** Ends the leadership or the campaign. Every pending request gets exactly one response. */
    void stepDown(String reason) {
        end(new ServingState.NotServing(reason), reason, state.retryState().failed());
    }

    /** Steps down for a leadership transfer, and waits one election timeout before a pre-vote. */
    void handOver(String reason) {
        act(new LeaderAction.HandOver(reason));
        stepDown(reason);
        become(state.waiting(now() + settings().electionTimeoutMillis(), state.retryState()));
    }

    /** Steps down for a faster candidate, and backs off so that it has time to start serving. */
    void yieldToRival(String reason) {
        stepDown(reason);
        long pause = settings().electionTimeoutMillis() / 2;
        pause += Math.floorMod(state.clock().chance(), pause + 1);
        become(state.waiting(now() + pause, state.retryState()));
    }

    /** Steps down without counting a failure, so the backoff does not grow. */
    void standBy(String reason) {
        end(new ServingState.NotServing(reason), reason, state.retryState().reset());
    }

    /**
     * Steps down because {@code hearing} follows a live leader, or holds its vote. If that replica
     * has only restarted, the failure count is kept. Otherwise a leader whose replica keeps
     * restarting on a full disk would never transfer its leadership.
     */
    void standBy(LeaderId other, ReplicaId hearing) {
        String reason = NotServingReasons.preVoteBlocked(hearing, other);
        boolean known = !other.equals(LeaderId.SPENT);
        RetryState then = known ? state.retryState().reset() : state.retryState();
        if (known) act(new LeaderAction.End(reason));
        end(new ServingState.NotServing(reason), reason, then);
    }

    /** Steps down permanently. */
    void failPermanently(String cause) {
        end(new ServingState.Poisoned(cause), cause, state.retryState().failed());
    }

    private void end(ServingState now, String reason, RetryState retryState) {
        Optional<Replication> before = state.replication();
        if (before.isPresent()) LeaderLease.end(this);
        publish(now, retryState);
        for (long read : state.reads().all()) {
            act(new LeaderAction.Reject(read, new Rejection.NotServing(reason)));
        }
        before.ifPresent(r -> abandon(r, reason));
        state = state.waiting(now() + pauseMillis(retryState.failures()), retryState);
    }

    /** Deferred requests have no entry, so they are certainly not applied. */
    void rejectDeferred(Rejection why) {
        for (long request : replication().deferred().numbers()) {
            act(new LeaderAction.Reject(request, why));
        }
        become(replication().with(DeferredRequests.NONE));
    }

    private void abandon(Replication r, String reason) {
        rejectDeferred(new Rejection.NotServing(reason));
        act(new LeaderAction.Abandon(r.unsent(), reason));
        for (Membership.Waiting each : r.membership().waiting()) {
            act(new LeaderAction.RespondUnknown(each.request(), reason));
        }
    }

    /** The membership according to the leader's log, committed or not. */
    Members members() {
        return replication().membership().members();
    }

    SortedSet<ReplicaId> knownReplicas() {
        return state.knownReplicas();
    }

    /** Whether this node has reported that the replica's node is not in the cluster. */
    boolean isGone(ReplicaId replica) {
        return !state.present().isEmpty() && !state.present().contains(replica);
    }

    /** Exponential backoff, capped at the election timeout. Half of it is random jitter. */
    long pauseMillis(int times) {
        LeaderSettings settings = settings();
        int doublings = Math.min(times, 10);
        long pause =
                Math.min(settings.backoffMillis() << doublings, settings.electionTimeoutMillis());
        return pause / 2 + Math.floorMod(state.clock().chance(), pause / 2 + 1);
    }

    LeaderDecision decision() {
        return new LeaderDecision(state, actions);
    }
}
