package carts;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The state of a cart, with the rules and the event handler that both systems share. */
public record Cart(Map<String, Integer> pieces) implements Cbor {
    static final Cart EMPTY = new Cart(Map.of());

    /** A negative number removes pieces. */
    public record Change(String cart, String item, int pieces) {}

    public sealed interface Event extends Cbor {}

    public record Added(String item, int pieces) implements Event {}

    public record Removed(String item, int pieces) implements Event {}

    List<Event> decide(Change change) {
        if (change.pieces() > 0) return List.of(new Added(change.item(), change.pieces()));
        int removed = Math.min(-change.pieces(), pieces.getOrDefault(change.item(), 0));
        return removed > 0 ? List.of(new Removed(change.item(), removed)) : List.of();
    }

    Cart apply(Event event) {
        Map<String, Integer> next = new TreeMap<>(pieces);
        if (event instanceof Added e) next.merge(e.item(), e.pieces(), Integer::sum);
        if (event instanceof Removed e) next.merge(e.item(), -e.pieces(), Integer::sum);
        next.values().removeIf(left -> left == 0);
        return new Cart(next);
    }
}
