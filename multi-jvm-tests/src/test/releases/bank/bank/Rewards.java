package bank;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.entity.Entity;

/** The rewards of one account. */
public final class Rewards
        implements Entity<Rewards.State, Rewards.Grant, Rewards.Granted, Boolean> {
    public record State(long count) {}

    public record Grant(String account) {}

    public record Granted() {}

    @Override
    public String name() {
        return "rewards";
    }

    @Override
    public String key(Grant command) {
        return command.account();
    }

    @Override
    public State empty() {
        return new State(0);
    }

    @Override
    public Decision<Granted, Boolean> decide(State state, Context context, Grant command) {
        return Decision.persist(new Granted(), true);
    }

    @Override
    public State apply(State state, Granted event) {
        return new State(state.count() + 1);
    }
}
