package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.Incarnation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The rule for a journal that may lack what its replica has acknowledged (ADR 0088). */
public final class LostWrites {
    private LostWrites() {}

    /**
     * Quarantines the replica, which keeps its log until a quorum of others is sound. It takes a
     * new nonce, because the lost events may have included its next generations.
     *
     * @param nonce is random
     */
    public static ReplicaDecision on(ReplicaState s, String finding, String nonce) {
        String reason =
                finding
                        + ". A majority of other voters rebuilds it. If there is none, stop the"
                        + " nodes, and run recover-group --quarantined with the most complete"
                        + " database, or restore a backup";
        // The operator still has to decide about the entries that the group lost.
        boolean keeps = s.recovery().keeps();
        List<Event> events = new ArrayList<>();
        if (s.incarnation().isEmpty()) events.add(new Event.Started(Incarnation.first(nonce)));
        events.add(
                new Event.Quarantined(
                        keeps ? s.recovery().quarantine().orElseThrow() : reason,
                        keeps,
                        Optional.of(nonce)));
        return new ReplicaDecision(events, List.of(new Action.ReportCritical(reason)));
    }
}
