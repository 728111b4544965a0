package io.ringfence.machines;

import io.ringfence.api.Codec;
import io.ringfence.api.StateMachine;
import io.ringfence.machines.RegistryReply.Value;
import io.ringfence.protocol.Payload;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.pcollections.TreePMap;

/**
 * The registry, the writer leases and the timestamp oracle as one machine: what the application
 * hosts, in one group, with one log and one leader. Commands, replies and snapshots of the registry
 * are the very bytes that {@link Registry} alone makes: a log that it wrote goes on here, and a
 * client with its codec asks here.
 */
public final class Suite {
    /** Why a group refuses a command that not all of its replicas know. */
    public static final String UNKNOWN_COMMAND =
            "a command of a machine that this version does not know";

    private static final StateMachine<State, SuiteCommand, SuiteReply> MACHINE =
            seenBy(state -> {});
    private static final Codec<SuiteCommand, SuiteReply> CODEC = new SuiteCodec();
    private static final Codec<LeaseCommand, LeaseReply> LEASES =
            new SuitePartCodec<>(LeaseCommand.class, LeaseReply.class);
    private static final Codec<TimestampCommand, TimestampReply> TIMESTAMPS =
            new SuitePartCodec<>(TimestampCommand.class, TimestampReply.class);

    private Suite() {}

    /**
     * The state of each machine.
     *
     * @param keys of the registry
     * @param ephemeral which keys of the registry belong to which lease
     * @param transacts whether there ever was a transaction: then every replica knows them
     */
    public record State(
            KeyTree keys,
            TreePMap<String, Lease> leases,
            long nextTimestamp,
            EphemeralKeys ephemeral,
            boolean transacts) {
        /** Copies the keys of the registry. */
        public State(
                TreePMap<String, Value> registry,
                TreePMap<String, Lease> leases,
                long nextTimestamp,
                EphemeralKeys ephemeral,
                boolean transacts) {
            this(KeyTree.of(registry), leases, nextTimestamp, ephemeral, transacts);
        }

        /** One without a transaction. */
        public State(
                TreePMap<String, Value> registry,
                TreePMap<String, Lease> leases,
                long nextTimestamp,
                EphemeralKeys ephemeral) {
            this(registry, leases, nextTimestamp, ephemeral, false);
        }

        /** A copy of {@link #keys}. Each call takes time and memory for all keys. */
        public TreePMap<String, Value> registry() {
            return RegistryKeys.IN_TREE_MAP.of(keys);
        }

        State with(KeyTree newKeys) {
            return new State(newKeys, leases, nextTimestamp, ephemeral, transacts);
        }

        State with(EphemeralKeys newEphemeral) {
            return new State(keys, leases, nextTimestamp, newEphemeral, transacts);
        }

        State withLeases(TreePMap<String, Lease> newLeases) {
            return new State(keys, newLeases, nextTimestamp, ephemeral, transacts);
        }

        State withNextTimestamp(long next) {
            return new State(keys, leases, next, ephemeral, transacts);
        }

        State transacting() {
            return transacts ? this : new State(keys, leases, nextTimestamp, ephemeral, true);
        }
    }

    /** For nodes with a replica. */
    public static StateMachine<State, SuiteCommand, SuiteReply> machine() {
        return MACHINE;
    }

    /**
     * The same machine, of which somebody in this process sees each state that a replica comes to.
     *
     * @param seen called by the replica's threads; must not block
     */
    public static StateMachine<State, SuiteCommand, SuiteReply> seenBy(Consumer<State> seen) {
        return new SuiteMachine((state, timeMillis) -> seen.accept(state));
    }

    /**
     * The same, with the replicated time at which the state came to be; 0 of one that was read from
     * a snapshot.
     *
     * @param seen called by the replica's threads; must not block
     */
    public static StateMachine<State, SuiteCommand, SuiteReply> seenAt(
            ObjLongConsumer<State> seen) {
        return new SuiteMachine(seen);
    }

    /** Whether that is this machine, by whomever it is seen. */
    public static boolean isMachine(StateMachine<?, ?, ?> machine) {
        return machine instanceof SuiteMachine;
    }

    /** Whether the codec made these bytes from a {@link Transaction}. */
    public static boolean isTransaction(Payload command) {
        return SuiteCodec.isTransaction(command);
    }

    /**
     * A transaction as a leader appends it that saw every replica on a version that knows
     * transactions.
     *
     * @param transaction as the codec encoded it
     */
    public static Payload knownToAll(Payload transaction) {
        return TransactionCodec.known(transaction);
    }

    /** For services without a replica. */
    public static Codec<SuiteCommand, SuiteReply> codec() {
        return CODEC;
    }

    /**
     * The same for leases alone. {@link WriterLease#codec} is for groups of leases only: here its
     * commands would be taken for the registry's, whose codec is {@link Registry#codec}.
     */
    public static Codec<LeaseCommand, LeaseReply> leases() {
        return LEASES;
    }

    /** The same for timestamps alone. */
    public static Codec<TimestampCommand, TimestampReply> timestamps() {
        return TIMESTAMPS;
    }
}
