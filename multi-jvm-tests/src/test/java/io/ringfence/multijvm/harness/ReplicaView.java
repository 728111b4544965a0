package io.ringfence.multijvm.harness;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A replica, as a node's status reports it.
 *
 * @param resyncIndex the index of the snapshot that it is receiving, or -1
 * @param resyncBytes the bytes of that snapshot received so far, or -1
 * @param resyncSize the total size of that snapshot, or -1
 * @param failover when each phase of the last failover to this node ended, in ms since the failure
 *     was detected; empty without one
 */
public record ReplicaView(
        String replica,
        String groupId,
        String role,
        long term,
        long lastEpoch,
        long lastIndex,
        long commitIndex,
        long appliedIndex,
        long snapshotIndex,
        String digest,
        String phase,
        long resyncIndex,
        long resyncBytes,
        long resyncSize,
        String servingState,
        long servingEpoch,
        String servingReason,
        String leader,
        Map<String, Long> failover,
        boolean reachable) {
    static ReplicaView of(JsonNode json) {
        JsonNode serving = json.required("serving");
        return new ReplicaView(
                json.required("replica").textValue(),
                json.path("groupId").asText(""),
                json.required("role").textValue(),
                json.required("term").longValue(),
                json.required("last").required("epoch").longValue(),
                json.required("last").required("index").longValue(),
                json.required("commitIndex").longValue(),
                json.required("appliedIndex").longValue(),
                json.required("snapshot").required("index").longValue(),
                json.path("digest").asText(""),
                json.path("phase").asText(""),
                json.path("resync").path("snapshot").path("index").asLong(-1),
                json.path("resync").path("storedBytes").asLong(-1),
                json.path("resync").path("bytes").asLong(-1),
                serving.required("state").textValue(),
                serving.path("epoch").asLong(-1),
                serving.path("reason").asText(""),
                json.path("leader").asText(""),
                failover(json.path("lastFailover").path("millis")),
                json.path("reachable").asBoolean(true));
    }

    private static Map<String, Long> failover(JsonNode millis) {
        Map<String, Long> phases = new LinkedHashMap<>();
        millis.properties().forEach(e -> phases.put(e.getKey(), e.getValue().longValue()));
        return phases;
    }

    /** Whether it reports being the local replica of the serving leader. */
    public boolean leads() {
        return role.equals("leader") && servingState.equals("serving");
    }

    /** Whether it is a leader or a follower, and thus not recovering. */
    boolean isVoter() {
        return role.equals("leader") || role.equals("follower");
    }

    /** A rebuilt replica has the whole log a moment before it is readmitted. */
    boolean isRecovering() {
        return role.equals("amnesiac") || role.equals("quarantined");
    }

    /** Whether a leader actor runs on its node, elected or not. */
    public boolean isPlaced() {
        return !phase.isEmpty();
    }

    /** Whether it has received at least half of a snapshot, but not all. */
    public boolean isMidTransfer() {
        return resyncBytes >= resyncSize / 2 && resyncBytes < resyncSize;
    }

    /** Whether both replicas have the same log and state, and have applied every entry. */
    boolean isInSyncWith(ReplicaView other) {
        return groupId.equals(other.groupId)
                && lastEpoch == other.lastEpoch
                && lastIndex == other.lastIndex
                && appliedIndex == other.appliedIndex
                && appliedIndex == lastIndex
                && digest.equals(other.digest);
    }

    /** Whether it has an entry from that leader, and regards the leader as serving. */
    public boolean follows(ReplicaView leader) {
        return servingEpoch == leader.servingEpoch() && lastEpoch == leader.lastEpoch();
    }

    @Override
    public String toString() {
        return ("%s %s term=%d last=%d/%d commit=%d applied=%d snapshot=%d digest=%s"
                        + " leader=%s %s%s%s%s%s")
                .formatted(
                        replica,
                        role,
                        term,
                        lastEpoch,
                        lastIndex,
                        commitIndex,
                        appliedIndex,
                        snapshotIndex,
                        digest,
                        leader.isEmpty() ? "none" : leader,
                        servingState,
                        servingEpoch < 0 ? "" : " epoch=" + servingEpoch,
                        servingReason.isEmpty() ? "" : " (" + servingReason + ")",
                        resyncBytes < 0
                                ? ""
                                : " has %d of %d B of snapshot %d"
                                        .formatted(resyncBytes, resyncSize, resyncIndex),
                        reachable ? "" : " unreachable");
    }
}
