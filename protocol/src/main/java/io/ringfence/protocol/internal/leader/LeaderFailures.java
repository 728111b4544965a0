package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.internal.message.Response;
import io.ringfence.protocol.internal.values.Failure;
import io.ringfence.protocol.internal.values.LeaderPhase;
import java.util.Optional;

/**
 * Handles a leader's errors. A transient error of the local replica is retried with exponential
 * backoff and jitter, for at most {@value #BUDGET_MILLIS} ms and never longer than the check-quorum
 * interval. After that the leader steps down. It steps down at once if another leader was elected.
 * A permanent error stops it for good.
 */
final class LeaderFailures {
    static final long BUDGET_MILLIS = 1_400;

    private final LeaderElection election;
    private final LeaderRecovery recovery;
    private final LeaderReplication replication;

    LeaderFailures(
            LeaderElection election, LeaderRecovery recovery, LeaderReplication replication) {
        this.election = election;
        this.recovery = recovery;
        this.replication = replication;
    }

    void onLocalReplicaFailed(LeaderStep step, Failure failure) {
        if (failure instanceof Failure.Transient f) scheduleRetry(step, f.reason());
        else react(step, failure);
    }

    /** Handles a failure that is not retried. */
    static void react(LeaderStep step, Failure failure) {
        if (failure instanceof Failure.Superseded f) step.yieldToRival(f.reason());
        else if (failure instanceof Failure.Permanent f) step.failPermanently(f.cause());
        else throw new AssertionError("no reaction to " + failure);
    }

    /** Schedules one retry for any number of failures. A waiting leader retries anyway. */
    private static void scheduleRetry(LeaderStep step, String reason) {
        if (step.state().phase() == LeaderPhase.WAITING) return;
        RetryState retryState = step.state().retryState();
        Optional<RetryState.Retry> last = retryState.retry();
        if (last.isPresent() && !last.get().tried()) return;
        long since = last.map(RetryState.Retry::sinceMillis).orElse(step.now());
        int attempts = last.map(RetryState.Retry::attempts).orElse(0);
        long dueAt = step.now() + step.pauseMillis(attempts);
        Index lacking = LocalReplicaFailure.lacking(step);
        RetryState.Retry next =
                new RetryState.Retry(since, attempts + 1, dueAt, false, lacking, reason);
        step.become(step.state().with(retryState.due(next)));
    }

    /** A replica may be readable but not writable, so only a write proves that it has recovered. */
    void onLocalReplicaResponse(LeaderStep step, Response m) {
        RetryState retryState = step.state().retryState();
        boolean tried = retryState.retry().filter(RetryState.Retry::tried).isPresent();
        if (tried && provesRecovery(step, m)) {
            step.become(step.state().with(retryState.recovered()));
        }
    }

    private static boolean provesRecovery(LeaderStep step, Response m) {
        if (m instanceof Response.StreamOpened || m instanceof Response.VoteHeld) return false;
        if (m instanceof Response.StreamUnknown || m instanceof Response.Mismatch) return false;
        if (!(m instanceof Response.Appended a) || !step.state().phase().replicates()) return true;
        Replication r = step.replication();
        Index known = r.progress().get(step.localReplica()).match();
        return a.match().isAfter(known) || a.match().equals(r.log().lastId().index());
    }

    void onTick(LeaderStep step) {
        RetryState retryState = step.state().retryState();
        if (retryState.retry().isEmpty()) return;
        RetryState.Retry retry = retryState.retry().get();
        long budget = Math.min(BUDGET_MILLIS, step.settings().checkQuorumMillis());
        if (step.now() - retry.sinceMillis() >= budget) {
            String localReplica = "the local replica " + step.localReplica();
            LocalReplicaFailure.stepDown(
                    step, localReplica + " failed for " + budget + " ms: " + retry.reason());
        } else if (!retry.tried() && step.now() >= retry.dueAtMillis()) {
            step.become(step.state().with(retryState.tried()));
            repeat(step);
        }
    }

    /** Retries the request of the current phase. */
    private void repeat(LeaderStep step) {
        LeaderPhase phase = step.state().phase();
        if (phase.replicates()) replication.reopenLocalStream(step);
        else if (phase == LeaderPhase.RECOVERING) recovery.retry(step);
        else election.sendRequests(step);
    }
}
