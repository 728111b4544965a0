/**
 * The actor of a replica, {@code ReplicaActor}, and the work that it does for the rules.
 *
 * <ul>
 *   <li>The state machine: {@code Applier}, {@code Machine}, {@code MachineQueries}.
 *   <li>Snapshots: {@code Snapshots}, {@code SnapshotTaker}, {@code SnapshotChunks}.
 *   <li>Watches: {@code ChangeHistory}, {@code PendingChanges}.
 *   <li>For the leader on this node: {@code EventDecider}, {@code LocalLeaderRequests}.
 *   <li>A replica that does not run: {@code StoredState}, {@code StoppedReplica}.
 * </ul>
 */
package io.ringfence.internal.replica.core;
