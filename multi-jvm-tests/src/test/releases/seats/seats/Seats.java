package seats;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventSourced;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/** The first release of {@code examples/seats}: no timers, no outboxes, and no index of holds. */
public final class Seats
        implements EventSourced<Seats.Plan, Seats.Command, Seats.Changed, Seats.Plan> {
    public sealed interface Command {}

    public record Hold(String seat, String customer, long seconds) implements Command {}

    public record Confirm(String seat, String customer) implements Command {}

    /** The routes of the example name this command. This release rejects it. */
    public record ScheduleHolds() implements Command {}

    public enum Status {
        FREE,
        HELD,
        CONFIRMED,
        SOLD
    }

    public record Seat(Status status, String customer, long untilMillis) {}

    public record Changed(String id, Seat seat) {}

    public record Plan(PMap<String, Seat> seats) {}

    @Override
    public Plan empty() {
        return new Plan(HashTreePMap.empty());
    }

    @Override
    public Decision<Changed, Plan> decide(Plan state, Context context, Command command) {
        if (command instanceof Hold c && !state.seats().containsKey(c.seat())) {
            long until = context.timeMillis() + 1_000 * c.seconds();
            return change(c.seat(), new Seat(Status.HELD, c.customer(), until));
        }
        if (command instanceof Confirm c && state.seats().containsKey(c.seat())) {
            return change(
                    c.seat(),
                    new Seat(
                            Status.CONFIRMED,
                            c.customer(),
                            state.seats().get(c.seat()).untilMillis()));
        }
        throw new IllegalArgumentException("the command is rejected");
    }

    private static Decision<Changed, Plan> change(String id, Seat seat) {
        return Decision.persist(new Changed(id, seat), new Plan(HashTreePMap.singleton(id, seat)));
    }

    @Override
    public Plan apply(Plan state, Changed event) {
        return new Plan(state.seats().plus(event.id(), event.seat()));
    }
}
