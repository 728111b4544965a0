package bank;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.entity.Entity;
import java.time.Duration;
import java.time.Instant;

/**
 * One transfer. It debits the payer, holds a large amount until it is approved, and credits the
 * payee. If the deadline comes before the credit is sent, or the payee declines, it refunds the
 * payer.
 */
public final class Transfer
        implements Entity<Transfer.State, Transfer.Command, Transfer.Event, Transfer.Status> {
    /** A larger amount needs an approval. */
    public static final long LIMIT_CENTS = 50_000;

    /** How long a finished transfer keeps its result. Its idempotency key lasts for a day. */
    public static final Duration RETENTION = Duration.ofMinutes(15);

    public enum Status {
        UNKNOWN,
        DEBITING,
        HELD,
        CREDITING,
        REFUNDING,
        DONE,
        FAILED
    }

    public record State(Start order, Instant deadline, Status status, String failure) {
        public boolean inProgress() {
            return status != Status.UNKNOWN && status != Status.DONE && status != Status.FAILED;
        }
    }

    public sealed interface Command {
        String id();
    }

    public record Start(String id, String from, String to, long cents, Duration within)
            implements Command {}

    public record Approve(String id) implements Command {}

    /** An account has booked the debit or the credit that this transfer sent last. */
    public record Booked(String id) implements Command {}

    public record Declined(String id, String reason) implements Command {}

    public sealed interface Event {}

    public record Started(Start order, Instant deadline) implements Event {}

    public record Held(long cents, Instant until) implements Event {}

    public record Moved(Status to, String failure) implements Event {}

    @Override
    public String name() {
        return "transfer";
    }

    @Override
    public String key(Command command) {
        return command.id();
    }

    @Override
    public State empty() {
        return new State(null, null, Status.UNKNOWN, "");
    }

    @Override
    public Decision<Event, Status> decide(State s, Context context, Command command) {
        Instant now = context.time();
        if (command instanceof Start order) return start(s, now, order);
        if (command instanceof Approve) {
            return s.status() == Status.HELD ? credit(s, now) : Decision.reply(s.status());
        }
        if (command instanceof Declined c) {
            return s.status() == Status.CREDITING
                    ? refund(s, c.reason())
                    : finish(now, Status.FAILED, c.reason());
        }
        return booked(s, now);
    }

    @Override
    public Decision<Event, Status> onTimer(State s, Context context, String id, String timer) {
        return switch (timer) {
            case "deadline" -> refund(s, "the deadline has passed");
            case "delete" -> delete().reply(Status.UNKNOWN);
            default -> Decision.reply(s.status());
        };
    }

    private Decision<Event, Status> start(State s, Instant now, Start order) {
        // A retry does not get here, because its idempotency key has the first reply.
        if (s.order() != null) throw new IllegalArgumentException("another transfer has this id");
        if (order.cents() < 1) throw new IllegalArgumentException("the amount must be positive");
        return send(new Account.Debit(order.from(), order.cents(), order.id()))
                .persist(new Started(order, now.plus(order.within())), Status.DEBITING);
    }

    private Decision<Event, Status> booked(State s, Instant now) {
        return switch (s.status()) {
            case DEBITING -> s.order().cents() > LIMIT_CENTS ? hold(s) : credit(s, now);
            case CREDITING -> finish(now, Status.DONE, "");
            case REFUNDING -> finish(now, Status.FAILED, s.failure());
            default -> throw new IllegalStateException("this transfer expects no booking");
        };
    }

    private Decision<Event, Status> hold(State s) {
        return Decision.schedule("deadline", s.deadline())
                .publish("approvals")
                .persist(new Held(s.order().cents(), s.deadline()), Status.HELD);
    }

    private Decision<Event, Status> credit(State s, Instant now) {
        if (now.isAfter(s.deadline())) return refund(s, "the deadline has passed");
        return pay(s.order().to(), s.order())
                .persist(new Moved(Status.CREDITING, ""), Status.CREDITING);
    }

    private Decision<Event, Status> refund(State s, String failure) {
        return pay(s.order().from(), s.order())
                .persist(new Moved(Status.REFUNDING, failure), Status.REFUNDING);
    }

    /** The money leaves and the deadline is cancelled in one entry, so it is never paid twice. */
    private Effects pay(String account, Start order) {
        return send(new Account.Credit(account, order.cents(), order.id())).cancel("deadline");
    }

    private Decision<Event, Status> finish(Instant now, Status result, String failure) {
        return Decision.schedule("delete", now.plus(RETENTION))
                .persist(new Moved(result, failure), result);
    }

    @Override
    public State apply(State s, Event event) {
        if (event instanceof Started e) {
            return new State(e.order(), e.deadline(), Status.DEBITING, "");
        }
        if (event instanceof Moved e) {
            return new State(s.order(), s.deadline(), e.to(), e.failure());
        }
        return new State(s.order(), s.deadline(), Status.HELD, "");
    }
}
