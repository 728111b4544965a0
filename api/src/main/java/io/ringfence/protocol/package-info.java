/**
 * The values of the protocol, such as terms, entry ids and rejections. The subpackages are
 * internal. They contain the rules, which are pure functions from a state and a message to a
 * decision.
 *
 * <p>To understand the rules, read the sources in this order:
 *
 * <ol>
 *   <li>The values: {@code Term}, {@code EntryId}, {@code Entry}, {@code Log}, {@code Incarnation},
 *       {@code Standing} and {@code Snapshot}.
 *   <li>A replica's durable state: each {@code Event} is folded into the {@code ReplicaState}. The
 *       {@code VolatileState} is lost at a restart.
 *   <li>{@code Message}: pre-vote, votes, bootstrap, log recovery, appends and snapshot transfer.
 *   <li>The rules: {@code ReplicaRules} for a replica, and {@code LeaderRules} for a candidate or a
 *       leader. {@code SafetyRules} names the decisions that safety depends on. {@code
 *       GroupRecovery} recovers a group that has lost a majority of its disks.
 *   <li>{@code Invariants}, which check what must always hold.
 * </ol>
 *
 * <p>A replica handles a message with a {@code Decision}: events, which are persisted first, and
 * then actions. A leader persists nothing itself, and counts its local replica's acknowledgements
 * like any others. Time, randomness and requests arrive as messages ({@code Message.Local}), so a
 * seed determines a whole simulation run.
 */
package io.ringfence.protocol;
