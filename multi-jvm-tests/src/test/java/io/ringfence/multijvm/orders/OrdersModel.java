package io.ringfence.multijvm.orders;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What the service must contain once all messages and events are delivered, and the timers that are
 * due soon have fired. Only the entities of one customer affect each other. Thread-safe.
 */
final class OrdersModel {
    private static final String EXPIRY = "timer expiry";

    private final TreeMap<String, ObjectNode> states = new TreeMap<>();

    /** The timers, and the rows that outboxes write. */
    private final Map<Fact, String> effects = new HashMap<>();

    /** The names of the events that each order has had, also if it is deleted. */
    private final Map<String, List<String>> events = new HashMap<>();

    /** The first replies, by entity and idempotency key. */
    private final Map<String, Map<String, Integer>> replies = new HashMap<>();

    /** At most one for each customer, who gets no further command until its outcome is known. */
    private final Map<String, Command> unknown = new TreeMap<>();

    synchronized OrdersModel copy() {
        OrdersModel copy = new OrdersModel();
        states.forEach((entity, state) -> copy.states.put(entity, state.deepCopy()));
        copy.effects.putAll(effects);
        events.forEach((order, names) -> copy.events.put(order, new ArrayList<>(names)));
        replies.forEach((entity, byKey) -> copy.replies.put(entity, new HashMap<>(byKey)));
        copy.unknown.putAll(unknown);
        return copy;
    }

    synchronized void mayHaveApplied(Command command) {
        unknown.put(command.customer(), command);
    }

    synchronized List<Command> unknown() {
        return List.copyOf(unknown.values());
    }

    synchronized boolean isUnknown(String customer) {
        return unknown.containsKey(customer);
    }

    synchronized boolean remembers(Command note) {
        return replies.getOrDefault(note.entity(), Map.of()).containsKey(note.key().orElseThrow());
    }

    /** Returns the reply, which is 0 except for a note. */
    synchronized int apply(Command c) {
        unknown.remove(c.customer());
        if (c.key().isPresent()) {
            return replies.computeIfAbsent(c.entity(), any -> new HashMap<>())
                    .computeIfAbsent(c.key().get(), any -> note(c));
        }
        String order = "order/" + c.id();
        switch (c.type()) {
            case "Customer.Register" ->
                    states.computeIfAbsent("customer/" + c.id(), id -> customer())
                            .set("person", c.fields().get("person"));
            case "Order.Place" -> place(order, c);
            case "Order.Extend" -> {
                progress(order).put("deadline", c.deadline());
                schedule(EXPIRY, order, c);
                record(order, "OPEN");
            }
            case "Order.Pay" -> pay(order);
            case "Order.Cancel" -> {
                effects.remove(new Fact(EXPIRY, order));
                book(c, -states.remove(order).get("cents").asLong());
                record(order, "CANCELLED");
            }
            case "Voucher.Grant" -> grant("voucher/" + c.id(), c);
            default -> throw new IllegalArgumentException(c.type());
        }
        return 0;
    }

    private int note(Command c) {
        ObjectNode state = states.get(c.entity());
        if (state == null) return 0;
        int count = state.at("/notes/count").asInt() + 1;
        JsonNode earlier = state.at("/notes/texts");
        ArrayNode texts = state.putObject("notes").put("count", count).putArray("texts");
        earlier.forEach(texts::add);
        c.texts().forEach(texts::add);
        while (texts.size() > c.fields().get("kept").asInt()) texts.remove(0);
        if (c.type().startsWith("Order")) record(c.entity(), "Noted" + c.texts().hashCode());
        return count;
    }

    private void record(String order, String... names) {
        events.computeIfAbsent(order, any -> new ArrayList<>()).addAll(List.of(names));
    }

    private static ObjectNode customer() {
        return JsonNodeFactory.instance.objectNode().put("messages", 0).put("owed", 0);
    }

    static ObjectNode order(String id, String address, long cents, String status) {
        ObjectNode order = JsonNodeFactory.instance.objectNode();
        order.put("customer", Command.customerOf(id)).put("address", address).put("cents", cents);
        order.putObject("progress")
                .put("status", status)
                .put("deadline", 0)
                .put("confirmations", 1)
                .put("shipments", 0);
        return order;
    }

    private void place(String order, Command c) {
        long cents = c.fields().get("cents").asLong();
        String address = c.fields().get("address").asText();
        states.put(order, order(c.id(), address, cents, c.isDueSoon() ? "EXPIRED" : "OPEN"));
        book(c, cents);
        record(order, "Placed", Fact.COUNTED);
        if (c.isDueSoon()) {
            book(c, -cents);
            record(order, "EXPIRED");
        } else {
            progress(order).put("deadline", c.deadline());
            schedule(EXPIRY, order, c);
        }
    }

    private void pay(String order) {
        progress(order).put("status", "PAID").put("deadline", 0).put("shipments", 1);
        effects.remove(new Fact(EXPIRY, order));
        effects.put(new Fact("payments", order), states.get(order).get("cents").asText());
        effects.put(new Fact("parcels", order), "1");
        record(order, "Paid", Fact.COUNTED);
    }

    private void grant(String voucher, Command c) {
        int uses = c.isDueSoon() ? 2 : 1;
        ObjectNode state = JsonNodeFactory.instance.objectNode().put("customer", c.customer());
        states.put(voucher, state.put("uses", uses));
        for (int n = 0; n < uses; n++) book(c, -1);
        if (!c.isDueSoon()) schedule("timer due", voucher, c);
    }

    private void schedule(String timer, String entity, Command c) {
        effects.put(new Fact(timer, entity), Instant.ofEpochMilli(c.deadline()).toString());
    }

    private ObjectNode progress(String order) {
        return (ObjectNode) states.get(order).get("progress");
    }

    private void book(Command c, long cents) {
        ObjectNode customer = states.get("customer/" + c.customer());
        customer.put("messages", customer.get("messages").asInt() + 1);
        customer.put("owed", customer.get("owed").asLong() + cents);
    }

    /** An import, which leaves the timers alone. */
    synchronized void put(String entity, ObjectNode state) {
        states.put(entity, state.deepCopy());
    }

    synchronized Optional<ObjectNode> state(String entity) {
        return Optional.ofNullable(states.get(entity)).map(ObjectNode::deepCopy);
    }

    /** The ids of a customer's orders that wait for a payment. */
    synchronized List<String> openOrders(String customer) {
        List<String> open = new ArrayList<>();
        states.subMap("order/" + customer + "-", "order/" + customer + ".")
                .forEach(
                        (entity, state) -> {
                            JsonNode status = state.at("/progress/status");
                            if (status.asText().equals("OPEN")) open.add(entity.split("/", -1)[1]);
                        });
        return open;
    }

    /** Returns the entities that the customer had. The rows that outboxes wrote remain. */
    synchronized List<String> erase(String customer) {
        List<String> entities =
                states.keySet().stream().filter(e -> Fact.customerOf(e).equals(customer)).toList();
        for (String entity : entities) {
            states.remove(entity);
            effects.remove(new Fact(EXPIRY, entity));
            events.remove(entity);
            replies.remove(entity);
        }
        return entities;
    }

    synchronized List<String> paidOrders() {
        return effects.keySet().stream()
                .filter(fact -> fact.place().equals("payments"))
                .map(fact -> fact.entity().split("/", -1)[1])
                .toList();
    }

    synchronized Map<Fact, String> facts() {
        Map<Fact, String> facts = new HashMap<>(effects);
        states.forEach(
                (entity, state) -> {
                    String text = Fact.text(state);
                    facts.put(new Fact("entity", entity), text);
                    facts.put(new Fact("row", entity), text);
                    if (entity.startsWith("order/")) facts.put(new Fact("history", entity), text);
                });
        events.forEach((order, names) -> facts.put(new Fact(Fact.LEDGER, order), Fact.text(names)));
        return facts;
    }
}
