package io.ringfence.protocol.simulation;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.log.Content;
import io.ringfence.protocol.log.Entry;
import io.ringfence.protocol.replica.SafetyRules;
import java.util.ArrayList;
import java.util.List;

/**
 * A group in a simulated world, seen from the state machines of its replicas: the simulator's one
 * public door, by which {@code ringfence-testkit} has machines of its users ride along.
 */
public final class SimulatedGroup {
    private SimulatedGroup() {}

    /** What a replica's state machine went through. */
    public sealed interface Step {
        ReplicaId replica();

        /** The last entry that the machine's state stands for, after the step. */
        EntryId at();
    }

    /** It applied the next entry; that of index 1 to a state as it is before any. */
    public record Apply(ReplicaId replica, Entry entry) implements Step {
        @Override
        public EntryId at() {
            return entry.id();
        }

        /** Which of the world's commands it is, from 1 on; 0 when it is none of a client. */
        public long command() {
            if (!(entry.content() instanceof Content.Command c)) return 0;
            return Long.parseLong(c.payload().utf8().substring(1));
        }
    }

    /** Its state became a snapshot, which any replica may restore from now on. */
    public record Take(ReplicaId replica, EntryId at) implements Step {}

    /** Its state was replaced by that of the snapshot at that entry. */
    public record Restore(ReplicaId replica, EntryId at) implements Step {}

    /**
     * The steps of all replicas in a seed's world, in their order: with crashes, partitions, lost
     * and doubled messages, wiped disks; in worlds of even seeds with snapshots, in those that 5
     * divides with a group that is founded anew, which gives up entries that some had applied. The
     * same seed gives the same steps.
     */
    public static List<Step> run(long seed) {
        List<Step> steps = new ArrayList<>();
        Simulation simulation = new Simulation(SafetyRules.ALL, seed);
        simulation.world().ledger().tellMachines(steps::add);
        simulation.run();
        return steps;
    }
}
