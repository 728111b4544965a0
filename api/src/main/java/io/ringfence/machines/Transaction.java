package io.ringfence.machines;

import io.ringfence.machines.RegistryCommand.Condition;
import io.ringfence.machines.RegistryCommand.Delete;
import io.ringfence.machines.RegistryCommand.Get;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Several operations on keys as one atomic command of a {@link Suite} group. If all checks hold,
 * the operations of {@code then} are executed, and otherwise those of {@code otherwise}. The reply
 * is {@link TransactionReply}.
 *
 * <pre>{@code
 * Transaction.when(new Check.Version("stock", Index.of(12)), new Check.Absent("order/9"))
 *         .then(new Put("stock", less), new Put("order/9", order))
 *         .otherwise(new Get("stock"));
 * }</pre>
 *
 * @param checks empty to execute {@code then} unconditionally
 * @param then {@code Put}, {@code Delete} and {@code Get}, without conditions of their own; each
 *     key is changed once at most
 * @param otherwise with the same restrictions as {@code then}
 */
public record Transaction(
        List<Check> checks, List<RegistryCommand> then, List<RegistryCommand> otherwise)
        implements SuiteCommand {
    /** The maximum number of checks, and of operations in each branch. */
    public static final int SIZE_MAX = 128;

    /** A condition of a transaction. */
    public sealed interface Check {
        /** The key has exactly this version. */
        record Version(String key, Index version) implements Check {
            public Version {
                RegistryCommand.checkKey(key);
            }
        }

        /** There is no such key. */
        record Absent(String key) implements Check {
            public Absent {
                RegistryCommand.checkKey(key);
            }
        }

        /** The key has exactly this value. */
        record Value(String key, Payload value) implements Check {
            public Value {
                RegistryCommand.checkKey(key);
            }
        }

        /** The token holds the lease. */
        record Held(String lease, EntryId token) implements Check {
            public Held {
                Names.checkLease(lease, token);
            }
        }
    }

    public Transaction {
        checks = List.copyOf(checks);
        then = List.copyOf(then);
        otherwise = List.copyOf(otherwise);
        Stream.of(checks, then, otherwise).forEach(Transaction::checkSize);
        if (then.isEmpty() && otherwise.isEmpty()) {
            throw new IllegalArgumentException("a transaction has at least one operation");
        }
        checkOperations(then);
        checkOperations(otherwise);
    }

    /** Starts a transaction with these checks. Continue with {@link #then}. */
    public static Unfinished when(Check... checks) {
        return new Unfinished(List.of(checks));
    }

    /** A transaction that has no operations yet. */
    public record Unfinished(List<Check> checks) {
        public Transaction then(RegistryCommand... operations) {
            return new Transaction(checks, List.of(operations), List.of());
        }
    }

    /** Returns this transaction with the operations to execute if a check fails. */
    public Transaction otherwise(RegistryCommand... operations) {
        return new Transaction(checks, then, List.of(operations));
    }

    private static void checkSize(List<?> part) {
        if (part.size() > SIZE_MAX) {
            throw new IllegalArgumentException(
                    "a transaction has at most "
                            + SIZE_MAX
                            + " checks, and as many operations, but there are "
                            + part.size());
        }
    }

    private static void checkOperations(List<RegistryCommand> operations) {
        Set<String> changed = new HashSet<>();
        for (RegistryCommand each : operations) {
            if (each instanceof Get) continue;
            String key = changed(each);
            if (!changed.add(key)) {
                throw new IllegalArgumentException(
                        "a transaction changes each key once, but '" + key + "' twice");
            }
        }
    }

    /** The key that the operation changes. */
    private static String changed(RegistryCommand operation) {
        if (operation instanceof Put p && p.condition().equals(Condition.NONE)) return p.key();
        if (operation instanceof Delete d && d.condition().equals(Condition.NONE)) return d.key();
        throw new IllegalArgumentException(
                "a transaction has puts, deletes and gets, whose conditions are its own, but there"
                        + " is "
                        + operation);
    }

    /** The operations that were executed, each with its reply. */
    public List<Carried> carried(TransactionReply reply) {
        List<RegistryCommand> operations = reply.succeeded() ? then : otherwise;
        List<Carried> all = new ArrayList<>();
        for (int i = 0; i < operations.size(); i++) {
            all.add(new Carried(operations.get(i), reply.replies().get(i)));
        }
        return all;
    }

    /** An operation that was executed. */
    public record Carried(RegistryCommand operation, RegistryReply reply) {}
}
