package carts;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.HashTrieMap;
import io.ringfence.entity.Entity;
import java.time.Duration;

/** A shopping cart. It publishes nothing, and does not depend on Kafka. */
public final class Cart implements Entity<Cart.State, Cart.Command, Cart.Event, Integer> {
    public record State(HashTrieMap<String, Integer> pieces) {
        int items() {
            return pieces.size();
        }
    }

    public sealed interface Command {
        String cart();
    }

    public record Choose(String cart, String item, int pieces) implements Command {}

    public sealed interface Event {}

    public record Chosen(String item, int pieces) implements Event {}

    public record Removed(String item) implements Event {}

    @Override
    public String name() {
        return "cart";
    }

    /** A consumer that is added or rewound later can read the events of this time. */
    @Override
    public Duration retention() {
        return Duration.ofDays(30);
    }

    @Override
    public String key(Command command) {
        return command.cart();
    }

    @Override
    public State empty() {
        return new State(HashTrieMap.empty());
    }

    /** Replies with the number of different items. */
    @Override
    public Decision<Event, Integer> decide(State cart, Context context, Command command) {
        Choose c = (Choose) command;
        Event event = c.pieces() > 0 ? new Chosen(c.item(), c.pieces()) : new Removed(c.item());
        return Decision.persistThenReply(event, State::items);
    }

    @Override
    public State apply(State cart, Event event) {
        if (event instanceof Chosen e) return new State(cart.pieces().plus(e.item(), e.pieces()));
        return new State(cart.pieces().minus(((Removed) event).item()));
    }
}
