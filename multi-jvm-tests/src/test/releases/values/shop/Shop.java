package shop;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A shop with values that data formats 0 and 1 encode differently: doubles, sets, maps in the order
 * of insertion, and long messages of exceptions.
 *
 * @param orders in the order of their arrival
 */
public record Shop(Map<String, Order> orders, double turnover) {
    static final Shop EMPTY = new Shop(new LinkedHashMap<>(), 0);

    private static final long MOST = 5;

    /** JDK 17 prints it as 1.9999999999999998E23, later ones as 2.0E23. */
    private static final double PRICE = 2e23;

    public record Order(long quantity, double price, Set<String> tags, Map<String, Long> boxes) {}

    public sealed interface Command {}

    public record Reserve(String order, String thing, long quantity) implements Command {}

    public record ListOrders() implements Command {}

    public record ListArrivals() implements Command {}

    public sealed interface Event {}

    public record Reserved(String name, Order order) implements Event {}

    public sealed interface Reply {}

    public record Receipt(Order order, double turnover) implements Reply {}

    public record Orders(Map<String, Order> orders) implements Reply {}

    public record Arrivals(List<String> names) implements Reply {}

    List<Event> decide(Command command) {
        if (!(command instanceof Reserve r)) return List.of();
        if (orders.containsKey(r.order())) throw new IllegalStateException("there already");
        if (r.quantity() > MOST) {
            throw new IllegalStateException("at most " + MOST + ", and no more".repeat(1_000));
        }
        Set<String> tags = new HashSet<>(List.of(r.thing(), "loose", "green"));
        Map<String, Long> boxes = new LinkedHashMap<>();
        boxes.put("small", r.quantity());
        boxes.put("large", 0L);
        return List.of(new Reserved(r.order(), new Order(r.quantity(), PRICE, tags, boxes)));
    }

    Reply answer(Command command) {
        if (command instanceof Reserve r) return new Receipt(orders.get(r.order()), turnover);
        if (command instanceof ListArrivals) return new Arrivals(List.copyOf(orders.keySet()));
        return new Orders(orders);
    }

    Shop apply(Event event) {
        Reserved reserved = (Reserved) event;
        Map<String, Order> next = new LinkedHashMap<>(orders);
        next.put(reserved.name(), reserved.order());
        return new Shop(next, turnover + reserved.order().price());
    }

    Shop apply(List<Event> events) {
        Shop after = this;
        for (Event event : events) after = after.apply(event);
        return after;
    }
}
