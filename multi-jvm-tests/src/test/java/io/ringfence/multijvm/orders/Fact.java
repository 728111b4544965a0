package io.ringfence.multijvm.orders;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One thing that the model and the service must agree on.
 *
 * @param place such as {@code entity}, {@code row} or {@code timer expiry}
 * @param entity as {@code KIND/KEY}
 */
record Fact(String place, String entity) {
    /** The place of an order's events in the consumer's read model. */
    static final String LEDGER = "ledger";

    /** The event for a message to an order. */
    static final String COUNTED = "Counted";

    static String kindOf(String entity) {
        return entity.substring(0, entity.indexOf('/'));
    }

    static String customerOf(String entity) {
        return Command.customerOf(entity.substring(entity.indexOf('/') + 1));
    }

    /** A state in a form that is equal for all releases. */
    static String text(JsonNode state) {
        if (state.isArray()) return state.size() + " texts with the hash " + state.hashCode();
        if (!state.isObject()) return state.asText();
        Map<String, String> fields = new TreeMap<>();
        for (Map.Entry<String, JsonNode> field : state.properties()) {
            JsonNode value = field.getValue();
            if (field.getKey().equals("price")) {
                long cents = value.path("euros").asLong() * 100 + value.path("cents").asLong();
                fields.put("cents", String.valueOf(cents));
            } else if (!value.isNull()) {
                fields.put(field.getKey(), text(value));
            }
        }
        // After a rollback, a later state appears as stored, which is without its zeros.
        fields.values().removeIf("0"::equals);
        return fields.toString();
    }

    /**
     * The names of an order's events. A message arrives at any time, and after a cancellation
     * perhaps too late.
     */
    static String text(List<String> events) {
        List<String> ordered = events.stream().filter(name -> !name.equals(COUNTED)).toList();
        return ordered + (events.contains("CANCELLED") ? "" : " of " + events.size());
    }

    @Override
    public String toString() {
        return place + " of " + entity;
    }
}
