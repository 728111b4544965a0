package orders;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.entity.Entity;
import java.time.Instant;

/**
 * The kind that a later release adds. It refunds its customer at once, and again when it is due.
 */
public final class Voucher implements Entity<Voucher.State, Voucher.Grant, Voucher.Used, Integer> {
    public record State(String customer, int uses) {}

    public record Grant(String id, String customer, long deadline) {}

    public record Used(String customer) {}

    @Override
    public String name() {
        return "voucher";
    }

    @Override
    public String key(Grant command) {
        return command.id();
    }

    @Override
    public State empty() {
        return new State("", 0);
    }

    @Override
    public Decision<Used, Integer> decide(State state, Context context, Grant c) {
        if (state.uses() > 0) return Decision.reply(0);
        return send(new Customer.Refund(c.customer(), 1))
                .schedule("due", Instant.ofEpochMilli(c.deadline()))
                .persist(new Used(c.customer()), 0);
    }

    @Override
    public Decision<Used, Integer> onTimer(State state, Context context, String id, String timer) {
        String customer = state.customer();
        return send(new Customer.Refund(customer, 1)).persist(new Used(customer), 0);
    }

    @Override
    public State apply(State state, Used event) {
        return new State(event.customer(), state.uses() + 1);
    }
}
