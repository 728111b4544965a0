package orders;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.entity.Entity;

/** Counts each message, so one that is lost or repeated shows in its state. */
public final class Customer
        implements Entity<Customer.State, Customer.Command, Customer.Event, Void> {
    public record Person(String name) {}

    public record State(Person person, int messages, long owed) {}

    public sealed interface Command {
        String id();
    }

    public record Register(String id, Person person) implements Command {}

    public record Charge(String id, String order, long cents) implements Command {}

    public record Refund(String id, long cents) implements Command {}

    public sealed interface Event {}

    public record Registered(Person person) implements Event {}

    public record Booked(long cents) implements Event {}

    @Override
    public String name() {
        return "customer";
    }

    @Override
    public String key(Command command) {
        return command.id();
    }

    @Override
    public State empty() {
        return new State(null, 0, 0);
    }

    @Override
    public Decision<Event, Void> decide(State state, Context context, Command command) {
        if (command instanceof Register c) {
            return Decision.persist(new Registered(c.person()), null);
        }
        if (command instanceof Refund c) return Decision.persist(new Booked(-c.cents()), null);
        Charge c = (Charge) command;
        return send(new Order.Confirm(c.order())).persist(new Booked(c.cents()), null);
    }

    @Override
    public State apply(State s, Event event) {
        if (event instanceof Registered e) return new State(e.person(), s.messages(), s.owed());
        return new State(s.person(), s.messages() + 1, s.owed() + ((Booked) event).cents());
    }
}
