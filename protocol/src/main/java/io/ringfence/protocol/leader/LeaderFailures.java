package io.ringfence.protocol.leader;

import io.ringfence.protocol.Failure;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.LeaderPhase;
import io.ringfence.protocol.message.Response;
import java.util.Optional;

/**
 * Decides what a leader does about an error. A transient error of its local replica is retried,
 * with a pause that doubles and is partly random, for {@value #BUDGET_MILLIS} ms at most and never
 * longer than a leader may be without a quorum. After that it steps down, and at once if another
 * leader was elected. A permanent error ends it for good.
 */
final class LeaderFailures {
    /** How long a local replica may fail. */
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
        if (failure instanceof Failure.Transient f) tryAgain(step, f.reason());
        else react(step, failure);
    }

    /** Reacts to a permanent failure. */
    static void react(LeaderStep step, Failure failure) {
        if (failure instanceof Failure.Superseded f) step.makeWay(f.reason());
        else if (failure instanceof Failure.Permanent f) step.poison(f.cause());
        else throw new AssertionError("no reaction to " + failure);
    }

    /** A waiting leader probes anyway. Several failures lead to one retry. */
    private static void tryAgain(LeaderStep step, String reason) {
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

    /**
     * A local replica that can be read and not written is not well: only what it wrote shows that.
     */
    void onLocalReplicaAnswered(LeaderStep step, Response m) {
        RetryState retryState = step.state().retryState();
        boolean tried = retryState.retry().filter(RetryState.Retry::tried).isPresent();
        if (tried && showsThatItIsWell(step, m)) step.become(step.state().with(retryState.well()));
    }

    private static boolean showsThatItIsWell(LeaderStep step, Response m) {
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

    /** The step that the leader is at. */
    private void repeat(LeaderStep step) {
        LeaderPhase phase = step.state().phase();
        if (phase.replicates()) replication.reopenLocalStream(step);
        else if (phase == LeaderPhase.RECOVERING) recovery.retry(step);
        else election.ask(step);
    }
}
