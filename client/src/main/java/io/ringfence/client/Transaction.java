package io.ringfence.client;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Checks several keys and leases, and changes several keys atomically. Immutable.
 *
 * <pre>{@code
 * Transaction.when(Check.version("stock", 12), Check.absent("order/9"))
 *         .then(Operation.put("stock", "6"), Operation.put("order/9", "tea"))
 *         .otherwise(Operation.get("stock"))
 * }</pre>
 */
public final class Transaction {
    private final List<Check> checks;
    private final List<Operation> then;
    private final List<Operation> otherwise;

    private Transaction(List<Check> checks, List<Operation> then, List<Operation> otherwise) {
        this.checks = checks;
        this.then = then;
        this.otherwise = otherwise;
    }

    /** Starts a transaction with these checks. Without checks, the transaction always succeeds. */
    public static Transaction when(Check... checks) {
        return new Transaction(List.of(checks), List.of(), List.of());
    }

    /** Sets the operations to execute if all checks hold. */
    public Transaction then(Operation... operations) {
        return new Transaction(checks, List.of(operations), otherwise);
    }

    /** Sets the operations to execute if a check fails. */
    public Transaction otherwise(Operation... operations) {
        return new Transaction(checks, then, List.of(operations));
    }

    byte[] json() {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        each(body.putArray("if"), checks, (check, json) -> check.write(json));
        each(body.putArray("then"), then, (operation, json) -> operation.write(json));
        each(body.putArray("else"), otherwise, (operation, json) -> operation.write(json));
        return Utf8.bytes(body.toString());
    }

    private static <T> void each(ArrayNode array, List<T> all, BiConsumer<T, ObjectNode> writing) {
        for (T one : all) writing.accept(one, array.addObject());
    }
}
