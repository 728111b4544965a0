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
 * Commands that replicas of an earlier version refuse. A leader marks them once it saw every member
 * on a later one, and only then a group begins to carry them out. Thread-safe.
 */
public final class LaterCommands {
    private final boolean transacts;
    private final Set<ReplicaId> seen = ConcurrentHashMap.newKeySet();

    private LaterCommands(boolean transacts) {
        this.transacts = transacts;
    }

    /** Of a machine that has no such commands. */
    public static LaterCommands none() {
        return new LaterCommands(false);
    }

    public static LaterCommands of(StateMachine<?, ?, ?> machine) {
        return new LaterCommands(Suite.isMachine(machine));
    }

    /** The replica runs on a version that knows them. No node goes back to an earlier one. */
    public void isKnownTo(ReplicaId replica) {
        seen.add(replica);
    }

    /** The command as it is to be appended. */
    public Payload marked(Payload command, Supplier<? extends Collection<ReplicaId>> members) {
        boolean later = transacts && Suite.isTransaction(command);
        boolean known = later && seen.containsAll(members.get());
        return known ? Suite.knownToAll(command) : command;
    }
}
