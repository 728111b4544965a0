package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.replica.SafetyRules;
import java.util.ArrayList;
import java.util.List;

/**
 * A simulated group, as the state machines of its replicas see it. This is the simulator's only
 * public entry point, through which {@code ringfence-testkit} drives its users' state machines.
 */
public final class SimulatedGroup {
    private SimulatedGroup() {}

    /** One step of a replica's state machine. */
    public sealed interface Step {
        ReplicaId replica();

        /** The last entry that the state includes after the step. */
        EntryId at();
    }

    /** The state machine applied the next entry. Index 1 is applied to the initial state. */
    public record Apply(ReplicaId replica, Entry entry) implements Step {
        @Override
        public EntryId at() {
            return entry.id();
        }

        /** The number of the client command, starting at 1; 0 if the entry is not a command. */
        public long command() {
            if (!(entry.content() instanceof Content.Command c)) return 0;
            return Long.parseLong(c.payload().utf8().substring(1));
        }
    }

    /** The state machine took a snapshot, which any replica may restore from now on. */
    public record Take(ReplicaId replica, EntryId at) implements Step {}

    /** The state machine was restored from the snapshot at that entry. */
    public record Restore(ReplicaId replica, EntryId at) implements Step {}

    /**
     * Runs the simulation for a seed, and returns the steps of all replicas in order. Runs include
     * crashes, partitions, lost and duplicated messages, and wiped disks. Even seeds take
     * snapshots. Multiples of 5 include a disaster recovery, which discards entries that some
     * replicas had applied. The same seed gives the same steps.
     */
    public static List<Step> run(long seed) {
        List<Step> steps = new ArrayList<>();
        SimChance draws =
                new SimChance(seed)
                        .with(SimPurges.FEATURE, false)
                        .with("snapshots", seed % 2 == 0)
                        .with("disasters", seed % 5 == 0)
                        // The caller brings the state machine, and compares several replicas.
                        .with("decisions", false)
                        .with("effects", false)
                        .with("one voter", false)
                        .with(SimOldLog.FEATURE, false)
                        .with(SimSettings.NEWEST_FORMAT, false)
                        // Its time passes by seconds.
                        .with("outages", false)
                        .with("long pauses", false)
                        .with("wrong clocks", false)
                        .with("wrong rates", false)
                        .with("steps of all clocks", false)
                        // These only prolong a run.
                        .with("demotions", false)
                        .with("idle", false)
                        .with("lost source", false)
                        .with("faulty apply", false)
                        .with("stall", false)
                        .with("full heaps", false)
                        .with("failovers", false);
        Simulation simulation = new Simulation(SafetyRules.ALL, draws);
        simulation.world().ledger().observeMachines(steps::add);
        simulation.run();
        return steps;
    }
}
