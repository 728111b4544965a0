package io.ringfence;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.NamedMembers;
import io.ringfence.protocol.Resync;
import io.ringfence.protocol.ServingState;
import java.util.Optional;

/**
 * The status of a replica.
 *
 * <p>A later release may add fields, so the constructor is not API.
 *
 * @param node its address in the cluster, {@code akka://ringfence@host:port}
 * @param groupId the id that the group got at its bootstrap; empty before that
 * @param role the {@linkplain ReplicaRole#label label} of its role; see {@link #replicaRole}
 * @param term its durable term
 * @param vote the candidate that it voted for in that term; empty if it has not voted
 * @param last its last entry
 * @param commitIndex the highest index it knows to be committed
 * @param appliedIndex the last entry that its state machine applied
 * @param snapshot its newest snapshot, which replaces all entries up to that entry
 * @param retainedFrom the first index whose entry its log still holds, or would hold next
 * @param digest a hash of all applied entries, equal on replicas that applied the same entries
 * @param resync the snapshot transfer in progress, if any
 * @param quarantine the damage that it found, while it is quarantined
 * @param serving whether the group serves, as the leader last reported to this node
 * @param leader the id of the leader's local replica; empty while no heartbeats arrive
 * @param phase the phase of the leader actor on this node; empty when there is none
 * @param discarded how many entries, not known to be committed, a leader has overwritten in its log
 *     since this process started
 * @param fenced how many stale messages it has rejected since this process started
 * @param lastFailover the last failover that ended with a leader on this node
 * @param reachable whether it responded to this request
 * @param ageMillis the age of this status; -1 if the replica has never responded
 * @param members the members of the group as its log names them, with the entry that changed them
 *     last; empty before it is in any group
 * @param process the status of its node's process; empty if never reported
 * @param versions its release, and the one that is active; empty if never reported
 * @param snapshotFailure why its latest snapshot failed; empty once a later snapshot has succeeded
 * @param effects its timers and outboxes; empty in a group that has never used either. It may also
 *     be empty if none is waiting, and the node has neither {@code onTimer} nor an outbox handler
 * @param clock the clocks of the group; empty unless this replica leads, and a majority responds
 */
public record ReplicaStatus(
        String node,
        String group,
        Optional<String> groupId,
        String replica,
        String role,
        long term,
        Optional<String> vote,
        EntryId last,
        long commitIndex,
        long appliedIndex,
        EntryId snapshot,
        long retainedFrom,
        String digest,
        Optional<Resync> resync,
        Optional<String> quarantine,
        ServingState serving,
        Optional<String> leader,
        Optional<String> phase,
        long discarded,
        long fenced,
        Optional<Failover> lastFailover,
        boolean reachable,
        long ageMillis,
        Optional<NamedMembers> members,
        Optional<ProcessStatus> process,
        Optional<VersionStatus> versions,
        Optional<SnapshotFailure> snapshotFailure,
        Optional<EffectsStatus> effects,
        Optional<ClockStatus> clock) {
    /** The {@link #role} as an enum. */
    public ReplicaRole replicaRole() {
        return ReplicaRole.of(role);
    }

    /** How full its node's heap is; empty if the node did not respond. */
    public Optional<HeapStatus> heap() {
        return process.flatMap(ProcessStatus::heap).filter(any -> reachable);
    }
}
