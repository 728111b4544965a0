package io.ringfence.protocol.internal.leader;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Incarnation;
import io.ringfence.protocol.Members;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.message.Message.OpenStream;
import io.ringfence.protocol.internal.values.LeaderPhase;
import io.ringfence.protocol.internal.values.Standing;
import io.ringfence.protocol.internal.values.StreamId;
import java.util.Optional;

/** Opens replication streams to the replicas, and builds the handshake for each. */
final class LeaderStreams {
    private final LeaderQuorum quorum;
    private final LeaderHistory history;

    LeaderStreams(LeaderQuorum quorum, LeaderHistory history) {
        this.quorum = quorum;
        this.history = history;
    }

    /** Opens a stream to a replica that has none yet. */
    void openFirst(LeaderStep step, ReplicaId replica) {
        StreamId fresh = step.replication().lastStream().next();
        Progress opening = Progress.opening(replica, fresh, step.now());
        step.become(step.replication().allotted(fresh).with(opening));
        open(step, opening);
    }

    void open(LeaderStep step, Progress p) {
        LeaderState s = step.state();
        Founding founding = step.replication().founding();
        Optional<Incarnation> rebuilds = quorum.rebuilds(step, p);
        Optional<EntryId> joins = joins(step, p.replica());
        step.send(
                p.replica(),
                new OpenStream(s.term(), s.id(), p.stream(), founding, rebuilds, joins));
    }

    /**
     * The last committed entry, if that replica id is a voter in neither the committed nor the
     * latest membership. Empty until the leader serves, because an inherited commit index may be
     * stale.
     */
    static Optional<EntryId> joins(LeaderStep step, ReplicaId replica) {
        if (step.state().phase() != LeaderPhase.SERVING) return Optional.empty();
        Replication r = step.replication();
        Members committed = r.log().memberHistory().members(r.founding(), r.commitIndex());
        boolean votes =
                step.members().voter(replica).isPresent() || committed.voter(replica).isPresent();
        return votes ? Optional.empty() : r.log().idAt(r.commitIndex());
    }

    void openAgain(LeaderStep step, Progress p) {
        Progress asked = p.handshakeSent(step.now());
        step.become(step.replication().with(asked));
        open(step, asked);
    }

    void reopen(LeaderStep step, Progress known, Standing by) {
        history.onStreamClosed(step, known);
        Progress p = known.asRecovering(by);
        StreamId fresh = step.replication().lastStream().next();
        Progress opening = p.reopening(fresh, step.now());
        step.become(step.replication().allotted(fresh).with(opening));
        open(step, opening);
    }
}
