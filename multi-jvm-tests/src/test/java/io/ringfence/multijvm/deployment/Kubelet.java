package io.ringfence.multijvm.deployment;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/** Stands in for scheduler and kubelet: runs the pods as processes, and reports their probes. */
final class Kubelet {
    /** Each step starts kubectl, which would otherwise take the CPU from the nodes. */
    private static final Duration PERIOD = Duration.ofSeconds(1);

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String BINDING =
            "{apiVersion: v1, kind: Binding, metadata: {name: %s}, target: {name: here}}";
    private static final String STATUS =
            """
            {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "%s"}]}}\
            """;

    private final ControlPlane cluster;
    private final Pods pods;
    private final Set<String> running = new HashSet<>();
    private final Set<String> broken = new HashSet<>();
    private final Map<String, Boolean> reported = new HashMap<>();
    private final List<String> deletions = new ArrayList<>();

    Kubelet(ControlPlane cluster, Pods pods) {
        this.cluster = cluster;
        this.pods = pods;
    }

    /** Does what is due, and returns the names of the pods that are ready. */
    List<String> step() {
        LockSupport.parkNanos(PERIOD.toNanos());
        JsonNode all = listed();
        List<String> ready = new ArrayList<>();
        for (JsonNode pod : all) {
            if (!isTerminating(pod) && isReported(pod)) ready.add(name(pod));
        }
        for (JsonNode pod : all) {
            if (isTerminating(pod)) delete(name(pod), ready);
            else run(pod);
        }
        return ready;
    }

    private JsonNode listed() {
        try {
            return JSON.readTree(cluster.kubectl("get", "pods", "--output=json")).path("items");
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void run(JsonNode pod) {
        String name = name(pod);
        if (pod.at("/spec/nodeName").isMissingNode()) {
            cluster.send("create", "---\n" + BINDING.formatted(name));
        }
        if (!broken.contains(name) && running.add(name)) pods.start(name);
        boolean ready = pods.isReady(name);
        if (Boolean.valueOf(ready).equals(reported.put(name, ready))) return;
        String status = STATUS.formatted(ready ? "True" : "False");
        cluster.kubectl("patch", "pod", name, "--subresource=status", "--patch", status);
    }

    private void delete(String name, List<String> ready) {
        deletions.add(name + " beside " + ready);
        if (running.remove(name)) pods.delete(List.of(name));
        reported.remove(name);
        cluster.kubectl("delete", "pod", name, "--force", "--wait=false");
    }

    /** Stops the pod's node, which then does not start until {@link #repair}. */
    void breakDown(String name) {
        broken.add(name);
        running.remove(name);
        pods.delete(List.of(name));
    }

    void repair(String name) {
        broken.remove(name);
    }

    /** Each pod that Kubernetes has deleted, with the pods that were ready at that time. */
    List<String> deletions() {
        return deletions;
    }

    private static String name(JsonNode pod) {
        return pod.at("/metadata/name").asText();
    }

    private static boolean isTerminating(JsonNode pod) {
        return pod.path("metadata").has("deletionTimestamp");
    }

    private boolean isReported(JsonNode pod) {
        return reported.getOrDefault(name(pod), false);
    }
}
