package orders;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.entity.Entity;
import java.time.Duration;
import java.util.List;

/** Counts each message, so one that is lost or repeated shows in its state. */
public final class Customer
        implements Entity<Customer.State, Customer.Command, Customer.Event, Integer> {
    public record Person(String name) {}

    public record State(Person person, int messages, long owed, Notes notes) {}

    public sealed interface Command {
        String id();
    }

    public record Register(String id, Person person) implements Command {}

    public record Charge(String id, String order, long cents) implements Command {}

    public record Refund(String id, long cents) implements Command {}

    public record Note(String id, List<String> texts, int kept) implements Command {}

    public sealed interface Event {}

    public record Registered(Person person) implements Event {}

    public record Booked(long cents) implements Event {}

    public record Noted(List<String> texts, int kept) implements Event {}

    @Override
    public String name() {
        return "customer";
    }

    @Override
    public String key(Command command) {
        return command.id();
    }

    @Override
    public Duration retention() {
        return Duration.ofDays(1);
    }

    @Override
    public State empty() {
        return new State(null, 0, 0, null);
    }

    @Override
    public Decision<Event, Integer> decide(State state, Context context, Command command) {
        if (command instanceof Register c) {
            return Decision.persist(new Registered(c.person()), 0);
        }
        if (command instanceof Note c) {
            if (state.person() == null) return Decision.reply(0);
            return Decision.persistThenReply(
                    new Noted(c.texts(), c.kept()), (State after) -> after.notes().count());
        }
        if (command instanceof Refund c) return Decision.persist(new Booked(-c.cents()), 0);
        Charge c = (Charge) command;
        return send(new Order.Confirm(c.order())).persist(new Booked(c.cents()), 0);
    }

    @Override
    public State apply(State s, Event event) {
        if (event instanceof Registered e) {
            return new State(e.person(), s.messages(), s.owed(), s.notes());
        }
        if (event instanceof Noted e) {
            Notes notes = Notes.add(s.notes(), e.texts(), e.kept());
            return new State(s.person(), s.messages(), s.owed(), notes);
        }
        long owed = s.owed() + ((Booked) event).cents();
        return new State(s.person(), s.messages() + 1, owed, s.notes());
    }
}
