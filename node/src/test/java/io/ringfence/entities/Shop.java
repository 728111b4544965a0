package io.ringfence.entities;

import io.ringfence.Group;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.entity.Entity;
import java.time.Duration;

/** Two kinds of entity for tests: an order takes its items from a stock. */
@SuppressWarnings("SameNameButDifferent") // each kind nests its own types
public final class Shop {
    private Shop() {}

    public static Group<?, ?, ?> group() {
        return Group.of("shop", new Stock(), new Order());
    }

    /** The stock keeps its events for a day. */
    public static Group<?, ?, ?> keeping() {
        return Group.of("shop", new Stock(Duration.ofDays(1)), new Order());
    }

    /** The number of items of one article. A negative {@link Take} throws. */
    public static final class Stock implements Entity<Long, Stock.Command, Stock.Counted, Long> {
        public sealed interface Command {
            String article();
        }

        public record Add(String article, long items) implements Command {}

        public record Take(String article, long items, String order) implements Command {}

        public record Counted(long items) {}

        private final Duration retention;

        public Stock() {
            this(Duration.ZERO);
        }

        private Stock(Duration retention) {
            this.retention = retention;
        }

        @Override
        public Duration retention() {
            return retention;
        }

        @Override
        public String name() {
            return "stock";
        }

        @Override
        public String key(Command command) {
            return command.article();
        }

        @Override
        public Long empty() {
            return 0L;
        }

        @Override
        public Decision<Counted, Long> decide(Long items, Context context, Command command) {
            if (command instanceof Add c) {
                return Decision.persist(new Counted(c.items()), items + c.items());
            }
            Take c = (Take) command;
            if (c.items() < 0) throw new IllegalArgumentException("a negative number of items");
            if (c.items() > items) {
                return send(new Order.Move(c.order(), Order.Status.REFUSED)).reply(items);
            }
            return send(new Order.Move(c.order(), Order.Status.FILLED))
                    .persist(new Counted(-c.items()), items - c.items());
        }

        @Override
        public Long apply(Long items, Counted event) {
            return items + event.items();
        }
    }

    /** Publishes its events to the outbox {@code orders}. */
    public static final class Order
            implements Entity<Order.State, Order.Command, Order.Event, Order.Status> {
        public enum Status {
            NONE,
            PLACED,
            FILLED,
            REFUSED,
            EXPIRED,
            CLOSED
        }

        public record State(Status status, String article) {}

        public sealed interface Command {
            String order();
        }

        /** Changes nothing if the order exists. */
        public record Place(String order, String article, long items) implements Command {}

        public record Move(String order, Status to) implements Command {}

        /** Schedules the timer {@code expiry}, without an event. */
        public record Expire(String order, long afterMillis) implements Command {}

        /** Moves the order to {@code CLOSED}, and deletes it. */
        public record Close(String order) implements Command {}

        public sealed interface Event {}

        public record Placed(String article) implements Event {}

        public record Moved(Status to) implements Event {}

        @Override
        public String name() {
            return "order";
        }

        @Override
        public String key(Command command) {
            return command.order();
        }

        @Override
        public State empty() {
            return new State(Status.NONE, "");
        }

        @Override
        public Decision<Event, Status> decide(State state, Context context, Command command) {
            if (command instanceof Place c) {
                if (state.status() != Status.NONE) return Decision.reply(state.status());
                return send(new Stock.Take(c.article(), c.items(), c.order()))
                        .publish("orders")
                        .persist(new Placed(c.article()), Status.PLACED);
            }
            if (command instanceof Move c) {
                return Decision.publish("orders").persist(new Moved(c.to()), c.to());
            }
            if (command instanceof Expire c) {
                return Decision.schedule("expiry", context.time().plusMillis(c.afterMillis()))
                        .reply(state.status());
            }
            return delete().persist(new Moved(Status.CLOSED), Status.CLOSED);
        }

        @Override
        public Decision<Event, Status> onTimer(
                State state, Context context, String key, String timer) {
            if (!timer.equals("expiry")) return Decision.reply(null);
            return decide(state, context, new Move(key, Status.EXPIRED));
        }

        @Override
        public State apply(State state, Event event) {
            return event instanceof Placed e
                    ? new State(Status.PLACED, e.article())
                    : new State(((Moved) event).to(), state.article());
        }
    }
}
