package bank;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.entity.Entity;

/** One account. It books or declines what a {@link Transfer} requests, and tells it which. */
public final class Account
        implements Entity<Account.State, Account.Command, Account.Event, Boolean> {
    /** Each account starts with this balance. */
    public static final long GIFT_CENTS = 100_000;

    public record State(boolean open, long cents, long debits, long credits) {}

    public sealed interface Command {
        String account();
    }

    public record Open(String account) implements Command {}

    public record Debit(String account, long cents, String transfer) implements Command {}

    public record Credit(String account, long cents, String transfer) implements Command {}

    public sealed interface Event {}

    public record Opened() implements Event {}

    public record Debited(long cents) implements Event {}

    public record Credited(long cents) implements Event {}

    @Override
    public String name() {
        return "account";
    }

    @Override
    public String key(Command command) {
        return command.account();
    }

    @Override
    public State empty() {
        return new State(false, 0, 0, 0);
    }

    /** Replies whether the account has changed. */
    @Override
    public Decision<Event, Boolean> decide(State account, Context context, Command command) {
        if (command instanceof Debit c) {
            if (!account.open()) return decline(c.transfer(), "the payer has no account");
            if (account.cents() < c.cents()) return decline(c.transfer(), "the balance is too low");
            return book(c.transfer(), new Debited(c.cents()));
        }
        if (command instanceof Credit c) {
            if (!account.open()) return decline(c.transfer(), "the payee has no account");
            return book(c.transfer(), new Credited(c.cents()));
        }
        return account.open() ? Decision.reply(false) : Decision.persist(new Opened(), true);
    }

    private Decision<Event, Boolean> book(String transfer, Event booking) {
        return send(new Transfer.Booked(transfer)).persist(booking, true);
    }

    private Decision<Event, Boolean> decline(String transfer, String reason) {
        return send(new Transfer.Declined(transfer, reason)).reply(false);
    }

    @Override
    public State apply(State s, Event event) {
        if (event instanceof Debited e) {
            return new State(true, s.cents() - e.cents(), s.debits() + 1, s.credits());
        }
        if (event instanceof Credited e) {
            return new State(true, s.cents() + e.cents(), s.debits(), s.credits() + 1);
        }
        return new State(true, GIFT_CENTS, 0, 0);
    }
}
