package io.ringfence.internal.replica.context;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.api.StateMachine;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.internal.replica.memory.MemoryBudget;
import io.ringfence.internal.replica.metrics.GroupMetrics;
import io.ringfence.internal.replica.metrics.Traces;
import io.ringfence.internal.replica.state.HeapStorage;
import io.ringfence.internal.replica.state.StateStorage;
import io.ringfence.protocol.internal.values.Roster;
import java.util.Optional;

/** The contexts of groups that run without a node. Each has the whole budget for itself. */
public final class Contexts {
    private static final Config DEFAULTS =
            RingfenceConfig.load(ConfigFactory.parseString("ringfence.replica = r1"));

    private Contexts() {}

    /** A group that reports no release, and whose leader does not decode commands. */
    public static GroupContext of(
            Roster roster, Config config, GroupClock clock, PublishedState published) {
        return of(
                roster,
                config,
                clock,
                published,
                GroupTypes.none(),
                LeaderDecisions.none(),
                new HeapStorage());
    }

    /** Such a group of one, with the default settings. */
    public static GroupContext standard() {
        return of(Roster.of("g", "r1"), DEFAULTS, GroupClock.system(), new PublishedState());
    }

    /** A group of one that runs the state machine, with the default settings. */
    public static GroupContext of(StateMachine<?, ?, ?> machine) {
        return of(machine, new HeapStorage());
    }

    public static GroupContext of(StateMachine<?, ?, ?> machine, StateStorage storage) {
        GroupTypes types = GroupTypes.of(machine, false);
        PublishedState published = new PublishedState();
        LeaderDecisions decisions =
                LeaderDecisions.of(machine, types, new MachineErrors("g"), published);
        return of(
                Roster.of("g", "r1"),
                DEFAULTS,
                GroupClock.system(),
                published,
                types,
                decisions,
                storage);
    }

    private static GroupContext of(
            Roster roster,
            Config config,
            GroupClock clock,
            PublishedState published,
            GroupTypes types,
            LeaderDecisions decisions,
            StateStorage storage) {
        Settings tree = Settings.of(config);
        return new GroupContext(
                roster,
                tree,
                clock,
                published,
                GroupMetrics.none(),
                types,
                GroupEffects.none(),
                Traces.NONE,
                new MachineErrors("g"),
                decisions,
                new MemoryBudget(tree.budgetBytes(), () -> 1),
                false,
                Optional.empty(),
                storage);
    }
}
