package orders;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.entity.Entity;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Expires unless it is paid, and is shipped by an outbox. It ignores a repeated command of a
 * client, except a note, and counts the commands of customers and of the outbox.
 */
public final class Order implements Entity<Order.State, Order.Command, Order.Event, Integer> {
    public enum Status {
        NONE,
        OPEN,
        EXPIRED,
        CANCELLED,
        PAID
    }

    public record Progress(Status status, long deadline, int confirmations, int shipments) {}

    public record State(
            String customer, String address, long cents, Progress progress, Notes notes) {}

    public sealed interface Command {
        String id();
    }

    public record Place(String id, String customer, String address, long cents, long deadline)
            implements Command {}

    public record Extend(String id, long deadline) implements Command {}

    public record Cancel(String id) implements Command {}

    public record Pay(String id) implements Command {}

    public record Confirm(String id) implements Command {}

    public record Ship(String id) implements Command {}

    public record Note(String id, List<String> texts, int kept) implements Command {}

    public sealed interface Event {}

    public record Placed(String customer, String address, long cents, long deadline)
            implements Event {}

    public record Paid(long cents) implements Event {}

    public record Changed(Status status, long deadline) implements Event {}

    public record Counted(int confirmations, int shipments) implements Event {}

    public record Noted(List<String> texts, int kept) implements Event {}

    @Override
    public String name() {
        return "order";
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
        return new State("", "", 0, new Progress(Status.NONE, 0, 0, 0), null);
    }

    @Override
    public Decision<Event, Integer> decide(State state, Context context, Command command) {
        Status status = state.progress().status();
        if (command instanceof Note c) {
            if (status != Status.OPEN && status != Status.PAID) return Decision.reply(0);
            return Decision.persistThenReply(
                    new Noted(c.texts(), c.kept()), (State after) -> after.notes().count());
        }
        if (status == Status.NONE) {
            if (!(command instanceof Place c)) return Decision.reply(0);
            return send(new Customer.Charge(c.customer(), c.id(), c.cents()))
                    .schedule("expiry", Instant.ofEpochMilli(c.deadline()))
                    .persist(new Placed(c.customer(), c.address(), c.cents(), c.deadline()), 0);
        }
        if (command instanceof Confirm) return Decision.persist(new Counted(1, 0), 0);
        if (command instanceof Ship) return Decision.persist(new Counted(0, 1), 0);
        if (status != Status.OPEN) return Decision.reply(0);
        if (command instanceof Extend c && c.deadline() > state.progress().deadline()) {
            return Decision.schedule("expiry", Instant.ofEpochMilli(c.deadline()))
                    .persist(new Changed(Status.OPEN, c.deadline()), 0);
        }
        if (command instanceof Cancel) {
            return Decision.cancel("expiry")
                    .schedule("removal", context.time().plusSeconds(2))
                    .persist(new Changed(Status.CANCELLED, 0), 0);
        }
        if (!(command instanceof Pay)) return Decision.reply(0);
        return Decision.cancel("expiry")
                .publish("payments")
                .publish("parcels")
                .persist(new Paid(state.cents()), 0);
    }

    /** Each timer refunds, so one that fires twice shows in the customer's state. */
    @Override
    public Decision<Event, Integer> onTimer(State state, Context context, String id, String timer) {
        var refund = new Customer.Refund(state.customer(), state.cents());
        if (timer.equals("removal")) return delete().send(refund).reply(0);
        return send(refund).persist(new Changed(Status.EXPIRED, 0), 0);
    }

    @Override
    public State apply(State s, Event event) {
        if (event instanceof Placed e) {
            Progress open = new Progress(Status.OPEN, e.deadline(), 0, 0);
            return new State(e.customer(), e.address(), e.cents(), open, null);
        }
        if (event instanceof Noted e) {
            Notes notes = Notes.add(s.notes(), e.texts(), e.kept());
            return new State(s.customer(), s.address(), s.cents(), s.progress(), notes);
        }
        return new State(
                s.customer(), s.address(), s.cents(), apply(s.progress(), event), s.notes());
    }

    private static Progress apply(Progress p, Event event) {
        if (event instanceof Counted e) {
            int confirmations = p.confirmations() + e.confirmations();
            int shipments = p.shipments() + e.shipments();
            return new Progress(p.status(), p.deadline(), confirmations, shipments);
        }
        Changed e = event instanceof Changed changed ? changed : new Changed(Status.PAID, 0);
        return new Progress(e.status(), e.deadline(), p.confirmations(), p.shipments());
    }
}
