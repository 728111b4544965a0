package io.ringfence.machines;

import io.ringfence.api.Applied;
import io.ringfence.api.Context;
import io.ringfence.machines.LeaseReply.Granted;
import io.ringfence.machines.RegistryCommand.Delete;
import io.ringfence.machines.RegistryCommand.Put;
import io.ringfence.machines.RegistryReply.Changed;
import io.ringfence.machines.RegistryReply.Deleted;
import io.ringfence.machines.RegistryReply.Stored;
import io.ringfence.machines.RegistryReply.Value;
import io.ringfence.machines.Suite.State;
import io.ringfence.machines.Transaction.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Executes a {@link Transaction}. */
final class Transactions {
    private Transactions() {}

    /**
     * Returns the command as a transaction, or empty if it is another command. While the group may
     * have replicas of an earlier version, a transaction is rejected with exactly their error
     * message, so that the replicas do not diverge.
     */
    static Optional<Transaction> of(State state, SuiteCommand command) {
        if (command instanceof KnownTransaction c) return Optional.of(c.transaction());
        if (!(command instanceof Transaction c)) return Optional.empty();
        if (!state.transacts()) throw SuiteCodec.unknownCommand();
        return Optional.of(c);
    }

    static Applied<State, SuiteReply> apply(State state, Context context, Transaction c) {
        boolean holds = c.checks().stream().allMatch(check -> holds(state, context, check));
        State after = state.transacting();
        List<RegistryReply> replies = new ArrayList<>();
        for (RegistryCommand each : holds ? c.then() : c.otherwise()) {
            Applied<State, SuiteReply> applied = SuiteMachine.apply(after, context, each);
            after = applied.state();
            replies.add((RegistryReply) applied.reply());
        }
        return new Applied<>(after, new TransactionReply(holds, replies));
    }

    private static boolean holds(State state, Context context, Check check) {
        if (check instanceof Check.Absent c) return !state.keys().containsKey(c.key());
        if (check instanceof Check.Version c) {
            return value(state, c.key()).filter(v -> v.version().equals(c.version())).isPresent();
        }
        if (check instanceof Check.Value c) {
            return value(state, c.key()).filter(v -> v.bytes().equals(c.value())).isPresent();
        }
        if (check instanceof Check.Held c) {
            LeaseCommand held = new LeaseCommand.Check(c.lease(), c.token());
            return WriterLease.machine().apply(state.leases(), context, held).reply()
                    instanceof Granted;
        }
        throw new AssertionError("no rule for " + check);
    }

    private static Optional<Value> value(State state, String key) {
        return Optional.ofNullable(state.keys().get(key));
    }

    /** The transaction's writes as one change, for watches. */
    static Optional<RegistryReply> change(State after, Transaction c, TransactionReply reply) {
        List<Changed> changes = new ArrayList<>();
        for (Transaction.Carried each : c.carried(reply)) {
            if (each.operation() instanceof Put put && each.reply() instanceof Stored) {
                changes.add(new Changed(put.key(), value(after, put.key())));
            } else if (each.operation() instanceof Delete d && each.reply() instanceof Deleted) {
                changes.add(new Changed(d.key(), Optional.empty()));
            }
        }
        return RegistryReply.together(changes);
    }
}
