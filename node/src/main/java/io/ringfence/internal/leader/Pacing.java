package io.ringfence.internal.leader;

import io.ringfence.protocol.leader.LeaderRules;
import io.ringfence.protocol.leader.LeaderState;
import io.ringfence.protocol.message.Local;
import io.ringfence.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;

/**
 * One leader's part in the {@link Turns} of its node. A turn lasts until its entries are committed.
 */
final class Pacing {
    private enum Place {
        NONE,
        WAITING,
        RUNNING
    }

    private final Turns turns;
    private final Runnable tellTurn;
    private Place place = Place.NONE;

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
            place = Place.RUNNING;
            return requests;
        }
        List<Message> held = new ArrayList<>(List.of(new Local.Hold()));
        held.addAll(requests);
        return held;
    }

    /** The message for the rules when the turn has come. */
    Message onTurn() {
        if (place == Place.WAITING) place = Place.RUNNING;
        return new Local.Release();
    }

    void afterStep(LeaderState state) {

        boolean holds = LeaderRules.holdsRequests(state);
        if (place == Place.RUNNING ? isDone(state) : !holds) leave();
        if (place == Place.NONE && holds && isCommitted(state)) {
            place = Place.WAITING;
            turns.await(tellTurn);
        }
    }

    void leave() {
        if (place != Place.NONE) turns.leave(tellTurn);
        place = Place.NONE;
    }

    private static boolean isDone(LeaderState state) {
        return isCommitted(state) && !LeaderRules.awaitsRead(state);
    }

    private static boolean isCommitted(LeaderState state) {
        return state.replication()
                .filter(r -> r.commitIndex().isBefore(r.log().lastId().index()))
                .isEmpty();
    }
}
