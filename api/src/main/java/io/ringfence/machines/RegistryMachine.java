package io.ringfence.machines;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.machines.RegistryCommand.Condition;
import io.ringfence.machines.RegistryCommand.Delete;
import io.ringfence.machines.RegistryCommand.Get;
import io.ringfence.machines.RegistryCommand.ListKeys;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.RegistryReply.Changed;
import io.ringfence.machines.RegistryReply.ConditionFailed;
import io.ringfence.machines.RegistryReply.Deleted;
import io.ringfence.machines.RegistryReply.Item;
import io.ringfence.machines.RegistryReply.Listing;
import io.ringfence.machines.RegistryReply.NotFound;
import io.ringfence.machines.RegistryReply.Stored;
import io.ringfence.machines.RegistryReply.Value;
import io.ringfence.protocol.Index;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** The state machine of {@link Registry}. */
final class RegistryMachine implements StateMachine<KeyTree, RegistryCommand, RegistryReply> {
    /** Limits the total size of the keys in a listing, so that the reply fits into one message. */
    private static final int LISTING_CHARS_MAX = 32 * 1024;

    private final SnapshotCodec<KeyTree> snapshots = new RegistrySnapshots();

    @Override
    public KeyTree empty() {
        return KeyTree.EMPTY;
    }

    @Override
    public Codec<RegistryCommand, RegistryReply> codec() {
        return Registry.codec();
    }

    @Override
    public SnapshotCodec<KeyTree> snapshots() {
        return snapshots;
    }

    @Override
    public Applied<KeyTree, RegistryReply> apply(
            KeyTree state, Context context, RegistryCommand command) {
        if (command instanceof Put c) return put(state, context.entryId().index(), c);
        if (command instanceof Delete c) return delete(state, c);
        return new Applied<>(state, query(state, command));
    }

    /** An overwrite counts too: the leader has no state to compare it with. */
    @Override
    public boolean mayGrow(RegistryCommand command) {
        return command instanceof Put;
    }

    @Override
    public RegistryReply query(KeyTree state, RegistryCommand query) {
        if (query instanceof Get q) {
            Value value = state.get(q.key());
            return value == null ? new NotFound() : value;
        }
        if (query instanceof ListKeys q) return list(state, q);
        throw new IllegalArgumentException("a write is not a query: submit it");
    }

    @Override
    public Optional<RegistryReply> change(
            KeyTree before,
            Context context,
            RegistryCommand command,
            Applied<KeyTree, RegistryReply> applied) {
        if (command instanceof Put c && applied.reply() instanceof Stored stored) {
            Value value = new Value(stored.version(), c.value());
            return Optional.of(new Changed(c.key(), Optional.of(value)));
        }
        if (command instanceof Delete c && applied.reply() instanceof Deleted) {
            return Optional.of(new Changed(c.key(), Optional.empty()));
        }
        return Optional.empty();
    }

    /** {@code Get} watches one key. {@code ListKeys} watches its key range, ignoring the limit. */
    @Override
    public Function<RegistryReply, Optional<RegistryReply>> watched(RegistryCommand query) {
        Predicate<String> wanted = wanted(query);
        return change -> {
            if (change instanceof Changed c) {
                return Optional.of(change).filter(t -> wanted.test(c.key()));
            }
            return RegistryReply.together(
                    RegistryReply.changes(change).stream()
                            .filter(c -> wanted.test(c.key()))
                            .toList());
        };
    }

    private static Predicate<String> wanted(RegistryCommand query) {
        if (query instanceof Get q) return q.key()::equals;
        if (query instanceof ListKeys q) {
            return key ->
                    key.startsWith(q.prefix())
                            && (q.after().isEmpty() || key.compareTo(q.after()) > 0);
        }
        throw new IllegalArgumentException("a write is not a query: nothing is watched by it");
    }

    private Applied<KeyTree, RegistryReply> put(KeyTree state, Index version, Put c) {
        if (!(c.condition() instanceof Condition.None)) {
            Optional<Index> current = version(state, c.key());
            if (!holds(c.condition(), current)) {
                return new Applied<>(state, new ConditionFailed(current));
            }
        }
        Value value = new Value(version, c.value());
        return new Applied<>(state.plus(c.key(), value), new Stored(version));
    }

    /** Checks the condition first: a versioned delete of an absent key fails its condition. */
    private Applied<KeyTree, RegistryReply> delete(KeyTree state, Delete c) {
        Optional<Index> current = version(state, c.key());
        if (!holds(c.condition(), current)) {
            return new Applied<>(state, new ConditionFailed(current));
        }
        if (current.isEmpty()) return new Applied<>(state, new NotFound());
        return new Applied<>(state.minus(c.key()), new Deleted(current.get()));
    }

    private Optional<Index> version(KeyTree state, String key) {
        return Optional.ofNullable(state.get(key)).map(Value::version);
    }

    private static boolean holds(Condition condition, Optional<Index> current) {
        if (condition instanceof Condition.None) return true;
        if (condition instanceof Condition.IfAbsent) return current.isEmpty();
        if (condition instanceof Condition.IfVersion c) {
            return current.equals(Optional.of(c.version()));
        }
        throw new AssertionError("no rule for " + condition);
    }

    private Listing list(KeyTree state, ListKeys q) {
        boolean resumes = q.after().compareTo(q.prefix()) >= 0;
        var tail = resumes ? state.from(q.after(), false) : state.from(q.prefix(), true);
        List<Item> items = new ArrayList<>();
        int chars = 0;
        for (Map.Entry<String, Value> e : tail) {
            if (!e.getKey().startsWith(q.prefix())) break;
            chars += e.getKey().length();
            if (items.size() == q.limit() || chars > LISTING_CHARS_MAX) {
                return new Listing(items, true);
            }
            items.add(new Item(e.getKey(), e.getValue().version(), e.getValue().bytes().size()));
        }
        return new Listing(items, false);
    }
}
