package io.ringfence.multijvm.orders;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;

/**
 * A client's command. Repeating it changes nothing.
 *
 * @param type the name of its class in the service
 */
record Command(String type, ObjectNode fields) {
    /** A timer that is due later than this does not fire during a test. */
    static final Duration DISTANT = Duration.ofDays(365);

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
}
