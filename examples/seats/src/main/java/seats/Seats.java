package seats;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.Effects;
import io.ringfence.api.EventSourced;
import io.ringfence.api.SnapshotCodec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * Seat reservations. A hold expires unless it is confirmed; a confirmed seat is sold once it is
 * paid.
 */
public final class Seats
        implements EventSourced<Seats.State, Seats.Command, Seats.Changed, Seats.Plan> {
    static final String PAYMENTS = "payments";
    static final String HISTORY = "history";
    private static final int HOLDS_MAX = 3;
    private static final long HOLD_SECONDS_MAX = 600;

    public sealed interface Command {}

    public record Hold(String seat, String customer, long seconds) implements Command {}

    public record Confirm(String seat, String customer) implements Command {}

    public record Charged(String seat, boolean paid) implements Command {}

    /** Once after the upgrade to version 2: gives the earlier holds a timer. */
    public record ScheduleHolds() implements Command {}

    public record ShowPlan() implements Command {}

    public enum Status {
        FREE,
        HELD,
        CONFIRMED,
        SOLD
    }

    public record Seat(Status status, String customer, long untilMillis) {
        Seat as(Status next) {
            return new Seat(next, customer, untilMillis);
        }
    }

    /** The first release stored this record. In a new service, make the events a sealed type. */
    public record Changed(String id, Seat seat) {}

    /** The seats that are not free. As a reply or a change, the seats that it is about. */
    public record Plan(PMap<String, Seat> seats) {}

    /**
     * Snapshots contain only the plan. The number of holds of each customer is an index over it.
     */
    public record State(Plan plan, PMap<String, Integer> holds) {
        static State of(Plan plan) {
            PMap<String, Integer> holds = HashTreePMap.empty();
            for (Seat seat : plan.seats().values()) holds = count(holds, seat, 1);
            return new State(plan, holds);
        }

        static PMap<String, Integer> count(PMap<String, Integer> holds, Seat seat, int change) {
            if (seat.status() != Status.HELD) return holds;
            int count = holds.getOrDefault(seat.customer(), 0) + change;
            return count == 0 ? holds.minus(seat.customer()) : holds.plus(seat.customer(), count);
        }

        Seat seat(String id) {
            return plan.seats().getOrDefault(id, new Seat(Status.FREE, "", 0));
        }
    }

    @Override
    public State empty() {
        return State.of(new Plan(HashTreePMap.empty()));
    }

    /** The first release had neither timers nor outboxes. */
    @Override
    public int version() {
        return 2;
    }

    @Override
    public Decision<Changed, Plan> decide(State state, Context context, Command command) {
        if (command instanceof Hold c) {
            require(c.seat().matches("[A-Z][0-9]{1,5}"), "there is no such seat");
            require(
                    c.customer().matches("[\\p{L}\\p{N} .'-]{1,40}"),
                    "a name is 1 to 40 letters or digits");
            require(
                    c.seconds() >= 0 && c.seconds() <= HOLD_SECONDS_MAX,
                    "a hold lasts 10 minutes at most");
            require(state.seat(c.seat()).status() == Status.FREE, "the seat is taken");
            require(
                    state.holds().getOrDefault(c.customer(), 0) < HOLDS_MAX,
                    "you already hold three seats");
            Instant until = context.time().plusSeconds(c.seconds());
            return change(
                    context,
                    Decision.schedule(c.seat(), until),
                    c.seat(),
                    new Seat(Status.HELD, c.customer(), until.toEpochMilli()));
        }
        if (command instanceof Confirm c) {
            Seat seat = state.seat(c.seat());
            require(
                    seat.status() == Status.HELD && seat.customer().equals(c.customer()),
                    "you do not hold this seat");
            return change(
                    context,
                    Decision.cancel(c.seat()).publish(PAYMENTS),
                    c.seat(),
                    seat.as(Status.CONFIRMED));
        }
        if (command instanceof Charged c && state.seat(c.seat()).status() == Status.CONFIRMED) {
            return change(
                    context,
                    Effects.NONE,
                    c.seat(),
                    state.seat(c.seat()).as(c.paid() ? Status.SOLD : Status.FREE));
        }
        if (command instanceof ScheduleHolds) return scheduleHolds(state, context);
        return Decision.reply(command instanceof ShowPlan ? state.plan() : empty().plan());
    }

    @Override
    public Decision<Changed, Plan> onTimer(State state, Context context, String seat) {
        if (state.seat(seat).status() != Status.HELD) return Decision.reply(null);
        return change(context, Effects.NONE, seat, state.seat(seat).as(Status.FREE));
    }

    private static Decision<Changed, Plan> change(
            Context context, Effects effects, String id, Seat seat) {
        Effects all = context.version() < 2 ? Effects.NONE : effects.publish(HISTORY);
        return all.persist(new Changed(id, seat), new Plan(HashTreePMap.singleton(id, seat)));
    }

    private Decision<Changed, Plan> scheduleHolds(State state, Context context) {
        require(context.version() >= 2, "the upgrade is not complete");
        Effects effects = Effects.NONE;
        for (Map.Entry<String, Seat> each : state.plan().seats().entrySet()) {
            Seat seat = each.getValue();
            if (seat.status() == Status.HELD) {
                effects = effects.schedule(each.getKey(), Instant.ofEpochMilli(seat.untilMillis()));
            }
        }
        return effects.reply(empty().plan());
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) throw new IllegalArgumentException(otherwise);
    }

    @Override
    public State apply(State state, Changed event) {
        PMap<String, Seat> seats = state.plan().seats();
        Plan plan =
                new Plan(
                        event.seat().status() == Status.FREE
                                ? seats.minus(event.id())
                                : seats.plus(event.id(), event.seat()));
        return new State(
                plan,
                State.count(
                        State.count(state.holds(), state.seat(event.id()), -1), event.seat(), 1));
    }

    @Override
    public SnapshotCodec<State> snapshots() {
        return json().snapshots(Plan.class, State::plan, State::of);
    }

    @Override
    public Optional<Plan> change(State before, Context context, List<Changed> events, State after) {
        return Optional.of(
                new Plan(HashTreePMap.singleton(events.get(0).id(), events.get(0).seat())));
    }

    @Override
    public Function<Plan, Optional<Plan>> watched(Command query) {
        return Optional::of;
    }
}
