package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.internal.log.Log;
import io.ringfence.protocol.internal.log.SpeculativeState;
import io.ringfence.protocol.internal.message.MachineMessage.StateTaken;
import io.ringfence.protocol.internal.replica.SafetyRules;
import io.ringfence.protocol.internal.values.LeaderPhase;
import java.util.Optional;

/** Starts serving once the no-op entry is committed and the local replica can answer clients. */
final class LeaderReadiness {
    private final SafetyRules rules;
    private final Optional<SpeculativeState> initialState;

    /**
     * @param initialState the speculative state that every leader starts with; empty if the leader
     *     gets it from the local state machine
     */
    LeaderReadiness(SafetyRules rules, Optional<SpeculativeState> initialState) {
        this.rules = rules;
        this.initialState = initialState;
    }

    Optional<SpeculativeState> initialState() {
        return initialState;
    }

    /**
     * Called after the first entry of the epoch is appended, and after a new group's activation.
     */
    void start(LeaderStep step) {
        Replication r = step.replication();
        if (!rules.runsIn(r.log().format())) return;
        if (initialState.isEmpty()) requestState(step);
        else if (rules.mayServe(r.fence(), r.commitIndex())) serve(step);
    }

    /** A new group has its data format only after the no-op entry. */
    private void requestState(LeaderStep step) {
        Log log = step.replication().log();
        Index fence = step.replication().fence();
        EntryId at = rules.runsIn(log.format(fence)) ? log.idAt(fence).orElseThrow() : log.lastId();
        step.act(new LeaderAction.TakeState(at));
    }

    void onStateTaken(LeaderStep step, StateTaken m) {
        if (!step.state().phase().replicates()) return;
        Replication r = step.replication();
        // A stale state may predate the decisions of other leaders.
        if (r.ahead().isPresent() || m.at().index().isBefore(r.fence())) return;
        // The entries after that state may have been compacted meanwhile.
        if (!r.log().holds(m.at())) {
            requestState(step);
            return;
        }
        if (!rules.runsIn(r.log().format(m.at().index()))) return;
        step.become(r.ahead(m.at(), m.state()));
        serveIfReady(step);
    }

    /**
     * The local replica responds to the clients, so the leader does not serve while that replica
     * cannot write, lacks a snapshot, or has halted.
     */
    void serveIfReady(LeaderStep step) {
        if (step.state().phase() != LeaderPhase.FENCING) return;
        Replication r = step.replication();
        Progress here = r.progress().get(step.localReplica());
        boolean written = !here.match().isBefore(r.fence());
        if (!written || !rules.mayServe(r.fence(), r.commitIndex())) return;
        Optional<String> obstacle = LeaderVersions.obstacle(step, here);
        if (obstacle.isPresent()) {
            waitOrHandOver(step, obstacle.get());
        } else if (!rules.runsIn(r.log().format(r.commitIndex()))) {
            waitFor(step, LeaderVersions.missingVersions(step));
        } else if (here.heap().reading().measuring()) {
            // Otherwise each restart of a full node would let the state grow further (ADR 0062).
            waitFor(step, step.localReplica() + " is loading its state, or measuring its heap");
        } else if (r.ahead().isPresent() && here.hasReportedRoom()) {
            // A handshake may show the no-op entry, but not the limit of the log.
            serve(step);
        }
    }

    /** If no other voter could serve either, the leader stays and waits for an upgrade. */
    private static void waitOrHandOver(LeaderStep step, String obstacle) {
        if (LeaderVersions.otherCanServe(step)) step.handOver(obstacle);
        else waitFor(step, obstacle);
    }

    private static void waitFor(LeaderStep step, String what) {
        step.publish(new ServingState.NotServing(what), step.state().retryState());
    }

    /** The local replica may halt on an unsupported entry after the leader has started serving. */
    void onHalted(LeaderStep step) {
        if (step.state().phase() != LeaderPhase.SERVING) return;
        Progress here = step.replication().progress().get(step.localReplica());
        Optional<String> obstacle = LeaderVersions.obstacle(step, here);
        if (obstacle.isEmpty()) return;
        if (LeaderVersions.otherCanServe(step)) step.handOver(obstacle.get());
        else step.stepDown(obstacle.get());
    }

    private void serve(LeaderStep step) {
        LeaderTypes.updateReaders(rules, step);
        step.become(step.state().in(LeaderPhase.SERVING));
        step.publish(
                new ServingState.Serving(step.state().term()), step.state().retryState().reset());
    }
}
