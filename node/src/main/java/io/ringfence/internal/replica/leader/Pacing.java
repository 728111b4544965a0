package io.ringfence.internal.replica.leader;

import io.ringfence.protocol.internal.leader.LeaderRules;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.leader.Progress;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.Message;
import java.util.ArrayList;
import java.util.List;

/**
 * One leader's part in the {@link Turns} of its node. A turn lasts until its entries are committed,
 * and until the other replicas have them too, unless one of them was behind already.
 */
final class Pacing {
    private enum Place {
        NONE,
        WAITING,
        RUNNING,
        COMMITTED
    }

    private final Turns turns;
    private final Runnable tellTurn;
    private Place place = Place.NONE;
    private boolean awaitsAll;

    Pacing(Turns turns, Runnable tellTurn) {
        this.turns = turns;
        this.tellTurn = tellTurn;
    }

    /**
     * Returns the requests, after a {@link Local.Hold} if their commands have to wait for a turn.
     */
    List<Message> paced(List<Message> requests, LeaderState state) {
        if (requests.stream().noneMatch(Local.Propose.class::isInstance)
                || !turns.isNeeded(tellTurn)
                || LeaderRules.holdsRequests(state)) return requests;
        if (place == Place.NONE && isCommitted(state) && turns.tryStart(tellTurn)) {
            start(state);
            return requests;
        }
        List<Message> held = new ArrayList<>(List.of(new Local.Hold()));
        held.addAll(requests);
        return held;
    }

    /** The message for the rules when the turn has come. */
    Message onTurn(LeaderState state) {
        if (place == Place.WAITING) start(state);
        return new Local.Release();
    }

    private void start(LeaderState state) {
        place = Place.RUNNING;
        awaitsAll = !hasAppendsInFlight(state);
    }

    void afterStep(LeaderState state) {
        boolean holds = LeaderRules.holdsRequests(state);
        if (place == Place.RUNNING && isDone(state)) {
            place = Place.COMMITTED;
            turns.committed(tellTurn);
        }
        boolean over =
                place == Place.COMMITTED
                        && !(awaitsAll && hasAppendsInFlight(state) && turns.isRunning(tellTurn));
        if (over || (place == Place.WAITING && !holds)) leave();
        if (place == Place.NONE && holds && isCommitted(state)) place = Place.WAITING;
        if (place == Place.WAITING) turns.await(tellTurn);
    }

    void leave() {
        if (place != Place.NONE) turns.leave(tellTurn);
        place = Place.NONE;
    }

    private static boolean isDone(LeaderState state) {
        return isCommitted(state) && !LeaderRules.awaitsRead(state);
    }

    private static boolean hasAppendsInFlight(LeaderState state) {
        if (state.replication().isEmpty()) return false;
        for (Progress p : state.replication().get().progress().values()) {
            if (!p.inFlight().isEmpty()) return true;
        }
        return false;
    }

    private static boolean isCommitted(LeaderState state) {
        return state.replication()
                .filter(r -> r.commitIndex().isBefore(r.log().lastId().index()))
                .isEmpty();
    }
}
