/**
 * Internal: the rules of candidates and leaders. {@code LeaderRules} passes each message to the
 * rules below. They share a {@code LeaderStep}, and would be public if the package were split.
 *
 * <ul>
 *   <li>Election: {@code LeaderElection}, {@code LeaderRecovery}, {@code LeaderReadiness}.
 *   <li>Replication: {@code LeaderReplication}, {@code LeaderStreams}, {@code LeaderAppends}.
 *   <li>Stepping down: {@code LeaderQuorum}, {@code LeaderStall}, {@code LeaderFailures}.
 *   <li>Snapshots, digests: {@code LeaderSnapshots}, {@code LeaderHistory}, {@code Witnesses}.
 *   <li>Admission: {@code LeaderAdmission}, {@code LeaderCommands}, {@code LeaderLogLimit}.
 *   <li>Reads and time: {@code LeaderReads}, {@code LeaderLease}, {@code LeaderClock}.
 *   <li>Members and releases: {@code LeaderMembers}, {@code LeaderVersions}, {@code LeaderTypes}.
 * </ul>
 *
 * <p>The manager of a node's leader: {@code ManagerRules}, {@code Candidacy}, {@code Balance}.
 */
package io.ringfence.protocol.internal.leader;
