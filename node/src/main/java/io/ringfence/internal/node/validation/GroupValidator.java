package io.ringfence.internal.node.validation;

import com.typesafe.config.Config;
import io.ringfence.Group;
import io.ringfence.api.StateMachine;
import io.ringfence.api.internal.EventSourcedMachine;
import io.ringfence.internal.replica.context.Groups;
import io.ringfence.persistence.Journal;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.values.Roster;

/** Rejects a group that cannot work on this node. */
public final class GroupValidator {
    private final Group<?, ?, ?> group;
    private final ReplicaId replica;

    private GroupValidator(Group<?, ?, ?> group, ReplicaId replica) {
        this.group = group;
        this.replica = replica;
    }

    /** Throws {@link IllegalArgumentException} for the first problem found. */
    public static void check(
            Group<?, ?, ?> group, Roster roster, ReplicaId replica, Config config) {
        GroupValidator validator = new GroupValidator(group, replica);
        validator.voter(roster);
        validator.machine(Groups.machine(group));
        validator.journal(config);
    }

    private void voter(Roster roster) {
        if (roster.isJoining() || roster.voters().contains(replica)) return;
        throw new IllegalArgumentException(replica + " is not a voter of the group " + roster);
    }

    private void machine(StateMachine<?, ?, ?> machine) {
        requirePresent(machine, "state machine");
        requirePresent(machine.empty(), "empty state");
        requirePresent(machine.codec(), "codec for commands");
        requirePresent(machine.snapshots(), "codec for snapshots");
        if (machine instanceof EventSourcedMachine<?, ?, ?, ?> events) {
            requirePresent(events.events(), "codec for events");
        }
        if (machine.version() >= 1) return;
        throw new IllegalArgumentException(
                "the version of a state machine is at least 1, and that of the group "
                        + group.name()
                        + " is "
                        + machine.version());
    }

    private void requirePresent(Object part, String what) {
        if (part != null) return;
        throw new IllegalArgumentException("the group " + group.name() + " has no " + what);
    }

    /** Without a journal, the replica's actor would restart forever. */
    private void journal(Config config) {
        if (Journal.pluginIn(config, group.name(), replica).isPresent()) return;
        throw new IllegalArgumentException(
                replica
                        + " has no journal for the group "
                        + group.name()
                        + ": pass the configuration through Journal.configure");
    }
}
