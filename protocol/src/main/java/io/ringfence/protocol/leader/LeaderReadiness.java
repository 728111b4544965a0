package io.ringfence.protocol.leader;

import io.ringfence.protocol.LeaderPhase;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.log.StateAhead;
import io.ringfence.protocol.message.MachineMessage.StateTaken;
import io.ringfence.protocol.replica.SafetyRules;
import java.util.Optional;

/** Starts serving once the no-op entry is committed and the local replica can answer clients. */
final class LeaderReadiness {
    private final SafetyRules rules;
    private final Optional<StateAhead> given;

    /**
     * @param given the speculative state that every leader starts with; empty if the leader gets it
     *     from the local state machine
     */
    LeaderReadiness(SafetyRules rules, Optional<StateAhead> given) {
        this.rules = rules;
        this.given = given;
    }

    Optional<StateAhead> given() {
        return given;
    }

    /** Called after the no-op entry is appended. */
    void begin(LeaderStep step) {
        Replication r = step.replication();
        if (given.isEmpty()) askForState(step);
        else if (rules.mayServe(r.fence(), r.commitIndex())) serve(step);
    }

    private static void askForState(LeaderStep step) {
        Replication r = step.replication();
        step.act(new LeaderAction.TakeState(r.log().idAt(r.fence()).orElseThrow()));
    }

    void onStateTaken(LeaderStep step, StateTaken m) {
        if (!step.state().phase().replicates()) return;
        Replication r = step.replication();
        // A stale state may predate the decisions of other leaders.
        if (r.ahead().isPresent() || m.at().index().isBefore(r.fence())) return;
        // The entries after that state may have been compacted meanwhile.
        if (!r.log().holds(m.at())) {
            askForState(step);
            return;
        }
        step.become(r.ahead(m.at(), m.state()));
        serveIfMay(step);
    }

    /**
     * The local replica responds to the clients, so the leader does not serve while that replica
     * cannot write, lacks a snapshot, or has halted.
     */
    void serveIfMay(LeaderStep step) {
        if (step.state().phase() != LeaderPhase.FENCING) return;
        Replication r = step.replication();
        Progress here = r.progress().get(step.localReplica());
        boolean written = !here.match().isBefore(r.fence());
        if (!written || !rules.mayServe(r.fence(), r.commitIndex())) return;
        Optional<String> hindrance = LeaderVersions.hindrance(step, here);
        if (hindrance.isPresent()) {
            waitOrMove(step, hindrance.get());
        } else if (given.isEmpty() && r.log().version() == 0) {
            waitFor(step, LeaderVersions.untold(step));
        } else if (r.ahead().isPresent()) {
            serve(step);
        }
    }

    /** If no other voter could serve either, the leader stays and waits for an upgrade. */
    private static void waitOrMove(LeaderStep step, String hindrance) {
        if (LeaderVersions.isAbleElsewhere(step)) step.makeRoom(hindrance);
        else waitFor(step, hindrance);
    }

    private static void waitFor(LeaderStep step, String what) {
        step.publish(new ServingState.NotServing(what), step.state().retryState());
    }

    /** The local replica may halt on an unsupported entry after the leader has started serving. */
    void onHalted(LeaderStep step) {
        if (step.state().phase() != LeaderPhase.SERVING) return;
        Progress here = step.replication().progress().get(step.localReplica());
        Optional<String> hindrance = LeaderVersions.hindrance(step, here);
        if (hindrance.isEmpty()) return;
        if (LeaderVersions.isAbleElsewhere(step)) step.makeRoom(hindrance.get());
        else step.stepDown(hindrance.get());
    }

    private static void serve(LeaderStep step) {
        step.become(step.state().in(LeaderPhase.SERVING));
        step.publish(
                new ServingState.Serving(step.state().term()), step.state().retryState().over());
    }
}
