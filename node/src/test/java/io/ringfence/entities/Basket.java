package io.ringfence.entities;

import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.entity.Entity;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A kind with queries, whose commands reply from the state after their events. */
public class Basket implements Entity<Basket.State, Basket.Command, Basket.Changed, Integer> {
    public record State(List<String> items) {
        int size() {
            return items.size();
        }
    }

    /** Adds the item, or removes all items if it is empty. */
    public record Changed(String item) {}

    public sealed interface Command {
        String id();
    }

    public record Put(String id, List<String> items) implements Command {}

    public record Clear(String id) implements Command {}

    /** Adds an item, publishes that, puts it into the other basket too, and schedules a timer. */
    public record Share(String id, String other) implements Command {}

    /** Only schedules a timer, which adds an item after a day. */
    public record Remind(String id) implements Command {}

    /** Adds an item, and deletes the basket. */
    public record Close(String id) implements Command {}

    /** Adds an item, and has a reply function that throws. */
    public record Spill(String id) implements Command {}

    /** A query for the number of items. */
    public record Size(String id) implements Command {}

    /** A query for the length of an item, which throws if there is no such item. */
    public record Length(String id, int index) implements Command {}

    /** A query that tries to remove all items in place. */
    public record Tamper(String id) implements Command {}

    @Override
    public String name() {
        return "basket";
    }

    @Override
    public String key(Command command) {
        return command.id();
    }

    @Override
    public State empty() {
        return new State(List.of());
    }

    @Override
    public Decision<Changed, Integer> decide(State state, Context context, Command command) {
        Changed gift = new Changed("gift");
        var tomorrow = context.time().plus(Duration.ofDays(1));
        if (command instanceof Put c) {
            return Decision.persistAllThenReply(
                    c.items().stream().map(Changed::new).toList(), State::size);
        }
        if (command instanceof Clear) {
            return Decision.persistThenReply(new Changed(""), State::size);
        }
        if (command instanceof Share c) {
            return send(new Put(c.other(), List.of("gift")))
                    .publish("gifts")
                    .schedule("gift", tomorrow)
                    .persistThenReply(gift, (State after) -> after.items().size());
        }
        if (command instanceof Remind) return Decision.schedule("gift", tomorrow).reply(0);
        if (command instanceof Close) return delete().persistThenReply(gift, State::size);
        if (command instanceof Spill) return Decision.persistThenReply(gift, Basket::spill);
        if (command instanceof Length c) {
            if (c.index() >= state.size()) throw new IllegalArgumentException("no such item");
            return Decision.reply(state.items().get(c.index()).length());
        }
        if (command instanceof Tamper) state.items().clear();
        return Decision.reply(state.size());
    }

    private static int spill(State after) {
        throw new IllegalStateException("spilled " + after.size());
    }

    @Override
    public Decision<Changed, Integer> onTimer(
            State state, Context context, String key, String timer) {
        if (!timer.equals("gift")) return Decision.reply(null);
        return Decision.persistThenReply(new Changed("late"), Basket::spill);
    }

    @Override
    public State apply(State state, Changed event) {
        if (event.item().isEmpty()) return empty();
        return new State(Stream.concat(state.items().stream(), Stream.of(event.item())).toList());
    }
}
