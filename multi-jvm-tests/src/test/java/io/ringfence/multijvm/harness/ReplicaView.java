package io.ringfence.multijvm.harness;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A replica as a node's status tells it.
 *
 * @param resyncIndex of the snapshot that it receives; -1 when it receives none
 * @param resyncBytes how much it has of that; -1 when it receives none
 * @param resyncSize how much that is in all; -1 when it receives none
 * @param failover when each phase of the last one was over that ended with a leader here, in ms
 *     since the loss was detected; empty when there was none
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

    /** It says of itself that it is the local replica of the leader that serves. */
    public boolean leads() {
        return role.equals("leader") && servingState.equals("serving");
    }

    /** It is no patient. */
    boolean isVoter() {
        return role.equals("leader") || role.equals("follower");
    }

    /** The leader runs at its node, whether it leads or not. */
    public boolean isPlaced() {
        return !phase.isEmpty();
    }

    /** It has at least half of the snapshot that it receives, and not all. */
    public boolean isMidTransfer() {
        return resyncBytes >= resyncSize / 2 && resyncBytes < resyncSize;
    }

    /** It holds and has applied everything that the other one has, and the very same. */
    boolean isLevelWith(ReplicaView other) {
        return groupId.equals(other.groupId)
                && lastEpoch == other.lastEpoch
                && lastIndex == other.lastIndex
                && appliedIndex == other.appliedIndex
                && appliedIndex == lastIndex
                && digest.equals(other.digest);
    }

    /** It holds an entry of that leader, and takes it for the one that serves. */
    public boolean isUnder(ReplicaView leader) {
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
