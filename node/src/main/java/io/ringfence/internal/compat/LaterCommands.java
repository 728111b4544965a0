package io.ringfence.internal.compat;

import io.ringfence.api.StateMachine;
import io.ringfence.machines.Suite;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ReplicaId;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Gates commands that replicas of earlier releases reject. The leader marks such a command once it
 * has seen every member on a later release, and only then does the group execute it. Thread-safe.
 */
public final class LaterCommands {
    private final boolean hasTransactions;
    private final Set<ReplicaId> supportedBy = ConcurrentHashMap.newKeySet();

    private LaterCommands(boolean transacts) {
        this.hasTransactions = transacts;
    }

    /** For a state machine without such commands. */
    public static LaterCommands none() {
        return new LaterCommands(false);
    }

    public static LaterCommands of(StateMachine<?, ?, ?> machine) {
        return new LaterCommands(Suite.isMachine(machine));
    }

    /** Records that the replica's release supports these commands. Nodes are not downgraded. */
    public void markSupportedBy(ReplicaId replica) {
        supportedBy.add(replica);
    }

    /** Returns the command to append, marked if all members support it. */
    public Payload marked(Payload command, Supplier<? extends Collection<ReplicaId>> members) {
        boolean later = hasTransactions && Suite.isTransaction(command);
        boolean known = later && supportedBy.containsAll(members.get());
        return known ? Suite.knownToAll(command) : command;
    }
}
