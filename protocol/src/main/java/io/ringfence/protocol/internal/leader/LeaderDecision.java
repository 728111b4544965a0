package io.ringfence.protocol.internal.leader;

import java.util.List;

/** A leader's new state, and the actions to carry out in order. */
public record LeaderDecision(LeaderState state, List<LeaderAction> actions) {
    public LeaderDecision {
        actions = List.copyOf(actions);
    }
}
