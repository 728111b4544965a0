package io.ringfence.spring;

import io.ringfence.HostedGroup;
import io.ringfence.HostedPartitions;
import io.ringfence.Readiness;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaRole;
import io.ringfence.ReplicaStatus;
import io.ringfence.api.internal.Internals;
import io.ringfence.http.internal.status.PartitionsStatus;
import io.ringfence.internal.node.partition.NodePartitions;
import io.ringfence.outbox.OutboxStatus;
import io.ringfence.protocol.ServingState;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The health of a node, in the terms of Spring Boot 3 and 4, whose types for it differ.
 *
 * @param status {@code UP}; {@code OUT_OF_SERVICE} while the node is not ready; {@code DOWN} if a
 *     replica has failed; {@code DEGRADED} if the node is ready, but a group with partitions is not
 *     healthy. Spring leaves that status out of an aggregate, so the node keeps its traffic
 */
record NodeHealth(String status, Map<String, Object> details) {
    private static final int STATUS_SECONDS = 2;
    private static final String STATE = "state";
    private static final String HEALTHY = "healthy";

    /** Blocks for five seconds at most. */
    static NodeHealth of(ReplicaHost<?, ?> host) {
        CompletableFuture<Readiness> readiness = host.readiness().toCompletableFuture();
        Map<String, CompletableFuture<Map<String, Object>>> asked = new LinkedHashMap<>();
        host.groups().forEach(group -> asked.put(group.name(), details(group)));
        Map<String, Object> groups = new LinkedHashMap<>();
        asked.forEach((name, details) -> groups.put(name, details.join()));
        boolean failed = host.groups().stream().anyMatch(NodeHealth::hasFailed);
        boolean healthy =
                asked.values().stream()
                        .allMatch(own -> own.join().getOrDefault(STATE, HEALTHY).equals(HEALTHY));
        Readiness now = readiness.join();
        String status =
                failed ? "DOWN" : !now.ready() ? "OUT_OF_SERVICE" : healthy ? "UP" : "DEGRADED";
        return new NodeHealth(
                status, new TreeMap<>(Map.of("reason", now.reason(), "groups", groups)));
    }

    private static boolean hasFailed(HostedGroup<?, ?> group) {
        return group.serving() instanceof ServingState.Poisoned
                || group.partitions()
                        .flatMap(
                                all -> Internals.of(all).current().flatMap(NodePartitions::failure))
                        .isPresent();
    }

    private static CompletableFuture<Map<String, Object>> details(HostedGroup<?, ?> group) {
        Map<String, Object> unknown = Map.of("role", ReplicaRole.UNKNOWN.label());
        CompletableFuture<Map<String, Object>> own =
                Internals.of(group)
                        .current()
                        .map(here -> here.status().thenApply(NodeHealth::details))
                        .orElse(CompletableFuture.completedFuture(unknown))
                        .toCompletableFuture()
                        .exceptionally(stopping -> unknown)
                        .completeOnTimeout(unknown, STATUS_SECONDS, TimeUnit.SECONDS);
        return group.partitions()
                .map(all -> own.thenCombine(ofPartitions(all), NodeHealth::merged))
                .orElse(own);
    }

    private static CompletableFuture<Map<String, Object>> ofPartitions(HostedPartitions<?, ?> all) {
        Map<String, Object> unknown = Map.of(STATE, "unknown");
        return PartitionsStatus.of(all)
                .thenApply(PartitionsStatus::details)
                .toCompletableFuture()
                .exceptionally(stopping -> unknown)
                .completeOnTimeout(unknown, 2L * STATUS_SECONDS, TimeUnit.SECONDS);
    }

    private static Map<String, Object> merged(Map<String, Object> own, Map<String, Object> whole) {
        Map<String, Object> details = new LinkedHashMap<>(whole);
        own.forEach(details::putIfAbsent);
        return details;
    }

    private static Map<String, Object> details(ReplicaStatus status) {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("replica", status.replica());
        details.put("role", status.role());
        details.put("term", status.term());
        details.put("appliedIndex", status.appliedIndex());
        status.effects()
                .ifPresent(
                        effects -> {
                            details.put("timers", effects.timers());
                            Map<String, Object> outboxes = new LinkedHashMap<>();
                            for (OutboxStatus each : effects.outboxes()) {
                                outboxes.put(
                                        each.name(),
                                        new TreeMap<>(
                                                Map.of(
                                                        "events",
                                                        each.events(),
                                                        "deadLetters",
                                                        each.deadLetters())));
                            }
                            details.put("outboxes", outboxes);
                        });
        return details;
    }
}
