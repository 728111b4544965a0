package io.ringfence.testkit;

import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Decision;
import io.ringfence.api.EventCodec;
import io.ringfence.api.EventSourced;
import io.ringfence.api.JsonCodec;
import io.ringfence.api.SnapshotCodec;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * The stock of a shop. A correct event-sourced state machine, which subclasses break. Its decisions
 * contain a random receipt, and the wall-clock time.
 */
class Stock implements EventSourced<Stock.State, Stock.Order, Stock.Event, Stock.Receipt> {
    private static final List<String> GOODS = List.of("rice", "tea", "öl");

    record State(TreeMap<String, Integer> left) {}

    sealed interface Order {}

    record Deliver(String sku, int quantity) implements Order {}

    record Take(String sku, int quantity) implements Order {}

    sealed interface Event {}

    /** {@code before} is the quantity in stock when the event was decided. */
    record Changed(String sku, int before, int quantity, long atNanos) implements Event {}

    record SoldOut(String sku) implements Event {}

    record Receipt(String id, int left) {}

    static Order any(RandomGenerator random) {
        String sku = GOODS.get(random.nextInt(GOODS.size()));
        int quantity = random.nextInt(5);
        return random.nextBoolean() ? new Deliver(sku, quantity) : new Take(sku, quantity);
    }

    @Override
    public State empty() {
        return new State(new TreeMap<>());
    }

    @Override
    public Decision<Event, Receipt> decide(State state, Context context, Order order) {
        if (order instanceof Deliver d) return changed(state, d.sku, d.quantity);
        Take take = (Take) order;
        int left = left(state, take.sku);
        if (take.quantity > left) throw new IllegalStateException("only " + left + " left");
        return changed(state, take.sku, -take.quantity);
    }

    private static Decision<Event, Receipt> changed(State state, String sku, int quantity) {
        int before = left(state, sku);
        int left = before + quantity;
        Receipt receipt = new Receipt(UUID.randomUUID().toString(), left);
        if (quantity == 0) return Decision.reply(receipt);
        Event changed = new Changed(sku, before, quantity, System.nanoTime());
        return left > 0
                ? Decision.persist(changed, receipt)
                : Decision.persistAll(List.of(changed, new SoldOut(sku)), receipt);
    }

    static int left(State state, String sku) {
        return state.left.getOrDefault(sku, 0);
    }

    /** Throws an error, which never counts as a rejection, if decided in another state. */
    @Override
    public State apply(State state, Event event) {
        TreeMap<String, Integer> left = new TreeMap<>(state.left);
        if (event instanceof Changed e) {
            if (left(state, e.sku) != e.before) throw new AssertionError(e + " in " + state);
            left.merge(e.sku, e.quantity, Integer::sum);
        } else {
            left.remove(((SoldOut) event).sku);
        }
        return new State(left);
    }

    @Override
    public Codec<Order, Receipt> codec() {
        return JsonCodec.of(Order.class, Receipt.class);
    }

    @Override
    public EventCodec<Event> events() {
        return JsonCodec.events(Event.class);
    }

    @Override
    public SnapshotCodec<State> snapshots() {
        return JsonCodec.snapshots(State.class);
    }
}
