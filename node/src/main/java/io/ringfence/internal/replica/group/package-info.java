/**
 * The actors that execute the decisions of the rules in {@link io.ringfence.protocol}.
 *
 * <p>Every node has an actor {@code /system/ringfence-GROUP} for each group ({@link
 * io.ringfence.internal.replica.group.GroupActor}), and below it:
 *
 * <ul>
 *   <li>{@code replica}: persists events, and then acts ({@code ReplicaActor}).
 *   <li>{@code router}: sends the requests of this node's clients to the leader, and returns their
 *       outcomes ({@code RouterActor}).
 *   <li>{@code reader}: serves reads from this node's replica.
 *   <li>{@code watchers}: serves watches.
 *   <li>{@code door}: the gateway for clients whose nodes host no replica.
 *   <li>{@code status}: collects the status of all replicas.
 *   <li>{@code succession}: starts the leader as its child, when this node's election timeout
 *       expires or another node hands over ({@code LeaderManagerActor}).
 *   <li>{@code duplicate}: detects a second node that runs the same replica.
 * </ul>
 *
 * <p>The votes of the replicas decide which leader ({@code LeaderActor}) serves. Nodes find one
 * another's actors by the roles of the cluster's members ({@code GroupNodes}). {@code
 * ProcessProbes} runs once on every node, and reports when another node's process has exited.
 * {@code DowningActor} also runs once per node, and downs members that a quorum of the voters
 * cannot reach.
 *
 * <p>Read the packages in this order: {@code message}, {@code context}, {@code membership}, {@code
 * replica}, {@code leader}, {@code request}. {@code docs/internals/architecture.md} follows a write
 * through them.
 */
package io.ringfence.internal.replica.group;
