package io.ringfence.multijvm.orders;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A client's command. Repeating it changes nothing.
 *
 * @param type the name of its class in the service
 * @param key the idempotency key of a note, which would otherwise be applied again
 */
record Command(String type, ObjectNode fields, Optional<String> key) {
    /** A timer that is due later than this does not fire during a test. */
    static final Duration DISTANT = Duration.ofDays(365);

    Command(String type, ObjectNode fields) {
        this(type, fields, Optional.empty());
    }

    /** The id of an order or a voucher is that of its customer, a hyphen and a number. */
    static String customerOf(String id) {
        return id.split("-", -1)[0];
    }

    static Command register(String customer, String name, boolean withPhone) {
        ObjectNode fields = of(customer);
        ObjectNode person = fields.putObject("person").put("name", name);
        if (withPhone) person.put("phone", "phone of " + customer);
        return new Command("Customer.Register", fields);
    }

    static Command place(String id, String address, long cents, Duration expiresIn) {
        ObjectNode fields = timed(id, expiresIn).put("customer", customerOf(id));
        return new Command("Order.Place", fields.put("address", address).put("cents", cents));
    }

    static Command extend(String id, Duration expiresIn) {
        return new Command("Order.Extend", timed(id, expiresIn));
    }

    static Command pay(String id) {
        return new Command("Order.Pay", of(id));
    }

    static Command cancel(String id) {
        return new Command("Order.Cancel", of(id));
    }

    static Command grant(String id, Duration dueIn) {
        return new Command("Voucher.Grant", timed(id, dueIn).put("customer", customerOf(id)));
    }

    /**
     * @param id of a customer or an order
     * @param kept how many of its latest texts the entity keeps
     */
    static Command note(String id, String key, List<String> texts, int kept) {
        ObjectNode fields = of(id).put("kept", kept);
        texts.forEach(fields.putArray("texts")::add);
        String type = id.equals(customerOf(id)) ? "Customer.Note" : "Order.Note";
        return new Command(type, fields, Optional.of(key));
    }

    private static ObjectNode timed(String id, Duration dueIn) {
        return of(id).put("deadline", System.currentTimeMillis() + dueIn.toMillis());
    }

    private static ObjectNode of(String id) {
        return JsonNodeFactory.instance.objectNode().put("id", id);
    }

    String id() {
        return fields.get("id").asText();
    }

    String customer() {
        return customerOf(id());
    }

    /** As {@code KIND/KEY}. */
    String entity() {
        return type.substring(0, type.indexOf('.')).toLowerCase(Locale.ROOT) + "/" + id();
    }

    List<String> texts() {
        List<String> texts = new ArrayList<>();
        fields.get("texts").forEach(text -> texts.add(text.asText()));
        return texts;
    }

    long deadline() {
        return fields.get("deadline").asLong();
    }

    boolean isDueSoon() {
        return deadline() < System.currentTimeMillis() + DISTANT.toMillis() / 2;
    }

    /** Whether only a later release knows all its names. */
    boolean hasLaterName() {
        return type.startsWith("Voucher") || fields.path("person").has("phone");
    }

    @Override
    public String toString() {
        return "%s %.200s%s".formatted(type, fields, key.map(k -> " with the key " + k).orElse(""));
    }
}
