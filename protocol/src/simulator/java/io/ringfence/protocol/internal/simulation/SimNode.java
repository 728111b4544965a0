package io.ringfence.protocol.internal.simulation;

import io.ringfence.protocol.Index;
import io.ringfence.protocol.ReplicaId;
import io.ringfence.protocol.internal.Describe;
import io.ringfence.protocol.internal.leader.LeaderAction;
import io.ringfence.protocol.internal.leader.LeaderLines;
import io.ringfence.protocol.internal.leader.LeaderState;
import io.ringfence.protocol.internal.log.LogLimit;
import io.ringfence.protocol.internal.replica.Checkpoints;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.replica.ReplicaClock;
import io.ringfence.protocol.internal.replica.ReplicaLines;
import io.ringfence.protocol.internal.replica.ReplicaRules;
import io.ringfence.protocol.internal.replica.ReplicaState;
import io.ringfence.protocol.internal.replica.VolatileState;
import io.ringfence.protocol.internal.values.LeaderPhase;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** What a simulated node has of one group: a replica, its disk, a state machine, maybe a leader. */
final class SimNode {
    /** When the process crashes, relative to its next write. */
    enum Crash {
        NONE,
        /** Nothing was written. */
        BEFORE,
        /** A part was written. */
        IN,
        /** Everything was written, but no action followed. */
        AFTER
    }

    /** A read that waits for the state machine. */
    record WaitingRead(long request, Index at) {}

    final ReplicaId id;
    final SimHost host;

    /** The disk, which survives a crash. */
    final List<Event> journal = new ArrayList<>();

    /** Forgotten when the replica restarts. */
    final Checkpoints checkpoints = new Checkpoints();

    /** On the same disk. */
    final SimStore store = new SimStore();

    final SimTaker taker;

    /** The disk that was wiped last; null while there was none. */
    SimFaults.Shelved shelved;

    ReplicaState state;
    VolatileState volatileState = VolatileState.NONE;
    ReplicaClock clock = ReplicaClock.NONE;
    boolean up;
    Crash crash = Crash.NONE;

    /** The process was started to join an existing group, and never bootstraps one. */
    boolean joins;

    /** The nodes of a partition's row. Empty in a group that may have a replica on any node. */
    Set<ReplicaId> placed = Set.of();

    boolean leading;
    LeaderState leader;
    final SortedMap<Long, LeaderAction.Accept> pending = new TreeMap<>();
    final List<WaitingRead> reads = new ArrayList<>();

    long applied;
    long digest;
    long chain;

    /** The chain after each entry, because the rules may ask for one that was applied early. */
    final SortedMap<Long, Long> chains = new TreeMap<>();

    /** The state was altered on purpose, and has not been reset since. */
    boolean altered;

    /** The process runs a release whose {@code apply} miscounts some entries. */
    boolean faultyApply;

    /** What the process runs, or will run from its next start. */
    SimRelease release = SimRelease.NONE;

    /** What the process declares: an index into {@link SimConsumers#RELEASES}. */
    int consumers;

    /** The process knows only the data format before the feed. */
    boolean isOldBuild;

    /** The rules of a process that has a release, or is an old build; otherwise null. */
    ReplicaRules rules;

    /** Its release was refused, and replaced by the one that its log needs. */
    boolean refused;

    /** The snapshot on disk was corrupted, and there is no newer one yet. */
    boolean corrupt;

    /** An old disk was put back, and the replica has not been rebuilt since. */
    boolean returned;

    /** A fault was injected, so a quarantine or a critical report is expected. */
    boolean damaged;

    /** The snapshot could not be restored, so the replica applies nothing. */
    boolean lost;

    /** Its flag says whether the latest snapshot has failed. */
    LogLimit logLimit = LogLimit.NONE;

    /** Leaders on other nodes ignore the limit, as those of an earlier build do. */
    boolean hidesLogLimit;

    /** None of its own snapshots is written. */
    boolean snapshotsFail;

    /** How much longer it takes to store a chunk that was received. */
    long chunkMillis;

    /** Its state has a file, so it skips snapshots even as the sole voter. */
    boolean hasFile;

    int starts;

    SimNode(ReplicaId id, SimHost host, SimTaker taker) {
        this.id = id;
        this.host = host;
        this.taker = taker;
        this.state = ReplicaState.blank(id);
    }

    /** Takes effect at the next start. */
    void declare(int release) {
        consumers = release;
        isOldBuild = release == SimConsumers.OLD_BUILD;
    }

    /** The state that replaying the journal gives. */
    ReplicaState recovered() {
        return recovered(journal);
    }

    ReplicaState recovered(List<Event> disk) {
        ReplicaState folded = ReplicaState.blank(id);
        for (Event event : disk) folded = folded.apply(event);
        return folded;
    }

    boolean lacksRoomFor(List<Event> events) {
        return host.full && events.stream().anyMatch(Event.EntriesAppended.class::isInstance);
    }

    /** Resets the state machine to its initial state. */
    void reset() {
        taker.cancel();
        applied = 0;
        digest = 0;
        chain = 0;
        chains.clear();
        lost = false;
        altered = false;
    }

    /** Describes the replica, and the leader if there is one. */
    String line() {
        String replica = ReplicaLines.replica(state, volatileState);
        if (!leading) return replica;
        return replica
                + "; "
                + LeaderLines.leader(leader)
                + "; "
                + Describe.serving(leader.serving());
    }

    /** Whether the replica has differed twice since it started. */
    boolean staysOut() {
        return up && volatileState.verdicts() > 1;
    }

    boolean serves() {
        return leading && leader.phase() == LeaderPhase.SERVING;
    }

    @Override
    public String toString() {
        return id.name();
    }
}
