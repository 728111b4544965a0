package io.ringfence.machines;

import io.ringfence.api.Codec;
import io.ringfence.api.Context;
import io.ringfence.api.StateMachine;
import java.util.function.BiConsumer;
import org.pcollections.TreePMap;

/**
 * The registry, the leases and the timestamp oracle as one state machine, which {@code ./ringfence}
 * hosts in one group. It encodes the registry's commands, replies and snapshots exactly like {@link
 * Registry}, so it can continue a registry's log, and serves clients that use the registry's codec.
 */
public final class Suite {
    /** The rejection reason for a command that not all replicas support. */
    public static final String UNKNOWN_COMMAND =
            "a command of a machine that this version does not know";

    private static final StateMachine<State, SuiteCommand, SuiteReply> MACHINE =
            seenIn((state, context) -> {});
    private static final Codec<SuiteCommand, SuiteReply> CODEC = new SuiteCodec();
    private static final Codec<LeaseCommand, LeaseReply> LEASES =
            new SuitePartCodec<>(LeaseCommand.class, LeaseReply.class);
    private static final Codec<TimestampCommand, TimestampReply> TIMESTAMPS =
            new SuitePartCodec<>(TimestampCommand.class, TimestampReply.class);

    private Suite() {}

    /**
     * The state of each machine.
     *
     * @param keys the keys of the registry
     * @param ephemeral which keys are attached to which lease
     * @param transacts whether a transaction was ever applied, in which case every replica supports
     *     them
     */
    public record State(
            KeyTree keys,
            TreePMap<String, Lease> leases,
            long nextTimestamp,
            EphemeralKeys ephemeral,
            boolean transacts) {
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
     * Returns the same state machine with an observer, which receives each new state of a local
     * replica, and its context. The steady time is the one to compare with {@link
     * Lease#expiresAtMillis}. Both times are 0 for a state from a snapshot.
     *
     * @param observer called by the replica's threads; must not block
     */
    public static StateMachine<State, SuiteCommand, SuiteReply> seenIn(
            BiConsumer<State, Context> observer) {
        return new SuiteMachine(observer);
    }

    /** Whether the argument is this state machine, with or without an observer. */
    public static boolean isMachine(StateMachine<?, ?, ?> machine) {
        return machine instanceof SuiteMachine;
    }

    /** For services without a replica. */
    public static Codec<SuiteCommand, SuiteReply> codec() {
        return CODEC;
    }

    /**
     * The codec for the lease commands of such a group. Do not use {@link WriterLease#codec} with
     * it, because the group would decode those commands as registry commands.
     */
    public static Codec<LeaseCommand, LeaseReply> leases() {
        return LEASES;
    }

    /** The codec for the timestamp commands of such a group. */
    public static Codec<TimestampCommand, TimestampReply> timestamps() {
        return TIMESTAMPS;
    }
}
