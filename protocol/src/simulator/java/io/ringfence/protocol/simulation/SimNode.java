package io.ringfence.protocol.simulation;

import io.ringfence.protocol.Describe;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.LeaderPhase;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.leader.LeaderAction;
import io.ringfence.protocol.leader.LeaderLines;
import io.ringfence.protocol.leader.LeaderState;
import io.ringfence.protocol.replica.Checkpoints;
import io.ringfence.protocol.replica.Event;
import io.ringfence.protocol.replica.ReplicaLines;
import io.ringfence.protocol.replica.ReplicaState;
import io.ringfence.protocol.replica.VolatileState;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** One simulated process: a replica with its disk, perhaps a leader, a clock, a state machine. */
final class SimNode {
    /** When the next write goes wrong. */
    enum Crash {
        NONE,
        /** Nothing was written. */
        BEFORE,
        /** A part was written. */
        IN,
        /** All was written, and nothing done after. */
        AFTER
    }

    /** A read that waits for the state machine. */
    record WaitingRead(long request, Index at) {}

    final ReplicaId id;

    /** The disk: all that outlives the process. */
    final List<Event> journal = new ArrayList<>();

    /** Forgotten when the replica restarts. */
    final Checkpoints checkpoints = new Checkpoints();

    /** On the same disk. */
    final SimStore store = new SimStore();

    /** The disk that was wiped last; null while there was none. */
    SimFaults.Shelved shelved;

    ReplicaState state;
    VolatileState volatileState = VolatileState.NONE;
    boolean up;
    Crash crash = Crash.NONE;

    /** It was started to join a group that exists, and founds nothing. */
    boolean joins;

    boolean leading;
    LeaderState leader;
    final SortedMap<Long, LeaderAction.Accept> pending = new TreeMap<>();
    final List<WaitingRead> reads = new ArrayList<>();

    long nowMillis;
    long wallMillis = 1_000_000;

    long applied;
    long digest;
    long chain;

    /** The chain after each entry, because the rules may ask for one that was applied early. */
    final SortedMap<Long, Long> chains = new TreeMap<>();

    /** Its state was altered on purpose, and it was not begun anew since. */
    boolean altered;

    /** A byte of its snapshot was turned on its disk, and there is no newer one yet. */
    boolean rotten;

    /** Its disk is one that it had before, and it was not rebuilt since. */
    boolean returned;

    /** What goes wrong with its disk is expected. */
    boolean damaged;

    /** Its disk takes votes, and no entries any more. */
    boolean full;

    /** Its database answers nobody, so the replica neither hears nor says anything. */
    boolean hangs;

    /** Its snapshot could not be restored, so it applies nothing. */
    boolean lost;

    int starts;

    SimNode(ReplicaId id) {
        this.id = id;
        this.state = ReplicaState.blank(id);
    }

    /** What the disk says, folded from its first event on. */
    ReplicaState recovered() {
        return recovered(journal);
    }

    ReplicaState recovered(List<Event> disk) {
        ReplicaState folded = ReplicaState.blank(id);
        for (Event event : disk) folded = folded.apply(event);
        return folded;
    }

    boolean lacksRoomFor(List<Event> events) {
        return full && events.stream().anyMatch(Event.EntriesAppended.class::isInstance);
    }

    /** The machine is as before its first entry. */
    void reset() {
        applied = 0;
        digest = 0;
        chain = 0;
        chains.clear();
        lost = false;
        altered = false;
    }

    /** The replica, and the leader if one is there. */
    String line() {
        String replica = ReplicaLines.replica(state, volatileState);
        if (!leading) return replica;
        return replica
                + "; "
                + LeaderLines.leader(leader)
                + "; "
                + Describe.serving(leader.serving());
    }

    boolean serves() {
        return leading && leader.phase() == LeaderPhase.SERVING;
    }

    @Override
    public String toString() {
        return id.name();
    }
}
