/**
 * The values that the API shares with the protocol. Most applications need only {@link
 * io.ringfence.protocol.EntryId} and {@link io.ringfence.protocol.Rejection}.
 */
// The subpackages are internal. They contain the rules, which are pure functions from a state and a
// message to a decision. To understand the rules, read the sources in this order:
//
// 1. The values: Term, EntryId, Entry, Log, Incarnation, Standing and Snapshot.
// 2. A replica's durable state: each Event is folded into the ReplicaState. The VolatileState is
//    lost at a restart.
// 3. Message: pre-vote, votes, bootstrap, log recovery, appends and snapshot transfer.
// 4. The rules: ReplicaRules for a replica, and LeaderRules for a candidate or a leader.
//    SafetyRules names the decisions that safety depends on. GroupRecovery recovers a group that
//    has lost a majority of its disks.
// 5. Invariants, which check what must always hold.
//
// A replica handles a message with a ReplicaDecision: events, which are persisted first, and then
// actions. A leader persists nothing itself, and counts its local replica's acknowledgements like
// any others. Time, randomness and requests arrive as messages (Message.Local), so a seed
// determines a whole simulation run.
package io.ringfence.protocol;
