package io.ringfence.machines;

import io.ringfence.api.Applied;
import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.Reservation;
import io.ringfence.api.SnapshotCodec;
import io.ringfence.api.StateMachine;
import io.ringfence.machines.EphemeralCommand.NextExpiry;
import io.ringfence.machines.EphemeralCommand.PutEphemeral;
import io.ringfence.machines.EphemeralReply.ExpiresAt;
import io.ringfence.machines.LeaseCommand.Check;
import io.ringfence.machines.LeaseReply.Granted;
import io.ringfence.machines.RegistryCommand.Delete;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.RegistryReply.Changed;
import io.ringfence.machines.RegistryReply.Deleted;
import io.ringfence.machines.RegistryReply.Stored;
import io.ringfence.machines.Suite.State;
import io.ringfence.protocol.EntryId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The state machine of {@link Suite}. */
final class SuiteMachine implements StateMachine<State, SuiteCommand, SuiteReply> {
    static final RegistryMachine REGISTRY = new RegistryMachine();

    private static final State EMPTY =
            new State(
                    REGISTRY.empty(),
                    WriterLease.machine().empty(),
                    TimestampOracle.machine().empty(),
                    EphemeralKeys.NONE,
                    false);

    private static final Context RESTORED = new Context(EntryId.ZERO, 0, 1, 0, Map.of());

    private final BiConsumer<State, Context> observer;
    private final SnapshotCodec<State> snapshots;

    /** The observer receives each state on the replica's threads, and must not block. */
    SuiteMachine(BiConsumer<State, Context> observer) {
        this.observer = observer;
        this.snapshots = new SuiteSnapshots(state -> observer.accept(state, RESTORED));
    }

    @Override
    public State empty() {
        return EMPTY;
    }

    @Override
    public Codec<SuiteCommand, SuiteReply> codec() {
        return Suite.codec();
    }

    @Override
    public SnapshotCodec<State> snapshots() {
        return snapshots;
    }

    /** Expires keys first, so that no command sees a key whose lease has expired. */
    @Override
    public Applied<State, SuiteReply> apply(State state, Context context, SuiteCommand command) {
        State now = EphemeralKeys.expire(state, context.steadyMillis());
        Applied<State, SuiteReply> after = applyNow(now, context, command);
        observer.accept(after.state(), context);
        return after;
    }

    private Applied<State, SuiteReply> applyNow(
            State state, Context context, SuiteCommand command) {
        if (command instanceof RegistryCommand c) return apply(state, context, c);
        if (command instanceof LeaseCommand c) return apply(state, context, c);
        if (command instanceof TimestampCommand c) {
            var after = TimestampOracle.machine().apply(state.nextTimestamp(), context, c);
            return new Applied<>(state.withNextTimestamp(after.state()), after.reply());
        }
        if (command instanceof PutEphemeral c) return apply(state, context, c);
        if (command instanceof NextExpiry) {
            long stepsMillis = context.timeMillis() - context.steadyMillis();
            return new Applied<>(state, nextExpiry(state, stepsMillis));
        }
        Optional<Transaction> transaction = Transactions.of(state, command);
        if (transaction.isPresent()) {
            return Transactions.apply(state, context, transaction.get());
        }
        return new Applied<>(state, query(state, command));
    }

    static Applied<State, SuiteReply> apply(State state, Context context, RegistryCommand c) {
        var after = REGISTRY.apply(state.keys(), context, c);
        State written = state.with(after.state());
        if (after.reply() instanceof Stored && c instanceof Put put) {
            return new Applied<>(written.with(state.ephemeral().without(put.key())), after.reply());
        }
        if (after.reply() instanceof Deleted && c instanceof Delete delete) {
            return new Applied<>(
                    written.with(state.ephemeral().without(delete.key())), after.reply());
        }
        return new Applied<>(written, after.reply());
    }

    private static Applied<State, SuiteReply> apply(State state, Context context, LeaseCommand c) {
        var after = WriterLease.machine().apply(state.leases(), context, c);
        State updated = state.withLeases(after.state());
        return new Applied<>(
                EphemeralKeys.afterLeaseCommand(state, updated, c.name()), after.reply());
    }

    private static Applied<State, SuiteReply> apply(State state, Context context, PutEphemeral c) {
        LeaseReply held =
                WriterLease.machine()
                        .apply(state.leases(), context, new Check(c.lease(), c.token()))
                        .reply();
        if (!(held instanceof Granted granted)) return new Applied<>(state, held);
        var after = apply(state, context, c.put());
        if (!(after.reply() instanceof Stored)) return after;
        long expiresAt = context.steadyMillis() + granted.expiresInMillis();
        EphemeralKeys keys = after.state().ephemeral().with(c.put().key(), c.lease(), expiresAt);
        return new Applied<>(after.state().with(keys), after.reply());
    }

    /** Only puts add data. The leader cannot know which branch of a transaction will run. */
    @Override
    public boolean mayGrow(SuiteCommand command) {
        if (command instanceof KnownTransaction c) return mayGrow(c.transaction());
        if (command instanceof Transaction c) {
            return c.then().stream().anyMatch(REGISTRY::mayGrow)
                    || c.otherwise().stream().anyMatch(REGISTRY::mayGrow);
        }
        return command instanceof Put || command instanceof PutEphemeral;
    }

    @Override
    public SuiteReply query(State state, Context context, SuiteCommand query) {
        return query instanceof NextExpiry
                ? nextExpiry(state, context.timeMillis() - context.steadyMillis())
                : query(state, query);
    }

    @Override
    public SuiteReply query(State state, SuiteCommand query) {
        if (query instanceof RegistryCommand q) {
            return REGISTRY.query(state.keys(), q);
        }
        if (query instanceof LeaseCommand q) {
            return WriterLease.machine().query(state.leases(), q);
        }
        if (query instanceof TimestampCommand q) {
            return TimestampOracle.machine().query(state.nextTimestamp(), q);
        }
        if (query instanceof NextExpiry) return nextExpiry(state, 0);
        if (query instanceof ListLeases) {
            throw new IllegalArgumentException(
                    "only a leader knows how long leases last: ask for them linearizably");
        }
        throw new IllegalArgumentException("a write is not a query: submit it");
    }

    /** Converts the next expiry from steady time to the replicated clock. */
    static ExpiresAt nextExpiry(State state, long stepsMillis) {
        OptionalLong steady = state.ephemeral().nextExpiry(state.leases());
        return new ExpiresAt(
                steady.isPresent() ? OptionalLong.of(steady.getAsLong() + stepsMillis) : steady);
    }

    /** Reserves timestamps, and also serves the queries that need the leader's clock. */
    @Override
    public Optional<Reservation<State, SuiteCommand, SuiteReply>> reservation(Duration ahead) {
        return TimestampOracle.machine().reservation(ahead).map(SuiteReservation::new);
    }

    /** Only the registry can be watched. Keys removed with a lease precede the command's writes. */
    @Override
    public Optional<SuiteReply> change(
            State before,
            Context context,
            SuiteCommand command,
            Applied<State, SuiteReply> applied) {
        Optional<RegistryReply> written = written(before, context, command, applied);
        Set<String> gone = EphemeralKeys.expired(before, context.steadyMillis());
        if (command instanceof LeaseCommand c) {
            gone = new LinkedHashSet<>(gone);
            gone.addAll(EphemeralKeys.removedKeys(before, applied.state(), c.name()));
        }
        if (gone.isEmpty()) return written.map(change -> change);
        List<Changed> changes = new ArrayList<>();
        for (String key : gone) changes.add(new Changed(key, Optional.empty()));
        written.ifPresent(change -> changes.addAll(RegistryReply.changes(change)));
        return RegistryReply.together(changes).map(change -> change);
    }

    /** What the command itself wrote, as the registry reports it. */
    private static Optional<RegistryReply> written(
            State before,
            Context context,
            SuiteCommand command,
            Applied<State, SuiteReply> applied) {
        if (applied.reply() instanceof TransactionReply reply) {
            Transaction c = Transactions.of(applied.state(), command).orElseThrow();
            return Transactions.change(applied.state(), c, reply);
        }
        if (!(applied.reply() instanceof RegistryReply reply)) return Optional.empty();
        SuiteCommand write = command instanceof PutEphemeral c ? c.put() : command;
        return REGISTRY.change(
                before.keys(),
                context,
                (RegistryCommand) write,
                new Applied<>(applied.state().keys(), reply));
    }

    @Override
    public Function<SuiteReply, Optional<SuiteReply>> watched(SuiteCommand query) {
        if (!(query instanceof RegistryCommand q)) {
            throw new IllegalArgumentException("only keys of the registry can be watched");
        }
        Function<RegistryReply, Optional<RegistryReply>> ofRegistry = REGISTRY.watched(q);
        return change -> ofRegistry.apply((RegistryReply) change).map(filtered -> filtered);
    }
}
